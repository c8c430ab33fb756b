package cli

import (
	"context"
	"errors"
	"slices"
	"strings"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
)

// Names of the fields of a hop on the command line: those that make an error one of usage, and the others.
var (
	wrongFlags = strings.NewReplacer("Hop.Topic", "--from", "Hop.Group", "--group", "Hop.Claims", "--claim",
		"Hop.Records", "--records", "Hop.Partitions", "--partitions", "Hop.Replicas", "--replicas",
		"Hop.Sinks names", "--results or --rows names")
	helpfulFlags = strings.NewReplacer("Hop.Record", "--record or --input", "in Hop.Sinks which", "by --results which",
		`add {Name: "topic NAME"} to Hop.Sinks`, "name it by --results 'topic NAME'",
		"in Hop.Sinks", "by --rows", "Hop.Formats can add a format", "Use --ignore for it, and a --sink that prints its rows")
)

// find finds out what the program reads and writes. It also returns its run without faults at the usual pace.
func (t *trial) find(ctx context.Context) (found sim.FoundHop, calm *attempt, err error) {
	t.hop.Records = t.records
	found, err = t.hop.FindPaced(programs.World, func(w sim.World, pace sim.Pace) (_ *model.History, err error) {
		if pace != sim.UsualPace {
			t.learnFrom(calm.seen)
			if pace == sim.BacklogPace && t.hop.Replicas == 1 {
				return nil, nil // that is the usual pace here
			}
			return t.withoutFaults(ctx, w, pace)
		}
		calm.forget()
		if calm, err = t.play(ctx, w); err != nil {
			return nil, err
		}
		if w.Input == nil {
			t.usual = calm.seen.usual
			return calm.History, calm.unconnected()
		}
		return calm.History, nil
	})
	if err == nil {
		t.learnFrom(calm.seen)
		t.calm = found.Runs
		return found, calm, t.refer(ctx, found)
	}
	defer calm.forget()
	switch text := wrongFlags.Replace(err.Error()); {
	case errors.As(err, new(exit.Error)) || ctx.Err() != nil:
	case text != err.Error():
		err = exit.Wrong("%s", text)
	case calm != nil && !errors.Is(err, sim.ErrNotTested):
		err = exit.Failed(errors.New(helpfulFlags.Replace(calm.explained(err).Error())))
	}
	return found, calm, err
}

// learnFrom sets how long later runs wait for the program.
func (t *trial) learnFrom(seen *activity) {
	t.patience, t.startup = max(leastPatience, 2*seen.pause), seen.fetched.Sub(seen.began)
	t.steps = float64(len(seen.steps)) / float64(len(seen.ids))
}

func (t *trial) withoutFaults(ctx context.Context, w sim.World, pace sim.Pace) (*model.History, error) {
	a, err := t.playAt(ctx, w, pace, nil)
	if a.forget(); err != nil {
		return nil, err
	}
	return a.History, nil
}

// refer adds runs without faults to the reference by which the next runs are judged.
func (t *trial) refer(ctx context.Context, found sim.FoundHop, paces ...sim.Pace) error {
	for _, pace := range paces {
		h, err := t.withoutFaults(ctx, found.World, pace)
		if err != nil {
			return err
		}
		t.calm = append(t.calm, h)
	}
	t.judge = found.Delivery
	t.judge.Reference = found.Delivery.Learn(t.calm...)
	return nil
}

// referAgain replaces the reference after the number of records has changed.
func (t *trial) referAgain(ctx context.Context, found sim.FoundHop) error {
	t.calm = nil
	claimed := slices.ContainsFunc(found.World.Properties, func(p props.Property) bool { return found.Claims[p.Name] == sim.SameState })
	if found.Delivery.Uniform() && !claimed {
		return t.refer(ctx, found)
	}
	return t.refer(ctx, found, sim.UsualPace, sim.SlowPace)
}

// confirm judges a run again if its values differ, after one more run without faults. The clock is real here, so a
// field with the minute or the day can have been the same in all earlier ones.
func (t *trial) confirm(ctx context.Context, found sim.FoundHop, a *attempt) error {
	if !slices.ContainsFunc(a.Broken, func(b props.Broken) bool { return found.Claims[b.Property] == sim.SameState }) {
		return nil
	}
	if err := t.refer(ctx, found, sim.UsualPace); err != nil {
		return err
	}
	return a.judgeAgain(found.World)
}
