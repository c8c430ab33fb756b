package props

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Property is something that must hold in every history.
type Property struct {
	// Name is the property and what it is about: "no-loss/orders".
	Name string
	// Says is the property as one sentence, printed when it is broken.
	Says string
	// Topics and Groups are what it judges. A test fails if it never sees a record in one of the topics, or a
	// committed offset of one of the groups: then the property has judged nothing.
	Topics, Groups []string
	// Check returns one [Broken] for each way in which the history breaks the property, in any order. [Findings]
	// collects them. Check must not change the history, and must not depend on anything else.
	Check func(h *model.History) []Broken
	// Holds and Breaks are two small histories in the text form of package model, for a test of the property: it
	// holds on the first, and the second breaks it.
	Holds, Breaks string
}

// Broken is one way in which a history breaks a property. It is not an error.
type Broken struct {
	// Property is the name of the property; [Judge] fills it in.
	Property string `json:"property"`
	// Witness is one line that says what was seen: names, offsets, counts.
	Witness string `json:"witness"`
	// Seqs are the [model.Event].Seq of the events that show it, ascending. There may be none, if something is
	// missing.
	Seqs []int64 `json:"seqs,omitempty"`
	// About has what the witness names, as data. A property may leave it empty: the story of a failure then searches the witness.
	About `json:"about,omitzero"`
	// Unless is set if the finding rests on something that was inferred.
	Unless *Correction `json:"unless,omitempty"`
}

// About says what a [Broken] is about. The story and the cause of a failure follow it, whatever the words of the witness are.
type About struct {
	// Records are input records. The first one shows the failure best.
	Records []model.Position `json:"records,omitempty"`
	// Sinks are named as in a verdict: "topic invoices", "table charges".
	Sinks []string `json:"sinks,omitempty"`
	// Places are rows, keys or objects in those sinks, or a partition of the input, such as "orders/0".
	Places []string `json:"places,omitempty"`
	// Field is the one whose value is wrong, or "".
	Field string `json:"field,omitempty"`
}

// IsZero reports whether a names nothing.
func (a About) IsZero() bool { return len(a.Records)+len(a.Sinks)+len(a.Places) == 0 && a.Field == "" }

// Sometimes is something that must happen in at least one run of a test, such as a crash. If it never does, the
// test fails, because its properties may hold only because nothing happened. Put it into World.Sometimes.
type Sometimes struct {
	Name string
	// Says is one sentence: what must happen.
	Says string
	// Seen reports whether the history shows it.
	Seen func(h *model.History) bool
}

// Evidence is a number that is added up over all runs of a test, such as the rejected records. It shows people
// what was tested, and never makes a test fail. Put it into World.Evidence.
type Evidence struct {
	Name string
	// Count returns how often the history shows it.
	Count func(h *model.History) int
	// Says is printed after the number, such as "rejected records". If it is "", Name is. JSON always has Name.
	Says string
}

// mostWitnesses limits the output of a property if very much is broken.
const mostWitnesses = 10

// Judge checks the properties against h, in the order given. It returns at most 10 Broken for each property, the
// earliest ones. The Witness of the last one then says how many more there are.
func Judge(h *model.History, all []Property) []Broken {
	recordRun(h)
	var broken []Broken
	for _, p := range all {
		found := p.Check(h)
		slices.SortStableFunc(found, func(a, b Broken) int {
			return cmp.Compare(firstSeq(a), firstSeq(b))
		})
		if more := len(found) - mostWitnesses; more > 0 {
			found = found[:mostWitnesses]
			found[mostWitnesses-1].Witness += fmt.Sprintf(" (and %d more like it)", more)
		}
		for _, b := range found {
			b.Property, b.Witness = p.Name, model.Printable(b.Witness)
			broken = append(broken, b)
		}
	}
	return broken
}

func firstSeq(b Broken) int64 {
	if len(b.Seqs) == 0 {
		return 0
	}
	return b.Seqs[0]
}

// Findings collects what [Property].Check returns: call Add for each way in which the history breaks the property,
// and return the Findings. The zero value is ready to use.
type Findings []Broken

// Add adds one [Broken]: what was seen, in one line, and the Seqs of the events that show it, in any order. It
// ignores a Seq of 0.
func (f *Findings) Add(witness string, seqs ...int64) {
	seqs = slices.DeleteFunc(slices.Clone(seqs), func(seq int64) bool { return seq == 0 })
	slices.Sort(seqs)
	*f = append(*f, Broken{Witness: witness, Seqs: slices.Compact(seqs)})
}

// addAbout is [Findings.Add] for a finding with data.
func (f *Findings) addAbout(about About, witness string, seqs ...int64) {
	f.Add(witness, seqs...)
	(*f)[len(*f)-1].About = about
}

// place returns a position as histories write it.
func place(topic string, partition int32, offset int64) string {
	return model.Position{Topic: topic, Partition: partition, Offset: offset}.String()
}

// standing describes a record for a witness. Nil means that there is none.
func standing(r *model.Record) string {
	switch {
	case r == nil:
		return "nothing"
	case r.Kind == model.Data:
		return "id " + r.ID
	case r.Kind == model.Aborted:
		return "id " + r.ID + " of an aborted transaction"
	}
	return "a control record"
}

// Fill puts names into a small history, for [Property].Holds and Breaks. Pairs are placeholders, each followed by
// its name: "TOPIC", "orders". Fill quotes a name if the text form needs it. It leaves out lines whose placeholder
// has the name "". Put such lines last, because events are numbered without gaps.
func Fill(history string, pairs ...string) string {
	var kept strings.Builder
	for line := range strings.Lines(strings.TrimLeft(history, "\n")) {
		keep := true
		for i := 0; i < len(pairs); i += 2 {
			if !strings.Contains(line, pairs[i]) {
				continue
			}
			keep = keep && pairs[i+1] != ""
			line = strings.ReplaceAll(line, pairs[i], word(pairs[i+1]))
		}
		if keep {
			kept.WriteString(line)
		}
	}
	return kept.String()
}

// word quotes s if the text form needs it.
func word(s string) string {
	const bare = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-:@+%,~#*/"
	strange := func(r rune) bool { return !strings.ContainsRune(bare, r) }
	if s == "-" || strings.ContainsFunc(s, strange) {
		return strconv.Quote(s)
	}
	return s
}
