package alike

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// collecting handles its records when the oldest has waited for some time, or when it has so many. A limit of 0 does not apply.
func collecting(age time.Duration, size int, handle handler) Program {
	return Program{func(ctx context.Context) error {
		client, err := member(nil)
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		var orders []*kgo.Record
		var opened time.Time
		for ctx.Err() == nil && err == nil {
			if len(orders) == 0 {
				opened = time.Now()
			}
			soon, cancel := context.WithTimeout(ctx, 2*time.Second)
			orders = append(orders, client.PollRecords(soon, 10).Records()...)
			cancel()
			isOld, isFull := age > 0 && time.Since(opened) >= age, size > 0 && len(orders) >= size
			if len(orders) > 0 && (isOld || isFull) {
				work, cancel := context.WithTimeout(context.WithoutCancel(ctx), 20*time.Second)
				err, orders = handle(batch{client, ctx, work, orders}), nil
				cancel()
			}
			client.AllowRebalance()
		}
		return err
	}}
}

// upload stores a batch as one object.
func upload(b batch) error {
	var lines [][]byte
	for _, r := range b.orders {
		lines = append(lines, r.Value)
	}
	_, err := b.objects().Put(b.work, fmt.Sprintf("invoices/%d.jsonl", time.Now().UnixNano()), bytes.Join(lines, []byte("\n")))
	return err
}

// putByDay stores a record under its offset, in the folder of a day.
func putByDay(dayOf func(*kgo.Record) time.Time) handler {
	return func(b batch) error {
		r := b.orders[0]
		key := fmt.Sprintf("invoices/dt=%s/%d-%d", dayOf(r).UTC().Format(time.DateOnly), r.Partition, r.Offset)
		_, err := b.objects().Put(b.work, key, r.Value)
		return err
	}
}

func today(*kgo.Record) time.Time    { return time.Now() }
func timeOf(r *kgo.Record) time.Time { return r.Timestamp }
