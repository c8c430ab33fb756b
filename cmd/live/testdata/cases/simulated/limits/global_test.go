package cases

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/twmb/franz-go/pkg/kgo"
)

type queue struct {
	mu sync.Mutex
	rs []*kgo.Record
}

func (q *queue) add(rs []*kgo.Record) { q.mu.Lock(); defer q.mu.Unlock(); q.rs = append(q.rs, rs...) }

func (q *queue) flush(ctx context.Context, cl *kgo.Client) error {
	q.mu.Lock()
	rs := q.rs
	q.rs = nil
	q.mu.Unlock()
	for i, r := range rs {
		if err := settle(ctx, cl, r, send(ctx, cl, "invoices", r.Key, r.Value)); err != nil {
			q.add(rs[i:]) // for the next flush
			return err
		}
	}
	return nil
}

var pending queue

// Wrong: it commits what is only in a queue in memory (a package variable), which a timer flushes.
func globalHop(wrong bool) sim.Hop {
	return sim.Hop{Run: func(ctx context.Context) error {
		if !wrong {
			var pending queue
			return batches(ctx, 100, func(cl *kgo.Client, rs []*kgo.Record) error { pending.add(rs); return pending.flush(ctx, cl) })
		}
		out, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"))
		if err != nil {
			return err
		}
		defer out.Close()
		stop, done := make(chan bool), make(chan bool)
		go func() {
			defer close(done)
			for last := false; !last; {
				select {
				case <-stop:
					last = true
				case <-time.After(time.Second):
				}
				c, cancel := context.WithTimeout(context.Background(), 20*time.Second)
				pending.flush(c, out)
				cancel()
			}
		}()
		defer func() { close(stop); <-done }()
		return batches(ctx, 100, func(_ *kgo.Client, rs []*kgo.Record) error { pending.add(rs); return nil })
	}}
}

func TestGlobalWrong(t *testing.T) { sim.CheckHop(t, globalHop(true)) }
func TestGlobalRight(t *testing.T) { sim.CheckHop(t, globalHop(false)) }
