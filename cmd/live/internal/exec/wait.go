package exec

import (
	"context"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// waiting keeps the program of a run alive after its last commit, for as long as package policy says. A program without commits
// has its own wait: see [sim.World.Hasty].
type waiting struct {
	*policy.Wait
	// early is the history of a first run before its wait, which had so many steps of [activity].
	early *model.History
	steps int
	table tableWait
}

// resetWait prepares the wait of the present round.
func (a *attempt) resetWait() {
	a.wait = waiting{Wait: a.tester.NewWait(a.roundSpec(), a.config.LongWait, policy.RunProbe{
		Audit: func(ctx context.Context) policy.Run {
			h, err := a.roundSoFar(ctx) // after an error, it fails again at the end
			return policy.Run{History: h, Err: err, UsedShortcuts: a.hadShortcuts(), BackendData: a}
		},
		MayStillWrite: a.mayStillWrite,
		IdleTime:      func() time.Duration { return a.seen.idle.IdleTimeSince(a.seen.drained) },
		ExtendTimeout: a.patience,
		Now:           time.Now,
	})}
}

// mayStillWrite reports whether a run that no reference judges may get a late write. Of a first run, it is not known yet what it
// will write.
func (a *attempt) mayStillWrite(ctx context.Context) bool {
	switch {
	case !a.hasDatabase():
		return false
	case a.isBaselineRun():
		return !a.hasAllSteps()
	case a.wait.early != nil:
		return true
	}
	h, err := a.soFar(ctx)
	if err != nil { // such as a mistake in a rule
		return false
	}
	a.wait.early, a.wait.steps = h, len(a.seen.steps)
	return true
}

// next decides what a run that has drained does: it waits, gets another round, or ends.
func (a *attempt) next(ctx context.Context) (_ *supervise.Round, wait bool) {
	a.audit.shared = true
	defer func() { a.audit = sharedAudit{} }()
	if a.waitsForTable(ctx) {
		return nil, true
	}
	if a.World.Rest.Long == 0 && a.wait.KeepWaiting(ctx) {
		a.place.Set(a.forLateWrites())
		return nil, true
	}
	if !a.hasRounds {
		return nil, false
	}
	return a.nextRound(ctx)
}

// stuckAfter returns for how long the program may now make no progress.
func (a *attempt) stuckAfter() time.Duration {
	return a.course.advance.Patience(a.site.finishIn(), a.PerRecord, clock.Jumps())
}

// patience prolongs a wait for a program that will try again.
func (a *attempt) patience(usual time.Duration) time.Duration {
	return a.course.advance.Retries.Patience(usual, clock.Jumps())
}

// needsFullRest is Hasty of a run.
func (a *attempt) needsFullRest(ctx context.Context) bool {
	h, err := a.roundSoFar(ctx)
	if err != nil || a.hadShortcuts() || !a.World.Hasty(h) { // after an error, it fails again at the end
		return false
	}
	if a.World.Rest, a.wait.WaitedInFull = a.World.Rest.Full(), true; a.series != nil && len(a.World.Judge(h)) > 0 {
		a.series.ReportFailure()
	}
	return true
}

// concurrent reports whether other runs have gone on beside this one.
func (a *attempt) concurrent() bool { return a.series != nil && a.series.Concurrent() }

// hasDatabase reports whether the program has a place where work can wait for a relay.
func (a *attempt) hasDatabase() bool {
	return a.config.Sink != "" || slices.ContainsFunc(a.others, func(s servers.Served) bool { return s.Show != nil || s.Tables != nil })
}

// roundSoFar is [attempt.soFar] for the last round.
func (a *attempt) roundSoFar(ctx context.Context) (*model.History, error) {
	h, err := a.soFar(ctx)
	if err == nil && a.isLaterRound() {
		h = a.lastRound(h).History
	}
	return h, err
}

// dropIdleEnd removes the wait from the history of a first run, if it has shown nothing new. Other runs do not have its
// polls and heartbeats, so no fault should be aimed at these.
func (a *attempt) dropIdleEnd() {
	early := a.wait.early
	if early == nil || a.seen.written == 0 || len(a.seen.steps) > a.wait.steps {
		return
	}
	if !slices.ContainsFunc(a.config.Hop.Rules, func(r sim.Rule) bool {
		return len(props.Rule(r.Name).Check(early))+len(props.Rule(r.Name).Check(a.History)) > 0
	}) {
		a.History = early
	}
}
