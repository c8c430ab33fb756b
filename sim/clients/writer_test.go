package clients_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/segmentio/kafka-go"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// forward copies records with kafka.DefaultTransport, to topics whose names it computes.
func forward(ctx context.Context) error {
	in := kafka.NewReader(kafka.ReaderConfig{Brokers: []string{"kafka:9092"}, GroupID: "copier", Topic: "in"})
	defer in.Close()
	out := &kafka.Writer{Addr: kafka.TCP("kafka:9092"), RequiredAcks: kafka.RequireAll, BatchSize: 1}
	defer kafka.DefaultTransport.(*kafka.Transport).CloseIdleConnections()
	defer out.Close()
	for {
		m, err := in.FetchMessage(ctx)
		if err == nil && out.WriteMessages(ctx, kafka.Message{Topic: m.Topic + "-copy", Value: m.Value}) != nil {
			err = out.WriteMessages(ctx, kafka.Message{Topic: m.Topic + "-dlq", Value: m.Value})
		}
		if err == nil {
			err = in.CommitMessages(ctx, m)
		}
		if err != nil {
			return err
		}
	}
}

// TestPlainWriter wants each process and each run to have its own connections, and all topics to be created, also one
// that is only written after a fault.
func TestPlainWriter(t *testing.T) {
	w, err := sim.Hop{Run: forward}.World(t)
	if err != nil {
		t.Fatal(err)
	}
	s := schedule.Schedule{World: w.Name, Seed: 1, Faults: []schedule.Fault{
		schedule.MustFault("error program/1 life 1 request Produce 1 INVALID_RECORD"),
		schedule.MustFault("crash program/0 life 1 before request Produce 3"),
		schedule.MustFault("lose program/0 life 2 reply Produce 1"),
	}}
	digests := make(map[string]bool)
	for range 5 {
		res, err := sim.Run(t, w, s)
		if err != nil {
			t.Fatal(err)
		}
		dead := int64(0)
		for _, log := range model.Audit(res.History).Topic("in-dlq") {
			dead += log.End
		}
		if dead != 1 || len(res.Broken)+len(res.Unfired) > 0 {
			t.Fatalf("%d dead letters, want 1; broken: %v; did not happen: %v", dead, res.Broken, res.Unfired)
		}
		digests[res.History.Digest()] = true
	}
	if len(digests) != 1 {
		t.Errorf("one schedule gave %d histories", len(digests))
	}
}

// TestPlainWriterInWorld wants a World to have only the topics that it lists.
func TestPlainWriterInWorld(t *testing.T) {
	var got error
	w := sim.World{Name: "writer", Processes: []sim.Process{{
		Name: "writer", Run: func(ctx context.Context, _ sim.Env) error {
			got = (&kafka.Writer{Addr: kafka.TCP("kafka:9092"), Topic: "out"}).WriteMessages(ctx, kafka.Message{})
			return nil
		},
	}}}
	if _, err := sim.Run(t, w, schedule.Schedule{World: w.Name, Seed: 1}); err != nil {
		t.Fatal(err)
	}
	if !errors.Is(got, kafka.UnknownTopicOrPartition) {
		t.Errorf("writing to a topic that is not listed: %v", got)
	}
}

// TestTopicNeverAskedFor has a program look for a topic in the list of all. The advice must help.
func TestTopicNeverAskedFor(t *testing.T) {
	h := sim.Hop{Run: func(ctx context.Context) error {
		client := kafka.Client{Addr: kafka.TCP("kafka:9092")}
		found, err := client.Metadata(ctx, &kafka.MetadataRequest{Topics: []string{"in-copy"}})
		if err != nil {
			return err
		}
		if err := found.Topics[0].Error; err != nil {
			return err
		}
		return forward(ctx)
	}}
	if _, err := h.World(t); err == nil || !strings.Contains(err.Error(), "Hop.Sinks") {
		t.Errorf("the error does not name Hop.Sinks: %v", err)
	}
	h.Sinks = []sim.Sink{{Name: "topic in-copy"}}
	if _, err := h.World(t); err != nil {
		t.Error(err)
	}
}
