package campaigns

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

var (
	hopSeeds     = flag.Int("hops.seeds", 1, "how many seeds TestHops tries")
	hopSchedules = flag.Int("hops.schedules", effort.Pick(8, 25), "how many schedules it runs the right programs under")
)

// newest is latest, but a write of a process that has been replaced cannot undo a newer one.
func newest(ctx context.Context, _ *kgo.Client, r *kgo.Record) error {
	objects, key, offset := sim.EnvOf(ctx).Objects, "latest/"+string(r.Key), int64(-1)
	stored, etag, err := objects.Get(ctx, key)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if _, _ = fmt.Sscan(string(stored), &offset); offset >= r.Offset {
		return nil
	}
	ok, _, err := objects.PutIf(ctx, key, fmt.Appendf(nil, "%d %s", r.Offset, r.Value), etag)
	if err == nil && !ok {
		return errors.New("another process has written " + key)
	}
	return err
}

func produce(ctx context.Context, client *kgo.Client, r *kgo.Record) error {
	return client.ProduceSync(ctx, &kgo.Record{Topic: "invoices", Value: r.Value}).FirstErr()
}

func charge(ctx context.Context, _ *kgo.Client, r *kgo.Record) error {
	return sim.EnvOf(ctx).Call(ctx, tap.Call{
		Event: model.Event{Op: "charge", Key: string(r.Value)},
		Apply: func(context.Context, *model.Event) error { return nil },
	})
}

func post(ctx context.Context, _ *kgo.Client, r *kgo.Record) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://payments/charge",
		bytes.NewReader(r.Value))
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("payments: %s", resp.Status)
	}
	return nil
}

// pool commits by itself every five seconds, while eight workers still store.
func pool(ctx context.Context) error {
	client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"))
	if err != nil {
		return err
	}
	defer client.Close()
	work := make(chan *kgo.Record, 100)
	var workers sync.WaitGroup
	for range 8 {
		workers.Go(func() {
			for r := range work {
				_ = Store(ctx, client, r) // "monitoring will see it"
			}
		})
	}
	defer workers.Wait()
	defer close(work)
	for ctx.Err() == nil {
		client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { work <- r })
	}
	return nil
}

// pausing is switched off for a minute.
func pausing(ctx context.Context) error {
	stored := 0
	return Consume(ctx, func(ctx context.Context, c *kgo.Client, r *kgo.Record) error {
		if stored++; stored == 5 {
			time.Sleep(time.Minute)
		}
		return Store(ctx, c, r)
	}, false)
}

// counting waits for each next offset; some never come if others have been compacted.
func counting(skips bool) func(context.Context) error {
	return func(ctx context.Context) error {
		next := make(map[int32]int64)
		forget := func(context.Context, *kgo.Client, map[string][]int32) { clear(next) }
		client, err := Member(kgo.OnPartitionsRevoked(forget), kgo.OnPartitionsLost(forget))
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		for {
			fetches := client.PollFetches(ctx)
			if ctx.Err() != nil {
				return nil
			}
			for _, r := range fetches.Records() {
				if err := Latest(ctx, client, r); err != nil {
					return err
				}
				if _, known := next[r.Partition]; r.Offset == next[r.Partition] || skips || !known {
					next[r.Partition] = r.Offset + 1
				}
			}
			done := make(map[int32]kgo.EpochOffset)
			for p, offset := range next {
				done[p] = kgo.EpochOffset{Epoch: -1, Offset: offset}
			}
			client.CommitOffsetsSync(ctx, map[string]map[int32]kgo.EpochOffset{"orders": done}, nil)
			client.AllowRebalance()
		}
	}
}

