package exec

import (
	"context"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/round"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// mostRounds is how many schedules share a run. Each round reads the output of all earlier ones again.
const mostRounds = 20

// mostWasted is by how many the rounds that must be played again may outnumber those that count.
const mostWasted = 3

// planRounds decides whether the program's runs can have several rounds. Each record must have its own rows, each
// program one process, and the input one place. If the records were made to outlast the first commit, they may not outlast
// another. A rule must not see the rows of earlier rounds.
func (t *Program) planRounds() {
	b, seen := t.discovered(), t.first.seen
	d, source := b.found.Delivery, b.found.World.Source()
	ownRows := b.profile().JudgesAnyInput() && round.Separable(b.first) && seen.visible && !d.Compacted && len(d.Rules) == 0
	oneProcess := len(b.found.World.Procs()) == max(len(t.Members), 1)
	endsAtCommit := d.Rest == 0 || t.Members != nil && !seen.log.reads
	plainInput := !t.NewGroup && len(source.Further)+len(source.Lookups) == 0 && source.Later == nil && b.Records == t.Hop.Records
	if ownRows && oneProcess && endsAtCommit && plainInput {
		t.learn(func(b *discovered) { b.rounds = new(round.NewFit(b.first)) })
	}
}

// roundsOpen reports whether rounds are possible, and have not mostly been wasted.
func roundsOpen(b *discovered, s *shared) bool {
	return b.rounds != nil && s.wastedRounds.Load() < mostWasted+s.usefulRounds.Load()
}

// pool is a [campaign.Worker], or the way to one in the planner.
type pool interface {
	policy.Pool
	Ready()
	Stalls(bool)
	HasMore(fits func(schedule.Schedule) bool) bool
	Next(last *campaign.Run, fits func(schedule.Schedule) bool) (schedule.Schedule, bool)
}

// series is the part of a run that belongs to a pool.
type series struct {
	pool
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
	a.files.apply(a, e)
	if a.seen.Apply(e); a.series != nil {
		a.series.origin.Apply(e)
		takes := e.Kind == model.Request && e.Op == "Fetch" || e.Op == model.Listens || a.course.takes && a.seen.log.reads
		if takes && !a.awaitsStream() && a.starting(a.seen.starts) == "" || e.Kind.Injected() && e.Kind != model.Crash {
			a.series.Ready()
		}
	}
}

func (a *attempt) isLaterRound() bool { return a.series != nil && a.series.number > 0 }

// roundSpec describes the present round.
func (a *attempt) roundSpec() policy.RunSpec {
	spec := a.spec
	if a.series != nil {
		spec.Schedule = a.series.current
	}
	return spec
}

// shares reports whether the run may get further rounds.
func (a *attempt) shares() bool {
	return a.series != nil && roundsOpen(&a.base, a.shared) && !round.Alone(a.Schedule) &&
		a.config.Hop.FirstRows == "" // a later round would lack its rows
}

// nextRound returns the next round of a run, after it has judged the one that has drained. If that is not a plain success, the run ends.
func (a *attempt) nextRound(ctx context.Context) (_ *supervise.Round, wait bool) {
	s := a.series
	lacks := a.seen.written < len(a.seen.ids) && a.config.Hop.Request == "" // a request that has failed needs no write
	if s.number+1 == mostRounds || lacks || a.wait.WaitedInFull || !a.hasMore() {
		return nil, false
	}
	if !a.takesInput() {
		if s.waiting.IsZero() {
			s.waiting = time.Now()
		}
		a.place.Set(waits.Wait{For: "the program to read again"})
		return nil, time.Since(s.waiting) < byClock(firstPatience, time.Minute)+3*a.base.Startup
	}
	h, err := a.soFar(ctx)
	if err != nil {
		return nil, false // it fails again at the end
	}
	last := a.lastRound(h)
	if last.Suspect() || !a.counts(last) || !round.Separable(last.History) || !a.beginRound(last, s.origin.At) {
		return nil, false
	}
	a.seen.nextRound()
	a.resetWait()
	return &supervise.Round{Faults: s.origin.Shift(s.current.Faults), Inputs: a.inputs(s.current, sim.UsualPace, s.number)}, false
}

// hasMore reports whether the pool has a schedule for another round.
func (a *attempt) hasMore() bool {
	return roundsOpen(&a.base, a.shared) && a.series.HasMore(a.base.rounds.Has)
}

// beginRound gives the pool the result of a round, if that has a schedule for the next one. at is the origin of that round.
func (a *attempt) beginRound(last *campaign.Run, at time.Duration) bool {
	s := a.series
	next, ok := s.Next(last, a.base.rounds.Has)
	if ok {
		a.shared.usefulRounds.Add(int64(min(s.number, 1)))
		s.earlier = append(s.earlier, s.current.Faults...)
		s.current, s.number, s.began, s.waiting = next, s.number+1, at, time.Time{}
		a.place.Rename(runName(next))
	}
	return ok
}

// takesInput reports whether each program waits for input as it does after its start.
func (a *attempt) takesInput() bool {
	now := &a.series.origin
	if a.config.Members == nil {
		return now.Reads(engine.Replica(programs.World, 0))
	}
	for name, usual := range a.traits.Starts {
		if proc := engine.Replica(name, 0); usual.Reads && !now.Reads(proc) || usual.Listens && !now.Listens(proc) {
			return false
		}
	}
	return true
}

// lastRound returns the last round of a history as a run without files.
func (a *attempt) lastRound(h *model.History) *campaign.Run {
	if s := a.series; s.number > 0 {
		h = round.Cut(h, s.began)
	}
	return a.roundOf(h)
}

// roundOf is lastRound for the history of that round alone.
func (a *attempt) roundOf(h *model.History) *campaign.Run {
	s := a.series
	r := &campaign.Run{Verdict: supervise.VerdictOf(a.World, s.current, h, true), After: slices.Clone(s.earlier)}
	r.Schedule, r.World = s.current, a.World
	return r
}

// counts reports whether a round without a failure says as much as a run of its own. Values can depend on earlier rounds.
func (a *attempt) counts(r *campaign.Run) bool {
	if len(a.shared.confirmed.NewQuestions(sim.QuestionsIn(r.History))) > 0 || a.World.Hasty(r.History) {
		return false
	}
	found := a.base.found
	return len(r.After) == 0 || round.Struck(r.Schedule, r.Result().Unfired) &&
		!slices.ContainsFunc(found.Delivery.Account(r.History).Records, func(f props.Fate) bool { return f.Doubt != "" }) &&
		!slices.ContainsFunc(props.Judge(r.History, found.World.Measured), func(b props.Broken) bool {
			return found.Claims[b.Property] == sim.SameState
		})
}

// endRounds returns the run that counts for the last round of one that had several. Its files stay only if it has failed.
func (b *backend) endRounds(ctx context.Context, a *attempt, err error) (*attempt, error) {
	all := a.Run
	if err == nil && !a.end.stopped {
		a.Run = a.lastRound(all.History)
		inAll := !slices.ContainsFunc(a.Broken, func(b props.Broken) bool { return !slices.Contains(sim.Verdict(all.Broken), b.Property) })
		switch {
		case len(a.Broken) == 0 && !a.end.lost && a.counts(a.Run):
			all.Forget()
			return a, nil
		case len(a.Broken) == 0 || !inAll:
		case a.knowsValues():
			a.shared.wastedRounds.Add(mostWasted)
		default:
			a.Manifest, a.Folder, a.Whole = all.Manifest, all.Folder, all.History
			if end, err := b.confirm(ctx, b.addRun(a, nil)); err != nil || end != a || len(a.Broken) > 0 {
				return end, err
			}
		}
	}
	all.Forget()
	a.shared.wastedRounds.Add(1)
	return a, campaign.ErrOwnRun
}

// knowsValues reports whether the program has skipped a whole round because its records differ from earlier ones only in their IDs.
// That can be so if no two records of a run without faults are that much alike, and no later round has held.
func (a *attempt) knowsValues() bool {
	source, values := a.base.found.World.Source(), make(map[string]bool)
	for i := range a.base.Records {
		values[string(source.Record(rows.ID(0), i).Value)] = true
	}
	return len(values) == a.base.Records && a.shared.usefulRounds.Load() == 0 &&
		!slices.ContainsFunc(a.base.found.Delivery.Account(a.History).Records, func(f props.Fate) bool { return !f.Lost })
}
