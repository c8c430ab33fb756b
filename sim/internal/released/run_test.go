package released_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/effort"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
	"github.com/hopcheck/hopcheck/sim/world"
)

func TestExamples(t *testing.T) {
	few := effort.Pick([]sim.Option{sim.Schedules(40)}, nil)
	sim.Check(t, shoutWorld, few...)
	w := shoutWorld
	w.Verbs = []string{"crash"}
	sim.Explore(t, w, 1, few...)
}

type fakeBank struct{ charges int }

func (b *fakeBank) charge(string, int64) (string, error) {
	b.charges++
	return fmt.Sprint("charge-", b.charges), nil
}

func TestPayments(t *testing.T) {
	check(t, world.World{
		Name: "payments", Outside: func() any { return new(fakeBank) }, Drained: drains.Drained,
		Processes: []world.Process{{Name: "pay", Run: func(ctx context.Context, env world.Env) error {
			_, err := payments{env.Call, env.Outside.(*fakeBank)}.Charge(ctx, "card", 100)
			return err
		}}},
		Sometimes: []props.Sometimes{{Name: "twice/card", Seen: func(h *model.History) bool {
			return slices.ContainsFunc(h.Events(), func(e model.Event) bool { return e.ETag == "charge-2" })
		}}},
	})
}

// TestFieldsCount: a world that ignored its older fields would pass all other tests here.
func TestFieldsCount(t *testing.T) {
	w := sim.World{
		Name: "shout", Topics: shoutWorld.Topics, Processes: shoutWorld.Processes, Input: words,
		Groups: shoutWorld.Groups, Drained: shoutWorld.Drained,
		Identify: func(tap.Raw) (string, model.Position) { return "ours", model.Position{} },
		Promises: []props.Property{props.Drains("shouts", "shouter")}, // no program reads this topic
	}
	report, err := sim.Campaign{World: w, Schedules: 1}.Run(t)
	if err != nil {
		t.Fatal(err)
	}
	s := schedule.Schedule{World: w.Name, Seed: 1}
	replay, err := sim.Replay(t, w, s)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range []*sim.Failure{report.Failure, replay.Failure(w, s)} {
		if f == nil || f.Promise != "drains/shouts" || f.Broken[0].Promise != f.Promise {
			t.Errorf("failure %+v, want one of drains/shouts", f)
		}
	}
	h := replay.Result.History
	acks := slices.DeleteFunc(model.Acks(h), func(a model.Ack) bool { return a.Topic != "shouts" })
	if len(acks) != 20 || acks[19].ID != "ours" || acks[19].Offset != 19 {
		t.Errorf("acks %+v, want 20 with the ID from Identify", acks)
	}
}