// batching stores the records of a partition five at a time, or when no more come, and leaves out those that it
// has seen before. What it has when it loses a partition is for the next owner, which may be itself: if it does not
// forget what it has seen by then, these records are lost.
func batching(forgets bool) func(context.Context) error {
	return func(ctx context.Context) error {
		next, batches := make(map[int32]int64), make(map[int32][]*kgo.Record)
		lose := func(_ context.Context, _ *kgo.Client, lost map[string][]int32) {
			for _, p := range lost["orders"] {
				delete(batches, p)
				if forgets {
					delete(next, p)
				}
			}
		}
		client, err := Member(kgo.OnPartitionsRevoked(lose), kgo.OnPartitionsLost(lose))
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		for ctx.Err() == nil {
			wait, cancel := context.WithTimeout(ctx, 3*time.Second)
			fetches := client.PollFetches(wait)
			cancel()
			for _, r := range fetches.Records() {
				if r.Offset >= next[r.Partition] {
					next[r.Partition] = r.Offset + 1
					batches[r.Partition] = append(batches[r.Partition], r)
				}
			}
			for p, batch := range batches {
				if len(batch) < 5 && !fetches.Empty() {
					continue
				}
				for _, r := range batch {
					if err := Store(ctx, client, r); err != nil {
						return err
					}
				}
				if err := client.CommitRecords(ctx, batch...); err != nil {
					return err
				}
				delete(batches, p)
			}
			client.AllowRebalance()
		}
		return nil
	}
}

// working needs a while for each record. Asked to end, it stops there. A careless one commits all that it was given.
func working(careful bool) func(context.Context) error {
	return func(ctx context.Context) error {
		client, err := Member()
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		for {
			fetches := client.PollFetches(ctx)
			if ctx.Err() != nil {
				return nil
			}
			var done []*kgo.Record
			for _, r := range fetches.Records() {
				if time.Sleep(300 * time.Millisecond); ctx.Err() != nil {
					break
				}
				done = append(done, r)
			}
			last := context.WithoutCancel(ctx)
			for _, r := range done {
				if err := Store(last, client, r); err != nil {
					return err
				}
			}
			if careful {
				err = client.CommitRecords(last, done...)
			} else {
				err = client.CommitUncommittedOffsets(last)
			}
			if err != nil {
				return err
			}
			client.AllowRebalance()
		}
	}
}

// impatient gives up on a commit that takes long: the next one commits more.
func impatient(more ...kgo.Opt) func(context.Context) error {
	return func(ctx context.Context) error {
		client, err := Member(more...)
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		for ctx.Err() == nil {
			second, cancel := context.WithTimeout(ctx, time.Second)
			fetches := client.PollFetches(second)
			cancel()
			for _, r := range fetches.Records() {
				if err := Store(ctx, client, r); err != nil {
					return err
				}
			}
			short, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
			client.CommitOffsetsSync(short, client.UncommittedOffsets(), nil)
			cancel()
			client.AllowRebalance()
		}
		return nil
	}
}

// noticing calls an operator if records are gone that it has not read.
func noticing(ctx context.Context) error {
	next := make(map[int32]int64)
	return Consume(ctx, func(ctx context.Context, client *kgo.Client, r *kgo.Record) error {
		done := max(next[r.Partition], client.CommittedOffsets()[r.Topic][r.Partition].Offset)
		if r.Offset > done {
			sim.EnvOf(ctx).Alert("lost-range", fmt.Sprintf("%s/%d: from %d to %d", r.Topic, r.Partition, done, r.Offset))
		}
		next[r.Partition] = r.Offset + 1
		return Store(ctx, client, r)
	}, false)
}

// hoping does not look at what becomes of the records that it produces.
func hoping(ctx context.Context, client *kgo.Client, r *kgo.Record) error {
	client.Produce(ctx, &kgo.Record{Topic: "invoices", Value: r.Value}, nil)
	return client.Flush(ctx)
}

// deferring commits first, and stores ten seconds later.
func deferring(ctx context.Context, client *kgo.Client, r *kgo.Record) error {
	time.AfterFunc(10*time.Second, func() { _ = Store(ctx, client, r) })
	return nil
}

// with consumes as consume does, with more options.
func with(opts ...kgo.Opt) func(context.Context) error {
	return func(ctx context.Context) error { return ConsumeFrom(ctx, "orders", "billing", Store, false, opts...) }
}

// table reads all invoices when it starts, without a group, and writes new ones.
func table(commitFirst bool) func(context.Context) error {
	return func(ctx context.Context) error {
		client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumeTopics("invoices"))
		if err != nil {
			return err
		}
		defer client.Close()
		go func() {
			for ctx.Err() == nil {
				client.PollFetches(ctx)
			}
		}()
		return Consume(ctx, produce, commitFirst)
	}
}

