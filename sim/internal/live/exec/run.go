package exec

import (
	"cmp"
	"context"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/protect"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/proc"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/round"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/worlds"
	"github.com/hopcheck/hopcheck/sim/internal/live/runtimes/pythonlines"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
	"github.com/hopcheck/hopcheck/sim/internal/util/keeper"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// runRequest says which run to play. The fields after world are optional.
type runRequest struct {
	spec  policy.RunSpec
	world scenario.World

	rounds           *roundSeries      // if the run belongs to a pool
	probe            *timedProbe       // if the world has a probe
	sourceLineReplay *sourceLineReplay // if the run only looks for the line of a request
	// onlyChecksConsumerStop says that the run only shows whether the consumer stops.
	onlyChecksConsumerStop bool
	// withoutProgram says that the run only looks for rules that cannot see a loss.
	withoutProgram bool
	// onFinalState replaces the check of the rules after the processes have ended.
	onFinalState func(protect.End)
}

// localRun connects the parts of one run to package supervise, and plays it in this process. No part refers back to it.
type localRun struct {
	env     *testEnv
	request runRequest
	run     *runner.Run

	setup            *runSetup
	progress         *runProgress
	discoveryMonitor *discoveryMonitor // nil unless it is a [policy.DiscoveryRun]

	cost            costMeter
	skippedIdleTime bool        // in any round
	backedOff       atomic.Bool // in any round

	// These exist while the run plays.
	statusLine *waits.Run
	servers    *runServers
	commands   *userCommands
}

func newLocalRun(env *testEnv, known discoveredProgram, request runRequest) *localRun {
	request.world = request.world.WithPartitionsOf(request.spec.Schedule)
	r := &localRun{env: env, request: request, run: new(runner.Run)}
	r.run.World = request.world
	id := worlds.NewID(time.Now())
	r.setup = &runSetup{
		config: env.config, startOptions: env.startOptions, discovered: known, spec: request.spec, world: &r.run.World,
		id: id, folder: proc.Folder(filepath.Join(env.router.runsDir, id)), withoutProgram: request.withoutProgram,
	}
	r.progress = newRunProgress(r.setup, &env.crossRun.replicationNeverAcked)
	if r.setup.isDiscoveryRun() {
		r.discoveryMonitor = newDiscoveryMonitor(r.setup, r.progress, env.jvms)
	}
	return r
}

// play runs the program once. It also returns a result with an error, because the run may have left files.
func (r *localRun) play(ctx context.Context) (*runResult, error) {
	aheadBefore := clock.Ahead()
	r.cost.beginRound()
	var summary runSummary
	err := harness.Call("a run", func() (err error) {
		summary, err = r.playOnNewServers(ctx)
		return err
	})
	r.cost.endRound(r.request.rounds.currentSpec(r.request.spec).Schedule)
	summary.SkippedIdleTime = r.skippedIdleTime
	summary.BackedOff = r.backedOff.Load()
	summary.Costs = r.cost.lines
	summary.UsedShortcuts = r.progress.usedShortcuts()
	summary.Writes = r.progress.writeStats()
	summary.ClockJumpTime = clock.Ahead() - aheadBefore
	var unread error
	if summary.PythonLines, unread = pythonlines.Read(r.setup.pythonRecordsDir()); unread != nil {
		r.env.console.warnOnce("warning: " + unread.Error() + ". A branch that the verdict names may have run")
	}
	return &runResult{Run: r.run, spec: r.request.rounds.currentSpec(r.request.spec), runSummary: summary}, err
}

// playOnNewServers starts all that the run needs, plays it, and ends all that again.
func (r *localRun) playOnNewServers(ctx context.Context) (_ runSummary, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	clock.Start()
	defer clock.Stop()
	clock.Skip(ctx, r.setup.spec.Schedule.StartDelay(time.Now()))
	r.statusLine = r.env.waitStatus.Open(runName(r.setup.spec.Schedule))
	defer r.statusLine.Close()
	var cleanup cleanupStack
	defer cleanup.run()
	if err := r.openServers(ctx, &cleanup); err != nil {
		return runSummary{}, exit.Failed(err)
	}
	defer func() { err = cmp.Or(err, r.env.files.endRun(r.setup, r.servers.isolation.network, r.servers.files)) }()
	r.progress.activity = newProgramActivity(&r.progress.tracker) // the start of the servers is no time of the program
	r.applyShortcuts(&cleanup)
	r.run.Program.ShortLifetimes = round.Demotes(r.setup.spec.Schedule)

	tester := newTester(r.env, &r.setup.discovered, ongoingRunJudge{r.setup.world}, r.request.rounds.poolOrNil())
	audit := r.newSinkReader(tester)
	records, err := r.prepareWorld(ctx, audit)
	if err != nil {
		return runSummary{}, r.blame(ctx, err)
	}
	lateWrites := newLateWriteWait(r.setup, r.progress, audit, tester, r.request.rounds, r.statusLine)
	early := &earlyRunEndCheck{
		setup: r.setup, progress: r.progress, sinkReader: audit, confirmedFindings: tester.Confirmed, rounds: r.request.rounds,
		onlyChecksConsumerStop: r.request.onlyChecksConsumerStop, isSourceLineReplay: r.request.sourceLineReplay != nil,
	}
	r.setEventHandler()
	r.setStatusHandler(ctx, cancel, early)
	r.setInputDrainedHandler(ctx, audit, lateWrites, records)
	if r.setup.withoutProgram {
		disableProgramProcesses(&r.run.Options)
	}
	if r.setup.config.Brokers != nil {
		defer r.run.Clean()
	}
	if search := r.request.sourceLineReplay; search != nil {
		r.run.Written = supervise.EventsIn(r.run.Folder)
		return runSummary{RequestSourceLine: search.play(ctx, r.run.Options)}, nil
	}
	err = r.blame(ctx, r.superviseAndJudge(ctx, audit, lateWrites))

	summary := runSummary{
		LateWriteWait:            lateWrites.policyWait.WaitResult,
		EndedEarlyOnConsumerStop: early.endedEarlyOnConsumerStop,
		EndedEarlyOnLostRecord:   early.endedEarlyOnLostRecord,
	}
	summary.LateWriteWait.WaitedInFull = summary.LateWriteWait.WaitedInFull || early.endedEarlyOnLostRecord // it has had as long to write the record
	return summary, err
}

// blame returns the failure of a server or a command if there is one, and err otherwise. Such a failure can cause any other error.
func (r *localRun) blame(ctx context.Context, err error) error {
	if ctx.Err() == nil {
		err = keeper.Blame(err, r.servers.failure)
	}
	if failure := cmp.Or(r.servers.failure(), err); harness.In(failure) != nil {
		return exit.Failed(harness.In(failure))
	}
	return err
}

// openServers starts the servers and the network of the run, and sets the options that follow from them.
func (r *localRun) openServers(ctx context.Context, cleanup *cleanupStack) (err error) {
	defer r.statusLine.Block("its servers", "")()
	var askForRepeat func()
	if r.discoveryMonitor != nil {
		askForRepeat = r.discoveryMonitor.requestRerun
	}
	r.servers, err = openRunServers(ctx, r.setup, r.env, askForRepeat, cleanup)
	if err != nil {
		return err
	}
	if r.discoveryMonitor != nil {
		r.discoveryMonitor.attachServers(r.servers)
	}
	setup, command := r.setup, programCommand(r.env, r.setup, r.servers)
	command.Node = r.env.nodeTimers
	if r.request.sourceLineReplay == nil { // that one has a probe of its own
		command.Python = programs.Python{Probe: r.env.pythonProbe, Records: setup.pythonRecordsDir()}
	}
	w, s, timeout := r.request.world, setup.spec.Schedule, setup.progressTimeout()
	r.commands = &userCommands{
		setup: setup, program: command, parent: &r.env.router.commandParent, statusLine: r.statusLine, killed: &r.servers.killedCommands,
	}
	r.run.Options = supervise.Options{
		Manifest: proc.Manifest{ID: setup.id, Target: command.Target, OwnBroker: setup.config.Brokers == nil, Choice: worlds.Choice{World: w.Name, Program: command}},
		World:    w, Schedule: s, Folder: setup.folder,
		Safety: setup.timing().FaultWindow(timeout) + s.Idle() + s.InputPauses(), Liveness: timeout,
		PerRecord: setup.discovered.profile().Input.TimePerRecord, AfterLastCommit: setup.afterLastCommit(),
		Quick: true, Leaves: true, NewGroups: s.Input == schedule.NewGroup || w.Hop.NewGroups,
		NoOverlap: r.env.router.cannotIdentifyClientProcess(), Listens: setup.discovered.ListensOnPort,
		Inherit: r.servers.kafkaAndS3.Fronts, Savers: r.servers.databaseAndWebServers.Savers(),
		Prepare: r.commands.runResetCommand, Awaits: r.progress.newReadyForInputCheck(), Failure: r.servers.failure,
		Started: func(pid int) {
			r.cost.starts.Add(1)
			r.servers.isolation.addLifePID(pid)
		},
	}
	r.run.BacksOff = r.backsOff
	if probe := w.Hop.Probe; probe != nil {
		r.run.Liveness += probe.Lasts
	}
	r.run.AwaitsFlush = r.awaitsUnknownFlush()
	r.run.FollowsClock = setup.discovered.followsClock(setup.timing())
	return r.commands.open(cleanup)
}

// backsOff allows the back-off of a crash loop, unless the program may count its tries where the history does not show it.
func (r *localRun) backsOff() bool {
	options, program := r.setup.startOptions, r.run.Program
	mayCountOutside := !options.isIsolated() || len(options.Guard.Outside()) > 0
	if mayCountOutside || program.Volumes.Paths != nil || program.Files.HasFiles() {
		return false
	}
	r.backedOff.Store(true)
	return true
}

func (r *localRun) applyShortcuts(cleanup *cleanupStack) {
	run, shortcuts := r.run, r.setup.spec.Shortcuts
	run.Rushes = shortcuts.SkipQuietTime
	run.Program.Health.Sparse = shortcuts.SkipQuietTime
	if shortcuts.SkipFaultTime {
		run.SkipsIdleTime = func(duringFault bool) bool {
			if duringFault && policy.NeedsExactSleeps(r.request.rounds.currentSpec(r.setup.spec).Schedule) {
				return false
			}
			r.noteSkippedIdleTime()
			return true
		}
	}
	if shortcuts.AbortDeadTransactions {
		run.Aborts = func() { r.progress.testAbortedTransaction.Store(true) }
	}

}

func (r *localRun) newSinkReader(tester *policy.Tester) *sinkReader {
	sink := &sinkCommandReader{setup: r.setup, commands: r.commands, sawStaleRows: &r.env.crossRun.sinkHasStaleRows}
	return &sinkReader{
		setup: r.setup, run: r.run, databases: r.servers.databaseAndWebServers, router: r.env.router, sinkCommand: sink,
		tester: tester, rounds: r.request.rounds,
		rules: &ruleChecker{
			setup: r.setup, servers: r.servers, commands: r.commands, sink: sink,
			statusLine: r.statusLine, onFinalState: r.request.onFinalState,
		},
	}
}

// prepareWorld sets the data that exists before the program starts, the records to send, and the check that says when the run
// is over. It returns those records. They are nil in the discovery run without input.
func (r *localRun) prepareWorld(ctx context.Context, audit *sinkReader) (records *runInput, err error) {
	run, setup, w := r.run, r.setup, r.request.world
	w.First = setup.discovered.InitialData.Without(setup.config.inputTopic(w))
	if setup.hasInput() {
		w.First = w.First.Without(w.Hop.Source.Others()...)
		hasRounds := r.request.rounds.canHaveMoreRounds(setup.config) && !w.First.HasMarks() // a later round would lack its objects
		earlierOutput := audit.sinkCommand.readBeforeRun(ctx)
		records = newRunInput(setup, r.progress.activity, hasRounds)
		records.chooseRecordIDs(run.Program, r.env.reserveRecordIDs, earlierOutput)
		traffic := records.inputOfFirstRound()
		w.ReadBy(records.recordIDReader)
		if err := r.servers.databaseAndWebServers.Fill(ctx, w.FirstRows(traffic.Inputs)); err != nil {
			return nil, exit.Wrong("--first-rows: %w", err)
		}
		w.First, run.Traffic = w.FirstFor(traffic.Inputs), w.Route(traffic)
		run.AwaitsFetch = records.mustAwaitFirstFetch() || run.NewGroups || setup.endsWhenIdle() || w.Hop.Probe != nil
		check := &inputProcessedCheck{setup: setup, progress: r.progress, commands: r.commands, allCommitted: w.Drained, idleTimeouts: w.Rest}
		if w.Hop.Probe == nil {
			w.Drained = func(v *model.View) bool { return check.isDrained(ctx, v) }
		}
	} else {
		run.Liveness = setup.startOptions.startTimeout()
		w.Drained = func(*model.View) bool {
			hasStarted := r.discoveryMonitor.hasStartupEnded(r.env.router.cannotIdentifyClientProcess())
			return hasStarted && !r.progress.awaitsFirstClockJump() && !r.progress.awaitsFirstProbe()
		}
	}
	w.Closing = func(h *model.History) []model.Event { return audit.finalHistoryEvents(ctx, h) }
	run.World = w.WithDefaults()
	audit.rules.sentInput = runner.SentOf(run.Traffic)
	return records, nil
}

// eventHandler is a function as Progress of [supervise.Options].
type eventHandler func(*model.Event)

// Apply takes the next event of the run.
func (handle eventHandler) Apply(e *model.Event) { handle(e) }

// setEventHandler passes each event of the run to the parts that follow it.
func (r *localRun) setEventHandler() {
	r.run.Tracker = &r.progress.tracker
	r.run.Progress = eventHandler(func(e *model.Event) {
		r.progress.Apply(e)
		if probe := r.request.world.Hop.Probe; probe != nil {
			probe.Apply(e)
		}
		if rounds := r.request.rounds; rounds != nil {
			rounds.nextRoundStart.Apply(e)
			if r.progress.isEndOfStartup(e) {
				rounds.pool.Ready()
			}
		}
		if r.discoveryMonitor != nil {
			r.discoveryMonitor.diagnostics.Apply(e)
		}
	})
}

// setStatusHandler sets what the run does many times a second: it shows what it waits for, and may end before it has drained.
func (r *localRun) setStatusHandler(ctx context.Context, cancel context.CancelFunc, early *earlyRunEndCheck) {
	env := r.env
	display := &waitDisplay{
		describer:  waitDescriber{setup: r.setup, progress: r.progress},
		statusLine: r.statusLine, board: env.waitStatus, console: env.console, falseConsumerStopWarnings: &env.crossRun.falseConsumerStopWarnings,
	}
	if r.discoveryMonitor != nil {
		display.describer.advisor = r.discoveryMonitor.advisor
	}
	r.run.Settled = func(s supervise.Status) bool {
		stop, isStopped := r.progress.stoppedConsumer(s)
		display.update(s, stop, isStopped)
		busy := r.progress.busyProcessDetector.findBusyProcess(s, r.progress.processes.isReadyForInput, r.servers.isolation)
		if busy != "" {
			reportClockJumpBlocker(env, busy, r.statusLine.Name(), r.setup.hasInput())
		}
		if rounds := r.request.rounds; rounds != nil {
			lossEndsRunAfter := max(waits.Long, r.setup.longWait()) + minConsumerStopTime
			rounds.pool.Stalls(isStopped && s.Now-stop.At > lossEndsRunAfter)
		}
		if monitor := r.discoveryMonitor; monitor != nil {
			monitor.checkForFailure(s, stop, isStopped)
			if monitor.mustEndRun() {
				cancel()
			}
		}
		if probe := r.request.probe; probe != nil {
			return probe.isOver(s.Now)
		}
		return early.shouldEndNow(ctx, s, stop, isStopped)
	}
}

// setInputDrainedHandler sets what the run does when it has drained: it waits, gets another round, or ends.
func (r *localRun) setInputDrainedHandler(ctx context.Context, audit *sinkReader, lateWrites *lateWriteWait, records *runInput) {
	run, setup := r.run, r.setup
	tables := &lakeTableCommitWait{progress: r.progress, sinkReader: audit, statusLine: r.statusLine}
	makesBaseline := setup.spec.Purpose != policy.JudgedRun
	if setup.isJudgedByBaseline() && r.request.sourceLineReplay == nil {
		run.Hasty = func() bool { return lateWrites.extendIdleTimeoutIfNeeded(ctx) }
	} else if makesBaseline {
		run.Hasty = func() bool { return tables.hasUncommittedFiles(ctx) }
	}
	if !setup.hasInput() || setup.endsWhenIdle() && !setup.config.isPipeline() {
		return
	}
	starter := &roundStarter{
		setup: setup, progress: r.progress, sinkReader: audit, input: records, rounds: r.request.rounds,
		confirmedFindings: &r.env.crossRun.confirmedFindings, statusLine: r.statusLine,
	}
	run.Owes = func(waited time.Duration) bool { return lateWrites.policyWait.KeepFaultArmed(ctx, waited) }
	run.Next = func() (next *supervise.Round, wait bool) {
		defer audit.cacheHistory()()
		wait = makesBaseline && tables.keepWaiting(ctx) || lateWrites.keepWaiting(ctx)
		if wait || !records.hasRounds || lateWrites.policyWait.WaitedInFull {
			return nil, wait
		}
		finished := r.request.rounds.currentSchedule
		next, wait = starter.nextRound(ctx)
		if next != nil {
			r.cost.endRound(finished)
			r.cost.beginRound()
			r.progress.skippedIdleTime = false
			lateWrites.beginRound()
		}
		return next, wait
	}
}

// disableProgramProcesses lets a run end as soon as its input is in the topics.
func disableProgramProcesses(o *supervise.Options) {
	o.World.Processes = nil
	o.World.Drained = nil
	o.World.Rest = engine.Patience{}
	o.Traffic.Asks = nil
	o.AwaitsFetch = false
	o.Next = nil
}

// superviseAndJudge lets the processes run to their end, and gives the run its verdict.
func (r *localRun) superviseAndJudge(ctx context.Context, audit *sinkReader, lateWrites *lateWriteWait) error {
	run := r.run
	err := run.Play(ctx, func() error {
		r.statusLine.Set(waits.Wait{For: "the audit of its sinks"})
		audit.rules.runHasEnded = true
		return audit.readSinks(ctx)
	})
	if err != nil {
		return err
	}
	if !r.setup.hasInput() {
		r.progress.observed.InitialData, err = run.Kept(ctx)
	}
	run.History = lateWrites.trimIdleWaitFromHistory(run.History)
	replicationErr := r.progress.replication.noteAndCheckReplicationUse()
	err = cmp.Or(exit.Failed(err), audit.rules.lastErr, replicationErr)
	if needsItsWait := len(run.Broken) > 0 || r.setup.spec.Purpose != policy.JudgedRun; err == nil && needsItsWait {
		err = cmp.Or(lateWrites.policyWait.SinkReadErr, audit.endedWaitErr)
		return exit.Failed(harness.Failed("an audit during the wait for late writes", err))
	}
	return err
}
