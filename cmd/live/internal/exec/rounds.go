package exec

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/round"
	"github.com/hopcheck/hopcheck/cmd/live/internal/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/waits"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// mostRounds is how many schedules share a run. Each round reads the output of all earlier ones again.
const mostRounds = 10

// rounds says whether schedules may share a run: see package round.
type rounds struct {
	round.Fit
	possible       bool
	useful, wasted atomic.Int64 // rounds after the first that counted, and those that were played again
}

// planRounds decides whether the program's runs can have several rounds. Each record must have its own rows, each
// program one process, and the input one place. If the records were made to outlast the first commit, they may not outlast
// another. A rule must not see the rows of earlier rounds.
func (t *Program) planRounds() {
	d, source := t.Found.Delivery, t.Found.World.Source()
	t.rounds.Fit = round.NewFit(t.first.History)
	t.rounds.possible = t.anyInput() && round.Separable(t.first.History) && len(t.Found.World.Procs()) == max(len(t.Members), 1) &&
		(d.Rest == 0 || t.Members != nil && !t.first.seen.log.reads) && !d.Compacted && !t.NewGroup &&
		len(source.Further)+len(source.Lookups) == 0 && t.records == t.Hop.Records && t.first.seen.visible && len(d.Rules) == 0
}

// open reports whether rounds are possible, and have not mostly been in vain.
func (r *rounds) open() bool { return r.possible && r.wasted.Load() < 3+r.useful.Load() }

// series is the part of a run that belongs to a pool.
type series struct {
	*campaign.Worker
	origin  round.Origin      // of the next round
	began   time.Duration     // the origin of this round
	current schedule.Schedule // as the campaign has it
	number  int               // of rounds before it
	earlier []schedule.Fault  // in these
	waiting time.Time         // since when it waits for the program to read again
}

// Apply takes the next event of a run.
func (a *attempt) Apply(e *model.Event) {
	a.course.Apply(e)
	if a.seen.Apply(e); a.series != nil {
		a.series.origin.Apply(e)
		takes := e.Kind == model.Request && e.Op == "Fetch" || e.Op == model.Listens || a.course.takes && a.seen.log.reads
		if takes && !a.awaitsStream() && a.of.starting(a.seen.starts) == "" || e.Kind.Injected() && e.Kind != model.Crash {
			a.series.Ready()
		}
	}
}

// shares reports whether the run may get further rounds.
func (a *attempt) shares() bool {
	return a.series != nil && a.of.rounds.open() && a.Schedule.Input != schedule.Flood && !round.Demotes(a.Schedule)
}

// nextRound is Next of a run. It judges the round that has drained. If that is not a plain success, the run ends.
func (a *attempt) nextRound(ctx context.Context) (_ *supervise.Round, wait bool) {
	s, t := a.series, a.of
	lacks := a.seen.written < len(a.seen.ids) && t.Hop.Request == "" // a request that has failed needs no write
	if !t.rounds.open() || s.number+1 == mostRounds || lacks || !s.HasMore(t.rounds.Has) {
		return nil, false
	}
	if !a.takesInput() {
		if s.waiting.IsZero() {
			s.waiting = time.Now()
		}
		a.place.Set(waits.Wait{For: "the program to read again"})
		return nil, time.Since(s.waiting) < firstPatience+3*t.startup
	}
	h, err := a.soFar(ctx)
	if err != nil {
		return nil, false // it fails again at the end
	}
	last := a.lastRound(h)
	if last.Suspect() || !a.counts(last) || !round.Separable(last.History) {
		return nil, false
	}
	next, ok := s.Next(last, t.rounds.Has)
	if !ok {
		return nil, false
	}
	t.rounds.useful.Add(int64(min(s.number, 1)))
	s.earlier = append(s.earlier, s.current.Faults...)
	s.current, s.number, s.began, s.waiting = next, s.number+1, s.origin.At, time.Time{}
	a.seen.nextRound()
	a.wait = waiting{}
	a.place.Rename(runName(next))
	return &supervise.Round{Faults: s.origin.Shift(next.Faults), Inputs: a.inputs(next, sim.UsualPace, s.number)}, false
}

// takesInput reports whether each program waits for input as it does after its start.
func (a *attempt) takesInput() bool {
	now := &a.series.origin
	if a.of.Members == nil {
		return now.Reads(engine.Replica(programs.World, 0))
	}
	for name, usual := range a.of.starts {
		if proc := engine.Replica(name, 0); usual.reads && !now.Reads(proc) || usual.listens && !now.Listens(proc) {
			return false
		}
	}
	return true
}

// lastRound returns the last round of a history as a run without files.
func (a *attempt) lastRound(h *model.History) *campaign.Run {
	s := a.series
	if s.number > 0 {
		h = round.Cut(h, s.began)
	}
	r := &campaign.Run{Verdict: supervise.VerdictOf(a.World, s.current, h, true), After: slices.Clone(s.earlier)}
	r.Schedule, r.World = s.current, a.World
	return r
}

// counts reports whether a round without a failure says as much as a run of its own. Values can depend on earlier rounds.
func (a *attempt) counts(r *campaign.Run) bool {
	if a.of.appeals.asksAnew(r.History) || a.of.Found.World.Hasty(r.History) {
		return false
	}
	found := a.of.Found
	return len(r.After) == 0 || round.Struck(r.Schedule, r.Result().Unfired) &&
		!slices.ContainsFunc(found.Delivery.Account(r.History).Records, func(f props.Fate) bool { return f.Doubt != "" }) &&
		!slices.ContainsFunc(props.Judge(r.History, found.World.Measured), func(b props.Broken) bool {
			return found.Claims[b.Property] == sim.SameState
		})
}

// endRounds replaces a run that had several rounds by its last one. A failure there is repeated alone, so no files stay.
func (a *attempt) endRounds(err error) error {
	if a.series == nil || a.series.number == 0 {
		return err
	}
	if a.Forget(); err == nil && !a.end.stopped {
		if a.Run = a.lastRound(a.History); len(a.Broken) > 0 && !a.of.Found.World.Hasty(a.History) || !a.end.lost && a.counts(a.Run) {
			return nil
		}
	}
	a.of.rounds.wasted.Add(1)
	return campaign.ErrOwnRun
}
