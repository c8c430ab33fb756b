package topics

import (
	"context"
	"errors"
	"log"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/twmb/franz-go/pkg/kgo"
)

// A handler books one record in the ledger. The record is committed if it returns nil.
type handler func(context.Context, *kgo.Client, *kgo.Record) error

func entry(kind string, r *kgo.Record) *kgo.Record {
	return &kgo.Record{Topic: "ledger", Key: r.Key, Value: r.Value, Headers: []kgo.RecordHeader{{Key: "kind", Value: []byte(kind)}}}
}

func onOrder(ctx context.Context, c *kgo.Client, r *kgo.Record) error {
	return c.ProduceSync(ctx, entry("sale", r)).FirstErr()
}

func onPayment(ctx context.Context, c *kgo.Client, r *kgo.Record) error {
	return c.ProduceSync(ctx, entry("payment", r)).FirstErr()
}

func onRefund(ctx context.Context, c *kgo.Client, r *kgo.Record) error {
	return c.ProduceSync(ctx, entry("refund", r)).FirstErr()
}

// onRefundGivesUp logs a refund that five tries have not booked. One refusal does not show that.
func onRefundGivesUp(ctx context.Context, c *kgo.Client, r *kgo.Record) (err error) {
	for range 5 {
		if err = c.ProduceSync(ctx, entry("refund", r)).FirstErr(); err == nil || ctx.Err() != nil {
			return err
		}
		time.Sleep(100 * time.Millisecond)
	}
	log.Print("refund not booked: ", err)
	return nil
}

// onRefundCommitsFirst wants no refund booked twice.
func onRefundCommitsFirst(ctx context.Context, c *kgo.Client, r *kgo.Record) error {
	if err := c.CommitRecords(ctx, r); err != nil {
		return err
	}
	return c.ProduceSync(ctx, entry("refund", r)).FirstErr()
}

func handlers(refund handler) map[string]handler {
	return map[string]handler{"orders": onOrder, "payments": onPayment, "refunds": refund}
}

func consume(ctx context.Context, group string, handlers map[string]handler, topics ...string) error {
	c, err := kgo.NewClient(kgo.SeedBrokers("kafka.test:9092"), kgo.ConsumerGroup(group), kgo.ConsumeTopics(topics...),
		kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(), kgo.RecordDeliveryTimeout(time.Minute))
	if err != nil {
		return err
	}
	defer c.CloseAllowingRebalance()
	for ; ctx.Err() == nil; c.AllowRebalance() {
		records := c.PollRecords(ctx, 50).Records()
		for _, r := range records {
			if err := handlers[r.Topic](ctx, c, r); err != nil {
				return err
			}
		}
		if err := c.CommitRecords(ctx, records...); err != nil {
			log.Print("commit: ", err)
		}
	}
	return nil
}

// inOneGroup reads all topics with one consumer.
func inOneGroup(refund handler) func(context.Context) error {
	return func(ctx context.Context) error {
		return consume(ctx, "ledger", handlers(refund), "orders", "payments", "refunds")
	}
}

// inOwnGroups has a consumer and a group for each topic. It ends if one of them does.
func inOwnGroups(refund handler) func(context.Context) error {
	return func(ctx context.Context) error {
		ctx, stop := context.WithCancel(ctx)
		ended := make(chan error)
		for _, topic := range []string{"orders", "payments", "refunds"} {
			go func() { ended <- consume(ctx, "ledger-"+topic, handlers(refund), topic) }()
		}
		first := <-ended
		stop()
		return errors.Join(first, <-ended, <-ended)
	}
}

func check(t *testing.T, run func(context.Context) error) {
	sim.CheckHop(t, sim.Hop{Run: run, Input: []sim.Samples{
		{Topic: "orders", Value: `{"id":"ORD-1001","cents":1200}`},
		{Topic: "payments", Value: `{"id":"PAY-2001","cents":1200}`},
		{Topic: "refunds", Value: `{"id":"REF-3001","cents":300}`},
	}})
}

func TestGivesUp(t *testing.T)               { check(t, inOneGroup(onRefundGivesUp)) }
func TestOneGroup(t *testing.T)              { check(t, inOneGroup(onRefund)) }
func TestOwnGroupsCommitsFirst(t *testing.T) { check(t, inOwnGroups(onRefundCommitsFirst)) }
func TestOwnGroups(t *testing.T)             { check(t, inOwnGroups(onRefund)) }
