package exec

import (
	"context"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// ordering is the order in which a run without faults gets its records, as in [sim.Ordered], and the time for all of them.
type ordering struct {
	ranks []int
	span  time.Duration
}

// orderMatters reports whether the order of its records may explain a finding of a run that has come to rest.
func (b *Baseline) orderMatters(h *model.History, f confirm.Facts) bool {
	mends := sim.OrderMends(b.found.Delivery, h, b.found.Delivery.Uniform())
	return len(f.Questions) > 0 || slices.ContainsFunc(f.Broken, func(one props.Broken) bool { return mends(one.Kind()) }) && !b.stuck(h)
}

// inOrder returns a history with the reference of runs without faults that have processed its records in the same order.
func (b *Baseline) inOrder(h *model.History, play func(order []int) (*model.History, error)) (_ *model.History, err error) {
	d, plain := *b.judge, confirm.Unjudged(h)
	if d.Reference, err = sim.LearnInOrder(d, plain, play); err != nil {
		return nil, err
	}
	plain.Append(d.Note(plain))
	return plain, nil
}

// playInOrder runs one replica without faults. A program that falls behind chooses its own order among the partitions, so
// it then gets its records more slowly.
func (t *Program) playInOrder(ctx context.Context, order []int) (h *model.History, err error) {
	if h := t.shared.inOrder(order, nil); h != nil {
		return h, nil
	}
	b := t.baseline()
	w := b.found.World
	w.Processes = slices.Clone(w.Processes)
	w.Processes[0].Replicas = 1
	for _, span := range []time.Duration{slowInput, max(4*slowInput, 2*t.first.seen.perRecord()*time.Duration(b.Records))} {
		a := &attempt{reference: true, order: &ordering{order, min(span, t.Start.finishIn()/2)}}
		_, err := t.playAs(ctx, a, w, sim.SlowPace, noFaults)
		if a.Forget(); err != nil {
			return nil, err
		}
		h = a.History
		if got, known := b.judge.Orders(h); !known || slices.Equal(got[0], order) {
			break
		}
	}
	return t.shared.inOrder(order, h), nil
}
