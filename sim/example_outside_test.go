package sim_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// docs/guides/worlds.md refers to this.

// orders is a fake of the shop's database: a table with the price of each order, by id.
type orders struct {
	mu   sync.Mutex
	rows map[string]int64
}

// Audit returns the rows at the end of a run.
func (o *orders) Audit() []model.Event {
	var rows []model.Event
	for _, id := range slices.Sorted(maps.Keys(o.rows)) {
		cents := []model.Count{{Of: "cents", N: o.rows[id]}}
		rows = append(rows, model.Event{Op: "order", Key: id, Counts: cents})
	}
	return rows
}

// client is how the shop reaches its database.
type client struct{ env sim.Env }

func (c client) Insert(ctx context.Context, id string, cents int64) error {
	return c.env.Call(ctx, tap.Call{
		Event: model.Event{Op: "insert", Key: id},
		Apply: func(context.Context, *model.Event) error {
			o := c.env.Outside.(*orders)
			o.mu.Lock()
			defer o.mu.Unlock()
			o.rows[id] = cents
			return nil
		},
	})
}

// sell is the program under test. It stores each order, and then confirms it to the customer.
func sell(ctx context.Context, env sim.Env) error {
	for {
		order, ok := env.Inbox.Next(ctx)
		if !ok {
			return nil
		}
		if err := (client{env}).Insert(ctx, order.ID, 500); err != nil {
			return err // the customer tries again
		}
		env.Inbox.Answer(order, model.Done)
	}
}

// hastySell confirms it first.
func hastySell(ctx context.Context, env sim.Env) error {
	for {
		order, ok := env.Inbox.Next(ctx)
		if !ok {
			return nil
		}
		env.Inbox.Answer(order, model.Done)
		if err := (client{env}).Insert(ctx, order.ID, 500); err != nil {
			return err
		}
	}
}

// inTable is a property of the shop's own. It reads what Audit returned.
var inTable = props.Property{
	Name: "in-table/orders", Says: "Every confirmed order is in the table.",
	Check: func(h *model.History) (broken []props.Broken) {
		rows := make(map[string]bool)
		for _, e := range h.Events() {
			if e.Kind == model.Observe && e.Op == "order" {
				rows[e.Key] = true
			}
		}
		for _, e := range h.Events() {
			if e.Op != "answer" || e.Outcome != model.Done {
				continue
			}
			if id := e.Parts[0].Records[0].ID; !rows[id] {
				broken = append(broken, props.Broken{
					Witness: id + " is not in the table", Seqs: []int64{e.Seq},
				})
			}
		}
		return broken
	},
}

func shop(run func(context.Context, sim.Env) error) sim.World {
	return sim.World{
		Name:      "shop",
		Processes: []sim.Process{{Name: "shop", Run: run}},
		Outside:   func() any { return &orders{rows: make(map[string]int64)} },
		Asks: func(*rand.Rand) []sim.Ask {
			var asks []sim.Ask
			for i := range 5 {
				asks = append(asks, sim.Ask{ID: fmt.Sprintf("order-%d", i)})
			}
			return asks
		},
		Properties: []props.Property{inTable},
	}
}

func TestShop(t *testing.T) {
	sim.Check(t, shop(sell), sim.Schedules(30))
	w, crash := shop(hastySell), schedule.MustFault("crash shop/0 life 1 before call insert 2")
	res, err := sim.Run(t, w, schedule.Schedule{World: w.Name, Seed: 7, Faults: []schedule.Fault{crash}})
	if err != nil {
		t.Fatal(err)
	}
	if len(res.Broken) != 1 {
		t.Errorf("an answer before the insert breaks %v", res.Broken)
	}
}
