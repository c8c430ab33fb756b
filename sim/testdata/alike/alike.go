// Package alike has programs that must get the same verdict from sim.CheckHop and from `live exec`.
// TestSameVerdicts in cmd/live/cli compares them.
package alike

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/s3"
)

// Program writes an invoice for each order.
type Program struct {
	Loses   bool
	handle  handler
	options []kgo.Opt
}

// Programs come in pairs: a mistake, and its correction.
var Programs = map[string]Program{
	"commits-first":   {true, inTurn(commit, each(send)), nil},
	"commits-last":    {false, inTurn(each(send), commit), nil},
	"does-not-wait":   {true, inTurn(each(sendLater), commit), nil},
	"waits-for-batch": {false, inTurn(send, commit), nil},
	"ignores-error":   {true, inTurn(each(orElse(send, nothing)), commit), nil},
	"dead-letter":     {false, inTurn(each(orElse(send, deadLetter)), commit), nil},
	"tries-and-drops": {true, inTurn(each(orElse(put, put, put, nothing)), commit), nil},
	"tries-and-exits": {false, inTurn(each(orElse(put, put, put)), commit), nil},
	"sigterm-skips":   {true, inTurn(each(whileRunning(send)), commit), nil},
	"sigterm-leaves":  {false, each(whileRunning(inTurn(send, commit))), nil},
	"acks-one":        {true, inTurn(send, commit), []kgo.Opt{kgo.DisableIdempotentWrite(), kgo.RequiredAcks(kgo.LeaderAck())}},
	"acks-all":        {false, inTurn(send, commit), []kgo.Opt{kgo.DisableIdempotentWrite()}},
	"drops-letter":    {true, inTurn(each(orElse(put, deadLetter, nothing)), commit), nil},
	"needs-letter":    {false, inTurn(each(orElse(put, deadLetter)), commit), nil},
}

// Run runs the program until ctx ends.
func (p Program) Run(ctx context.Context) error {
	client, err := kgo.NewClient(append([]kgo.Opt{
		kgo.SeedBrokers(cmp.Or(os.Getenv("KAFKA_BOOTSTRAP_SERVERS"), "kafka:9092")),
		kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"), kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll(),
		kgo.ProducerLinger(0),
	}, p.options...)...)
	if err != nil {
		return err
	}
	defer client.CloseAllowingRebalance()
	for ctx.Err() == nil && err == nil {
		if orders := client.PollRecords(ctx, 10).Records(); len(orders) > 0 {
			work, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
			err = p.handle(batch{client, ctx, work, orders})
			cancel()
		}
		client.AllowRebalance()
	}
	return err
}

type batch struct {
	*kgo.Client
	running, work context.Context // SIGTERM ends only the first
	orders        []*kgo.Record
}

type handler func(batch) error

func nothing(batch) error      { return nil }
func commit(b batch) error     { return b.CommitRecords(b.work, b.orders...) }
func send(b batch) error       { return b.produce("invoices") }
func deadLetter(b batch) error { return b.produce("orders.dlq") }

func (b batch) produce(topic string) error {
	var all []*kgo.Record
	for _, r := range b.orders {
		all = append(all, &kgo.Record{Topic: topic, Value: r.Value})
	}
	return b.ProduceSync(b.work, all...).FirstErr()
}

func sendLater(b batch) error {
	b.Produce(context.Background(), &kgo.Record{Topic: "invoices", Value: b.orders[0].Value}, nil)
	time.Sleep(10 * time.Millisecond) // other work, so the write is usually first
	return nil
}

func put(b batch) error {
	r, store := b.orders[0], sim.EnvOf(b.work).Objects
	if store == nil {
		store = s3.Client(os.Getenv("AWS_ENDPOINT_URL"))
	}
	_, err := store.Put(b.work, fmt.Sprintf("invoices/%d-%d", r.Partition, r.Offset), r.Value)
	return err
}

func each(h handler) handler {
	return func(b batch) (err error) {
		for all := b.orders; len(all) > 0 && err == nil; all = all[1:] {
			b.orders = all[:1]
			err = h(b)
		}
		return err
	}
}

func inTurn(first, second handler) handler {
	return func(b batch) error {
		if err := first(b); err != nil {
			return err
		}
		return second(b)
	}
}

func orElse(all ...handler) handler {
	return func(b batch) (err error) {
		for _, h := range all {
			if err = h(b); err == nil {
				break
			}
		}
		return err
	}
}

func whileRunning(h handler) handler {
	return func(b batch) error {
		if b.running.Err() != nil {
			return nil
		}
		return h(b)
	}
}
