package exec

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/worker"
	"github.com/hopcheck/hopcheck/sim/internal/util/scratch"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// playFunc plays a run. It also returns a result with an error, because the run may have left files.
type playFunc func(context.Context, runRequest) (*runResult, error)

// playBaseline plays a run of the baseline, and removes its files.
func playBaseline(ctx context.Context, play playFunc, config *Config, w scenario.World, spec policy.RunSpec) (*model.History, error) {
	if spec.RecordOrder != nil {
		w.Processes = slices.Clone(w.Processes)
		w.Processes[0].Replicas = 1
	}
	result, err := play(ctx, runRequest{spec: spec, world: w})
	result.Forget()
	if err == nil && spec.RecordOrder == nil {
		err = checkReadsFromOffsetZero(result, config)
	}
	if err != nil {
		return nil, err
	}
	return result.History, nil
}

// runDispatcher plays each run of a campaign on a clock of its own: in this process if that is free, or else in a worker. It is safe for
// concurrent use.
type runDispatcher struct {
	env        *testEnv
	discovered *discoveredProgram // it must not change after the first run of a pool
	// discoveryHistories let a worker find the same hop.
	discoveryHistories []*model.History
	maxConcurrentRuns  int

	workers      workerPool
	hadLongJumps atomic.Bool // in some run: see [clock.Rush]
	backedOff    atomic.Bool // in the crash loop of some run
	pythonLines  pythonLineSum
	// allowsLongJumps reports whether the clock may make long jumps during the faults of a schedule. It is nil before the campaign.
	allowsLongJumps func(schedule.Schedule) bool
}

// play is a [playFunc].
func (p *runDispatcher) play(ctx context.Context, request runRequest) (result *runResult, err error) {
	shortcuts := &request.spec.Shortcuts
	isOnlyRun := p.maxConcurrentRuns == 1
	mayUseWorker := clock.Jumps() && request.rounds != nil && request.rounds.pool.Concurrent()
	skipsHours := request.spec.Schedule.Midnight > 0
	w := p.workers.acquire(mayUseWorker, (shortcuts.SkipQuietTime || skipsHours) && !isOnlyRun)
	defer p.workers.release(w, skipsHours)
	shortcuts.SkipQuietTime = shortcuts.SkipQuietTime && (w != nil || isOnlyRun)
	if request.sourceLineReplay == nil { // that one is not judged
		shortcuts.SkipFaultTime = shortcuts.SkipFaultTime && p.allowsLongJumps != nil && p.allowsLongJumps(request.spec.Schedule)
	}
	if w == nil {
		result, err = newLocalRun(p.env, *p.discovered, request).play(ctx)
	} else {
		result, err = p.playInWorker(ctx, w, request)
	}
	if shortcuts.SkipQuietTime || result.SkippedIdleTime {
		p.hadLongJumps.Store(true)
	}
	if result.BackedOff {
		p.backedOff.Store(true)
	}
	p.pythonLines.add(result.PythonLines)
	result.PythonLines = nil // a result may be kept for long
	result.logCosts(p.env.console)
	return result, err
}

// playInWorker lets a worker play a run of a pool. If the worker dies, the schedule waits again.
func (p *runDispatcher) playInWorker(ctx context.Context, w *workerHandle, request runRequest) (*runResult, error) {
	run := &runDelegatedToWorker{
		env: p.env, worker: w, spec: request.spec, world: request.world.WithDefaults(), rounds: request.rounds,
		statusLine: p.env.waitStatus.Open(runName(request.spec.Schedule)),
	}
	defer run.statusLine.Close()
	if err := p.startWorkerIfNew(w); err != nil {
		return run.emptyResult(), p.dropFailedWorker(ctx, w, err)
	}
	sent, err := run.play(ctx, p.newJob(w, request.spec))
	if err != nil {
		return run.emptyResult(), p.dropFailedWorker(ctx, w, err)
	}
	p.workers.totalClockJumpTime.Add(int64(sent.Summary.ClockJumpTime))
	return run.judgeWorkerResult(sent)
}

func (p *runDispatcher) startWorkerIfNew(w *workerHandle) (err error) {
	if w.link != nil {
		return nil
	}
	env, hop := p.env, p.discovered.hop
	w.link, err = worker.Start[messageFromWorker, messageToWorker](env.router.tempDir())
	if err != nil {
		return err
	}
	w.link.Send(messageToWorker{Setup: &workerSetup{
		PreparedDatabases: env.config.Prepared(), Isolation: env.startOptions.Isolation,
		RunsDir:      env.router.runsDir,
		Certificates: env.router.certificates, NoTLS: env.router.noTLS, OmittedEnvVars: env.router.omittedEnvVars,
		Files: env.files, CrashLog: p.crashLogPath(), PythonProbe: env.pythonProbe, NodeTimers: env.nodeTimers,
		DiscoveryHistories: p.discoveryHistories, Protection: p.discovered.protection, WindowClosingRecords: hop.World.Hop.Source.Later,
	}})
	return nil
}

// newJob describes a run for a worker, with the baseline if the worker lacks the newest one.
func (p *runDispatcher) newJob(w *workerHandle, spec policy.RunSpec) *workerJob {
	job := &workerJob{Schedule: spec.Schedule.String(), Shortcuts: spec.Shortcuts, JVMOptions: p.env.jvms.StartOptions("")}
	runs, reference := p.env.crossRun.baseline.RealRuns()
	if !w.hasBaseline || reference != w.lastSentBaselineReference {
		w.hasBaseline, w.lastSentBaselineReference = true, reference
		job.Baseline = &baselineMessage{
			Observed: p.discovered.observedBehavior, Runs: runs, FirstBaselineHistory: p.discovered.firstBaselineHistory,
			HasRounds: p.discovered.roundEligibility != nil, DiscoveredProgramDigest: p.discovered.digest(reference),
		}
	}
	return job
}

// dropFailedWorker ends a worker, and returns the error for its run.
func (p *runDispatcher) dropFailedWorker(ctx context.Context, w *workerHandle, cause error) error {
	if w.link != nil {
		w.link.End()
		w.link = nil
	}
	scratch.Sweep(p.env.router.runsDir)
	if ctx.Err() != nil {
		return runner.ErrInterrupted
	}
	crash, _ := os.ReadFile(p.crashLogPath()) // it is empty unless a worker has panicked
	p.env.console.warnOnce(fmt.Sprintf("a worker process of the test has failed, so its run is played again: %v%s",
		cause, quoteHeadAndTail(crash)))
	return runner.ErrOwnRun
}

func (p *runDispatcher) crashLogPath() string {
	return filepath.Join(p.env.router.tempDir(), "crashes")
}

// resourceSharedWithOtherRuns says what a run has in common with other runs beside the machine, or returns "".
func (p *runDispatcher) resourceSharedWithOtherRuns(r *runResult) string {
	switch outside := p.env.startOptions.Guard.Outside(); {
	case p.maxConcurrentRuns == 1:
	case !p.env.startOptions.isIsolated():
		return "without isolation, the test cannot see what they share"
	case len(outside) > 0:
		return "they share " + outside[0]
	default:
		if file := r.Program.Files.Shared(); file != "" {
			return "they share files such as " + file + ", which --state or $HOPCHECK_DIR would keep apart"
		}
	}
	return ""
}
