package alike

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// relayEvery is long enough that a run has committed all its orders well before their invoices are sent.
const relayEvery = 8 * time.Second

func toOutbox(b batch) error {
	_, err := b.redis("SADD", "outbox", string(b.orders[0].Value))
	return err
}

// withRelay adds a goroutine to a program, which sends an invoice for each order in the outbox.
func withRelay(p Program) Program { return relayedBy(Relay, p) }

func relayedBy(relay func(context.Context) error, p Program) Program {
	return Program{func(ctx context.Context) error {
		var relaying sync.WaitGroup
		defer relaying.Wait()
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		relaying.Go(func() { _ = relay(ctx) }) // it fails only for wrong options
		return p.Run(ctx)
	}}
}

// Relay empties the outbox from time to time. After an error, the next turn tries again.
func Relay(ctx context.Context) error { return relayInTurns(ctx, relayEvery, "SRANDMEMBER") }

// rareRelayTakesFirst removes each order from the outbox before it sends it, every ten minutes.
func rareRelayTakesFirst(ctx context.Context) error { return relayInTurns(ctx, 10*time.Minute, "SPOP") }

// relayInTurns gets each order by a command of Redis.
func relayInTurns(ctx context.Context, every time.Duration, command string) error {
	client, err := kgo.NewClient(kgo.SeedBrokers(brokers()), kgo.ProducerLinger(0))
	if err != nil {
		return err
	}
	defer client.Close()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(every):
		}
		for relayOne(ctx, client, command) == nil {
		}
	}
}

func relayOne(ctx context.Context, client *kgo.Client, command string) error {
	work, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	b := batch{Client: client, work: work}
	order, err := b.redis(command, "outbox")
	if err != nil || order == missing {
		return cmp.Or(err, errors.New("the outbox is empty"))
	}
	b.orders = []*kgo.Record{{Value: []byte(order)}}
	if err = send(b); err == nil {
		_, err = b.redis("SREM", "outbox", order)
	}
	return err
}

// refundOvertaken takes partition 1 for express orders. One of these gets a refund if a later standard order has overtaken it.
func refundOvertaken(b batch) error {
	r := b.orders[0]
	newest, err := b.redis("GET", "newest")
	overtaken := newest != missing && newest > string(r.Value)
	switch {
	case err != nil:
	case r.Partition == 1:
		_, err = b.redis("SETNX", fmt.Sprint("bill:", r.Offset), fmt.Sprintf(`{"order":%s,"cents":12,"refund":%v}`, r.Value, overtaken))
	case !overtaken:
		_, err = b.redis("SET", "newest", string(r.Value))
	}
	return err
}

// byPartition sorts a batch, as a client may. In real time it takes the opposite order of a simulation, whose clock is in an
// earlier year. So the two differ without any luck.
func byPartition(h handler) handler {
	return func(b batch) error {
		slices.SortStableFunc(b.orders, func(x, y *kgo.Record) int {
			if time.Now().Year() < 2020 {
				x, y = y, x
			}
			return cmp.Compare(x.Partition, y.Partition)
		})
		return h(b)
	}
}
