package exec

import (
	"context"
	"encoding/json"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers/web"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// Program leads the test of a program in any language through its phases, for package cli. Fill Config and Start. Then call
// [Program.Open], [Program.RunMigration], [Program.Find] and [Program.Test]. A worker process calls only [Program.Work].
type Program struct {
	Config
	Start Start
	// Waits says what each open run waits for. After the context of Find or Test has ended, these are the runs that were open then.
	Waits waits.Board

	env       *testEnv
	discovery discoveryResult
	// workerClocksJumped is the sum of the jumps in all worker processes.
	workerClocksJumped time.Duration
	// refusedAfterVerdict says that the guard has ended only a run after the verdict.
	refusedAfterVerdict bool
}

// AddWeb gives the program web services.
func (t *Program) AddWeb(services []web.Service) { t.addWebServices(services, &t.Start) }

// Open prepares the runs of a program. warn gets what the user must know before the end, and note what is only for
// the log. stop is called if the test must end: see [Program.Refused]. Call end after the last run.
func (t *Program) Open(warn, note func(text string), stop context.CancelFunc) (end func(), err error) {
	known := &t.discovery.known
	known.FirstContents, err = engine.FirstObjects(t.Objects)
	if err != nil {
		return nil, exit.Wrong("--objects: %w", err)
	}
	t.env = newTestEnv(&t.Config, &t.Start, &t.Waits)
	t.env.reportTo(warn, note, stop)
	end, err = t.env.open()
	known.OnJVM = t.env.jvms.HasJVM()
	return end, err
}

// RunMigration runs each command Migrate. All runs begin with what it leaves in the stores.
func (t *Program) RunMigration(ctx context.Context) error {
	known := &t.discovery.known
	for _, m := range t.membersWithMigration() {
		contents, err := migrate(ctx, t.env, m, known.FirstContents)
		if err != nil {
			return err
		}
		known.FirstContents, known.migratedTopics = contents, contents.Topics
	}
	return nil
}

// Find finds out what the program reads and writes, in runs without faults. [Program.Diagnosis] explains its error.
func (t *Program) Find(ctx context.Context) (err error) {
	t.discovery, err = discover(ctx, t.env, t.discovery.known)
	return err
}

// Found returns what [Program.Find] has found.
func (t *Program) Found() sim.FoundHop { return t.discovery.known.hop }

// Stored returns for how many records the program has written something in [Program.Find], and how long that took.
func (t *Program) Stored() (int, time.Duration) {
	writes := t.discovery.lastRun.Writes
	return writes.WrittenRecords, writes.TimeToLastWrite
}

// Diagnosis returns what explains an error of [Program.Find].
func (t *Program) Diagnosis() Diagnosis { return Diagnosis{env: t.env, discovery: &t.discovery} }

// Test runs a campaign. Only the folder of its failure stays.
func (t *Program) Test(ctx context.Context, o campaign.Options) (*campaign.Outcome, error) {
	c := newFaultCampaign(t.env, t.discovery)
	out, err := c.run(ctx, o)
	t.workerClocksJumped = time.Duration(c.player.workers.clocksJumped.Load())
	t.refusedAfterVerdict = c.lineFinder.wasRefused
	return out, err
}

// Refused returns the error with which a refused connection has ended the test, or nil. It counts before any result.
func (t *Program) Refused() error {
	if t.refusedAfterVerdict {
		return nil
	}
	return exit.Failed(t.Start.Guard.Err())
}

// Jumped returns the sum of the jumps of all clocks of the test.
func (t *Program) Jumped() time.Duration { return clock.Ahead() + t.workerClocksJumped }

// Work is all that a worker does with a program whose Config lacks only its databases. openDatabases adds those, from the result of
// Prepared in the main process.
func (t *Program) Work(ctx context.Context, openDatabases func(prepared []json.RawMessage) error) error {
	return runWorker(ctx, newTestEnv(&t.Config, &t.Start, &t.Waits), openDatabases)
}
