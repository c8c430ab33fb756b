package tests_test

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// eachRecord commits after it has handled a poll, or if early before.
func eachRecord(early bool, do func(*Job, *kgo.Record) error, moreTopics ...string) func(context.Context) error {
	return eachRecordOf(early, do, "billing", append(moreTopics, "orders")...)
}

func eachRecordOf(early bool, do func(*Job, *kgo.Record) error, group string, topics ...string) func(context.Context) error {
	return func(ctx context.Context) error {
		client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumerGroup(group), kgo.DisableAutoCommit(),
			kgo.BlockRebalanceOnPoll(), kgo.ConsumeTopics(topics...))
		if err != nil {
			return err
		}
		defer client.CloseAllowingRebalance()
		j := &Job{Ctx: ctx, Client: client, Memory: map[string]int{}}
		for ctx.Err() == nil && j.Err == nil {
			records := client.PollFetches(ctx).Records()
			if early {
				j.Commit()
			}
			for _, r := range records {
				j.Try(func() error { err := do(j, r); return errors.Join(err, j.Err) })
			}
			j.Commit()
			client.AllowRebalance()
		}
		return j.Err
	}
}

// losesOnlyIfWrong kills a wrong and a correct program after a commit.
func losesOnlyIfWrong(t *testing.T, h sim.Hop, program func(wrong bool) func(context.Context) error) {
	t.Helper()
	t.Chdir("../../testdata/records")
	kill, err := schedule.ParseFault("crash program/0 life 1 after request OffsetCommit 2")
	if err != nil {
		t.Fatal(err)
	}
	for _, wrong := range []bool{false, true} {
		h.Run, h.Records, h.Replicas = program(wrong), 6, 1
		w, err := simtest.HopWorld(t, h)
		if err != nil {
			t.Fatal(err)
		}
		for _, s := range []schedule.Schedule{{Only: []int{3}}, {Faults: []schedule.Fault{kill}}} {
			s.World, s.Seed = w.Name, 2
			res, err := simulate.Run(t, w, s)
			if err != nil || len(res.Unfired) > 0 {
				t.Fatalf("%v, or the kill did not strike", err)
			}
			want := ""
			if wrong && s.Faults != nil {
				want = "lost/orders"
			}
			if got := strings.Join(campaign.Verdict(res.Broken), " "); got != want {
				t.Errorf("wrong: %v, faults: %v: broke %v, want %q", wrong, s.Faults, res.Broken, want)
			}
		}
	}
}

func TestFormsOfIDs(t *testing.T) {
	packsHeader := func(j *Job, r *kgo.Record) error {
		id, err := uuid.ParseBytes(r.Headers[0].Value)
		j.Send("labels", "all", "%s", id[:])
		return err
	}
	for name, c := range map[string]struct {
		hop sim.Hop
		do  func(*Job, *kgo.Record) error
	}{
		"UUID in a header": {sim.Hop{Input: []sim.Samples{{Value: "on", Headers: []string{"event={uuid}"}}}}, packsHeader},
		"from a function": {sim.Hop{Record: func(id string, _ *rand.Rand) sim.Input {
			return sim.Input{Value: fmt.Append(nil, sim.Int32(id)), Headers: []sim.Header{{Key: "event", Value: []byte(sim.UUID(id))}}}
		}}, packsHeader},
		"number as key": {sim.Hop{Input: []sim.Samples{{Value: "on", Key: "long:{id}"}}}, func(j *Job, r *kgo.Record) error {
			j.Put(fmt.Sprint("switches/", binary.BigEndian.Uint64(r.Key)), "on")
			return nil
		}},
		"32 bits": {sim.Hop{
			Input: []sim.Samples{{File: "orders.jsonl", ID: "order_id"}},
		}, func(j *Job, r *kgo.Record) error {
			var order struct {
				ID int32 `json:"order_id"`
			}
			err := json.Unmarshal(r.Value, &order)
			j.Send("labels", string(binary.BigEndian.AppendUint32(nil, uint32(order.ID))), "sent")
			return err
		}},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "number_as_key")
			losesOnlyIfWrong(t, c.hop, func(wrong bool) func(context.Context) error { return eachRecord(wrong, c.do) })
		})
	}
}

