package props

import (
	"math/bits"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// A saga branches: an order is reserved or sold out, and then paid or declined. A fault may send a record down another branch
// than the reference has. This file finds the decisions, branches_judge.go asks about them, and branches_query.go writes their rules.

// Branch says that, without faults, each record with a row in one of From has rows in exactly one of To. From may have
// [Delivery.Input].
type Branch struct{ From, To []string }

// Decision is a [Branch] with several sinks to choose from.
type Decision struct {
	Branch
	// Then are the branches with one sink that follow from it, such as a parcel for each paid order.
	Then []Branch `json:",omitempty"`
	// Query is the SQL of a rule that requires all that. It is "" if some sink has no column with the ID.
	Query string `json:",omitempty"`
}

// Rule returns the name of the rule that answers the question about the decision: "paid-or-declined".
func (d Decision) Rule() string {
	var names []string
	for _, sink := range d.To {
		_, name := SplitSink(sink)
		names = append(names, strings.Trim(notInName.ReplaceAllString(name, "-"), "-"))
	}
	return strings.Join(names, "-or-")
}

// mostChoices is among how many sinks a decision is searched. Each subset is tried.
const mostChoices = 10

// Decisions returns those of d.Pipeline, from its runs without faults. It returns nil unless they explain each sink that gets
// only some records: the answers would leave a loss in another one unchecked.
func (d Delivery) Decisions(runs ...*model.History) []Decision {
	s := branchSearch{Pipeline: d.Pipeline}
	for _, h := range runs {
		s.runs = append(s.runs, d.read(h))
	}
	first := s.runs[0]
	for _, step := range s.Steps {
		known := first.learnt(step.Sink)
		if first.role(step.Sink) == Results && known.IDs && known.Least == 0 && !slices.Contains(s.open, step.Sink) {
			s.open = append(s.open, step.Sink)
		}
	}
	ends := slices.DeleteFunc(slices.Clone(s.open), s.Link)
	for _, hop := range s.Hops {
		for _, from := range sourcesOf(hop) {
			for s.decide(from, slices.DeleteFunc(s.Writes(hop.Name), func(sink string) bool { return !slices.Contains(s.open, sink) })) {
			}
		}
	}
	s.follow()
	if len(s.open) > 0 && s.decide([]string{d.Input()}, ends) { // as when several programs write one topic of cancellations
		s.follow()
		s.open = slices.DeleteFunc(s.open, s.Link) // a record that is lost on its way has no end
	}
	if len(s.open) > 0 {
		return nil
	}
	for i := range s.found {
		s.found[i].Query = first.queryFor(s.found[i], s.runs)
	}
	return s.found
}

// branchSearch finds the decisions of a pipeline.
type branchSearch struct {
	*Pipeline
	runs  []*ledger
	open  []string // sinks that get only some records, and that no branch explains yet
	found []Decision
}

// sourcesOf returns what may lead to a sink of a hop: all that it reads, or one of these.
func sourcesOf(hop Hop) [][]string {
	all := [][]string{hop.Reads}
	for i := 0; i < len(hop.Reads) && len(hop.Reads) > 1; i++ {
		all = append(all, hop.Reads[i:i+1])
	}
	return all
}

// holds reports whether all runs agree with a branch, and each of its sinks is taken.
func (s *branchSearch) holds(b Branch) bool {
	taken := make(map[string]bool)
	for _, l := range s.runs {
		for _, from := range l.sources {
			if !l.reached(from, b) || from.failed() || len(l.rowsAs(from, DeadLetters)) > 0 {
				continue
			}
			rows := from.oneOfEach(b.To)
			if len(rows) != 1 {
				return false
			}
			taken[rows[0].Target] = true
		}
	}
	return len(taken) == len(b.To)
}

// decide looks for a decision between some of the sinks, and reports whether it has found one.
func (s *branchSearch) decide(from, sinks []string) bool {
	for set := uint(1); set < 1<<min(len(sinks), mostChoices); set++ {
		b := Branch{From: from}
		for i, sink := range sinks {
			if set>>i&1 == 1 {
				b.To = append(b.To, sink)
			}
		}
		if bits.OnesCount(set) > 1 && s.holds(b) {
			slices.Sort(b.To) // the name of its rule must not depend on which record came first
			s.found = append(s.found, Decision{Branch: b})
			s.open = slices.DeleteFunc(s.open, func(sink string) bool { return slices.Contains(b.To, sink) })
			return true
		}
	}
	return false
}

// follow adds each open sink to the decision that leads to it, if there is one.
func (s *branchSearch) follow() {
	s.open = slices.DeleteFunc(s.open, func(sink string) bool {
		for _, hop := range s.Hops {
			if !slices.Contains(s.Writers(sink), hop.Name) {
				continue
			}
			sources := sourcesOf(hop)
			for _, beside := range s.Writes(hop.Name) {
				sources = append(sources, []string{beside})
			}
			for _, from := range sources {
				b := Branch{From: from, To: []string{sink}}
				i := slices.IndexFunc(s.found, func(d Decision) bool { return slices.ContainsFunc(from, d.leadsTo) })
				if i >= 0 && s.holds(b) && s.explains(b) {
					s.found[i].Then = append(s.found[i].Then, b)
					return true
				}
			}
		}
		return false
	})
}

// explains reports whether only records that have reached the beginning of a branch are in its sink.
func (s *branchSearch) explains(b Branch) bool {
	return !slices.ContainsFunc(s.runs, func(l *ledger) bool {
		return slices.ContainsFunc(l.sources, func(from *source) bool { return from.oneOfEach(b.To) != nil && from.oneOfEach(b.From) == nil })
	})
}

// reached reports whether a record has come to the beginning of a branch.
func (l *ledger) reached(s *source, b Branch) bool {
	return slices.Contains(b.From, l.Input()) || s.oneOfEach(b.From) != nil
}

func (d Decision) branches() []Branch { return append([]Branch{d.Branch}, d.Then...) }

func (d Decision) leadsTo(sink string) bool {
	return slices.Contains(d.To, sink) || slices.ContainsFunc(d.Then, func(b Branch) bool { return b.To[0] == sink })
}
