package growth

import (
	"fmt"
	"hash/fnv"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Options say what a search may use.
type Options struct {
	faultplan.Options
	Reader faultplan.Reader
	// Limit returns for how long a fault may last that would last so long.
	Limit func(time.Duration) time.Duration
}

// Search has the parents so far. The same parents in the same order, and the same choices, give the same children.
type Search struct {
	Options
	parents  []*Parent       // for blind children: one for each way in which runs have gone
	ways     map[uint64]bool // see [wayOf]
	played   map[uint64]bool // the schedules that are known or chosen
	targets  targets
	repeats  repeats
	chains   chains
	reseeded reseeded
	turn     int
}

const (
	// mostParents bounds the memory of a long search.
	mostParents = 500
	// mostSteps is how many faults a child has at most. Repetitions of one fault count once.
	mostSteps = 6
	// mostTries is how often a turn may choose a child that is known or impossible.
	mostTries = 20
)

// New returns a search without parents.
func New(o Options) *Search {
	return &Search{
		Options: o, ways: map[uint64]bool{}, played: map[uint64]bool{}, repeats: repeats{known: map[repeat]bool{}},
		targets: targets{byVariant: map[variant]*target{}, features: map[string]*feature{}},
		chains:  chains{growing: map[uint64]chain{}}, reseeded: reseeded{seeds: map[uint64]bool{}},
	}
}

// Learn adds a parent, unless that is nil.
func (s *Search) Learn(p *Parent) {
	if p == nil {
		return
	}
	s.played[hash(p.Schedule)] = true
	s.targets.learn(p)
	s.repeats.learn(p)
	s.learnChains(p)
	s.reseeded.learn(p.Schedule, s.Reader.HasSeveralTopics())
	if way := wayOf(p); !s.ways[way] && len(p.Later) > 0 && steps(p.Schedule.Faults) < mostSteps {
		s.ways[way] = true
		if len(s.parents) < mostParents {
			s.parents = append(s.parents, p)
		} else {
			s.parents[way%mostParents] = p
		}
	}
	p.Marks = nil
}

// Next returns a schedule that has not run, or false if it finds none. Every other one is aimed. The other kinds share the rest.
func (s *Search) Next(c schedule.Chooser) (schedule.Schedule, bool) {
	s.turn++
	if s.turn%2 == 1 {
		if child, ok := s.nextRepeat(); ok {
			return child, true
		}
		if child, ok := s.aimed(); ok {
			return child, true
		}
	}
	if s.turn%4 == 0 {
		if child, ok := s.nextChain(); ok {
			return child, true
		}
	}
	if child, ok := s.nextReseeded(); ok {
		return child, true
	}
	for try := 0; try < mostTries && len(s.parents) > 0; try++ {
		if child, ok := s.blind(c); ok {
			return child, true
		}
	}
	return schedule.Schedule{}, false
}

// blind extends any parent, mostly at one of its first requests after its last fault. Now and then it changes the input instead.
func (s *Search) blind(c schedule.Chooser) (schedule.Schedule, bool) {
	const otherInputOneIn = 10
	p := s.drawParent(c)
	if c.Intn("other input", otherInputOneIn) == 0 {
		inputs := slices.DeleteFunc(append([]string{""}, s.Inputs...), func(input string) bool { return !IsUsual(input) })
		child := p.Schedule
		child.Input = inputs[c.Intn("input", len(inputs))]
		return s.claim(child, nil)
	}
	alike := p.Later[c.Intn("kind", len(p.Later))]
	if c.Intn("first", 2) == 0 {
		alike = alike[:1]
	}
	return s.extend(p, p.Requests[alike[c.Intn("request", len(alike))]], drawMove(c))
}

// drawParent returns the most unusual of a few. Most runs differ only in which fault has caused a retry or a restart.
func (s *Search) drawParent(c schedule.Chooser) (best *Parent) {
	const candidates = 3
	for range candidates {
		p := s.parents[c.Intn("parent", len(s.parents))]
		if best == nil || best.rarest == nil || p.rarest != nil && p.rarest.arrivals < best.rarest.arrivals {
			best = p
		}
	}
	return best
}

func drawMove(c schedule.Chooser) move {
	total := 0
	for _, m := range moves {
		total += m.weight
	}
	n, i := c.Intn("move", total), 0
	for ; n >= moves[i].weight; i++ {
		n -= moves[i].weight
	}
	return moves[i]
}

// extend returns the child with a move at a request of its parent, unless that is known or impossible.
func (s *Search) extend(p *Parent, at request, m move) (schedule.Schedule, bool) {
	added := m.at(at)
	if added == nil {
		return schedule.Schedule{}, false
	}
	child := p.Schedule
	child.Faults = child.Faults[:at.Faults]
	return s.claim(child, added)
}

// with adds faults to a schedule, and reports whether the result is allowed.
func (s *Search) with(child schedule.Schedule, added []schedule.Fault) (_ schedule.Schedule, ok bool) {
	faults := slices.Clone(child.Faults)
	for _, f := range added {
		f.Action.For = s.Limit(f.Action.For)
		if !s.Allows(f) {
			return child, false
		}
		faults = append(faults, f)
	}
	child.Faults = faults
	return child, steps(faults) <= mostSteps && (s.MaxFaults <= 0 || len(faults) <= s.MaxFaults)
}

// claim adds faults to a schedule, and reports whether the result is allowed and new. It is not new a second time.
func (s *Search) claim(child schedule.Schedule, added []schedule.Fault) (_ schedule.Schedule, ok bool) {
	child, ok = s.with(child, added)
	id := hash(child)
	if !ok || s.played[id] {
		return child, false
	}
	s.played[id] = true
	if s.RealTime {
		child.Faults = s.atAnyReplica(child.Faults)
	}
	return child, true
}

// atAnyReplica lets each replica wait for the faults. In real time, chance decides which one gets the records.
func (s *Search) atAnyReplica(faults []schedule.Fault) (all []schedule.Fault) {
	for _, f := range faults {
		for _, f.At.Proc = range s.Replicas(f.At.Proc) {
			all = collection.Including(all, f)
		}
	}
	return all
}

// steps counts faults, but not those that repeat the one before them.
func steps(faults []schedule.Fault) int {
	return len(slices.CompactFunc(slices.Clone(faults), func(a, b schedule.Fault) bool { return a.Action == b.Action && a.At.Op == b.At.Op }))
}

// wayOf returns the same number for runs whose faults are alike, and which then show the same features.
func wayOf(p *Parent) (way uint64) {
	var faults []string
	for _, f := range p.Schedule.Faults {
		faults = append(faults, fmt.Sprint(moveOf(f), f.At.Op))
	}
	names := make(map[string]bool)
	for _, m := range p.Marks {
		if !names[m.Name] {
			names[m.Name] = true
			way += hash(m.Name)
		}
	}
	return way + hash(faults)
}

func hash(v any) uint64 {
	h := fnv.New64a()
	fmt.Fprint(h, v)
	return h.Sum64()
}
