package clients_test

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The programs of this file go on after an error of a write.

func carelessKafkaGo(commitEvery time.Duration, async bool) func(context.Context) error {
	return func(ctx context.Context) error {
		in := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{"kafka:9092"}, GroupID: "g", Topic: "in", CommitInterval: commitEvery})
		out := &kafka.Writer{Addr: kafka.TCP("kafka:9092"), Topic: "out", RequiredAcks: kafka.RequireAll, BatchSize: 1, Async: async}
		for {
			m, err := in.ReadMessage(ctx)
			if err != nil {
				return in.Close()
			}
			_ = out.WriteMessages(ctx, kafka.Message{Value: m.Value})
		}
	}
}

type carelessSarama struct {
	automatic bool
	out       sarama.SyncProducer
}

func (carelessSarama) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (carelessSarama) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (c carelessSarama) ConsumeClaim(s sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		_, _, _ = c.out.SendMessage(&sarama.ProducerMessage{Topic: "out", Value: sarama.ByteEncoder(m.Value)})
		if s.MarkMessage(m, ""); !c.automatic {
			s.Commit()
		}
	}
	return nil
}

func (c carelessSarama) run(ctx context.Context) (err error) {
	config := sarama.NewConfig()
	config.Consumer.Offsets.Initial, config.Consumer.Offsets.AutoCommit.Enable = sarama.OffsetOldest, c.automatic
	config.Producer.Return.Successes = true
	if c.out, err = sarama.NewSyncProducer([]string{"kafka:9092"}, config); err != nil {
		return err
	}
	group, err := sarama.NewConsumerGroup([]string{"kafka:9092"}, "g", config)
	if err != nil {
		return err
	}
	_ = group.Consume(ctx, []string{"in"}, c)
	return group.Close()
}

func carelessTransactions(ctx context.Context) error {
	s, err := kgo.NewGroupTransactSession(kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.TransactionalID("t"))
	for err == nil && ctx.Err() == nil {
		records := s.PollFetches(ctx).Records()
		_ = s.Begin()
		for _, r := range records {
			s.Produce(ctx, &kgo.Record{Topic: "out", Value: r.Value}, nil)
		}
		_, err = s.End(context.WithoutCancel(ctx), kgo.TryCommit)
	}
	return err
}

// TestLines notices if a client renames a function in which programs wait. It wants a text in the line of each request.
func TestLines(t *testing.T) {
	text, err := os.ReadFile("lines_test.go")
	if err != nil {
		t.Fatal(err)
	}
	type lines = map[string]string
	for _, c := range []struct {
		client string
		run    func(context.Context) error
		want   lines
	}{
		{"kafka-go", carelessKafkaGo(0, false), lines{"Produce": "WriteMessages", "OffsetCommit": "ReadMessage", "LeaveGroup": "Close"}},
		{"kafka-go", carelessKafkaGo(time.Second, true), lines{"Produce": model.Background, "OffsetCommit": model.Background}},
		{"sarama", carelessSarama{}.run, lines{"Produce": "SendMessage", "OffsetCommit": "Commit()", "LeaveGroup": "Close"}},
		{"sarama", carelessSarama{automatic: true}.run, lines{"OffsetCommit": model.Background}},
		{"franz-go", carelessTransactions, lines{"Produce": "End", "TxnOffsetCommit": "End", "EndTxn": "End"}},
	} {
		t.Run(c.client, func(t *testing.T) {
			w, err := sim.Hop{Run: c.run, Replicas: 1, Records: 12}.World(t)
			if err != nil {
				t.Fatal(err)
			}
			r, err := sim.Replay(t, w, schedule.Schedule{World: w.Name, Seed: 1, Faults: []schedule.Fault{
				schedule.MustFault("error program/0 life 1 request Produce 2 INVALID_RECORD"),
				schedule.MustFault("stop program/0 life 1 at request Heartbeat 4"),
			}})
			if err != nil {
				t.Fatal(err)
			}
			if r.Story == nil {
				t.Fatalf("no story; broken: %v; did not happen: %v", r.Result.Broken, r.Result.Unfired)
			}
			for op, want := range c.want {
				got, n := "no such request", 0
				for _, e := range r.Result.History.Events() {
					if e.Proc == "program/0" && e.Kind == model.Request && e.Op == op {
						got = e.Source
						break
					}
				}
				if _, err := fmt.Sscanf(got, "lines_test.go:%d", &n); err == nil {
					got = strings.Split(string(text), "\n")[n-1]
				}
				if !strings.Contains(got, want) {
					t.Errorf("%s: %q, want %s", op, got, want)
				}
			}
		})
	}
}