// skipping stores the records that have an ID.
func skipping(ctx context.Context, client *kgo.Client, r *kgo.Record) error {
	if !bytes.Contains(r.Value, []byte("id")) {
		return nil
	}
	return Store(ctx, client, r)
}

// noisy leaves the ID out of some.
func noisy(id string, rng *rand.Rand) sim.Input {
	if rng.IntN(4) == 0 {
		return sim.Input{Value: []byte("noise")}
	}
	return sim.Input{Value: fmt.Appendf(nil, `{"id":%q}`, id)}
}

// TestHops has right programs held and wrong ones caught, whatever they write to.
func TestHops(t *testing.T) {
	ok := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})
	type program struct {
		name   string
		run    func(context.Context) error
		breaks string
		also   sim.Hop
	}
	upsert := sim.Hop{Replicas: 1, Claims: []sim.Claim{sim.AtLeastOnce, sim.LatestWins}}
	short := map[string]string{"retention.ms": "20000", "segment.ms": "5000", "segment.bytes": "1024"}
	compacted := map[string]string{
		"cleanup.policy": "compact", "min.cleanable.dirty.ratio": "0", "segment.ms": "5000", "segment.bytes": "1024",
	}
	programs := []program{
		{"pool", pool, "lost/orders", sim.Hop{}},
		{"retrying", Retrying(Store), "", sim.Hop{}},
		{"table", table(false), "", sim.Hop{}},
		{"table-first", table(true), "lost/orders", sim.Hop{}},
		{"batching", batching(true), "", sim.Hop{}},
		{"batching-remembers", batching(false), "lost/orders", sim.Hop{}},
		{"working", working(true), "", sim.Hop{}},
		{"working-careless", working(false), "lost/orders", sim.Hop{}},
		{"hoping", func(ctx context.Context) error { return Consume(ctx, hoping, false) }, "lost/orders", sim.Hop{}},
		{"deferring", func(ctx context.Context) error { return Consume(ctx, deferring, false) }, "lost/orders", sim.Hop{}},
		{"partitions", with(), "", sim.Hop{Changes: schedule.Changes()[:2]}},
		{"partitions-at-end", with(kgo.MetadataMaxAge(5*time.Second), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd())), "lost/orders",
			sim.Hop{Changes: schedule.Changes()[:1]}},
		{"removed", with(), "lost/orders", sim.Hop{Changes: schedule.Changes()[2:]}},
		{"removed-noticing", noticing, "", sim.Hop{Changes: schedule.Changes()[2:]}},
		{"impatient", impatient(), "commit-monotonic/billing", sim.Hop{}},
		{"skipping", func(ctx context.Context) error { return Consume(ctx, skipping, false) }, "", sim.Hop{Record: noisy}},
		{"same-instance", with(kgo.InstanceID("billing")), "crash-loop/TestHops-same-instance", sim.Hop{}},
		{"latest", func(ctx context.Context) error { return Consume(ctx, newest, false) }, "", upsert},
		{"latest-retried", Retrying(Latest), "stale/orders", upsert},
		{"retention", pausing, "lost/orders", sim.Hop{Config: short, Records: 100, Replicas: 1}},
		{"compacted", counting(true), "", sim.Hop{Config: compacted, Records: 100}},
		{"compacted-counted", counting(false), "stuck/orders", sim.Hop{Config: compacted, Records: 100}},
	}
	for name, do := range map[string]Effect{
		"store": Store, "produce": produce, "call": charge, "post": post,
	} {
		programs = append(programs,
			program{name, func(ctx context.Context) error { return Consume(ctx, do, false) }, "", sim.Hop{}},
			program{name + "-first", func(ctx context.Context) error { return Consume(ctx, do, true) },
				"lost/orders", sim.Hop{}})
	}
	for _, p := range programs {
		t.Run(p.name, func(t *testing.T) {
			effort.WholeOnly(t, "store", "store-first", "produce", "post", "latest")
			h := p.also
			h.Run, h.Topic, h.Group = p.run, "orders", "billing"
			h.Servers = map[string]http.Handler{"payments:80": ok}
			w, err := simtest.HopWorld(t, h)
			if err != nil {
				t.Fatal(err)
			}
			if monotonic := props.CommitMonotonic("billing"); p.breaks == monotonic.Name {
				w.Properties = append(w.Properties, monotonic) // franz-go's default balancer breaks it, seldom: docs/findings/franz-go
			}
			if p.name == "partitions-at-end" {
				w.Verbs = []string{"change"} // other faults have it lose records that no group has committed yet
			}
			schedules := *hopSchedules
			if p.name == "latest-retried" && schedules < 500 {
				t.Skip("it takes hundreds of schedules: .ci/more groups")
			}
			if p.breaks != "" {
				schedules = 300 // it ends before
			}
			for seed := range uint64(*hopSeeds) {
				r, err := campaign.Campaign{World: w, Seed: seed + 1, Schedules: schedules}.Run(t)
				if err != nil {
					t.Fatal(err)
				}
				found := ""
				if r.Failure != nil {
					found = r.Failure.Property
					t.Logf("seed %d, schedule %d, %d faults: %s", seed+1, r.Failure.Nth,
						len(r.Failure.Schedule.Faults), r.Failure.Broken[0].Witness)
				}
				if p.name == "deferring" && found != "" && len(r.Failure.Schedule.Faults) == 0 {
					t.Error("it loses nothing unless it is killed")
				}
				if found != p.breaks {
					t.Errorf("seed %d: %q was broken, not %q", seed+1, found, p.breaks)
					if r.Failure != nil {
						t.Log(strings.TrimSpace(r.Failure.Message("")))
					}
				}
			}
		})
	}
}

