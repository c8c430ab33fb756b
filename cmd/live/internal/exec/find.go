package exec

import (
	"cmp"
	"context"
	"errors"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

// Find finds out what the program reads and writes, in runs without faults. It first removes the folders of runs
// that a killed test has left in Out.
func (t *Program) Find(ctx context.Context) error {
	scratch.Sweep(t.Out)
	t.learn(func(b *discovered) {
		b.Records, b.Patience, b.Port = t.Hop.Records, firstPatience, cmp.Or(b.Port, t.Port)
	})
	t.findings = nil
	found, err := t.Hop.FindPaced(programs.World, func(w sim.World, pace sim.Pace) (h *model.History, err error) {
		defer func() { t.findings = append(t.findings, h) }()
		if pace != sim.UsualPace {
			t.learnFrom(t.first.seen)
			if pace == sim.BacklogPace && t.Hop.Replicas == 1 {
				return nil, nil // that is the usual pace here
			}
			return t.playBaseline(ctx, w, policy.RunSpec{Schedule: noFaults, Purpose: policy.BaselineRun, Pace: input.Pace(pace)})
		}
		if err := t.migratedInput(w); err != nil {
			return nil, err
		}
		if t.first != nil {
			t.first.Forget()
		}
		if t.first, err = t.playAtPort(ctx, w); err != nil {
			return nil, err
		}
		if err := cmp.Or(t.first.bypassed(), t.first.noStream()); err != nil {
			return nil, err
		}
		t.Start.quick.archive(t.first.classLists(w))
		if w.Input == nil {
			if err := t.first.unstarted(); err != nil {
				return nil, err
			}
			t.noteJobs()
			t.learn(func(b *discovered) { b.Starts = t.first.seen.starts })
		} else {
			t.checkVolumes(t.first)
		}
		if t.Hop.Request != "" { // a producer may connect only for its first request
			t.idle = t.first.History
		} else if w.Input == nil {
			t.idle = t.first.History
			return t.idle, t.first.unconnected()
		}
		return t.first.History, nil
	})
	t.learn(func(b *discovered) { b.found = found })
	if errors.Is(err, errReplicates) || err != nil && ctx.Err() == nil && t.Start.Guard.OpenVacant() {
		return t.Find(ctx)
	}
	ended := err != nil && ctx.Err() == nil && t.first != nil && t.first.seen.ends > 0
	if why := t.Start.quick.giveUp(ended); why != "" && ctx.Err() == nil {
		t.Start.warn(why + ". The test tries again with the jar as it is")
		return t.Find(ctx)
	}
	if ended && t.withhold() {
		return t.Find(ctx)
	}
	if err == nil {
		t.learnFrom(t.first.seen)
		t.learn(func(b *discovered) { b.knowsSinks = true })
		t.Start.board.Settle()
		if err = t.findUnprotected(ctx); err == nil {
			return nil
		}
	}
	if t.first != nil {
		t.first.readOutput()
		t.first.Forget()
	}
	return err
}

var noFaults = schedule.Schedule{World: programs.World, Seed: 1}

// learnFrom sets how long later runs wait for the program.
func (t *Program) learnFrom(seen *activity) {
	t.learn(func(b *discovered) {
		b.Patience, b.Startup = max(leastPatience, 2*seen.pause), seen.fetched.Sub(seen.began)
		b.TimeBetweenWrites = seen.perRecord()
		b.Steps = float64(len(seen.steps)) / float64(max(len(seen.ids), 1))
	})
}

// setBaseline lets some runs without faults judge all later ones.
func (t *Program) setBaseline(runs []*model.History) {
	t.shared.baseline.SetRealRuns(t.Found().Delivery, runs)
	t.learn(func(b *discovered) { b.canJudge = true })
}

// replaceRuns makes a baseline of new runs, after the input has changed.
func (t *Program) replaceRuns(ctx context.Context) error {
	return t.newBackend(nil).tester.ReplaceRealBaseline(ctx, noFaults)
}
