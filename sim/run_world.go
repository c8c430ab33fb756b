package sim

import (
	"context"
	"maps"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/lines"
	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/s3"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// playWorld is [run.Play] for a caller that may drop its error: see [noteOwnFailure].
func playWorld(t *testing.T, w run.World, s schedule.Schedule) (*run.Result, error) {
	res, err := run.Play(t, w, s)
	return res, noteOwnFailure(err)
}

// worldForRun returns what one run under s needs of w. Call it on the result of [World.WithDefaults].
func worldForRun(w World, s schedule.Schedule) run.World {
	timing, waits := policy.TimingOf(s), w.endWaitsFor(s)
	r := run.World{
		Name: w.Name, Groups: w.Groups, Procs: w.Procs(),
		Traffic: func() (run.Traffic, error) { return trafficForRun(w, s) },

		Brokers: w.Brokers, BrokerConfigs: w.BrokerConfigs, NewPartitions: w.hop.partitions,
		Objects: objects(w), Outside: w.Outside, Tables: tablesOf, Services: w.Services, Setup: w.hop.setup != nil, First: w.First,

		Identify: w.Identify, Describe: w.Describe, Classify: w.Classify, Rows: w.Rows,

		Date: w.begins(), Later: w.hop.later + s.StartDelay(w.begins().Add(w.hop.later)),
		Safety: timing.FaultWindow(w.Safety) + s.Idle() + s.InputPauses(), Liveness: w.hop.patience(w.Liveness),
		WaitsForProgress: w.isHop(), Probe: w.hop.probe, Health: w.hop.health, ClosesIdle: s.Idle() > 0,
		Drained: w.Drained, Rest: waits.rest, Settle: waits.settle, Linger: w.hop.linger, Outage: w.hop.outage, PerRecord: w.hop.perRecord,
	}
	if timing.IsSlow() { // the request of a fault may come only after the last commit
		r.Quiet = max(engine.Quiet, waits.settle)
	}
	if w.hop.locates {
		r.Lines = lines.New()
	}
	for _, t := range w.AllTopics() {
		r.Topics = append(r.Topics, run.Topic(t))
	}
	for _, p := range w.Processes {
		r.Processes = append(r.Processes, run.Process{
			Name: p.Name, Replicas: p.Replicas, Reader: p.Reader, Last: p.Last,
			Run: func(ctx context.Context, e run.Env) error { return p.Run(ctx, envFrom(e)) },
		})
	}
	return r
}

func trafficForRun(w World, s schedule.Schedule) (run.Traffic, error) {
	t, err := w.Draw(s)
	if err != nil {
		return run.Traffic{}, err
	}
	first := w.FirstRows(t.Inputs)
	t = w.Route(t)
	all := run.Traffic{
		Asks: make([]engine.Ask, len(t.Asks)), Inputs: make([]engine.Input, 0, len(t.Lookups)+len(t.Inputs)),
		Lookups: len(t.Lookups) > 0, FirstRows: first,
	}
	for i, a := range t.Asks {
		all.Asks[i] = engine.Ask(a)
	}
	for _, some := range [][]Input{t.Lookups, t.Inputs} {
		for _, in := range some {
			all.Inputs = append(all.Inputs, engine.Input(in))
		}
	}
	return all, nil
}

// envFrom returns what a program sees of its life.
func envFrom(e run.Env) Env {
	env := Env{
		Kafka: e.Kafka, Objects: e.Objects, Call: e.Call, Outside: e.Outside, OnEnd: e.OnEnd,
		Inbox:       &inbox{asks: e.Asks, life: e.Life},
		Incarnation: Incarnation(e.Incarnation),
		Notes:       Notes(engine.NewNotes(e.Life)),
	}
	return withOwnPorts(env, e.DialOwn)
}

// tablesOf reads what the fakes of a hop hold. For any other [World.Outside] it returns nothing.
func tablesOf(outside any) ([]model.Event, error) {
	if fakes, ofHop := outside.(*hopFakes); ofHop {
		return fakes.Tables()
	}
	return nil, nil
}

// objects returns the store of a new run.
func objects(w World) *Objects {
	o := NewObjects()
	o.Page = w.ListPage
	for _, key := range slices.Sorted(maps.Keys(w.Stored)) {
		o.Import(s3.Object{Key: key, Body: w.Stored[key], Modified: w.begins()})
	}
	return o
}
