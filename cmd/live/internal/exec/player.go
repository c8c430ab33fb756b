package exec

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/worker"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

// playFunc plays a run. It also returns a result with an error, because the run may have left files.
type playFunc func(context.Context, runRequest) (*runResult, error)

// playBaseline plays a run of the baseline, and removes its files.
func playBaseline(ctx context.Context, play playFunc, config *Config, w sim.World, spec policy.RunSpec) (*model.History, error) {
	if spec.RecordOrder != nil {
		w.Processes = slices.Clone(w.Processes)
		w.Processes[0].Replicas = 1
	}
	result, err := play(ctx, runRequest{spec: spec, world: w})
	result.Forget()
	if err == nil && spec.RecordOrder == nil {
		err = checkReadsFromStart(result, config)
	}
	if err != nil {
		return nil, err
	}
	return result.History, nil
}

// player plays each run of a campaign on a clock of its own: in this process if that is free, or else in a worker. It is safe for
// concurrent use.
type player struct {
	env   *testEnv
	known *discovered // it must not change after the first run of a pool
	// discoveryHistories let a worker find the same hop.
	discoveryHistories []*model.History
	maxConcurrentRuns  int

	workers          workerPool
	skippedQuietTime atomic.Bool // in some run: see [clock.Rush]
}

// play is a [playFunc].
func (p *player) play(ctx context.Context, request runRequest) (*runResult, error) {
	shortcuts := &request.spec.Shortcuts
	isOnlyRun := p.maxConcurrentRuns == 1
	mayUseWorker := clock.Jumps() && request.rounds != nil && request.rounds.pool.Concurrent()
	w := p.workers.acquire(mayUseWorker, shortcuts.SkipQuietTime && !isOnlyRun)
	defer p.workers.release(w)
	shortcuts.SkipQuietTime = shortcuts.SkipQuietTime && (w != nil || isOnlyRun)
	if shortcuts.SkipQuietTime {
		p.skippedQuietTime.Store(true)
	}
	if w == nil {
		return newLocalRun(p.env, *p.known, request).play(ctx)
	}
	return p.playInWorker(ctx, w, request)
}

// playInWorker lets a worker play a run of a pool. If the worker dies, the schedule waits again.
func (p *player) playInWorker(ctx context.Context, w *workerHandle, request runRequest) (*runResult, error) {
	run := &remoteRun{
		env: p.env, worker: w, spec: request.spec, world: request.world.WithDefaults(), rounds: request.rounds,
		waitEntry: p.env.waitBoard.Open(runName(request.spec.Schedule)),
	}
	defer run.waitEntry.Close()
	if err := p.startWorkerIfNew(w); err != nil {
		return run.emptyResult(), p.dropFailedWorker(ctx, w, err)
	}
	sent, err := run.play(ctx, p.newJob(w, request.spec))
	if err != nil {
		return run.emptyResult(), p.dropFailedWorker(ctx, w, err)
	}
	p.workers.clocksJumped.Add(int64(sent.Summary.ClockJumped))
	return run.adoptResult(sent)
}

func (p *player) startWorkerIfNew(w *workerHandle) (err error) {
	if w.link != nil {
		return nil
	}
	env, hop := p.env, p.known.hop
	w.link, err = worker.Start[workerMessage, mainMessage](env.connector.tempDir())
	if err != nil {
		return err
	}
	w.link.Send(mainMessage{Setup: &workerSetup{
		PreparedDatabases: env.config.Prepared(), Isolation: env.start.Isolation,
		Certificates: env.connector.certificates, NoTLS: env.connector.noTLS, WithheldVariables: env.connector.withheldVariables,
		VolumePaths: env.stateFolders.volumePaths, JournalFile: env.stateFolders.journalFile, CrashLog: p.crashLogPath(),
		DiscoveryHistories: p.discoveryHistories, BlindRules: hop.Delivery.Blind, LaterRecords: hop.World.Source().Later,
	}})
	return nil
}

// newJob describes a run for a worker, with the baseline if the worker lacks the newest one.
func (p *player) newJob(w *workerHandle, spec policy.RunSpec) *workerJob {
	job := &workerJob{Schedule: spec.Schedule.String(), Shortcuts: spec.Shortcuts, JVMOptions: p.env.jvms.StartOptions("")}
	runs, reference := p.env.crossRun.baseline.RealRuns()
	if !w.hasBaseline || reference != w.sentReference {
		w.hasBaseline, w.sentReference = true, reference
		job.Baseline = &sentBaseline{
			Facts: p.known.programFacts, Runs: runs, FirstHistory: p.known.firstHistory,
			HasRounds: p.known.roundFit != nil, Digest: p.known.digest(reference),
		}
	}
	return job
}

// dropFailedWorker ends a worker, and returns the error for its run.
func (p *player) dropFailedWorker(ctx context.Context, w *workerHandle, cause error) error {
	if w.link != nil {
		w.link.End()
		w.link = nil
	}
	scratch.Sweep(p.env.config.Out)
	if ctx.Err() != nil {
		return campaign.ErrInterrupted
	}
	crash, _ := os.ReadFile(p.crashLogPath()) // it is empty unless a worker has panicked
	p.env.console.warnOnce(fmt.Sprintf("a worker process of the test has failed, so its run is played again: %v%s",
		cause, quoteHeadAndTail(crash)))
	return campaign.ErrOwnRun
}

func (p *player) crashLogPath() string { return filepath.Join(p.env.connector.tempDir(), "crashes") }

// sharedWithOtherRuns says what a run has in common with other runs beside the machine, or returns "".
func (p *player) sharedWithOtherRuns(r *runResult) string {
	files := p.env.stateFolders.fileWatch
	switch outside := p.env.start.Guard.Outside(); {
	case p.maxConcurrentRuns == 1:
	case !p.env.start.isIsolated():
		return "without isolation, the test cannot see what they share"
	case len(outside) > 0:
		return "they share " + outside[0]
	case files != nil:
		if file := files.Shared(r.Program.Created); file != "" {
			return "they share files such as " + file + ", which --state or $HOPCHECK_DIR would keep apart"
		}
	}
	return ""
}
