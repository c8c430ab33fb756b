package reports

import (
	"context"
	"fmt"
	"log"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/twmb/franz-go/pkg/kgo"
)

// compact merges the small files of a folder into the next large one, and deletes them.
// The wrong one does not leave out the rows that a large file has already. The right one has a row twice only until its next turn.
func compact(ctx context.Context, s store, folder string, wrong bool) error {
	keys, err := s.list(ctx, folder) // large ones come first
	if err != nil || len(keys) == 0 || strings.Contains(keys[len(keys)-1], "/large-") {
		return err
	}
	var merged []byte
	var small []string
	known := map[string]bool{}
	for _, key := range keys {
		body, err := s.get(ctx, key)
		if err != nil {
			return err
		}
		if strings.Contains(key, "/large-") {
			for line := range strings.Lines(string(body)) {
				known[line] = true
			}
		} else if small = append(small, key); wrong || !known[string(body)] {
			merged = append(merged, body...)
		}
	}
	if len(merged) > 0 {
		if err := s.create(ctx, fmt.Sprintf("%slarge-%06d.jsonl", folder, len(keys)-len(small)), merged); err != nil {
			return err
		}
	}
	for _, key := range small {
		if err := s.remove(ctx, key); err != nil {
			return err
		}
	}
	return nil
}

// compacting stores each record as a small file, and compacts the folders of its partitions by a timer.
func compacting(every time.Duration, wrong bool) program {
	return func(ctx context.Context) error {
		var mu sync.Mutex
		var mine [64]bool
		own := func(yes bool) func(context.Context, *kgo.Client, map[string][]int32) {
			return func(_ context.Context, _ *kgo.Client, m map[string][]int32) {
				mu.Lock()
				defer mu.Unlock()
				for _, p := range m["orders"] {
					mine[p] = yes
				}
			}
		}
		c, err := consumer(kgo.OnPartitionsAssigned(own(true)), kgo.OnPartitionsRevoked(own(false)), kgo.OnPartitionsLost(own(false)))
		if err != nil {
			return err
		}
		defer c.CloseAllowingRebalance()
		s, last := newStore(), time.Now()
		for ctx.Err() == nil {
			records := poll(ctx, c)
			for i, r := range records {
				if err := s.put(ctx, fmt.Sprintf("orders/%d/small-%06d.jsonl", r.Partition, r.Offset), lines(records[i:i+1])); err != nil {
					return err
				}
			}
			if err := c.CommitRecords(ctx, records...); err != nil {
				return err
			}
			if time.Since(last) < every {
				continue
			}
			mu.Lock()
			owned := mine
			mu.Unlock()
			for p, yes := range owned {
				if !yes {
					continue
				}
				if err := compact(ctx, s, fmt.Sprintf("orders/%d/", p), wrong); err != nil {
					log.Print("compaction: ", err)
				}
			}
			last = time.Now()
		}
		return nil
	}
}

func TestCompactionWrong(t *testing.T) {
	sim.CheckHop(t, sim.Hop{Run: compacting(time.Minute, true), Claims: once, Rest: 5 * time.Minute})
}

func TestCompactionRight(t *testing.T) {
	sim.CheckHop(t, sim.Hop{Run: compacting(time.Minute, false), Claims: once, Rest: 5 * time.Minute})
}
