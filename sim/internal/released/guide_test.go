package released_test

import (
	"context"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/tap"
)

type payments struct {
	call func(context.Context, tap.Call) error // env.Call
	fake *fakeBank                             // env.Outside.(*fakeBank)
}

func (p payments) Charge(ctx context.Context, card string, cents int64) (id string, err error) {
	var got string // of its own: the call may be applied after Charge has given up
	err = p.call(ctx, tap.Call{
		Event: model.Event{Op: "charge", Key: card},
		Apply: func(ctx context.Context, e *model.Event) (err error) {
			got, err = p.fake.charge(card, cents)
			e.ETag = got // what a promise wants to find in the history
			return err
		},
	})
	if err != nil {
		return "", err
	}
	return got, nil
}

var drains = sim.World{
	Drained: func(v *model.View) bool {
		return v.Committed("shouter", "words", 0) >= v.End("words", 0)
	},
}

func check(t *testing.T, world sim.World) {
	sim.Check(t, world, sim.Schedules(500), sim.Seed(7))
}
