package simulate

import (
	"context"
	"maps"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/lines"
	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/s3"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// playWorld is [run.Play] for a caller that may drop its error: see [noteOwnFailure].
func playWorld(t *testing.T, w run.World, s schedule.Schedule) (*run.Result, error) {
	res, err := run.Play(t, w, s)
	return res, noteOwnFailure(err)
}

// worldForRun returns what one run under s needs of w. Call it on the result of [scenario.World.WithDefaults].
func worldForRun(w scenario.World, s schedule.Schedule) run.World {
	timing := policy.TimingOf(s)
	waits := w.EndWaitsFor(s)
	r := run.World{
		Name: w.Name, Groups: w.Groups, Procs: w.Procs(),
		Traffic: func() (run.Traffic, error) { return trafficForRun(w, s) },

		Brokers: w.Brokers, BrokerConfigs: w.BrokerConfigs, NewPartitions: w.Hop.Partitions,
		Objects: objects(w), Outside: w.Outside, Tables: tablesOf, Services: w.Services, Setup: w.Hop.KeepFirstData != nil, First: w.First,

		Identify: w.Identify, Describe: w.Describe, Classify: w.Classify, Rows: w.Rows,

		Date: w.Begins(), Later: w.Hop.StartsLaterBy + s.StartDelay(w.Begins().Add(w.Hop.StartsLaterBy)),
		Safety: timing.FaultWindow(w.Safety) + s.Idle() + s.InputPauses(), Liveness: w.Hop.Patience(w.Liveness),
		WaitsForProgress: w.IsHop(), Probe: w.Hop.Probe, Health: w.Hop.Health, ClosesIdle: s.Idle() > 0,
		Drained: w.Drained, Rest: waits.Rest, EndWait: waits.EndWait, EndWaitAfterFaults: w.Hop.EndWaitAfterFaults,
		Outage: w.Hop.Outage, PerRecord: w.Hop.TimePerRecord,
	}
	r.IsMostlyIdle = timing.Period > 0 || w.Hop.Probe != nil // other schedules keep the digest that a release has saved
	if timing.IsSlow() {                                     // the request of a fault may come only after the last commit
		r.Quiet = max(engine.Quiet, waits.EndWait)
	}
	if w.Hop.RecordsLines {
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

func trafficForRun(w scenario.World, s schedule.Schedule) (run.Traffic, error) {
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
	for _, some := range [][]scenario.Input{t.Lookups, t.Inputs} {
		for _, in := range some {
			all.Inputs = append(all.Inputs, engine.Input(in))
		}
	}
	return all, nil
}

// envFrom returns what a program sees of its life.
func envFrom(e run.Env) scenario.Env {
	env := scenario.Env{
		Kafka: e.Kafka, Objects: e.Objects, Call: e.Call, Outside: e.Outside, OnEnd: e.OnEnd,
		Inbox:       &inbox{asks: e.Asks, life: e.Life},
		Incarnation: scenario.Incarnation(e.Incarnation),
		Notes:       scenario.Notes(engine.NewNotes(e.Life)),
	}
	return scenario.WithOwnPorts(env, e.DialOwn)
}

// tablesOf reads what the fakes of a hop hold. For any other [scenario.World.Outside] it returns nothing.
func tablesOf(outside any) ([]model.Event, error) {
	if fakes, ofHop := outside.(*scenario.HopFakes); ofHop {
		return fakes.Tables()
	}
	return nil, nil
}

// objects returns the store of a new run.
func objects(w scenario.World) *Objects {
	o := NewObjects()
	o.Page = w.ListPage
	for _, key := range slices.Sorted(maps.Keys(w.Stored)) {
		o.Import(s3.Object{Key: key, Body: w.Stored[key], Modified: w.Begins()})
	}
	return o
}
