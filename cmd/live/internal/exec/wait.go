package exec

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// mostWaits ends the wait for a program that never comes to rest, as a multiple of its length.
const mostWaits = 4

// longestOwed is for how long a fault waits for a missing write after the last commit.
const longestOwed = 2 * time.Minute

// waiting keeps the program of a run alive after its last commit, while something is missing. A relay or a sweeper may
// still write it. A program without commits has its own wait: see [sim.World.Hasty].
type waiting struct {
	began, looked time.Time
	length        time.Duration
	over          bool
	// served says that the run has waited for as long as a failure needs.
	served bool

	// early is the history of a first run before its wait, which had so many steps of [activity].
	early *model.History
	steps int

	table tableWait
}

// next decides what a run that has drained does: it waits, gets another round, or ends.
func (a *attempt) next(ctx context.Context) (_ *supervise.Round, wait bool) {
	a.audit.shared = true
	defer func() { a.audit = sharedAudit{} }()
	if a.waitsForTable(ctx) {
		return nil, true
	}
	if a.wait.over = a.wait.over || a.World.Rest.Long > 0 || !a.waits(ctx); !a.wait.over {
		return nil, true
	}
	if !a.hasRounds {
		return nil, false
	}
	return a.nextRound(ctx)
}

// waits reports whether a run that has drained goes on.
func (a *attempt) waits(ctx context.Context) bool {
	w := &a.wait
	if w.began.IsZero() {
		return a.beginWait(ctx)
	}
	a.place.Set(a.forLateWrites())
	waited, quiet := time.Since(w.began), a.seen.quiet()
	switch {
	case quiet >= w.length || waited >= mostWaits*w.length:
		w.served = true
		return false
	case a.watch != nil, time.Since(w.looked) < max(campaign.AuditEvery, byClock(0, quiet/2)), quiet < campaign.AuditEvery/2, a.lacks(ctx):
		return true
	}
	if a.Late = true; a.series != nil {
		a.series.Lacks(false)
	}
	a.shared.sawLate(waited)
	return false
}

// beginWait reports whether a run that has just drained must wait.
func (a *attempt) beginWait(ctx context.Context) bool {
	w := &a.wait
	w.began, w.length = time.Now(), a.patience(a.config.LongWait)
	switch late := a.shared.sawLate(0); {
	case a.watch != nil:
		w.length = min(w.length, engine.LongSettle)
		return a.hasDatabase() && a.linger(ctx)
	case a.reference:
		return a.hasDatabase() && a.lacks(ctx)
	case a.hasWaited(ctx):
		if w.length, w.served = min(2*late, w.length), true; late == 0 {
			return false
		}
	case late == 0 && a.concurrent():
		return a.waitsBesideOthers(ctx)
	}
	return a.lacks(ctx)
}

// waitsBesideOthers reports whether a run lacks something that only its own wait can decide, because a replay may not show it.
// Questions, and values that depend on the order of the records, first get cheaper checks.
func (a *attempt) waitsBesideOthers(ctx context.Context) bool {
	found, byOrder := a.lacking(ctx)
	if len(found.Broken) == 0 || a.hadShortcuts() || byOrder && !slices.ContainsFunc(found.Broken, isLoss) {
		return false
	}
	if byOrder {
		a.series.Fails()
	} else {
		a.series.Lacks(true)
	}
	return true
}

// stuckAfter returns for how long the program may now make no progress.
func (a *attempt) stuckAfter() time.Duration {
	return a.course.advance.Patience(a.site.finishIn(), a.base.PerRecord, clock.Jumps())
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
	if a.World.Rest, a.wait.served = a.World.Rest.Full(), true; a.series != nil && len(a.World.Judge(h)) > 0 {
		a.series.Fails()
	}
	return true
}

// concurrent reports whether other runs have gone on beside this one.
func (a *attempt) concurrent() bool { return a.series != nil && a.series.Concurrent() }

// hasWaited reports whether the long wait would add nothing to the verdict.
func (a *attempt) hasWaited(ctx context.Context) bool {
	s := a.shared
	// The search for the bound of a failure reports its runs, so they must be confirmed.
	mayBeBound := clock.Jumps() && slices.ContainsFunc(a.Schedule.Faults, func(f schedule.Fault) bool { return f.Action.For > 0 })
	if known := s.waited.has(a.Schedule.String()); known || !s.failed.Load() || mayBeBound {
		return known
	}
	if !s.listsAll.Load() {
		return true
	}
	h, err := a.soFar(ctx) // after an error, it fails again at the end
	return err != nil || !slices.ContainsFunc(a.base.problemsIn(h, a.Schedule), func(problem string) bool { return !s.problems.has(problem) })
}

// hasDatabase reports whether the program has a place where work can wait for a relay.
func (a *attempt) hasDatabase() bool {
	return a.config.Sink != "" || slices.ContainsFunc(a.others, func(s servers.Served) bool { return s.Show != nil || s.Tables != nil })
}

// lacks reports whether a later write may mend the run.
func (a *attempt) lacks(ctx context.Context) bool {
	if a.reference {
		a.wait.looked = time.Now()
		return !a.hasAllSteps()
	}
	found, _ := a.lacking(ctx)
	return len(found.Broken)+len(found.Questions) > 0
}

// lacking returns the findings so far, if a later write may mend them. byOrder says that the order of the records may explain them.
func (a *attempt) lacking(ctx context.Context) (_ confirm.Facts, byOrder bool) {
	defer func() { a.wait.looked = time.Now() }()
	h, err := a.roundSoFar(ctx)
	if err != nil {
		return confirm.Facts{}, false // it fails again at the end
	}
	b := &a.base
	found := a.shared.findings(b.found.World.Judge(h), h)
	if byOrder = b.orderMatters(h, found); byOrder {
		if ordered, err := b.inOrder(h, a.playedInOrder); err == nil {
			found, byOrder = a.shared.findings(b.found.World.Judge(ordered), ordered), false
		}
	}
	if !confirm.Needs(confirm.LongWait, found) || b.stuck(h) {
		return confirm.Facts{}, false
	}
	return found, byOrder
}

// playedInOrder returns a run without faults that has had an order. A run cannot start another.
func (a *attempt) playedInOrder(order []int) (*model.History, error) {
	if h := a.shared.inOrder(order, nil); h != nil {
		return h, nil
	}
	return nil, errors.New("no run has had this order")
}

// roundSoFar is [attempt.soFar] for the last round.
func (a *attempt) roundSoFar(ctx context.Context) (*model.History, error) {
	h, err := a.soFar(ctx)
	if err == nil && a.series != nil && a.series.number > 0 {
		h = a.lastRound(h).History
	}
	return h, err
}

// linger begins the wait of a first run, of which it is not known yet what it will write. It returns false after an error,
// such as a mistake in a rule.
func (a *attempt) linger(ctx context.Context) bool {
	h, err := a.soFar(ctx)
	if err != nil {
		return false
	}
	a.wait.early, a.wait.steps = h, len(a.seen.steps)
	return true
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
