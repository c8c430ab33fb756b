package exec

import (
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// shared is all that the runs of a test tell each other, mostly so that no wait is paid for twice. It is safe for concurrent use.
// Each worker has its own, and [notes] keep them alike.
type shared struct {
	planner *working // nil unless this process is a worker
	board   waits.Board
	nextID  atomic.Int64

	baseline  policy.Baseline
	confirmed policy.Confirmed

	busy      set // names of processes that have kept the clock from jumping
	stretched set // names of threads: see [clock.Stretched]

	usefulRounds, wastedRounds atomic.Int64 // rounds after the first that counted, and those that were played again
	withdrawn                  atomic.Int64 // suspicions that a consumer has stopped
	unreset                    atomic.Bool  // --sink has printed rows that are not judged
	unconfirmed                atomic.Bool  // a run has waited for a confirmation of the replication stream, and none came
}

// set is one of texts.
type set struct{ members sync.Map }

func (s *set) add(text string) { s.members.Store(text, true) }

func (s *set) has(text string) bool {
	_, has := s.members.Load(text)
	return has
}

func (s *set) sorted() (all []string) {
	for text := range s.members.Range {
		all = append(all, text.(string))
	}
	slices.Sort(all)
	return all
}

// stretchedNames is [clock.Stretched] for all clocks that this process has heard of.
func (s *shared) stretchedNames() string {
	for name := range strings.SplitSeq(clock.Stretched(), ", ") {
		if name != "" {
			s.stretched.add(name)
		}
	}
	return strings.Join(s.stretched.sorted(), ", ")
}
