package story_test

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
)

// renames makes up its group at each start.
func renames(cure string) sim.Hop {
	if cure != uncured {
		return each(job.label)
	}
	return hopOf(func(ctx context.Context) error {
		return each(job.label, kgo.ConsumerGroup(fmt.Sprint("labels-", rand.Uint32())), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd())).Run(ctx)
	})
}

// shares has two programs that need all parcels.
func shares(cure string) sim.Hop {
	var own []kgo.Opt
	if cure != uncured {
		own = append(own, kgo.ConsumerGroup("tracking"))
	}
	h := posting(nil)
	h.Record = nil // the default keys reach both partitions
	h.Run, h.Pipeline = nil, []sim.Program{
		{Name: "labels", Run: each(job.label).Run}, {Name: "tracking", Run: each(func(j job) { j.post() }, own...).Run},
	}
	return h
}
