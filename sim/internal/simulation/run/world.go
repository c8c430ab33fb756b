package run

import (
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/probe"
	"github.com/hopcheck/hopcheck/sim/internal/explain/branches"
	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/lines"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// World is all that one run needs beside its schedule. It has no defaults. A field without a comment means the same as
// in a World of package sim.
type World struct {
	Name      string
	Topics    []engine.Topic
	Groups    []string
	Processes []engine.Process
	// Procs are the names of the replicas that get requests, such as "landing/0".
	Procs []string
	// Traffic returns the input. The run calls it, because a user's function may read the clock or the global random
	// source, which only repeat in a run.
	Traffic func() (Traffic, error)

	Brokers       int
	BrokerConfigs map[string]string
	// NewPartitions is how many partitions a topic gets that a program asks for and Topics does not have. 0: such a
	// topic is not created.
	NewPartitions int32
	// Objects is the object store. Each run needs a new one.
	Objects tap.Store
	Outside func() any
	// Tables returns more events for the audit, from the result of Outside. It may be nil.
	Tables   func(outside any) ([]model.Event, error)
	Services []serve.Service
	// Setup is passed on to the services: see [serve.Run].
	Setup bool
	First *engine.First

	Identify tap.Identify
	Describe tap.Describe
	Classify tap.Classify
	Rows     *rows.Reader
	// Keeper gets the data of the audit. It may be nil.
	Keeper engine.Keeper
	// Lines gives events their Source. It may be nil. Each run needs a new one.
	Lines *lines.Finder

	// The run begins at Date, or so much Later.
	Date             time.Time
	Later            time.Duration
	Safety, Liveness time.Duration
	// PerRecord is the [engine.TimePerRecord] of the program, or 0.
	PerRecord time.Duration
	// ClosesIdle says that brokers and web services close idle connections.
	ClosesIdle bool
	// IsMostlyIdle makes heartbeats and empty fetches cheap, and leaves most of them out of the history.
	IsMostlyIdle bool
	// HasOffsets says that the groups begin with the offset 0 in each partition.
	HasOffsets bool
	// Outage is for how long an unusual outage lasts, or 0.
	Outage time.Duration
	// WaitsForProgress makes Liveness begin again whenever the programs make progress.
	WaitsForProgress bool
	Drained          func(v *model.View) bool
	Rest             engine.Patience
	// EndWait is how long a drained world goes on. 0: [engine.Settle].
	EndWait time.Duration
	// Quiet is how long it goes on if a fault has not struck. 0: [engine.Quiet].
	Quiet time.Duration
	// Health has the grace periods of the programs.
	Health health.Checks
	// Probe, if set, can end the run before it has drained.
	Probe *probe.Probe
	// EndWaitAfterFaults replaces EndWait after faults have ended, if it is longer. Until then, the run is the same as without it.
	EndWaitAfterFaults time.Duration
}

// Traffic is the input of a run.
type Traffic struct {
	// First replaces that of the world, unless it is nil.
	First *engine.First
	// FirstRows is nil if the input needs no rows in a database.
	FirstRows *serve.FirstRows
	Asks      []engine.Ask
	Inputs    []engine.Input
	// Lookups says that Inputs begin with records that must be written before the processes start.
	Lookups bool
	// LateRequests is that of the schedule.
	LateRequests int
}

// Result is what happened in a run. It is not judged.
type Result struct {
	History *model.History
	// Drained reports whether all input was processed in time. Virtual is how long the run took.
	Drained bool
	Virtual time.Duration
	// Kills counts the crashes by the event at which they happened. Unfired are the faults whose event did not come.
	Kills   map[string]int
	Unfired []schedule.Fault
	// OutsideCrashes reports whether the server in World.Outside can crash.
	OutsideCrashes bool
	// Traffic is the input that the run has drawn. Services have ended, and hold their data until the next run.
	Traffic  Traffic
	Services []serve.Instance
	// Kept is the World.First of later runs.
	Kept *engine.First
	// Branches and Sights are empty if the program has no probes.
	Branches branches.Counts
	Sights   []branches.Sight

	spinner []uintptr
}
