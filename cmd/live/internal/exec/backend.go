package exec

import (
	"context"
	"errors"
	"slices"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// backend plays the runs that package policy asks for, for one schedule.
type backend struct {
	program *Program
	tester  *policy.Tester
	pool    pool // nil outside of a pool
	played  []*attempt
	// sharedWithOthers is Shared of a [campaign.Run], as the first run has shown it.
	sharedWithOthers string
}

func (c *Config) capabilities() policy.Capabilities {
	return policy.Capabilities{
		RealClock: !clock.Jumps(), SharedCluster: c.Brokers != nil, StrictSetting: "--strict",
		Shortcuts: policy.Shortcuts{FastClock: c.FastClock != "", AbortDeadTransactions: !c.awaitsTimeouts(), SkipQuietTime: clock.Jumps()},
	}
}

// newBackend returns one with its tester. The pool may be nil.
func (t *Program) newBackend(in pool) *backend {
	b := &backend{program: t, pool: in}
	b.tester = &policy.Tester{
		Profile: t.discovered().profile(), Capabilities: t.capabilities(), Backend: b,
		Baseline: &t.shared.baseline, Confirmed: &t.shared.confirmed, Pool: in,
	}
	return b
}

// Play implements [policy.Backend].
func (b *backend) Play(ctx context.Context, spec policy.RunSpec) policy.Run {
	t, w := b.program, b.program.Found().World
	if spec.Purpose == policy.BaselineRun {
		h, err := t.playBaseline(ctx, w, spec)
		return policy.Run{Spec: spec, History: h, Err: err}
	}
	if spec.FullRest {
		w.Rest = w.Rest.Full()
	}
	a := &attempt{spec: spec}
	if b.pool != nil && !spec.IsReplay {
		a.series = &series{pool: b.pool, current: spec.Schedule}
	}
	err := t.play(ctx, a, w)
	if errors.Is(err, campaign.ErrOwnRun) || a.isLaterRound() { // see playAndConfirm
		return policy.Run{Spec: spec, Err: err, BackendData: a}
	}
	return b.addRun(a, err)
}

// addRun takes a run that has ended, and returns it for the policy.
func (b *backend) addRun(a *attempt, err error) policy.Run {
	if len(b.played) == 0 && b.pool != nil && len(a.Broken) > 0 {
		b.sharedWithOthers = b.program.sharedBy(a)
	}
	b.played = append(b.played, a)
	a.Shared = b.sharedWithOthers
	run := a.PolicyRun(a.roundSpec(), err, b.pool)
	run.UsedShortcuts = a.hadShortcuts()
	run.EndedAtLoss = a.end.lost
	run.Inconclusive = a.end.stopped
	run.WaitResult = a.wait.WaitResult
	run.BackendData = a
	return run
}

// Judge implements [policy.Backend].
func (b *backend) Judge(r policy.Run) policy.Findings {
	w := r.BackendData.(*attempt).World
	return campaign.FindingsOf(w, r.History, w.Judge(r.History))
}

// playAndConfirm plays a schedule, and returns the run that counts for it, or for the schedule of its last round.
func (b *backend) playAndConfirm(ctx context.Context, s schedule.Schedule) (*attempt, error) {
	first := b.tester.PlayFirstRun(ctx, s)
	switch a := first.BackendData.(*attempt); {
	case errors.Is(first.Err, campaign.ErrOwnRun): // its worker has died
		return a, first.Err
	case a.isLaterRound():
		return b.endRounds(ctx, a, first.Err)
	}
	return b.confirm(ctx, first)
}

// confirm returns the run that counts for one that has ended, and removes the files of the others.
func (b *backend) confirm(ctx context.Context, first policy.Run) (*attempt, error) {
	final, steps := b.tester.Confirm(ctx, first)
	kept := final.BackendData.(*attempt)
	for _, other := range b.played {
		if other != kept {
			other.Forget()
		}
	}
	err := kept.TakeVerdict(final, steps)
	if err == nil {
		kept.excuseSlowness()
	}
	return kept, err
}

// playBaseline plays a run of the baseline, and removes its files.
func (t *Program) playBaseline(ctx context.Context, w sim.World, spec policy.RunSpec) (*model.History, error) {
	if spec.RecordOrder != nil {
		w.Processes = slices.Clone(w.Processes)
		w.Processes[0].Replicas = 1
	}
	a := &attempt{spec: spec}
	err := t.play(ctx, a, w)
	a.Forget()
	if err == nil && spec.RecordOrder == nil {
		err = a.beginsAnew()
	}
	if err != nil {
		return nil, err
	}
	return a.History, nil
}

// sharedBy says what a run has in common with other runs beside the machine, or returns "".
func (t *Program) sharedBy(a *attempt) string {
	s := &t.Start
	switch outside := s.Guard.Outside(); {
	case t.atOnce == 1:
	case !s.isolated():
		return "without isolation, the test cannot see what they share"
	case len(outside) > 0:
		return "they share " + outside[0]
	case s.files != nil:
		if file := s.files.Shared(a.Program.Created); file != "" {
			return "they share files such as " + file + ", which --state or $HOPCHECK_DIR would keep apart"
		}
	}
	return ""
}
