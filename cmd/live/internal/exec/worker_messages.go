package exec

import (
	"encoding/json"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/netpolicy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/trust"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/proc"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// mainMessage is a message of the main process to a worker. The first one has Setup. Then Job begins a run, and Stop interrupts it.
// Any other one answers a [workerMessage].
type mainMessage struct {
	Setup *workerSetup `json:",omitzero"`
	Job   *workerJob   `json:",omitzero"`
	Stop  bool         `json:",omitzero"`
	State *stateUpdate `json:",omitzero"`

	FirstReservedID int    `json:",omitzero"`
	HasNextSchedule bool   `json:",omitzero"`
	NextSchedule    string `json:",omitzero"` // "" if there is none
}

// workerSetup is what a worker cannot read from its command line.
type workerSetup struct {
	PreparedDatabases []json.RawMessage
	Isolation         sandbox.Level
	Certificates      trust.Folder
	NoTLS             bool
	WithheldVariables []string
	VolumePaths       []string
	JournalFile       string
	CrashLog          string

	// From these, it finds the same world as the main process.
	DiscoveryHistories []*model.History
	BlindRules         []string
	LaterRecords       *input.Later
}

// workerJob is a run for a worker.
type workerJob struct {
	Schedule   string
	Shortcuts  policy.Shortcuts
	JVMOptions map[string]programs.Quicker
	// Baseline is nil if that of the worker's last run is still the newest.
	Baseline *sentBaseline
}

// sentBaseline has the parts of a [discovered] from which the others follow.
type sentBaseline struct {
	Facts        programFacts
	Runs         []*model.History
	FirstHistory *model.History
	HasRounds    bool
	Digest       string
}

// workerMessage is a message of a worker. Beside State, it has one field.
type workerMessage struct {
	State      *stateUpdate `json:",omitzero"`
	Warning    string       `json:",omitzero"`
	Wait       *waits.Wait  `json:",omitzero"`
	Status     *jobStatus   `json:",omitzero"`
	Result     *jobResult   `json:",omitzero"`
	FatalError string       `json:",omitzero"` // why the worker ends

	// These get an answer.
	IDsToReserve        int            `json:",omitzero"`
	AsksForNextSchedule bool           `json:",omitzero"`
	FinishedRound       *finishedRound `json:",omitzero"`
}

// jobStatus has what a run has told its [runPool].
type jobStatus struct{ HasStarted, IsStalled, HasFailed, IsMissingWrite bool }

// finishedRound is one that has held.
type finishedRound struct {
	History      *model.History
	NextBeginsAt time.Duration
}

// jobResult is a [runResult] without what the main process knows or judges itself.
type jobResult struct {
	Manifest       proc.Manifest
	Folder         proc.Folder
	History        *model.History
	IdleTimeouts   engine.Patience
	Took           time.Duration
	LastStatusText string
	Summary        runSummary
	Err            string
}

// stateUpdate is what the runs of one process have learned. That only grows, so the order in which updates arrive does not matter.
type stateUpdate struct {
	BusyProcesses, StretchedThreads     []string
	SinkHasStaleRows, StreamUnconfirmed bool

	Confirmed *policy.Confirmed
	Guard     netpolicy.Known
	Secrets   []secret.Value
}

func newStateUpdate(env *testEnv) *stateUpdate {
	state := &env.crossRun
	return &stateUpdate{
		BusyProcesses: state.busyProcesses.sorted(), StretchedThreads: state.threadsWithLongerSleeps(),
		SinkHasStaleRows: state.sinkHasStaleRows.Load(), StreamUnconfirmed: state.streamUnconfirmed.Load(),
		Confirmed: &state.confirmed, Guard: env.start.Guard.Known(), Secrets: secret.Values(),
	}
}

// mergeInto adds the update of another process to this one. It may be nil.
func (u *stateUpdate) mergeInto(env *testEnv) {
	if u == nil {
		return
	}
	state := &env.crossRun
	secret.Add(u.Secrets...)
	state.confirmed.Merge(u.Confirmed)
	env.start.Guard.Add(u.Guard)
	for _, name := range u.BusyProcesses {
		state.busyProcesses.add(name)
	}
	for _, name := range u.StretchedThreads {
		state.stretchedThreads.add(name)
	}
	state.sinkHasStaleRows.CompareAndSwap(false, u.SinkHasStaleRows)
	state.streamUnconfirmed.CompareAndSwap(false, u.StreamUnconfirmed)
}
