// Command billing writes an invoice for each order.
package main

import (
	"context"
	"log"
	"os/signal"
	"syscall"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := bill(ctx); err != nil {
		log.Fatal(err)
	}
}

func bill(ctx context.Context) error {
	client, err := kgo.NewClient(kgo.SeedBrokers("localhost:9092"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"))
	if err != nil {
		return err
	}
	defer client.Close()
	for ctx.Err() == nil {
		for _, order := range client.PollFetches(ctx).Records() {
			invoice := &kgo.Record{Topic: "invoices", Key: order.Key, Value: order.Value}
			if err := client.ProduceSync(ctx, invoice).FirstErr(); err != nil {
				log.Printf("writing an invoice: %v", err)
			}
		}
	}
	return nil
}
