package growth

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Most runs share a seed, which decides the input, its timing and who gets which partition. So it also decides what a process has in hand
// when it ends or loses its partitions. Each run with one such fault is repeated with another seed, in the order of the table.

// seedsOfDeploy is how many other seeds a deploy gets if there are several topics. It moves only some partitions, and it may take
// refunds/0 from a member that keeps orders/0.
const seedsOfDeploy = 3

// reseeded has those schedules.
type reseeded struct {
	// deploys come before the others.
	deploys, others []schedule.Schedule
	seeds           map[uint64]bool // their runs are not repeated again
}

func (r *reseeded) learn(s schedule.Schedule, hasSeveralTopics bool) {
	switch {
	case len(s.Faults) != 1 || r.seeds[s.Seed]:
	case s.Faults[0].Action.Do == schedule.Deploy && hasSeveralTopics:
		for i := range seedsOfDeploy {
			r.deploys = append(r.deploys, r.withOtherSeed(s, i))
		}
	case slices.Contains([]string{"kill", "stop", "rebalance"}, kindOf(s.Faults[0])):
		r.others = append(r.others, r.withOtherSeed(s, 0))
	}
}

// withOtherSeed returns the nth repetition of a schedule.
func (r *reseeded) withOtherSeed(s schedule.Schedule, nth int) schedule.Schedule {
	const seeds = 1 << 20
	s.Seed = hash(fmt.Sprint(s, nth)) % seeds
	r.seeds[s.Seed] = true
	return s
}

// nextReseeded returns one that has not run.
func (s *Search) nextReseeded() (child schedule.Schedule, ok bool) {
	for _, waiting := range []*[]schedule.Schedule{&s.reseeded.deploys, &s.reseeded.others} {
		for ; len(*waiting) > 0 && !ok; *waiting = (*waiting)[1:] {
			child, ok = s.claim((*waiting)[0], nil)
		}
	}
	return child, ok
}
