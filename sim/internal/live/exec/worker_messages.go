package exec

import (
	"encoding/json"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/protect"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/netpolicy"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/trust"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/proc"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/live/runtimes/nodetimers"
	"github.com/hopcheck/hopcheck/sim/internal/live/runtimes/pythonlines"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
)

// messageToWorker is a message of the main process to a worker. The first one has Setup. Then Job begins a run, and Stop interrupts it.
// Any other one answers a [messageFromWorker].
type messageToWorker struct {
	Setup        *workerSetup       `json:",omitzero"`
	Job          *workerJob         `json:",omitzero"`
	InterruptRun bool               `json:",omitzero"`
	State        *sharedStateUpdate `json:",omitzero"`

	FirstReservedRecordID int    `json:",omitzero"`
	HasNextSchedule       bool   `json:",omitzero"`
	NextSchedule          string `json:",omitzero"` // "" if there is none
}

// workerSetup is what a worker cannot read from its command line.
type workerSetup struct {
	PreparedDatabases []json.RawMessage
	Isolation         sandbox.Level
	Certificates      trust.Folder
	RunsDir           string
	NoTLS             bool
	OmittedEnvVars    []string
	Files             testFiles
	CrashLog          string
	PythonProbe       pythonlines.Probe
	NodeTimers        nodetimers.Script

	// From these, it finds the same world as the main process.
	DiscoveryHistories   []*model.History
	Protection           protect.Findings
	WindowClosingRecords *input.Later
}

// workerJob is a run for a worker.
type workerJob struct {
	Schedule   string
	Shortcuts  policy.Shortcuts
	JVMOptions map[string]programs.Quicker
	// Baseline is nil if that of the worker's last run is still the newest.
	Baseline *baselineMessage
}

// baselineMessage has the parts of a [discoveredProgram] from which the others follow.
type baselineMessage struct {
	Observed                observedBehavior
	Runs                    []*model.History
	FirstBaselineHistory    *model.History
	HasRounds               bool
	DiscoveredProgramDigest string
}

// messageFromWorker is a message of a worker. Beside State, it has one field.
type messageFromWorker struct {
	State       *sharedStateUpdate `json:",omitzero"`
	Warning     string             `json:",omitzero"`
	CurrentWait *waits.Wait        `json:",omitzero"`
	Status      *jobStatus         `json:",omitzero"`
	Result      *workerJobResult   `json:",omitzero"`
	FatalError  string             `json:",omitzero"` // why the worker ends

	// These get an answer.
	RecordIDsToReserve  int            `json:",omitzero"`
	AsksForNextSchedule bool           `json:",omitzero"`
	FinishedRound       *finishedRound `json:",omitzero"`
}

// jobStatus has what a run has told its [runPool].
type jobStatus struct{ HasStarted, IsStalled, HasFailed, IsMissingWrite bool }

// finishedRound is one that has held.
type finishedRound struct {
	History           *model.History
	NextRoundBeginsAt time.Duration
}

// workerJobResult is a [runResult] without what the main process knows or judges itself.
type workerJobResult struct {
	RunManifest    proc.Manifest
	Folder         proc.Folder
	History        *model.History
	IdleTimeouts   engine.Patience
	Duration       time.Duration
	LastStatusText string
	Summary        runSummary
	Err            string
	FailedPart     string // if Err is that of a [harness.Error]
}

// sharedStateUpdate is what the runs of one process have learned. That only grows, so the order in which updates arrive does not matter.
type sharedStateUpdate struct {
	ProcessesBlockingClockJumps, SlowedThreads []string
	SinkHasStaleRows, ReplicationNeverAcked    bool

	ConfirmedFindings *policy.ConfirmedFindings
	KnownConnections  netpolicy.Known
	Secrets           []secret.Value
}

func newSharedStateUpdate(env *testEnv) *sharedStateUpdate {
	state := &env.crossRun
	return &sharedStateUpdate{
		ProcessesBlockingClockJumps: state.processesBlockingClockJumps.sorted(), SlowedThreads: state.collectSlowedThreads(),
		SinkHasStaleRows: state.sinkHasStaleRows.Load(), ReplicationNeverAcked: state.replicationNeverAcked.Load(),
		ConfirmedFindings: &state.confirmedFindings, KnownConnections: env.startOptions.Guard.Known(), Secrets: secret.Values(),
	}
}

// mergeInto adds the update of another process to this one. It may be nil.
func (u *sharedStateUpdate) mergeInto(env *testEnv) {
	if u == nil {
		return
	}
	state := &env.crossRun
	secret.Add(u.Secrets...)
	state.confirmedFindings.Merge(u.ConfirmedFindings)
	env.startOptions.Guard.Add(u.KnownConnections)
	for _, name := range u.ProcessesBlockingClockJumps {
		state.processesBlockingClockJumps.add(name)
	}
	for _, name := range u.SlowedThreads {
		state.slowedThreads.add(name)
	}
	state.sinkHasStaleRows.CompareAndSwap(false, u.SinkHasStaleRows)
	state.replicationNeverAcked.CompareAndSwap(false, u.ReplicationNeverAcked)
}
