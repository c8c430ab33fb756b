package argo

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/argoproj/argo-events/pkg/apis/events/v1alpha1"
	"github.com/argoproj/argo-events/pkg/eventbus/common"
	kafka "github.com/argoproj/argo-events/pkg/eventbus/kafka/sensor"
	cloudevents "github.com/cloudevents/sdk-go/v2"
	"go.uber.org/zap"

	"github.com/hopcheck/hopcheck/docs/findings"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// TestRandom has a trigger wait for ever for an event that another replica has.
func TestRandom(t *testing.T) { findings.Reproduces(t, world(t, "random"), "drains/TestRandom") }

// TestHash has all events of a trigger in one partition.
func TestHash(t *testing.T) { findings.Holds(t, world(t, "hash")) }

// TestEvents has the trigger get one event of the two that it waited for.
func TestEvents(t *testing.T) {
	w := world(t, "hash")
	w.Properties = []props.Property{{
		Name: "both-events", Says: "The trigger gets the events that it waited for.",
		Check: func(h *model.History) (broken []props.Broken) {
			for _, e := range h.Events() {
				if e.Kind == model.Call && e.Op == "ship" && e.Note != "packed, paid" {
					broken = append(broken, props.Broken{Witness: "the trigger got only: " + e.Note, Seqs: []int64{e.Seq}})
				}
			}
			return broken
		},
	}}
	findings.Reproduces(t, w, "both-events")
}

// shipment is what the order waits for.
type shipment struct{ left bool }

// Apply is called with each event of the history.
func (s *shipment) Apply(e *model.Event) {
	s.left = s.left || e.Kind == model.Return && e.Op == "ship" && e.Err == ""
}

// world has two replicas of a sensor whose trigger waits for two events, and topics of two partitions.
func world(t *testing.T, partitioner string) sim.World {
	return sim.World{
		Name: t.Name(),
		Topics: []sim.Topic{
			{Name: "events", Partitions: 2}, {Name: "events-ship-trigger", Partitions: 2},
			{Name: "events-ship-action", Partitions: 2},
		},
		Groups: []string{"default-ship"},
		Processes: []sim.Process{{Name: "sensor", Replicas: 2, Run: func(ctx context.Context, env sim.Env) error {
			return sensor(ctx, env, partitioner)
		}}},
		Input: func(*rand.Rand) []sim.Input {
			return []sim.Input{event("paid", 20*time.Second), event("packed", 30*time.Second)}
		},
		Outside: func() any { return new(shipment) },
		Drained: func(v *model.View) bool {
			both := v.End("events", 0)+v.End("events", 1) == 2
			return !both || v.Outside.(*shipment).left
		},
	}
}

func event(name string, at time.Duration) sim.Input {
	e := cloudevents.NewEvent()
	e.SetID(name)
	e.SetType("webhook")
	e.SetSource("shop")
	e.SetSubject(name)
	value, err := e.MarshalJSON()
	if err != nil {
		panic(err)
	}
	return sim.Input{At: at, Topic: "events", Key: []byte(name), Value: value}
}

// sensor runs the bus as the sensor of this specification does:
//
//	dependencies: [{name: paid, ...}, {name: packed, ...}]
//	triggers: [{template: {name: ship, conditions: paid && packed}, atLeastOnce: true}]
func sensor(ctx context.Context, env sim.Env, partitioner string) error {
	spec := &v1alpha1.Sensor{Spec: v1alpha1.SensorSpec{Triggers: make([]v1alpha1.Trigger, 1)}}
	spec.Name, spec.Namespace = "ship", "default"
	bus := kafka.NewKafkaSensor(&v1alpha1.KafkaBus{
		URL: "kafka:9092", Topic: "events", Partitioner: partitioner,
		ConsumerGroup: &v1alpha1.KafkaConsumerGroup{Oldest: true},
	}, spec, env.Instance, zap.Must(zap.NewDevelopment()).Sugar())
	if err := bus.Initialize(); err != nil {
		return err
	}
	connect := func() (common.TriggerConnection, error) {
		return bus.Connect(ctx, "ship", "paid && packed", []common.Dependency{
			{Name: "paid", EventSourceName: "shop", EventName: "paid"},
			{Name: "packed", EventSourceName: "shop", EventName: "packed"},
		}, true)
	}
	trigger, err := connect()
	if err != nil {
		return err
	}
	go func() {
		for range time.Tick(5 * time.Second) { // as in pkg/sensors/listener.go
			if trigger.IsClosed() {
				_, _ = connect()
			}
		}
	}()
	return trigger.Subscribe(ctx, nil, nil, time.Time{},
		func(_ string, e cloudevents.Event) (*cloudevents.Event, error) { return &e, nil },
		func(string, cloudevents.Event) bool { return true },
		func(events map[string]cloudevents.Event) { ship(ctx, env, events) }, nil)
}

// ship is what the trigger does, until it succeeds. It goes on during a shutdown, because the bus commits the action
// when it returns, with or without success.
func ship(ctx context.Context, env sim.Env, events map[string]cloudevents.Event) {
	for {
		err := env.Call(context.WithoutCancel(ctx), tap.Call{
			Event: model.Event{Op: "ship", Note: strings.Join(slices.Sorted(maps.Keys(events)), ", ")},
			Apply: func(context.Context, *model.Event) error { return nil },
		})
		if err == nil || errors.Is(err, tap.ErrDead) {
			return
		}
		time.Sleep(time.Second)
	}
}
