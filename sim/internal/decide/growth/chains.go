package growth

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// What a program does after a failure often depends on how the tries before it have ended: a refusal after a lost response does not mean
// that nothing has happened. Such runs reach no new code, so nothing aims at them. Instead, a chain gives each sequence of a few moves to
// the successive requests of one replica with one operation. A kill between two of these requests may end it.

// mostLinks is how many moves a chain has before that kill, and killLink is what the kill adds to its cost.
const mostLinks, killLink = 3, 1

// chain is a schedule that may be played. Its first fault has struck the request first.
type chain struct {
	schedule    schedule.Schedule
	first       request
	links, cost int
}

// chains has those whose parents have held.
type chains struct {
	begun   bool
	waiting []chain
	// growing has the chains that get children, by the hash of their schedule. It does not matter who plays them.
	growing map[uint64]chain
}

// learnChains begins chains at each kind of request of the first run, and extends those that have run.
func (s *Search) learnChains(p *Parent) {
	if c, ok := s.chains.growing[hash(p.Schedule)]; ok {
		delete(s.chains.growing, hash(p.Schedule))
		s.continueChain(c, p)
	}
	if s.chains.begun || len(p.Schedule.Faults) > 0 {
		return
	}
	s.chains.begun = true
	for _, alike := range p.Later {
		if first := p.Requests[alike[len(alike)/2]]; !first.Commits { // a client retries a commit by itself
			s.addLinks(chain{schedule: p.Schedule, first: first}, first)
		}
	}
}

// continueChain adds the children of a chain, whose run is p.
func (s *Search) continueChain(c chain, p *Parent) {
	for _, q := range p.firstOfEachKind(c.first.At.Proc) {
		if q.At.Op == c.first.At.Op && q.Reads == c.first.Reads {
			s.addLinks(c, q)
			return
		}
		if killed, ok := s.with(c.schedule, moves[killBefore].at(q)); ok {
			s.chains.waiting = append(s.chains.waiting, chain{schedule: killed, cost: c.cost + killLink})
		}
	}
}

// addLinks adds a child for each move that a chain may have at a request.
func (s *Search) addLinks(c chain, at request) {
	for _, m := range moves {
		if m.link == 0 || c.links == mostLinks {
			continue
		}
		if longer, ok := s.with(c.schedule, m.at(at)); ok && len(longer.Faults) > len(c.schedule.Faults) {
			child := chain{schedule: longer, first: c.first, links: c.links + 1, cost: c.cost + m.link}
			s.chains.waiting, s.chains.growing[hash(longer)] = append(s.chains.waiting, child), child
		}
	}
}

// nextChain returns the cheapest one that has not run.
func (s *Search) nextChain() (child schedule.Schedule, ok bool) {
	slices.SortStableFunc(s.chains.waiting, func(a, b chain) int { return cmp.Compare(a.cost, b.cost) })
	for ; len(s.chains.waiting) > 0 && !ok; s.chains.waiting = s.chains.waiting[1:] {
		child, ok = s.claim(s.chains.waiting[0].schedule, nil)
	}
	return child, ok
}

// firstOfEachKind returns requests of a replica after the last fault, in the order of time. Those of a shutdown are left out.
func (p *Parent) firstOfEachKind(proc string) (all []request) {
	var firsts []int
	for _, alike := range p.Later {
		if i := slices.IndexFunc(alike, func(i int) bool { return p.Requests[i].At.Proc == proc && !p.Requests[i].AtShutdown }); i >= 0 {
			firsts = append(firsts, alike[i])
		}
	}
	slices.Sort(firsts)
	for _, i := range firsts {
		all = append(all, p.Requests[i])
	}
	return all
}
