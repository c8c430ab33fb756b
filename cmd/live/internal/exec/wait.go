package exec

import (
	"context"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/live/internal/supervise"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
)

// LongWait is the usual value of [Program].LongWait. It outlasts a relay that looks for work every ten seconds.
const LongWait = 15 * time.Second

const (
	auditEvery = time.Second // while a run waits
	// mostWaits ends the wait for a program that never comes to rest, as a multiple of its length.
	mostWaits = 4
)

// waiting keeps the program of a run alive after its last commit, while something is missing. A relay or a sweeper may
// still write it. A program without commits has its own wait: see rest.go.
type waiting struct {
	began, looked time.Time
	length        time.Duration
	over          bool
	// served says that the run has waited for as long as an accusation needs.
	served bool

	// early is the history of a first run before its wait, which had so many steps of [activity].
	early *model.History
	steps int
}

// next is Next of a run.
func (a *attempt) next(ctx context.Context) (_ *supervise.Round, wait bool) {
	if a.wait.over = a.wait.over || a.World.Rest.Long > 0 || !a.waits(ctx); !a.wait.over {
		return nil, true
	}
	if a.dumpClasses(ctx); !a.hasRounds {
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
	case a.watch != nil, time.Since(w.looked) < auditEvery, quiet < auditEvery/2, a.lacks(ctx):
		return true
	}
	a.Late = true
	a.of.appeals.late.Store(max(a.of.appeals.late.Load(), int64(waited)))
	return false
}

// beginWait reports whether a run that has just drained must wait.
func (a *attempt) beginWait(ctx context.Context) bool {
	w, t := &a.wait, a.of
	w.began, w.length = time.Now(), t.LongWait
	switch late := time.Duration(t.appeals.late.Load()); {
	case a.watch != nil:
		return a.hasDatabase() && a.linger(ctx)
	case a.reference:
		return a.hasDatabase() && a.lacks(ctx)
	case a.hasWaited(ctx):
		if w.length, w.served = min(2*late, w.length), true; late == 0 {
			return false
		}
	case late == 0 && a.inCompany(): // if it fails, the campaign repeats it alone
		return false
	}
	return a.lacks(ctx)
}

func (a *attempt) inCompany() bool { return a.series != nil && a.series.InCompany() }

// hasDatabase reports whether the program has a place where work can wait for a relay.
func (a *attempt) hasDatabase() bool {
	return a.of.Sink != "" || slices.ContainsFunc(a.others, func(s servers.Served) bool { return s.Show != nil || s.Tables != nil })
}

// lacks reports whether a later write may mend the run.
func (a *attempt) lacks(ctx context.Context) bool {
	defer func() { a.wait.looked = time.Now() }()
	if a.reference {
		return !a.hasAllSteps()
	}
	h, err := a.roundSoFar(ctx)
	if err != nil {
		return false // it fails again at the end
	}
	if ordered, err := a.of.byOrder(h, a.of.appeals.playedIn); err == nil {
		h = ordered
	}
	return a.of.charged(h, sim.WaitingMends)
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
	if !slices.ContainsFunc(a.of.Hop.Rules, func(r sim.Rule) bool {
		return len(props.Rule(r.Name).Check(early))+len(props.Rule(r.Name).Check(a.History)) > 0
	}) {
		a.History = early
	}
}
