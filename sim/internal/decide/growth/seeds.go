package growth

import (
	"fmt"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The seed decides which partitions a balancer gives to each member, and most runs share theirs. With several topics that matters: a
// member may lose refunds/0 and keep orders/0. A deploy moves only some partitions, so each one is repeated with other seeds.

// otherSeeds is how many these are.
const otherSeeds = 3

// reseeded has those schedules.
type reseeded struct {
	waiting []schedule.Schedule
	seeds   map[uint64]bool // their runs are not repeated again
}

func (r *reseeded) learn(p *Parent) {
	s := p.Schedule
	if len(s.Faults) != 1 || s.Faults[0].Action.Do != schedule.Deploy || r.seeds[s.Seed] {
		return
	}
	const seeds = 1 << 20
	for i := range otherSeeds {
		s.Seed = hash(fmt.Sprint(p.Schedule, i)) % seeds
		r.waiting, r.seeds[s.Seed] = append(r.waiting, s), true
	}
}

// nextReseeded returns one that has not run.
func (s *Search) nextReseeded() (child schedule.Schedule, ok bool) {
	for ; len(s.reseeded.waiting) > 0 && !ok; s.reseeded.waiting = s.reseeded.waiting[1:] {
		child, ok = s.claim(s.reseeded.waiting[0], nil)
	}
	return child, ok
}