// shipping ships an order when both topics had its key. The half that waits is in memory, or an object.
func shipping(inMemory bool) func(context.Context) error {
	return eachRecord(false, func(j *Job, r *kgo.Record) error {
		key := string(r.Key)
		if j.Memory[r.Topic+key]++; !inMemory {
			j.Put(r.Topic+"/"+key, "here")
		}
		if inMemory && j.Memory["orders"+key]*j.Memory["payments"+key] > 0 || !inMemory && j.Get("orders/"+key) == j.Get("payments/"+key) {
			j.Send("shipments", key, "shipped")
		}
		return nil
	}, "payments")
}

func TestJoins(t *testing.T) {
	for name, h := range map[string]sim.Hop{
		"samples": {Input: []sim.Samples{
			{Topic: "orders", File: "orders.jsonl", ID: "order_id"},
			{Topic: "payments", File: "payments.jsonl", ID: "order,id"},
		}},
		"function": {Topic: "orders", Record: func(id string, _ *rand.Rand) sim.Input {
			return sim.Input{Key: []byte(id), Value: []byte("new"), Related: []sim.Related{
				{Topic: "payments", After: 1500 * time.Millisecond, Key: []byte(id), Value: []byte("paid")},
			}}
		}},
	} {
		t.Run(name, func(t *testing.T) { losesOnlyIfWrong(t, h, shipping) })
	}
}

// The program writes nothing for orders alone, so payments gets input without a statement.
func TestJoinAcrossReplicas(t *testing.T) {
	w, err := simtest.HopWorld(t, sim.Hop{Run: shipping(true), Topic: "orders", Partitions: 1, Records: 4})
	if err != nil {
		t.Fatal(err)
	}
	res, err := simulate.Run(t, w, schedule.Schedule{World: w.Name, Seed: 1})
	if err != nil || len(res.Broken) == 0 || !strings.Contains(res.Broken[0].Witness, "Its partner in payments went to program/") {
		t.Errorf("%v, %+v", err, res)
	}
}

func TestCopiedInputIsNamed(t *testing.T) {
	shipsWhenPaid := eachRecord(false, func(j *Job, r *kgo.Record) error {
		if r.Topic == "payments" {
			j.Send("shipments", string(r.Key), "%s", r.Value)
		}
		return nil
	}, "payments")
	h := sim.Hop{Run: shipsWhenPaid, Topic: "orders"}
	if said := summaryOf(t, h, 8); !strings.Contains(said, "payments got a copy of each record") {
		t.Error(said)
	}
}

func TestSamplesOfUnreadTopic(t *testing.T) {
	_, err := simtest.HopWorld(t, sim.Hop{Run: EachParcel(labelled), Topic: "orders", Input: []sim.Samples{{Topic: "paymnets"}}})
	if err == nil || !strings.Contains(err.Error(), "topic paymnets gets records, but the program reads orders") {
		t.Error(err)
	}
}

// pricing reads the topic prices once, without a group, and skips orders that have no price.
func pricing(early bool) func(context.Context) error {
	return func(ctx context.Context) error {
		client, err := kgo.NewClient(kgo.SeedBrokers("kafka:9092"), kgo.ConsumeTopics("prices"))
		if err != nil {
			return err
		}
		defer client.Close()
		ends, err := kadm.NewClient(client).ListEndOffsets(ctx, "prices")
		if err != nil {
			return err
		}
		prices := make(map[string][]byte)
		for ctx.Err() == nil && int64(len(prices)) < ends["prices"][0].Offset+ends["prices"][1].Offset {
			client.PollFetches(ctx).EachRecord(func(r *kgo.Record) { prices[string(r.Key)] = r.Value })
		}
		return eachRecord(early, func(j *Job, r *kgo.Record) error {
			if price := prices[string(r.Key)]; price != nil {
				j.Send("invoices", "all", `{"order":%s,"price":%s}`, r.Value, price)
			}
			return nil
		})(ctx)
	}
}

func TestLookup(t *testing.T) {
	losesOnlyIfWrong(t, sim.Hop{Input: []sim.Samples{{Key: "tea"}, {Topic: "prices", Value: `{"id":"tea","cents":3}`, Lookup: true}}}, pricing)
}
