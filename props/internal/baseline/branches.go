package baseline

import (
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/list"
)

// A saga branches: an order is reserved or sold out, and then paid or declined. A fault may send a record down another branch
// than the baseline has.

// Branch is as in package props.
type Branch struct{ From, To []string }

// Decision has a branch with several sinks, and then those with one sink that follow from it.
type Decision struct {
	Branches    []Branch
	Rule, Query string // the rule that requires all that
}

// LeadsTo reports whether a sink is on one of the branches.
func (d Decision) LeadsTo(sink string) bool {
	return list.Any(d.Branches, func(b Branch) bool { return slices.Contains(b.To, sink) })
}

// Reached reports whether a record has come to the beginning of a branch.
func (run *Run) Reached(rec *record, b Branch) bool {
	return slices.Contains(b.From, run.Source()) || run.OneOfEach(rec, b.From) != nil
}

// HasMadeUpID reports whether a field of the sink looks like the ID of the input, but has another one.
func (k *Sink) HasMadeUpID() bool {
	return list.Any(k.Run.linked(), func(f FieldIn) bool { return f.Sink == k.Name })
}

// mostChoices is among how many sinks a decision is searched. Each subset is tried.
const mostChoices = 10

// branchSearch finds the decisions of a pipeline.
type branchSearch struct {
	*Pipeline
	samples []sample
	open    []string // sinks that get only some records, and that no branch explains yet
	found   []Decision
}

// Decisions finds those of a pipeline in runs without faults: see props.Delivery.Decisions.
func Decisions(runs []*Run) []Decision {
	s := branchSearch{Pipeline: runs[0].Pipeline}
	for _, run := range runs {
		s.samples = append(s.samples, list.Map(run.Records, func(rec *record) sample { return sample{run, rec} })...)
	}
	for _, step := range s.Steps {
		if k := runs[0].Sink(step.Sink); k.Role == Results && k.IDs && k.Fewest() == 0 && !slices.Contains(s.open, k.Name) {
			s.open = append(s.open, k.Name)
		}
	}
	ends := slices.DeleteFunc(slices.Clone(s.open), s.LeadsOn)
	for _, hop := range s.Hops {
		for _, from := range sourcesOf(hop) {
			for s.decide(from, list.Filter(s.Writes(hop.Name), func(sink string) bool { return slices.Contains(s.open, sink) })) {
			}
		}
	}
	s.open = slices.DeleteFunc(s.open, s.follow)
	if len(s.open) > 0 && s.decide([]string{runs[0].Source()}, ends) { // as when several programs write one topic of cancellations
		s.open = slices.DeleteFunc(slices.DeleteFunc(s.open, s.follow), s.LeadsOn) // a record that is lost on its way has no end
	}
	if len(s.open) > 0 {
		return nil
	}
	return s.found
}

// sourcesOf returns what may lead to a sink of a hop: all that it reads, one of these, or one of some others.
func sourcesOf(hop Hop, others ...string) [][]string {
	return slices.AppendSeq([][]string{hop.Reads}, slices.Chunk(slices.Concat(hop.Reads, others), 1))
}

// holds reports whether all runs agree with a branch, and each of its sinks is taken.
func (s *branchSearch) holds(b Branch) bool {
	taken := make(map[string]bool)
	for _, x := range list.Filter(s.samples, func(x sample) bool { return x.run.Reached(x.rec, b) && !x.rec.Failed() && x.alive() }) {
		rows := x.run.OneOfEach(x.rec, b.To)
		if len(rows) != 1 {
			return false
		}
		taken[rows[0].Sink] = true
	}
	return len(taken) == len(b.To)
}

// decide looks for a decision between some of the sinks, and reports whether it has found one.
func (s *branchSearch) decide(from, sinks []string) bool {
	for set := range 1 << min(len(sinks), mostChoices) {
		// To is sorted, because the name of its rule must not depend on which record came first.
		b := Branch{from, list.Set(list.Filter(sinks, func(sink string) bool { return set>>slices.Index(sinks, sink)&1 == 1 }))}
		if len(b.To) > 1 && s.holds(b) {
			s.found, s.open = append(s.found, Decision{Branches: []Branch{b}}), list.Without(s.open, b.To)
			return true
		}
	}
	return false
}

// follow adds a sink to the decision that leads to it, and reports whether there is one. No record may come there in another way.
func (s *branchSearch) follow(sink string) bool {
	for _, hop := range list.Filter(s.Hops, func(h Hop) bool { return slices.Contains(s.Writers(sink), h.Name) }) {
		for _, from := range sourcesOf(hop, s.Writes(hop.Name)...) {
			b, i := Branch{from, []string{sink}}, slices.IndexFunc(s.found, func(d Decision) bool { return list.Any(from, d.LeadsTo) })
			if i >= 0 && s.holds(b) && list.All(s.samples, func(x sample) bool { return x.held(sink) == nil || x.run.OneOfEach(x.rec, from) != nil }) {
				s.found[i].Branches = append(s.found[i].Branches, b)
				return true
			}
		}
	}
	return false
}
