package cases

import (
	"context"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Wrong: First() instead of FirstErr(), so only one of two results is checked.
func firstHop(wrong bool) sim.Hop {
	return sim.Hop{Run: func(ctx context.Context) error {
		return each(ctx, func(cl *kgo.Client, r *kgo.Record) error {
			res := cl.ProduceSync(ctx,
				&kgo.Record{Topic: "invoices", Key: r.Key, Value: r.Value},
				&kgo.Record{Topic: "shipments", Key: r.Key, Value: r.Value})
			err := res.FirstErr()
			if wrong {
				_, err = res.First()
			}
			return settle(ctx, cl, r, err)
		})
	}}
}

func TestFirstWrong(t *testing.T) { sim.CheckHop(t, firstHop(true)) }
func TestFirstRight(t *testing.T) { sim.CheckHop(t, firstHop(false)) }
