package composed

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"
)

// clients give a process its producer, and then pass batches to it until an error. All settings that the program
// does not choose are the defaults, but that a new group starts at the beginning.
var clients = map[string]func(context.Context, *process) error{
	"franz-go": runFranz, "sarama": runSarama, "kafka-go": runKafkaGo,
}

// linger is how long a program waits for a batch to fill.
func (p program) linger() time.Duration { return time.Duration(p.Batch-1) * 400 * time.Millisecond }

func runFranz(ctx context.Context, p *process) error {
	opts := []kgo.Opt{kgo.SeedBrokers(broker), kgo.ConsumerGroup(group), kgo.ConsumeTopics(input)}
	if p.Commits != byTimer {
		opts = append(opts, kgo.DisableAutoCommit())
	}
	client := must(kgo.NewClient(opts...))
	defer client.Close()
	p.produce = func(topic, key string, value []byte) error {
		r := &kgo.Record{Topic: topic, Key: []byte(key), Value: value}
		if p.Async {
			client.Produce(ctx, r, nil)
			return nil
		}
		return client.ProduceSync(ctx, r).FirstErr()
	}
	defer p.startRelay(ctx)()
	for ctx.Err() == nil {
		time.Sleep(p.linger())
		records := client.PollRecords(ctx, p.Batch).Records()
		var batch []order
		for _, r := range records {
			batch = append(batch, parse(r.Value, r.Partition, r.Offset))
		}
		err := p.handle(ctx, batch, func() error {
			if p.Commits == byTimer {
				return nil
			}
			return client.CommitRecords(ctx, records...)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func runKafkaGo(ctx context.Context, p *process) error {
	config := kafka.ReaderConfig{Brokers: []string{broker}, GroupID: group, Topic: input}
	if p.Commits == byTimer {
		config.CommitInterval = time.Second
	}
	reader := kafka.NewReader(config)
	defer reader.Close()
	writer := &kafka.Writer{Addr: kafka.TCP(broker), Async: p.Async}
	if slices.ContainsFunc(p.Sinks, func(s sink) bool { return s.Store == "changelog topic" }) {
		writer.Balancer = &kafka.Hash{} // by default, a key has no fixed partition
	}
	if p.AllAcks {
		writer.RequiredAcks = kafka.RequireAll
	}
	defer writer.Close()
	p.produce = func(topic, key string, value []byte) error {
		return writer.WriteMessages(ctx, kafka.Message{Topic: topic, Key: []byte(key), Value: value})
	}
	defer p.startRelay(ctx)()
	for {
		m, err := reader.FetchMessage(ctx)
		var messages []kafka.Message
		var batch []order
		filling, cancel := context.WithTimeout(ctx, p.linger())
		for ; err == nil; m, err = reader.FetchMessage(filling) {
			messages, batch = append(messages, m), append(batch, parse(m.Value, int32(m.Partition), m.Offset))
			if len(batch) == p.Batch {
				break
			}
		}
		cancel()
		if err == nil || errors.Is(err, context.DeadlineExceeded) {
			err = p.handle(ctx, batch, func() error { return reader.CommitMessages(ctx, messages...) })
		}
		if err != nil {
			return err
		}
	}
}

func runSarama(ctx context.Context, p *process) error {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = p.Commits == byTimer
	closeProducer, err := saramaProducer(p)
	if err != nil {
		return err
	}
	defer closeProducer()
	defer p.startRelay(ctx)()
	consumer, err := sarama.NewConsumerGroup([]string{broker}, group, config)
	if err != nil {
		return err
	}
	defer consumer.Close()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	for ctx.Err() == nil {
		if err := consumer.Consume(ctx, []string{input}, claims{ctx, fail, p}); err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

func saramaProducer(p *process) (closeIt func() error, err error) {
	message := func(topic, key string, value []byte) *sarama.ProducerMessage {
		return &sarama.ProducerMessage{Topic: topic, Key: sarama.StringEncoder(key), Value: sarama.ByteEncoder(value)}
	}
	config := sarama.NewConfig()
	if p.AllAcks {
		config.Producer.RequiredAcks = sarama.WaitForAll
	}
	if !p.Async {
		config.Producer.Return.Successes = true
		producer, err := sarama.NewSyncProducer([]string{broker}, config)
		p.produce = func(topic, key string, value []byte) error {
			_, _, err := producer.SendMessage(message(topic, key, value))
			return err
		}
		return func() error { return producer.Close() }, err
	}
	config.Producer.Return.Errors = false
	producer, err := sarama.NewAsyncProducer([]string{broker}, config)
	p.produce = func(topic, key string, value []byte) error {
		producer.Input() <- message(topic, key, value)
		return nil
	}
	return func() error { return producer.Close() }, err
}

// claims is a sarama.ConsumerGroupHandler.
type claims struct {
	ctx  context.Context
	fail func(error)
	*process
}

func (claims) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (claims) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c claims) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		time.Sleep(c.linger())
		batch := []order{parse(m.Value, m.Partition, m.Offset)}
		for len(batch) < c.Batch && len(claim.Messages()) > 0 {
			m = <-claim.Messages()
			batch = append(batch, parse(m.Value, m.Partition, m.Offset))
		}
		err := c.handle(c.ctx, batch, func() error {
			session.MarkMessage(m, "")
			if c.Commits != byTimer {
				session.Commit()
			}
			return nil
		})
		if err != nil {
			c.fail(err)
			return err
		}
	}
	return nil
}
