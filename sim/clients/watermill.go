//go:build !brief

package clients

import (
	"context"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
)

func init() { Consumers["watermill"] = Watermill }

// Watermill uses ThreeDotsLabs/watermill-kafka, which is built on IBM/sarama.
func Watermill(ctx context.Context, commitFirst bool) error {
	config := kafka.DefaultSaramaSubscriberConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	subscriber, err := kafka.NewSubscriber(kafka.SubscriberConfig{
		Brokers: []string{broker}, ConsumerGroup: "copier",
		Unmarshaler: kafka.DefaultMarshaler{}, OverwriteSaramaConfig: config,
	}, nil)
	if err != nil {
		return err
	}
	defer subscriber.Close()
	messages, err := subscriber.Subscribe(ctx, "in")
	if err != nil {
		return err
	}
	for m := range messages {
		partition, _ := kafka.MessagePartitionFromCtx(m.Context())
		offset, _ := kafka.MessagePartitionOffsetFromCtx(m.Context())
		if commitFirst {
			m.Ack()
		}
		if err := store(ctx, partition, offset, m.Payload); err != nil {
			m.Nack()
			continue
		}
		m.Ack()
	}
	return nil
}
