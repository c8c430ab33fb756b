package exec

import (
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/sim/support/probe"
)

// laterWorkRealTime bounds the search for work after the last commit. An idle hour costs seconds with most programs, but minutes with
// one whose threads keep polling.
const laterWorkRealTime = 40 * time.Second

// timedProbe is a probe with a limit of real time.
type timedProbe struct {
	*probe.Probe
	searchBegan time.Time // in real time; zero until only that search is left
}

// isOver reports whether the run ends at some time since it began.
func (p *timedProbe) isOver(now time.Duration) bool {
	switch {
	case p.IsOver(now):
		return true
	case !p.MayGiveUp(now):
	case p.searchBegan.IsZero():
		p.searchBegan = clock.Real()
	case clock.RealSince(p.searchBegan) > laterWorkRealTime:
		p.GiveUp(now)
		return true
	}
	return false
}
