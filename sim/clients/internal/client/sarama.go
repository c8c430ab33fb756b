package client

import (
	"context"

	"github.com/IBM/sarama"
)

// saramaClient has one of its two producers.
type saramaClient struct {
	Options
	sync  sarama.SyncProducer
	async sarama.AsyncProducer
}

func openSarama(o Options) (_ Client, err error) {
	c, config := saramaClient{Options: o}, sarama.NewConfig()
	if o.AllAcks {
		config.Producer.RequiredAcks = sarama.WaitForAll
	}
	if o.Async {
		config.Producer.Return.Errors = false
		c.async, err = sarama.NewAsyncProducer([]string{o.Broker}, config)
	} else {
		config.Producer.Return.Successes = true
		c.sync, err = sarama.NewSyncProducer([]string{o.Broker}, config)
	}
	return c, err
}

func (c saramaClient) Close() {
	if c.Async {
		c.async.Close()
	} else {
		c.sync.Close()
	}
}

func (c saramaClient) Produce(_ context.Context, topic, key string, value []byte) error {
	m := &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(key), Value: sarama.ByteEncoder(value)}
	if c.Async {
		c.async.Input() <- m
		return nil
	}
	_, _, err := c.sync.SendMessage(m)
	return err
}

func (c saramaClient) Consume(ctx context.Context, handle Handler) error {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = c.ByTimer
	consumer, err := sarama.NewConsumerGroup([]string{c.Broker}, c.Group, config)
	if err != nil {
		return err
	}
	defer consumer.Close()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	for ctx.Err() == nil {
		if err := consumer.Consume(ctx, c.Topics, claims{c.Options, handle, fail}); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

// claims is a sarama.ConsumerGroupHandler.
type claims struct {
	Options
	handle Handler
	fail   func(error)
}

func (claims) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (claims) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c claims) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	owned := context.Background()
	if c.PerPartition {
		owned = session.Context()
	}
	err := inBatches(owned, c.Options, claim.Messages(), func(messages []*sarama.ConsumerMessage) error {
		var batch []Record
		for _, m := range messages {
			batch = append(batch, Record{m.Topic, m.Partition, m.Offset, m.Value})
		}
		return c.handle(batch, func(context.Context) error {
			session.MarkMessage(messages[len(messages)-1], "")
			if !c.ByTimer {
				session.Commit()
			}
			return nil
		})
	})
	if err != nil {
		c.fail(err)
	}
	return err
}
