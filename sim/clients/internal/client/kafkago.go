package client

import (
	"context"
	"errors"
	"time"

	"github.com/segmentio/kafka-go"
)

type kafkaGo struct {
	Options
	writer *kafka.Writer
}

func openKafkaGo(o Options) (Client, error) {
	writer := &kafka.Writer{Addr: kafka.TCP(o.Broker), Async: o.Async}
	if o.ByKey {
		writer.Balancer = &kafka.Hash{}
	}
	if o.AllAcks {
		writer.RequiredAcks = kafka.RequireAll
	}
	return kafkaGo{o, writer}, nil
}

func (c kafkaGo) Close() { c.writer.Close() }

func (c kafkaGo) Produce(ctx context.Context, topic, key string, value []byte) error {
	return c.writer.WriteMessages(ctx, kafka.Message{Topic: topic, Key: []byte(key), Value: value})
}

func (c kafkaGo) Consume(ctx context.Context, handle Handler) error {
	if c.PerPartition {
		return c.consumePartitions(ctx, handle)
	}
	config := kafka.ReaderConfig{Brokers: []string{c.Broker}, GroupID: c.Group, GroupTopics: c.Topics}
	if c.ByTimer {
		config.CommitInterval = time.Second
	}
	reader := kafka.NewReader(config)
	defer reader.Close()
	return c.read(ctx, reader, handle, reader.CommitMessages)
}

// consumePartitions has no Reader for the group, because that would commit a partition that it has lost.
func (c kafkaGo) consumePartitions(ctx context.Context, handle Handler) error {
	group, err := kafka.NewConsumerGroup(kafka.ConsumerGroupConfig{Brokers: []string{c.Broker}, ID: c.Group, Topics: c.Topics})
	if err != nil {
		return err
	}
	defer group.Close()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	for ctx.Err() == nil {
		generation, err := group.Next(ctx)
		if err != nil {
			continue // the group backs off, and joins again
		}
		for _, topic := range c.Topics {
			for _, assigned := range generation.Assignments[topic] {
				generation.Start(func(owned context.Context) {
					if err := c.readPartition(owned, generation, topic, assigned, handle); owned.Err() == nil {
						fail(err)
					}
				})
			}
		}
	}
	return context.Cause(ctx)
}

func (c kafkaGo) readPartition(ctx context.Context, g *kafka.Generation, topic string, p kafka.PartitionAssignment, handle Handler) error {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{c.Broker}, Topic: topic, Partition: p.ID})
	defer reader.Close()
	if err := reader.SetOffset(p.Offset); err != nil {
		return err
	}
	return c.read(ctx, reader, handle, func(_ context.Context, messages ...kafka.Message) error {
		return g.CommitOffsets(map[string]map[int]int64{topic: {p.ID: messages[len(messages)-1].Offset + 1}})
	})
}

func (c kafkaGo) read(ctx context.Context, reader *kafka.Reader, handle Handler, commit func(context.Context, ...kafka.Message) error) error {
	for ctx.Err() == nil {
		m, err := reader.FetchMessage(ctx)
		var messages []kafka.Message
		var batch []Record
		filling, cancel := context.WithTimeout(ctx, c.Linger)
		for ; err == nil; m, err = reader.FetchMessage(filling) {
			messages, batch = append(messages, m), append(batch, Record{m.Topic, int32(m.Partition), m.Offset, m.Value})
			if len(batch) == c.Batch {
				break
			}
		}
		cancel()
		if len(batch) > 0 && (err == nil || errors.Is(err, context.DeadlineExceeded)) {
			err = handle(batch, func(ctx context.Context) error { return commit(ctx, messages...) })
		}
		if err != nil {
			return err
		}
	}
	return ctx.Err()
}
