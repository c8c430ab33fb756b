package exec

import (
	"context"
	"encoding/json"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers/web"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

// Program leads the test of a program in any language through its phases, for package cli. Fill Config and Start. Then call
// [Program.Open], [Program.RunMigration], [Program.Discover] and [Program.Test]. A worker process calls only [Program.RunAsWorker].
type Program struct {
	Config
	Start StartOptions
	// WaitStatus says what each open run waits for. After the context of Discover or Test has ended, these are the runs that were open then.
	WaitStatus waits.Board

	env       *testEnv
	discovery discoveryResult
	// beforeDiscovery is what was known of the program then.
	beforeDiscovery discoveredProgram
	// clockJumpTimeInWorkers is the sum of the jumps in all worker processes.
	clockJumpTimeInWorkers time.Duration
	// connectionRefusedAfterVerdict says that the guard has ended only a run after the verdict.
	connectionRefusedAfterVerdict bool
}

// AddWeb gives the program web services.
func (t *Program) AddWeb(services []web.Service) { t.addWebServices(services, &t.Start) }

// Open prepares the runs of a program. warn gets what the user must know before the end, and note what is only for
// the log. stop is called if the test must end: see [Program.RefusedConnectionErr]. Call end after the last run.
func (t *Program) Open(warn, note func(text string), stop context.CancelFunc) (end func(), err error) {
	known := &t.discovery.discovered
	known.InitialData, err = engine.FirstObjects(t.Objects)
	if err != nil {
		return nil, exit.Wrong("--objects: %w", err)
	}
	t.env = newTestEnv(&t.Config, &t.Start, &t.WaitStatus)
	t.env.setLogAndStopCallbacks(warn, note, stop)
	end, err = t.env.open()
	known.OnJVM = t.env.jvms.HasJVM()
	return end, err
}

// RunMigration runs each command Migrate. All runs begin with what it leaves in the stores.
func (t *Program) RunMigration(ctx context.Context) error {
	known := &t.discovery.discovered
	for _, m := range t.programsWithMigration() {
		contents, err := runProgramMigration(ctx, t.env, m, known.InitialData)
		if err != nil {
			return err
		}
		known.InitialData, known.topicsAfterMigration = contents, contents.Topics
	}
	return nil
}

// Discover finds out what the program reads and writes, in runs without faults. [Program.Diagnosis] explains its error.
func (t *Program) Discover(ctx context.Context, afterEachRun func()) (err error) {
	t.beforeDiscovery = t.discovery.discovered
	t.discovery, err = discoverProgram(ctx, t.env, t.discovery.discovered, afterEachRun)
	return err
}

// DiscoveredHop returns what [Program.Discover] has found.
func (t *Program) DiscoveredHop() hop.Found { return t.discovery.discovered.hop }

// DiscoveryWrittenCountAndTime returns for how many records the program has written something in [Program.Discover], and how long that took.
func (t *Program) DiscoveryWrittenCountAndTime() (int, time.Duration) {
	writes := t.discovery.lastRun.Writes
	return writes.WrittenRecords, writes.TimeToLastWrite
}

// Diagnosis returns what explains an error of [Program.Discover].
func (t *Program) Diagnosis() StartupDiagnosis {
	return StartupDiagnosis{env: t.env, discovery: &t.discovery}
}

// Test runs a campaign. Only the folder of its failure stays.
func (t *Program) Test(ctx context.Context, o runner.Options) (*runner.Outcome, error) {
	c := newFaultCampaign(t.env, t.discovery)
	out, err := c.run(ctx, o)
	t.clockJumpTimeInWorkers += time.Duration(c.dispatcher.workers.totalClockJumpTime.Load())
	t.connectionRefusedAfterVerdict = c.sourceLineFinder.hadRefusedConnection
	return out, err
}

// RefusedConnectionErr returns the error with which a refused connection has ended the test, or nil. It counts before any result.
func (t *Program) RefusedConnectionErr() error {
	if t.connectionRefusedAfterVerdict {
		return nil
	}
	return exit.Failed(t.Start.Guard.Err())
}

// TotalClockJumpTime returns the sum of the jumps of all clocks of the test.
func (t *Program) TotalClockJumpTime() time.Duration { return clock.Ahead() + t.clockJumpTimeInWorkers }

// RunAsWorker is all that a worker does with a program whose Config lacks only its databases. openDatabases adds those, from the result of
// Prepared in the main process.
func (t *Program) RunAsWorker(ctx context.Context, openDatabases func(prepared []json.RawMessage) error) error {
	return runWorker(ctx, newTestEnv(&t.Config, &t.Start, &t.WaitStatus), openDatabases)
}
