package clients_test

import (
	"context"
	"log"
	"testing"
	"time"

	"github.com/IBM/sarama"
	"github.com/segmentio/kafka-go"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// storing stores each record as an object.
type storing struct{ sim.Env }

func (s storing) store(value []byte) {
	if _, err := s.Objects.Put(context.Background(), string(value), value); err != nil {
		log.Fatal(err)
	}
}

func (storing) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (storing) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (s storing) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for m := range claim.Messages() {
		s.store(m.Value)
		session.MarkMessage(m, "")
	}
	return nil
}

// loops return one turn of a consumer's loop, and what closes its client.
var loops = map[string]func(context.Context, storing) (turn, closeClient func() error){
	"franz-go": func(ctx context.Context, s storing) (_, _ func() error) {
		c, err := kgo.NewClient(kgo.ConsumerGroup("g"), kgo.ConsumeTopics("in"), kgo.DisableAutoCommit())
		if err != nil {
			log.Fatal(err)
		}
		return func() error {
			c.PollFetches(ctx).EachRecord(func(r *kgo.Record) { s.store(r.Value) })
			return c.CommitUncommittedOffsets(ctx)
		}, func() error { c.Close(); return nil }
	},
	"sarama": func(ctx context.Context, s storing) (_, _ func() error) {
		config := sarama.NewConfig()
		config.Consumer.Offsets.Initial = sarama.OffsetOldest
		g, err := sarama.NewConsumerGroup([]string{"kafka:9092"}, "g", config)
		if err != nil {
			log.Fatal(err)
		}
		return func() error { return g.Consume(ctx, []string{"in"}, s) }, g.Close
	},
	"kafka-go": func(ctx context.Context, s storing) (_, _ func() error) {
		r := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{"kafka:9092"}, GroupID: "g", Topic: "in"})
		return func() error {
			m, err := r.FetchMessage(ctx)
			if err != nil {
				return err
			}
			s.store(m.Value)
			return r.CommitMessages(ctx, m)
		}, r.Close
	},
}

// withoutExit returns a program whose loop ends only with its process.
func withoutExit(client string) sim.Hop {
	return sim.Hop{Run: func(ctx context.Context) error {
		turn, closeClient := loops[client](context.WithoutCancel(ctx), storing{sim.EnvOf(ctx)})
		go func() {
			for {
				if err := turn(); err != nil {
					log.Print(err)
				}
			}
		}()
		<-ctx.Done()
		defer time.Sleep(time.Second)
		return closeClient()
	}}
}

func TestLoopThatSpinsAfterClose(t *testing.T) {
	for client := range loops {
		w, err := withoutExit(client).World(t)
		if err != nil {
			t.Fatal(client, err)
		}
		s := schedule.Schedule{World: w.Name, Seed: 1, Faults: []schedule.Fault{
			schedule.MustFault("stop program/0 life 1 at request OffsetCommit 2"),
			schedule.MustFault("crash program/1 life 1 before request OffsetCommit 3"),
		}}
		for range 3 {
			res, err := sim.Run(t, w, s)
			if err != nil {
				t.Fatal(client, err)
			}
			if len(res.Broken)+len(res.Unfired) > 0 || s.Digest != "" && s.Digest != res.History.Digest() {
				t.Fatalf("%s: broken %v, not fired %v, or the run does not repeat", client, res.Broken, res.Unfired)
			}
			s.Digest = res.History.Digest()
		}
	}
}

func TestWriteThatIsRetriedAfterClose(t *testing.T) {
	w := sim.World{Name: "closed", Processes: []sim.Process{{Name: "one", Run: func(ctx context.Context, _ sim.Env) error {
		writer := &kafka.Writer{Addr: kafka.TCP("kafka:9092"), Topic: "out"}
		client, err := kgo.NewClient()
		if err != nil {
			return err
		}
		client.Close()
		err = writer.Close()
		go func() {
			for writer.WriteMessages(context.Background(), kafka.Message{}) != nil {
				log.Print("again")
			}
		}()
		go func() {
			for client.ProduceSync(context.Background(), &kgo.Record{Topic: "out"}).FirstErr() != nil {
				log.Print("again")
			}
		}()
		<-ctx.Done()
		return err
	}}}}
	if res, err := sim.Run(t, w, schedule.Schedule{World: w.Name, Seed: 1}); err != nil || !res.Drained {
		t.Errorf("the run has not ended well: %v", err)
	}
}
