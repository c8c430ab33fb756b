package runner

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// estimate tells the time left from the work that a campaign has done, and the work that it has queued.
type estimate struct {
	// shares is as in [Subject], and may be nil.
	shares func(schedule.Schedule) bool
	// waits says that faults take their time on the real clock.
	waits bool

	// start is the CPU time of a run without faults, which is mostly that of the program's start. It may be 0.
	start time.Duration

	// firstRun is the real time of the run without faults, or 0 if it was not part of this campaign.
	firstRun time.Duration

	runs         int
	work, waited time.Duration
	// errorRuns counts the runs whose faults end no process, and exitingRuns those of them in which one has ended anyway.
	errorRuns, exitingRuns int
}

const (
	// enoughRuns is how many must have ended before their time says something.
	enoughRuns = 3
	// growth is the share of its own work that a run with at most one fault adds to the queue, as when a refusal shows a retry.
	growth = 0.3
)

// The usual CPU times of the parts of a run. Only their ratios matter.
const (
	workOfRound, workOfProxy = 400 * time.Millisecond, 400 * time.Millisecond
	workOfLargeInput         = 8 * time.Second
	workOfOutageMinute       = time.Second
)

func endsProcess(f schedule.Fault) bool {
	return slices.Contains([]string{"crash", "stop", "deploy", "downtime", "wipe"}, f.Verb)
}

// startsOf returns how many starts a schedule probably needs. A program that exits at errors needs more for an outage.
func (e *estimate) startsOf(s schedule.Schedule) (starts float64) {
	const inOutage = 2.5
	if e.shares == nil || !e.shares(s) {
		starts++
	}
	exitRate := float64(e.exitingRuns) / float64(e.errorRuns+1)
	switch {
	case len(s.Faults) == 0:
		return starts
	case slices.ContainsFunc(s.Faults, endsProcess):
		return starts + 1
	case s.Faults[0].Action.TakesDown():
		return starts + inOutage*exitRate
	}
	return starts + exitRate
}

// workOf returns the CPU time of a run with so many starts.
func (e *estimate) workOf(s schedule.Schedule, starts float64) time.Duration {
	work := workOfRound + time.Duration(starts*float64(e.start+workOfProxy))
	if schedule.Floods(s.Input) || s.Input == schedule.Quiet {
		work += workOfLargeInput
	}
	if !e.waits && policy.NeedsExactSleeps(s) {
		work += time.Duration(s.Faults[len(s.Faults)-1].Action.For.Minutes() * float64(workOfOutageMinute))
	}
	if !e.waits {
		work += time.Duration(waitForFlushes(s).Minutes() * float64(workOfOutageMinute))
	}
	return work
}

// waitForFlushes returns for how long a run waits for the timer of a slow program: during its input, and after it.
func waitForFlushes(s schedule.Schedule) time.Duration {
	if s.Input == "" || s.Input == schedule.Backlog || s.Input == schedule.Flood {
		return s.Period
	}
	return s.Period + policy.TimingOf(s).InputSpan(0)
}

// waitOf returns for how long a run only waits.
func (e *estimate) waitOf(s schedule.Schedule) (wait time.Duration) {
	if !e.waits {
		return 0
	}
	for _, f := range s.Faults {
		wait = max(wait, f.Action.For)
	}
	return wait + waitForFlushes(s)
}

// ended counts a run.
func (e *estimate) ended(s schedule.Schedule, h *model.History) {
	starts, exits := 0.0, false
	for _, event := range h.Events() {
		if event.Kind == model.Start && event.Proc != engine.Feeder {
			starts++
		}
		exits = exits || event.Kind == model.Exit
	}
	if len(s.Faults) > 0 && !slices.ContainsFunc(s.Faults, endsProcess) {
		e.errorRuns++
		if exits {
			e.exitingRuns++
		}
	}
	e.runs, e.work, e.waited = e.runs+1, e.work+e.workOf(s, starts), e.waited+e.waitOf(s)
}

// left returns the time for some more schedules, if the runs so far took so long with so many at once. It is 0 if that is not known.
func (e *estimate) left(took time.Duration, queued []schedule.Schedule, atOnce int) time.Duration {
	if e.runs < enoughRuns {
		return 0
	}
	var work, waits, longest time.Duration
	for _, s := range queued {
		own := e.workOf(s, e.startsOf(s))
		if len(s.Faults) <= 1 {
			own += time.Duration(growth * float64(own))
		}
		work, waits, longest = work+own, waits+e.waitOf(s), max(longest, e.waitOf(s))
	}
	worked := max(took-e.waited/time.Duration(atOnce), took/4)
	return time.Duration(float64(worked)*float64(work)/float64(e.work)) + max(waits/time.Duration(atOnce), longest)
}

// leftByFirstRun is a guess for some more runs, until enough have ended. It is 0 if that is not known.
func (e *estimate) leftByFirstRun(took time.Duration, runs, atOnce int) time.Duration {
	if e.firstRun == 0 {
		return 0
	}
	turns := (runs + atOnce - 1) / atOnce
	return max(time.Duration(1+turns)*e.firstRun-took, time.Second)
}

// timeLeft returns the estimate within the limits that the user has set. No limit cuts the core short.
func (r *runner) timeLeft(running int) time.Duration {
	took, queued := clock.RealSince(r.began), r.soFar.Queued
	timeFor := func(next []schedule.Schedule) time.Duration {
		if r.estimate.runs < enoughRuns {
			return r.estimate.leftByFirstRun(took, len(next), r.pool.pace.workers)
		}
		return r.estimate.left(took, next, max(running, 1))
	}
	var core time.Duration
	if table := r.soFar.Table; table != nil && table.CoreLeft > 0 {
		core = timeFor(queued[:min(table.CoreLeft, len(queued))])
	}
	switch {
	case r.For > 0:
		return max(r.For-took, core, time.Second)
	case r.Schedules > 0 && r.estimate.runs >= enoughRuns:
		return max(took*time.Duration(r.Shard.Share(r.Schedules)-r.soFar.Schedules)/time.Duration(r.estimate.runs), core)
	case r.Schedules > 0:
		return max(r.estimate.leftByFirstRun(took, r.Shard.Share(r.Schedules)-1, r.pool.pace.workers), core)
	}
	return timeFor(queued)
}

// isOverdue reports whether no run has ended for longer than all that are left should take. A stuck program gets five minutes, which
// an estimate of 10 s knows nothing about.
func isOverdue(left, sinceLastRun time.Duration) bool {
	const usualPause = 30 * time.Second
	return left > 0 && sinceLastRun > max(left, usualPause)
}

// warnOfSlowTest says once how long the test of a slow program will take, if that is a minute or more.
func (r *runner) warnOfSlowTest(left time.Duration) {
	timing := r.World.Profile().Timing
	if r.toldTime || !timing.IsSlow() || left < time.Minute || r.Announce == nil {
		return
	}
	r.toldTime = true
	r.Announce(timing.Expectation(left))
}
