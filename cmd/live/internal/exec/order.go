package exec

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// ordering is the order in which a run without faults gets its records, as in [sim.Ordered], and the time for all of them.
type ordering struct {
	ranks []int
	span  time.Duration
}

// keepOrder judges a run whose result differs again, by runs without faults that process its records in the same order.
func (t *Program) keepOrder(ctx context.Context, r *campaign.Run) error {
	if r.Schedule.Input == schedule.Flood { // no values are compared
		return nil
	}
	h, err := t.byOrder(r.History, func(order []int) (*model.History, error) { return t.playInOrder(ctx, order) })
	if err != nil || h == r.History {
		return err
	}
	if len(r.Broken) == 0 && len(t.Found.World.Judge(h)) > 0 { // a check must not turn a question into an accusation
		return nil
	}
	return t.conclude(r, h)
}

// byOrder returns a history with the reference for its order. It returns h itself if the order cannot matter.
func (t *Program) byOrder(h *model.History, play func(order []int) (*model.History, error)) (_ *model.History, err error) {
	d := *t.judge.Load()
	if !t.charged(h, sim.OrderMends(t.Found.Delivery, h, t.Found.Delivery.Uniform())) {
		return h, nil
	}
	plain := withoutClaims(h)
	if d.Reference, err = sim.LearnInOrder(d, plain, play); err != nil {
		return nil, err
	}
	plain.Append(d.Note(plain))
	return plain, nil
}

// playedIn returns an earlier result of playInOrder.
func (p *appeals) playedIn(order []int) (*model.History, error) {
	if h, known := p.ordered.Load(fmt.Sprint(order)); known {
		return h.(*model.History), nil
	}
	return nil, errors.New("no run has had this order")
}

// playInOrder runs one replica without faults. A program that falls behind chooses its own order among the partitions, so
// it then gets its records more slowly.
func (t *Program) playInOrder(ctx context.Context, order []int) (h *model.History, err error) {
	if h, err := t.appeals.playedIn(order); err == nil {
		return h, nil
	}
	w := t.Found.World
	w.Processes = slices.Clone(w.Processes)
	w.Processes[0].Replicas = 1
	for _, span := range []time.Duration{slowInput, max(4*slowInput, 2*t.first.seen.perRecord()*time.Duration(t.records))} {
		a := &attempt{reference: true, order: &ordering{order, min(span, t.Start.finishIn()/2)}}
		_, err := t.playAs(ctx, a, w, sim.SlowPace, noFaults)
		if a.Forget(); err != nil {
			return nil, err
		}
		h = a.History
		if got, known := t.judge.Load().Orders(h); !known || slices.Equal(got[0], order) {
			break
		}
	}
	t.appeals.ordered.Store(fmt.Sprint(order), h)
	return h, nil
}
