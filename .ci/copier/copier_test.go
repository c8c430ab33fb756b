// Package copier has the Go tests that .ci/sizes measures.
package copier

import (
	"context"
	"flag"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
)

var (
	records    = flag.Int("records", 40, "how many a run has")
	partitions = flag.Int("partitions", 0, "how many the input has")
	replicas   = flag.Int("replicas", 0, "how many the program has")
	samples    = flag.String("samples", "", "a file of samples")
)

// copier writes each order to the topic archive. The wrong one commits first.
func copier(wrong bool) sim.Hop {
	run := func(ctx context.Context) error {
		client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumerGroup("archive"), kgo.ConsumeTopics("orders"),
			kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll())
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		for ; ctx.Err() == nil; client.AllowRebalance() {
			var copies []*kgo.Record
			polled := client.PollFetches(ctx).Records()
			for _, r := range polled {
				copies = append(copies, &kgo.Record{Topic: "archive", Key: r.Key, Value: r.Value})
			}
			commit := func() error { return client.CommitRecords(ctx, polled...) }
			produce := func() error { return client.ProduceSync(ctx, copies...).FirstErr() }
			steps := map[bool][]func() error{false: {produce, commit}, true: {commit, produce}}[wrong]
			for _, step := range steps {
				if err := step(); err != nil {
					return err
				}
			}
		}
		return nil
	}
	return sim.Hop{Run: run, Records: *records, Partitions: int32(*partitions), Replicas: *replicas, Input: []sim.Samples{{File: *samples}}}
}

func TestPasses(t *testing.T) { sim.CheckHop(t, copier(false)) }
func TestFails(t *testing.T)  { sim.CheckHop(t, copier(true)) }
