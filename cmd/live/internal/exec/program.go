package exec

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/simrun/screen"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/manual"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

// Program is a program in any language. Fill its Config, and call [Program.Open], [Program.Find] and then [Program.Test].
type Program struct {
	Config
	Start Start

	newest atomic.Pointer[discovered]
	shared shared
	clocks clocks
	atOnce int // runs, at most

	findings []*model.History    // of the runs of [sim.Hop.FindPaced], in their order
	migrated []engine.FirstTopic // as --migrate has left them
	idle     *model.History      // without records and committed offsets
	first    *attempt            // at the usual pace. The campaign gets it as its first run
	// refusedLate says that the guard has ended only a run after the verdict.
	refusedLate bool
	// instantWeb says that the program has web services, and that all of them answer at once.
	instantWeb bool
	// misledByState says that a run without faults has gone wrong after it read the files of an earlier one.
	misledByState bool
}

// discovered returns what is known now.
func (t *Program) discovered() *discovered { return cmp.Or(t.newest.Load(), new(discovered)) }

// learn gives later runs a changed copy of that. No two calls overlap: runs without faults go on one at a time.
func (t *Program) learn(change func(*discovered)) {
	next := *t.discovered()
	change(&next)
	t.newest.Store(&next)
}

// Found returns what [Program.Find] has found.
func (t *Program) Found() sim.FoundHop { return t.discovered().found }

// play plays a run whose purpose is set. Until the baseline can judge, it learns from each run.
func (t *Program) play(ctx context.Context, a *attempt, w sim.World) error {
	a.config, a.base, a.site, a.shared = t.Config, *t.discovered(), &t.Start, &t.shared
	var in pool
	if a.series != nil {
		in = a.series.pool
	}
	a.tester = t.newBackend(in).tester
	a.resetWait()
	if a.base.canJudge {
		return t.playOnOwnClock(ctx, a, w)
	}
	err := t.playWatchingState(ctx, a, func(ctx context.Context) error { return a.play(ctx, w) })
	t.learn(func(b *discovered) { b.traits = a.traits })
	return err
}

// Stored returns for how many records the program has written something without faults, and how long that took.
func (t *Program) Stored() (int, time.Duration) {
	seen := t.first.seen
	return seen.written, seen.last.Sub(seen.began)
}

// Test runs a campaign. Only the folder of its failure stays.
func (t *Program) Test(ctx context.Context, o campaign.Options) (out *campaign.Outcome, err error) {
	t.shared.board.Until(ctx)
	o.Jumps = clock.Jumps()
	leak := t.leak()
	if leak != "" { // at once, because it may keep runs from ending
		t.Start.warn("warning: " + leak)
	}
	t.shared.confirmed.SetKeepGoing(o.KeepGoing)
	if err := t.addKinds(ctx); err != nil {
		return nil, err
	}
	if err := t.confirmFirst(ctx); err != nil {
		t.first.Forget()
		return nil, err
	}
	kept := []*campaign.Run{t.first.Run}
	defer func() {
		for _, r := range kept {
			if out == nil || r != out.Failed {
				r.Forget()
			}
		}
		if out != nil && out.Failed != nil {
			scratch.Keep(string(out.Failed.Folder))
		}
	}()
	if len(t.first.Broken) > 0 {
		o.Replay, o.Saved = nil, nil // a campaign reports its first run
	} else if err := t.outlastTimer(ctx); err != nil {
		return nil, err
	}
	if len(t.first.Broken) == 0 { // also for a replay, or it would end before the archive is in the cache
		t.awaitArchives(ctx)
	}
	o.Workers = t.workers(o)
	t.atOnce = o.Workers
	t.planRounds()
	defer t.clocks.end()
	subject := t.subject(ctx, o)
	subject.Accept = func(_ context.Context, r *campaign.Run) error {
		if len(r.Broken) == 0 {
			r.Forget()
			return nil
		}
		kept = append(kept, r)
		r.AddFailureTo(&t.shared.confirmed, &t.shared.baseline)
		return nil
	}
	if out, err = t.testAfterEarlier(ctx, subject, o); err == nil {
		t.seeStart(out)
		if tellStretching(out, t.shared.stretchedNames()); t.clocks.rushed.Load() {
			out.Bounds.Omit(cover.Omission{What: "exact sleeps in the quiet time", Kind: cover.Simplified})
		}
		out.Warn(slices.Concat(t.shared.confirmed.ShortcutWarnings(), t.shared.logWarnings(), t.ageWarnings(), t.Found().FlagNotes)...)
		if t.shared.unreset.Load() {
			out.Warn(unreset)
		}
		out.Warn(t.Start.emptyState...)
		if leak != "" {
			out.Warn(leak)
		}
	}
	return out, err
}

