package client

import (
	"context"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

type franz struct {
	Options
	client *kgo.Client

	mu      sync.Mutex
	workers map[partition]worker
}

type partition struct {
	topic  string
	number int32
}

// worker is the goroutine of a partition.
type worker struct {
	records chan *kgo.Record
	stop    func() // waits for the batch in hand
}

// queued is how many records can wait for a worker before it holds up the other partitions.
const queued = 1000

func openFranz(o Options) (_ Client, err error) {
	c := &franz{Options: o, workers: make(map[partition]worker)}
	opts := []kgo.Opt{kgo.SeedBrokers(o.Broker)}
	if o.Group != "" {
		opts = append(opts, kgo.ConsumerGroup(o.Group), kgo.ConsumeTopics(o.Topics...))
		if !o.ByTimer {
			opts = append(opts, kgo.DisableAutoCommit())
		}
	}
	if o.PerPartition {
		opts = append(opts, kgo.BlockRebalanceOnPoll(), kgo.OnPartitionsRevoked(c.revoke), kgo.OnPartitionsLost(c.revoke))
	}
	c.client, err = kgo.NewClient(opts...)
	return c, err
}

func (c *franz) Close() { c.client.Close() }

func (c *franz) Produce(ctx context.Context, topic, key string, value []byte) error {
	r := &kgo.Record{Topic: topic, Key: []byte(key), Value: value}
	if c.Async {
		c.client.Produce(ctx, r, nil)
		return nil
	}
	return c.client.ProduceSync(ctx, r).FirstErr()
}

func (c *franz) Consume(ctx context.Context, handle Handler) error {
	pass := func(records []*kgo.Record) error {
		var batch []Record
		for _, r := range records {
			batch = append(batch, Record{r.Topic, r.Partition, r.Offset, r.Value})
		}
		return handle(batch, func(ctx context.Context) error {
			if c.ByTimer {
				return nil
			}
			return c.client.CommitRecords(ctx, records...)
		})
	}
	if c.PerPartition {
		return c.consumePartitions(ctx, pass)
	}
	for ctx.Err() == nil {
		time.Sleep(c.Linger)
		if records := c.client.PollRecords(ctx, c.Batch).Records(); len(records) > 0 {
			if err := pass(records); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *franz) consumePartitions(ctx context.Context, pass func([]*kgo.Record) error) error {
	var all sync.WaitGroup
	defer all.Wait()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	start := func() worker {
		owned, cancel := context.WithCancel(ctx)
		records, done := make(chan *kgo.Record, queued), make(chan struct{})
		all.Go(func() {
			defer close(done)
			if err := inBatches(owned, c.Options, records, pass); err != nil {
				fail(err)
			}
		})
		return worker{records, func() { cancel(); <-done }}
	}
	for ctx.Err() == nil {
		for _, r := range c.client.PollFetches(ctx).Records() {
			if ctx.Err() != nil {
				break // a worker must get no record after one that was dropped
			}
			select {
			case c.workerOf(partition{r.Topic, r.Partition}, start).records <- r:
			case <-ctx.Done():
			}
		}
		c.client.AllowRebalance()
	}
	return context.Cause(ctx)
}

func (c *franz) workerOf(p partition, start func() worker) worker {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, has := c.workers[p]; !has {
		c.workers[p] = start()
	}
	return c.workers[p]
}

func (c *franz) revoke(_ context.Context, _ *kgo.Client, revoked map[string][]int32) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var stopping sync.WaitGroup
	for _, topic := range c.Topics {
		for _, number := range revoked[topic] {
			if w, has := c.workers[partition{topic, number}]; has {
				stopping.Go(w.stop)
				delete(c.workers, partition{topic, number})
			}
		}
	}
	stopping.Wait()
}
