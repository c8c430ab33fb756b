package campaign

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// estimate tells the time left from the work that a campaign has done, and the work that it has queued.
type estimate struct {
	// shares is as in [Subject], and may be nil.
	shares func(schedule.Schedule) bool
	// waits says that faults take their time on the real clock.
	waits bool

	runs, work int
	waited     time.Duration
}

const (
	// enoughRuns is how many must have ended before their time says something.
	enoughRuns = 3
	// growth is the share of the queue that its runs add to it, as when a refusal shows a retry.
	growth = 0.15
)

// workOf returns 2 for the simplest run, and 1 more for each thing that makes it slower: further faults, a restart, and a process of its own.
func (e *estimate) workOf(s schedule.Schedule) (work int) {
	restarts := slices.ContainsFunc(s.Faults, func(f schedule.Fault) bool {
		return slices.Contains([]string{"crash", "stop", "deploy", "downtime"}, f.Verb)
	})
	for _, slower := range []bool{true, true, len(s.Faults) > 1, restarts, e.shares == nil || !e.shares(s)} {
		if slower {
			work++
		}
	}
	return work
}

// waitOf returns for how long a run only waits.
func (e *estimate) waitOf(s schedule.Schedule) (wait time.Duration) {
	for _, f := range s.Faults {
		if e.waits {
			wait = max(wait, f.Action.For)
		}
	}
	return wait
}

// ended counts a run.
func (e *estimate) ended(s schedule.Schedule) {
	e.runs, e.work, e.waited = e.runs+1, e.work+e.workOf(s), e.waited+e.waitOf(s)
}

// left returns the time for some more schedules, if the runs so far took so long with so many at once. It is 0 if that is not known.
func (e *estimate) left(took time.Duration, queued []schedule.Schedule, atOnce int) time.Duration {
	if e.runs < enoughRuns {
		return 0
	}
	var work int
	var waits, longest time.Duration
	for _, s := range queued {
		work, waits, longest = work+e.workOf(s), waits+e.waitOf(s), max(longest, e.waitOf(s))
	}
	worked := max(took-e.waited/time.Duration(atOnce), took/4)
	return time.Duration((1+growth)*float64(worked)*float64(work)/float64(e.work)) + max(waits/time.Duration(atOnce), longest)
}

// timeLeft returns the estimate within the limits that the user has set.
func (r *runner) timeLeft(running int) time.Duration {
	took, queued := clock.RealSince(r.began), r.soFar.Queued
	switch {
	case r.For > 0:
		return max(r.For-took, time.Second)
	case r.Schedules > 0 && r.estimate.runs >= enoughRuns:
		return took * time.Duration(r.Shard.Share(r.Schedules)-r.soFar.Schedules) / time.Duration(r.estimate.runs)
	}
	return r.estimate.left(took, queued, max(running, 1))
}