// workers returns how many runs go on at once. If these are fewer than usual, it says why.
func (t *Program) workers(o campaign.Options) int {
	b := t.discovered()
	needs := campaign.Needs{Memory: b.Memory * int64(len(t.Found().World.Procs())), CPU: b.CPU, Took: t.first.Took}
	if needs.Memory > 0 { // else it is not known
		needs.Memory += b.Servers
	}
	n, why := campaign.WorkersFor(needs, t.Brokers != nil)
	switch {
	case t.Alone:
		n, why = 1, "--reset would change the sink under another run"
	case t.sharesPorts():
		n, why = 1, "they would need the same port. With its own network, each run has all ports. See: "+
			manual.Command("docs/explanations/reach.md")
	case o.Workers > 0:
		return o.Workers
	}
	if why != "" && o.Replay == nil && len(t.first.Broken) == 0 {
		t.Start.note(screen.Plural(n, "run") + " at a time, because " + why)
	}
	return n
}

// confirmFirst judges the run without faults by the whole baseline, and replaces it by the run that counts.
func (t *Program) confirmFirst(ctx context.Context) (err error) {
	note := func() {
		seen := t.first.seen
		t.learn(func(b *discovered) {
			b.first, b.CommitsRarely = t.first.History, seen.committed.Sub(seen.first) >= waits.Long
		})
	}
	b := t.newBackend(nil)
	t.first.World = t.Found().World
	t.first.spec.Purpose = policy.JudgedRun
	judged := b.tester.JudgeByRealBaseline(b.addRun(t.first, nil))
	if err := t.first.TakeVerdict(judged, nil); err != nil {
		return err
	}
	note()
	if t.first, err = b.confirm(ctx, judged); err == nil {
		note()
	}
	return err
}

// subject returns the program for a campaign, without Accept.
func (t *Program) subject(ctx context.Context, o campaign.Options) campaign.Subject {
	var reused atomic.Bool
	play := func(ctx context.Context, s schedule.Schedule, w pool) (*campaign.Run, error) {
		if o.Replay == nil && !saved(o.Saved, s) && !reused.Swap(true) {
			return t.first.Run, nil
		}
		a, err := t.newBackend(w).playAndConfirm(ctx, s)
		return a.Run, err
	}
	inputs, omissions := t.inputs()
	return campaign.Subject{
		World: t.Found().World, Inputs: inputs, Omissions: omissions, With: "--with", ShrinkFor: min(3*t.first.Took, time.Minute),
		Out: t.Out, Reference: t.first.History, Drop: (*campaign.Run).Forget, Confirms: t.consumerStopsAlone,
		Play: func(ctx context.Context, s schedule.Schedule) (*campaign.Run, error) { return play(ctx, s, nil) },
		PlayIn: func(ctx context.Context, s schedule.Schedule, w *campaign.Worker) (*campaign.Run, error) {
			return play(ctx, s, w)
		},
		Shares: func(s schedule.Schedule) bool {
			return roundsOpen(t.discovered(), &t.shared) && t.discovered().rounds.Has(s)
		},
		SQLServer: t.first.SQLServer(), Disk: t.State != nil || t.Sink != "",
		Locate: func(f *sim.Failure, _ []*model.History) { t.locate(ctx, f, o.Tell) },
	}
}

// saved reports whether a schedule is a saved one that differs from the first run of a campaign.
func saved(all []sim.Saved, s schedule.Schedule) bool {
	return (len(s.Faults) > 0 || s.Input != "") && slices.ContainsFunc(all, func(one sim.Saved) bool { return one.Schedule.String() == s.String() })
}

// seeStart adds to an outcome where a new group starts. Runs with committed offsets do not show it.
func (t *Program) seeStart(out *campaign.Outcome) {
	settings := new(cover.Settings)
	if out.Table != nil {
		settings = &out.Table.Settings
	}
	if settings.See(t.idle); slices.Contains(settings.Start, "end") && !t.NewGroup && t.Found().Group != "" {
		out.Warn("a new group of this program starts at the end, so a crash before its first commit loses records. " +
			"The test gave it offset 0. Set auto.offset.reset=earliest, or test it by --new-group")
	}
}
