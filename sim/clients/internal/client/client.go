// Package client gives franz-go, sarama and kafka-go one form, so that a test can write a program once for all three.
// All settings that [Options] does not have are the defaults, but that a new group starts at the beginning.
package client

import (
	"context"
	"time"
)

// Open has the function that opens each client, by its name.
var Open = map[string]func(Options) (Client, error){"franz-go": openFranz, "sarama": openSarama, "kafka-go": openKafkaGo}

// Client is a producer, and a member of a group.
type Client interface {
	// Produce writes a record. It is safe for concurrent use.
	Produce(ctx context.Context, topic, key string, value []byte) error
	// Consume passes batches to handle until ctx ends or an error occurs. It returns after the last call of handle.
	Consume(ctx context.Context, handle Handler) error
	// Close must be the last call.
	Close()
}

// Options are what a program chooses.
type Options struct {
	Broker string
	Group  string // empty for a client that only produces
	Topics []string

	Batch  int           // the most records in a batch
	Linger time.Duration // how long a batch has to fill
	// PerPartition gives each partition a goroutine, which takes no further batch once the partition is revoked.
	// Without it, franz-go and kafka-go have one loop for all partitions.
	PerPartition bool
	ByTimer      bool // the client commits in the background. Not with PerPartition

	Async   bool // Produce does not wait for the response
	AllAcks bool // acks=all, whatever the default of the client
	ByKey   bool // a key has a fixed partition, which is not the default of kafka-go
}

// Record is a consumed record.
type Record struct {
	Topic     string
	Partition int32
	Offset    int64
	Value     []byte
}

// Handler processes a batch, which is never empty. Its error ends [Client.Consume].
type Handler func(batch []Record, commit func(context.Context) error) error

// inBatches passes the messages of a partition to handle, until ctx ends, the channel is closed, or an error occurs.
func inBatches[M any](ctx context.Context, o Options, messages <-chan M, handle func([]M) error) error {
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case first, open := <-messages:
			if !open {
				return nil
			}
			time.Sleep(o.Linger)
			batch := []M{first}
			for len(batch) < o.Batch && len(messages) > 0 {
				batch = append(batch, <-messages)
			}
			if err := handle(batch); err != nil {
				return err
			}
		}
	}
	return nil
}
