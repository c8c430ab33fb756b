package simulate

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/s3"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/lines"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/run"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Package run does not know a [scenario.World]. This file converts one, with a schedule, to the [run.World] of a single run.

// playWorld is [run.Play] for a caller that may drop its error: see [noteOwnFailure].
func playWorld(t *testing.T, w run.World, s schedule.Schedule) (*run.Result, error) {
	res, err := run.Play(t, w, s)
	return res, noteOwnFailure(err)
}

// worldForRun returns what one run under s needs of w. Call it on the result of [scenario.World.WithDefaults].
func worldForRun(w scenario.World, s schedule.Schedule) run.World {
	w = w.WithPartitionsOf(s)
	timing := policy.TimingOf(s)
	waits := w.EndWaitsFor(s)
	r := run.World{
		Name: w.Name, Topics: w.AllTopics(), Groups: w.Groups, Processes: w.Processes, Procs: w.Procs(),
		Traffic: func() (run.Traffic, error) { return trafficForRun(w, s) },

		// The servers, and what they hold at first.
		Brokers: w.Brokers, BrokerConfigs: w.BrokerConfigs, NewPartitions: w.Hop.Partitions,
		Objects: objects(w), Outside: w.Outside, Tables: tablesOf, Services: w.Services,
		Setup: w.Hop.IsSetupRun(), First: w.First, HasOffsets: slices.Contains(w.Without, schedule.NewGroup),

		// How the history names records and rows.
		Identify: w.Identify, Describe: w.Describe, Classify: w.Classify, Rows: w.Rows,

		// When the run begins.
		Date:  w.Begins(),
		Later: w.Hop.StartsLaterBy + s.StartDelay(w.Begins().Add(w.Hop.StartsLaterBy)),

		// For how long faults may strike, and what else the program meets.
		Safety: timing.FaultWindow(w.Safety) + s.Idle() + s.InputPauses(),
		Outage: longOutage(w, s), Probe: w.Hop.Probe, Health: w.Hop.Health, ClosesIdle: s.Idle() > 0,

		// When the run ends.
		Liveness: w.Hop.ExtendWait(w.Liveness), WaitsForProgress: w.IsHop(), PerRecord: w.Hop.TimePerRecord,
		Drained: w.Drained, Rest: waits.Rest, EndWait: waits.EndWait, EndWaitAfterFaults: w.Hop.EndWaitAfterFaults,
	}
	// The shortcut for idle time changes the digest. So only slow sinks, probes and prolonged faults get it, and saved schedules of
	// others stay valid.
	isProlonged := func(f schedule.Fault) bool { return f.Action.Do == schedule.Down && f.Action.For == schedule.QuietTime }
	r.IsMostlyIdle = timing.Period > 0 || w.Hop.Probe != nil || slices.ContainsFunc(s.Faults, isProlonged)
	if timing.IsSlow() { // the request at which a fault strikes may come only after the last commit
		r.Quiet = max(engine.Quiet, waits.EndWait)
	}
	if w.Hop.RecordsLines {
		r.Lines = lines.New()
	}
	return r
}

// longOutage returns for how long a server of a hop is down if that is longer than usual, or else 0.
func longOutage(w scenario.World, s schedule.Schedule) time.Duration {
	long := w.Hop.Outage
	for _, f := range s.Faults {
		if w.IsHop() && f.Action.Do == schedule.Down && f.Action.For > policy.TimingOf(s).Outage(engine.UsualOutage) {
			long = max(long, f.Action.For)
		}
	}
	return long
}

// trafficForRun draws the records and requests of s. Lookup records come first.
func trafficForRun(w scenario.World, s schedule.Schedule) (run.Traffic, error) {
	t, err := w.Draw(s)
	if err != nil {
		return run.Traffic{}, err
	}
	first, firstRows := w.FirstFor(t.Inputs), w.FirstRows(t.Inputs)
	t = w.Route(t)
	return run.Traffic{
		Asks: t.Asks, Inputs: slices.Concat(t.Lookups, t.Inputs), Lookups: len(t.Lookups) > 0, LateRequests: s.LateRequests,
		First: first, FirstRows: firstRows,
	}, nil
}

// tablesOf reads what the fakes of a hop hold. For any other [scenario.World.Outside] it returns nothing.
func tablesOf(outside any) ([]model.Event, error) {
	if fakes, ofHop := outside.(*scenario.HopFakes); ofHop {
		return fakes.Tables()
	}
	return nil, nil
}

// objects returns the object store of a new run, which has the objects of World.Stored.
func objects(w scenario.World) *s3.Memory {
	o := new(s3.Memory)
	o.Page = w.ListPage
	for _, key := range slices.Sorted(maps.Keys(w.Stored)) {
		o.Import(s3.Object{Key: key, Body: w.Stored[key], Modified: w.Begins()})
	}
	return o
}
