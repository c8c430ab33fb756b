package exec

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/supervise"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

// Find finds out what the program reads and writes, in runs without faults. It first removes the folders of runs
// that a killed test has left in Out.
func (t *Program) Find(ctx context.Context) (err error) {
	scratch.Sweep(t.Out)
	t.records, t.patience = t.Hop.Records, firstPatience
	t.Found, err = t.Hop.FindPaced(programs.World, func(w sim.World, pace sim.Pace) (_ *model.History, err error) {
		if pace != sim.UsualPace {
			t.learnFrom(t.first.seen)
			if pace == sim.BacklogPace && t.Hop.Replicas == 1 {
				return nil, nil // that is the usual pace here
			}
			return t.withoutFaults(ctx, w, pace)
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
		if w.Input == nil {
			if err := t.first.unstarted(); err != nil {
				return nil, err
			}
		}
		if t.Hop.Request != "" { // a producer may connect only for its first request
			t.idle = t.first.History
		} else if w.Input == nil {
			t.idle = t.first.History
			return t.idle, t.first.unconnected()
		}
		return t.first.History, nil
	})
	if errors.Is(err, errReplicates) || err != nil && ctx.Err() == nil && t.Start.Guard.OpenVacant() {
		return t.Find(ctx)
	}
	if err == nil {
		t.learnFrom(t.first.seen)
		t.calm = t.Found.Runs
		t.Start.board.Settle()
		t.java.OwnTemp = t.java.Quick && slices.ContainsFunc(t.Found.World.Topics, func(topic sim.Topic) bool {
			return strings.HasSuffix(topic.Name, "-changelog")
		})
		if err = t.findBlindRules(ctx); err == nil {
			return t.refer(ctx)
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
	t.patience, t.startup = max(leastPatience, 2*seen.pause), seen.fetched.Sub(seen.began)
	t.steps = float64(len(seen.steps)) / float64(len(seen.ids))
}

func (t *Program) withoutFaults(ctx context.Context, w sim.World, pace sim.Pace) (*model.History, error) {
	if a := t.playRecorded(ctx, w, pace); a != nil {
		return a.History, a.beginsAnew()
	}
	a, err := t.playAs(ctx, &attempt{reference: true}, w, pace, noFaults)
	if a.Forget(); err != nil {
		return nil, err
	}
	return a.History, a.beginsAnew()
}

// refer adds runs without faults to the reference by which the next runs are judged.
func (t *Program) refer(ctx context.Context, paces ...sim.Pace) error {
	for _, pace := range paces {
		h, err := t.withoutFaults(ctx, t.Found.World, pace)
		if err != nil {
			return err
		}
		t.calm = append(t.calm, h)
	}
	d := t.Found.Delivery
	d.Reference = d.Learn(t.calm...)
	t.judge.Store(&d)
	return nil
}

// referAgain replaces the reference after the number of records has changed.
func (t *Program) referAgain(ctx context.Context) error {
	t.calm = nil
	if t.anyInput() {
		return t.refer(ctx)
	}
	return t.refer(ctx, sim.UsualPace, sim.SlowPace)
}

// confirm judges a run again if its values differ, after one more run without faults. The clock is real here, so a
// field with the minute or the day can have been the same in all earlier ones.
func (t *Program) confirm(ctx context.Context, r *campaign.Run) error {
	if !slices.ContainsFunc(r.Broken, func(b props.Broken) bool { return t.Found.Claims[b.Property] == sim.SameState }) {
		return nil
	}
	return t.compareAgain(ctx, r, sim.UsualPace)
}

// compareAgain judges a run again, after more runs without faults.
func (t *Program) compareAgain(ctx context.Context, r *campaign.Run, paces ...sim.Pace) error {
	if err := t.refer(ctx, paces...); err != nil {
		return err
	}
	if err := t.judgeAgain(r); err != nil {
		return err
	}
	return t.keepOrder(ctx, r)
}

// anyInput reports whether the claims can be judged without a reference for the same input.
func (t *Program) anyInput() bool {
	d := t.Found.Delivery
	return len(d.With) == 0 && d.Uniform() && !slices.ContainsFunc(t.Found.World.Properties, func(p props.Property) bool {
		return t.Found.Claims[p.Name] == sim.SameState
	})
}

// note returns the event with the claims and the reference for a run.
func (t *Program) note(s schedule.Schedule, h *model.History) model.Event {
	if s.Input == schedule.Flood {
		return t.Found.Delivery.Note(h)
	}
	return t.judge.Load().Note(h)
}

// judgeAgain judges a run by the reference of now, and writes its files again.
func (t *Program) judgeAgain(r *campaign.Run) error {
	h := withoutClaims(r.History)
	h.Append(t.note(r.Schedule, h))
	return t.conclude(r, h)
}

// conclude replaces the history of a run, its verdict and its files.
func (t *Program) conclude(r *campaign.Run, h *model.History) (err error) {
	r.World = t.Found.World
	r.Verdict, err = supervise.Conclude(r.Folder, r.World, r.Schedule, h, true)
	return exit.Failed(err)
}

func withoutClaims(judged *model.History) *model.History {
	h := new(model.History)
	for _, e := range judged.Events() {
		if e.Op != model.Claims {
			h.Append(e)
		}
	}
	return h
}
