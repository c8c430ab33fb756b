package draw

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/story"
)

// Page is a history to be drawn, and what is known of it.
type Page struct {
	History *model.History
	// World is the world's name and Schedule the text of the schedule; both may be empty.
	World, Schedule string
	// Judged says that Broken is a verdict. Its first one is the headline.
	Judged bool
	Broken []props.Broken
	// Undecided says why the history has not held, even if nothing is Broken.
	Undecided string
	// Questions leave its verdict unknown, although it counts as held.
	Questions []props.Question
	// Properties are the properties by which it was judged.
	Properties []props.Property
	// Story are the events that the text of a failure shows if nothing is Told.
	Story []*model.Event
	// Told explains the headline. It may be nil.
	Told *story.Story
	// Table is that of the campaign that has found the run. It may be nil.
	Table *cover.Table
}

// Picture is what the page shows of a history.
type Picture struct {
	Headline string // the first line of the failure's text; "" if nothing is broken
	Cause    int    // the number, from 0, of the event that the cursor starts at
	Strips   []*Strip
	Sinks    []string // of a hop: a line for each, with what it holds at the end
}

// Picture folds the history.
func (p Page) Picture() Picture {
	d, judged := props.DeliveryIn(p.History)
	pic := Picture{Strips: strips(p.History, judged)}
	if len(p.Broken) > 0 {
		pic.Headline = p.Broken[0].Witness
	}
	if judged {
		account := d.Account(p.History)
		lost := showAccount(pic.Strips, d, account)
		if len(p.Broken) > 0 && p.Broken[0].Property == props.Lost(d).Name {
			pic.Headline = lostRecords(lost) + pic.Headline
		}
		for _, sink := range account.Sinks {
			pic.Sinks = append(pic.Sinks, sink.String())
		}
	}
	audit := model.Audit(p.History)
	tells := audit.Ran() && len(audit.Failed) == 0 && (!p.Judged || len(p.Broken) > 0)
	stalled := p.History.TimedOut()
	for _, s := range pic.Strips {
		for _, c := range s.Cells {
			lost := slices.ContainsFunc(c.Runs, func(r Run[State]) bool { return r.Is == Lost })
			if lost && !judged && !(tells && p.needsEffect(pic.Strips, c)) {
				c.forgive()
			}
			if stalled && s.Group != "" && c.Offset >= s.committed {
				c.from(max(s.progress(), c.Runs[0].At), Stuck)
			}
		}
	}
	pic.Cause = p.cause(pic.Strips)
	return pic
}

// needsEffect reports whether a record below the committed offset should have an effect. A group without any
// effects may only read, and one without effects of rejected records may skip these, unless a broken property says
// more.
func (p Page) needsEffect(all []*Strip, c *Cell) bool {
	at := model.Position{Topic: c.strip.Topic, Partition: c.strip.Partition, Offset: c.Offset}
	words := func() trace.Vocabulary { return trace.Vocabulary{Records: map[string]model.Position{at.String(): at}} }
	if slices.ContainsFunc(p.Broken, func(b props.Broken) bool { return slices.Contains(trace.About(b, words).Records, at) }) {
		return true
	}
	for _, s := range all {
		if s.Group == c.strip.Group && slices.ContainsFunc(s.Cells, func(other *Cell) bool {
			return len(other.places) > 0 && other.rejected == c.rejected
		}) {
			return true
		}
	}
	return !c.rejected && slices.ContainsFunc(p.Properties, func(one props.Property) bool {
		return slices.Contains(one.Groups, c.strip.Group) &&
			slices.ContainsFunc(p.Broken, func(b props.Broken) bool { return b.Property == one.Name })
	})
}

// progress returns the last event at which the committed offset changed, or 0.
func (s *Strip) progress() int {
	if n := len(s.Commits); n > 0 && s.Commits[n-1].Is > 0 {
		return s.Commits[n-1].At
	}
	return 0
}

// cause returns the event at which the cursor starts: the first one that the story marks, or else the one that lost a
// record. If none is lost, it is the last witness that a process made, or else the event at which a record got its second
// effect or a group got stuck.
func (p Page) cause(all []*Strip) int {
	if len(p.Broken) == 0 {
		return max(p.History.Len()-1, 0)
	}
	seqs := p.Broken[0].Seqs
	for _, find := range []func() int{
		p.firstMarked,
		func() int { return first(all, Lost, seqs) },
		func() int { return p.lastStep(seqs, false) },
		func() int { return first(all, Duplicate, seqs) },
		func() int { return first(all, Stuck, seqs) },
		func() int { return p.lastStep(seqs, true) },
	} {
		if at := find(); at >= 0 {
			return at
		}
	}
	if len(seqs) > 0 {
		return int(seqs[len(seqs)-1]) - 1
	}
	return p.History.Len() - 1
}

// first looks for records that end in a state, and returns the first event at which one got it, if possible one of
// seqs. It returns -1 if no event does.
func first(all []*Strip, is State, seqs []int64) int {
	at, witness := -1, false
	for _, s := range all {
		for _, c := range s.Cells {
			if !c.is(is) {
				continue
			}
			since := c.Runs[len(c.Runs)-1].At
			named := slices.Contains(seqs, int64(since)+1)
			if at < 0 || named && !witness || named == witness && since < at {
				at, witness = since, named
			}
		}
	}
	return at
}

// lastStep returns the last of some events that a process under test made, or -1. For a response, it returns the
// request, since the response may come much later. Notes only count if asked for.
func (p Page) lastStep(seqs []int64, notes bool) int {
	for _, seq := range slices.Backward(seqs) {
		e := &p.History.Events()[seq-1]
		if e.Proc != "" && e.Proc != engine.Feeder && (notes || e.Kind != model.Note) {
			return int(e.Took()) - 1
		}
	}
	return -1
}

// marked are the states that a summary names.
var marked = []State{Lost, Stuck, Duplicate}

// String sums the picture up in text: the headline, and the offsets that are marked.
func (p Picture) String() string {
	var b strings.Builder
	if p.Headline != "" {
		fmt.Fprintln(&b, p.Headline)
	}
	for _, s := range p.Strips {
		for _, state := range marked {
			if offsets := s.ending(state); offsets != "" {
				fmt.Fprintf(&b, "%s: %s\n", strings.TrimSpace(fmt.Sprintf("%s %s/%d %s", state, s.Topic, s.Partition,
					s.Group)), offsets)
			}
		}
	}
	return b.String()
}

// ending lists the offsets that end in a state, as ranges: "@3 @7-9".
func (s *Strip) ending(is State) string {
	var words []string
	for i := 0; i < len(s.Cells); i++ {
		from := i
		for i < len(s.Cells) && s.Cells[i].is(is) {
			i++
		}
		switch {
		case i == from+1:
			words = append(words, fmt.Sprintf("@%d", s.Cells[from].Offset))
		case i > from:
			words = append(words, fmt.Sprintf("@%d-%d", s.Cells[from].Offset, s.Cells[i-1].Offset))
		}
	}
	return strings.Join(words, " ")
}