// TestNothingToJudge has tests fail that would pass because they judge nothing.
func TestNothingToJudge(t *testing.T) {
	run := func(do Effect) func(context.Context) error {
		return func(ctx context.Context) error { return Consume(ctx, do, false) }
	}
	for name, c := range map[string]struct {
		hop  sim.Hop
		want string
	}{
		"no broker":   {sim.Hop{Run: func(context.Context) error { return errors.New("no config") }}, "reads no topic: no config"},
		"other topic": {sim.Hop{Run: run(Store), Topic: "order"}, `the program reads orders, not "order" as Hop.Topic says`},
		"other group": {sim.Hop{Run: run(Store), Group: "billng"}, `is in the group billing, not "billng" as Hop.Group says`},
		"no server":   {sim.Hop{Run: run(post)}, "uses a server at payments:80"},
		"no effect":   {sim.Hop{Run: run(func(context.Context, *kgo.Client, *kgo.Record) error { return nil })}, "none of the IDs"},
		"only print": {sim.Hop{Run: func(ctx context.Context) error {
			fmt.Println("fetching: EOF")
			<-ctx.Done()
			return nil
		}}, "reads no topic\nIts last output:\nfetching: EOF"},
		"lists topics": {sim.Hop{Run: func(ctx context.Context) error {
			client, err := kgo.NewClient()
			if err != nil {
				return err
			}
			defer client.Close()
			_, err = kmsg.NewPtrMetadataRequest().RequestWith(ctx, client)
			return errors.Join(err, errors.New("nothing to mirror"))
		}}, "nothing to mirror. Its last request asked for all topics. If it chooses from that list, name a topic that it takes in Hop.Topic"},
		"never commit": {sim.Hop{Run: run(func(context.Context, *kgo.Client, *kgo.Record) error { return errors.New("broken") })}, "committed nothing in a run without faults"},
	} {
		t.Run(name, func(t *testing.T) {
			if _, err := simtest.HopWorld(t, c.hop); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("%v, want %q", err, c.want)
			}
		})
	}
}

// TestNotToBeKilled has a campaign keep to the faults that a world names.
func TestNotToBeKilled(t *testing.T) {
	h := sim.Hop{Run: func(ctx context.Context) error { return Consume(ctx, Store, true) }}
	w, err := simtest.HopWorld(t, h)
	if err != nil {
		t.Fatal(err)
	}
	w.Verbs = []string{"delay"}
	r, err := campaign.Campaign{World: w, Seed: 1, Schedules: 20}.Run(t)
	if err != nil || len(r.Kills) > 0 || r.Faults == 0 {
		t.Errorf("%v: kills %v, %d faults", err, r.Kills, r.Faults)
	}
}
