package props

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// A server may refuse one record for good, as when a field is too long. A program that drops it has lost it. One that exits, or tries
// again for ever, loses nothing, but it never gets past that record.

// A refusal must last for so long to show that a program never gives its record up: if it exits, and if it keeps trying.
const exitsFor, triesFor = 3 * time.Minute, 65 * time.Minute

// poisonNote fits the note of such a fault, and has its time.
var poisonNote = regexp.MustCompile(`^down .* for (\S+) poison$`)

// Poisoning is what a program has done with a record that a server has refused each time.
type Poisoning struct {
	// Sink names where the write went. It is the same in each run.
	Sink string
	// GivenUp says that the program has stopped sending the record. If it has not, Blocks says whether the refusal has lasted for long
	// enough to show that it never will.
	GivenUp, Blocks bool

	about   About
	witness string
	seqs    []int64
}

// PoisonPill requires that the program gives up a record which a server refuses each time, as by a dead letter. It concludes
// nothing from a run without the fault "down" in the mode "poison".
func PoisonPill(d Delivery) Property {
	example := func(lasts string) string {
		return "1 1s p/0 life 1 fault note=\"down p/0 life 1 at request Produce 1 for " + lasts + " poison\"\n" +
			"2 1s p/0 life 1 request Produce #1 not-done [out/0 {id=a}]\n3 3902s p/0 life 1 request Produce #2 [out/0 {id=a}]\n"
	}
	return Property{
		Name: KindPoison.Of(d.Subject()), Says: "The program gives up a record that a server refuses each time, and goes on with the others.",
		Holds: example("60s"), Breaks: example("3900s"),
		Check: func(h *model.History) []Broken {
			var f Findings
			for _, p := range d.Poisonings(h) {
				if p.Blocks {
					f.addAbout(p.about, p.witness, p.seqs...)
				}
			}
			return f
		},
	}
}

// Poisonings returns one for each such fault that has refused a record.
func (d Delivery) Poisonings(h *model.History) (all []Poisoning) {
	events := h.Events()
	for i := range events {
		e := &events[i]
		if e.Kind != model.Fault || !poisonNote.MatchString(e.Note) {
			continue
		}
		lasts, _ := time.ParseDuration(poisonNote.FindStringSubmatch(e.Note)[1]) // 0 shows nothing
		first := slices.IndexFunc(events[i:], func(write model.Event) bool {
			return write.Incarnation() == e.Incarnation() && write.Outcome == model.NotDone && len(writesOf(&write)) > 0
		})
		if first >= 0 {
			all = append(all, d.poisoning(h, &events[i+first], lasts))
		}
	}
	return all
}

// poisoning follows a record from its first refusal on.
func (d Delivery) poisoning(h *model.History, refused *model.Event, lasts time.Duration) Poisoning {
	poisoned, tries, exits := writesOf(refused)[0], 1, 0
	for i := int(refused.Seq); i < h.Len(); i++ {
		switch e := &h.Events()[i]; {
		case e.Kind == model.Exit && HopOf(e.Proc) == HopOf(refused.Proc):
			exits++
		case e.Op != refused.Op || !slices.Contains(writesOf(e), poisoned):
		case e.Outcome == model.NotDone:
			tries++
		default: // the fault has ended
			did := fmt.Sprintf("tries it %d times", tries)
			if exits > 0 {
				did = fmt.Sprintf("exits %d times", exits)
			}
			about, name := About{Sinks: []string{poisoned.sink}}, poisoned.id
			if at, isInput := d.positionOf(h, poisoned.id); isInput {
				about.Records, name = []model.Position{at}, at.String()
			}
			return Poisoning{
				Sink: poisoned.sink, about: about, Blocks: lasts >= triesFor || lasts >= exitsFor && exits > 1, seqs: []int64{refused.Seq, e.Seq},
				witness: model.Printable(fmt.Sprintf("%s refuses %s for %.0f minutes, and the program %s. It loses nothing, but never gets past that record",
					poisoned.sink, name, lasts.Minutes(), did)),
			}
		}
	}
	return Poisoning{Sink: poisoned.sink, GivenUp: true}
}

// positionOf returns that of the input record with an ID, if there is one.
func (d Delivery) positionOf(h *model.History, id string) (model.Position, bool) {
	for in := range d.Inputs(h) {
		if in.Record.ID == id {
			return in.Position(), true
		}
	}
	return model.Position{}, false
}

// recordWrite is one record in a request.
type recordWrite struct{ sink, id string }

func writesOf(e *model.Event) (all []recordWrite) {
	if e.Kind != model.Request && e.Kind != model.Call {
		return nil
	}
	for _, p := range e.Parts {
		sink := "topic " + p.Topic
		if e.Kind == model.Call {
			sink = e.Meaning().Sink
		}
		for _, r := range p.Records {
			for id := range strings.SplitSeq(r.ID, And) {
				if id != "" {
					all = append(all, recordWrite{sink, id})
				}
			}
		}
	}
	return all
}
