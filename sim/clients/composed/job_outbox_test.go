package composed

import (
	"context"
	"slices"
	"sync"
	"time"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim"
)

const (
	clearsFirst = "clears the outbox before it publishes"
	noRelay     = "publishes a new order at once, and has no relay"
)

var accepted = sink{Name: "accepted", Entries: "one", Per: perOrder, Format: "JSON lines"}

// outboxJob stores an order together with a row in an outbox. A relay publishes that row, long after the commit of the offset.
var outboxJob = job{
	claim: sim.AtLeastOnce, tables: []string{"sales", "outbox"},
	mistakes: []string{clearsFirst, noRelay, earlyInbox, commitsFirst},
	vary: func(t *rapid.T, p *program) {
		if p.KeepsSent = oneIn(t, 3); p.Mistake != noRelay {
			p.RelayEvery = pick(t, 7, 20, 60)
		}
	},
	apply: func(p program, tx transaction, o order) {
		storeSale(p, tx, o)
		tx.put("outbox", o.ID, cell{o.Cents, o.Customer})
	},
	after: func(ctx context.Context, p *process, o order) error {
		if p.Mistake != noRelay {
			return nil
		}
		return p.publish(ctx, o)
	},
	count: func(p program, out outcome) []string {
		wrong, published := countSales(p, out), out.ledger.rowsOf(inTopic(out, accepted.Name))
		for _, o := range out.orders {
			// A row that waits for the relay is not lost, however early the judge has ended the run.
			waits := p.RelayEvery > 0 && out.served.tables["outbox"][o.ID].unsent()
			if !waits && !slices.ContainsFunc(published, func(r row) bool { return r.ID == o.ID }) {
				wrong = append(wrong, o.ID+" is never published")
			}
		}
		return wrong
	},
	rule: `
		select id, cents from orders except select s.key, s.n from sales s join output on topic = 'accepted' and v->>'id' = s.key`,
}

func (c cell) unsent() bool { return c.N > 0 }

// startRelay starts the relay, if the program has one. Call stop before the producer closes.
func (p *process) startRelay(ctx context.Context) (stop func()) {
	if p.RelayEvery == 0 {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	var relay sync.WaitGroup
	relay.Go(func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Duration(p.RelayEvery) * time.Second):
				_ = p.sweep(ctx) // the next sweep tries again
			}
		}
	})
	return func() { cancel(); relay.Wait() }
}

// sweep publishes all that waits in the outbox.
func (p *process) sweep(ctx context.Context) error {
	var waiting []order
	err := databases[p.Database].transact(ctx, func(tx transaction) {
		waiting = nil
		for _, id := range tx.keys("outbox") {
			if c, _ := tx.get("outbox", id); c.unsent() {
				waiting = append(waiting, order{ID: id, Customer: c.Note, Cents: c.N})
			}
		}
	})
	for i := 0; err == nil && i < len(waiting); i++ {
		err = p.publish(ctx, waiting[i])
	}
	return err
}

// publish sends an order, and clears its row in the outbox.
func (p *process) publish(ctx context.Context, o order) error {
	send := func() error { return produce(ctx, p, p.writes(accepted, []order{o})[0]) }
	clearRow := func() error {
		return databases[p.Database].transact(ctx, func(tx transaction) {
			if p.KeepsSent {
				tx.put("outbox", o.ID, cell{Note: "sent"})
			} else {
				tx.remove("outbox", o.ID)
			}
		})
	}
	return inTurn(send, clearRow, p.Mistake == clearsFirst)
}
