package exec

import (
	"cmp"
	"context"
	"path/filepath"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/proc"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/round"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/worlds"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/protect"
)

// runRequest says which run to play. The fields after world are optional.
type runRequest struct {
	spec  policy.RunSpec
	world sim.World

	rounds     *roundSeries // if the run belongs to a pool
	leakWatch  *leakWatch   // during discovery
	lineSearch *lineSearch  // if the run only looks for the line of a request
	// onlyChecksStop says that the run only shows whether the consumer stops.
	onlyChecksStop bool
	// withoutProgram says that the run only looks for rules that cannot see a loss.
	withoutProgram bool
	// inspectEnd replaces the check of the rules after the processes have ended.
	inspectEnd func(protect.End)
}

// localRun connects the parts of one run to package supervise, and plays it in this process. No part refers back to it.
type localRun struct {
	env     *testEnv
	request runRequest
	run     *campaign.Run

	setup          *runSetup
	progress       *runProgress
	discoveryWatch *discoveryWatch // nil unless it is a [policy.DiscoveryRun]

	// These exist while the run plays.
	waitEntry *waits.Run
	servers   *runServers
	commands  *userCommands
}

func newLocalRun(env *testEnv, known discovered, request runRequest) *localRun {
	r := &localRun{env: env, request: request, run: new(campaign.Run)}
	r.run.World = request.world
	id := worlds.NewID(time.Now())
	r.setup = &runSetup{
		config: env.config, start: env.start, known: known, spec: request.spec, world: &r.run.World,
		id: id, folder: proc.Folder(filepath.Join(env.config.Out, id)), withoutProgram: request.withoutProgram,
	}
	r.progress = newRunProgress(r.setup, &env.crossRun.streamUnconfirmed)
	if r.setup.isDiscoveryRun() {
		r.discoveryWatch = newDiscoveryWatch(r.setup, r.progress, env.jvms, env.stateFolders)
	}
	return r
}

// play runs the program once. It also returns a result with an error, because the run may have left files.
func (r *localRun) play(ctx context.Context) (*runResult, error) {
	aheadBefore := clock.Ahead()
	summary, err := r.playOnNewServers(ctx)
	summary.UsedShortcuts = r.progress.usedShortcuts()
	summary.Writes = r.progress.writeStats()
	summary.ClockJumped = clock.Ahead() - aheadBefore
	return &runResult{Run: r.run, spec: r.request.rounds.currentSpec(r.request.spec), runSummary: summary}, err
}

// playOnNewServers starts all that the run needs, plays it, and ends all that again.
func (r *localRun) playOnNewServers(ctx context.Context) (runSummary, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	clock.Start()
	defer clock.Stop()
	r.waitEntry = r.env.waitBoard.Open(runName(r.setup.spec.Schedule))
	defer r.waitEntry.Close()
	var cleanup cleanupStack
	defer cleanup.run()
	if err := r.openServers(ctx, &cleanup); err != nil {
		return runSummary{}, exit.Failed(err)
	}
	r.progress.activity = newActivity() // the start of the servers is no time of the program
	r.applyShortcuts(&cleanup)
	r.run.Program.ShortLifetimes = round.Demotes(r.setup.spec.Schedule)

	tester := newTester(r.env, &r.setup.known, ongoingRunJudge{r.setup.world}, r.request.rounds.poolOrNil())
	audit := r.newAuditor(tester)
	records, err := r.prepareWorld(ctx, audit)
	if err != nil {
		return runSummary{}, err
	}
	lateWrites := newLateWriteWait(r.setup, r.progress, audit, tester, r.request.rounds, r.waitEntry)
	early := &earlyEnd{
		setup: r.setup, progress: r.progress, audit: audit, confirmed: tester.Confirmed, rounds: r.request.rounds,
		onlyChecksStop: r.request.onlyChecksStop, searchesLine: r.request.lineSearch != nil,
	}
	r.handleEvents(cancel)
	r.handleStatus(ctx, cancel, early)
	r.handleDrain(ctx, audit, lateWrites, records)
	if r.setup.withoutProgram {
		removeProgram(&r.run.Options)
	}
	if r.setup.config.Brokers != nil {
		defer r.run.Clean()
	}
	if search := r.request.lineSearch; search != nil {
		r.run.Written = supervise.EventsIn(r.run.Folder)
		return runSummary{SourceLine: search.play(ctx, r.run.Options)}, nil
	}
	err = r.superviseAndJudge(ctx, audit, lateWrites)

	summary := runSummary{Wait: lateWrites.policyWait.WaitResult, EndedAtStop: early.endedAtStop, EndedAtLoss: early.endedAtLoss}
	summary.Wait.WaitedInFull = summary.Wait.WaitedInFull || early.endedAtLoss // it has had as long to write the record
	return summary, err
}

// openServers starts the servers and the network of the run, and sets the options that follow from them.
func (r *localRun) openServers(ctx context.Context, cleanup *cleanupStack) (err error) {
	defer r.waitEntry.Block("its servers", "")()
	var askForRepeat func()
	if r.discoveryWatch != nil {
		askForRepeat = r.discoveryWatch.askForRepeat
	}
	r.servers, err = openRunServers(ctx, r.setup, r.env.connector, askForRepeat, cleanup)
	if err != nil {
		return err
	}
	if r.discoveryWatch != nil {
		r.discoveryWatch.attach(r.servers)
	}
	setup, command := r.setup, programCommand(r.env, r.setup, r.servers)
	w, s, timeout := r.request.world, setup.spec.Schedule, setup.start.progressTimeout()
	r.commands = &userCommands{setup: setup, program: command, parent: &r.env.connector.commandParent, waitEntry: r.waitEntry}
	r.run.Options = supervise.Options{
		Manifest: proc.Manifest{ID: setup.id, Target: command.Target, Choice: worlds.Choice{World: w.Name, Program: command}},
		World:    w, Schedule: s, Folder: setup.folder,
		Safety: timeout + s.Idle() + s.InputPauses(), Liveness: timeout, PerRecord: setup.known.profile().Input.TimePerRecord,
		Quick: true, Leaves: true, NewGroups: setup.config.NewGroup || w.NewGroups(),
		NoOverlap: r.env.connector.cannotTraceConnections(), Listens: setup.known.Listens,
		Inherit: r.servers.kafkaAndS3.Fronts, Savers: r.servers.others.Savers(),
		Prepare: r.commands.runReset, Started: r.servers.isolation.addLife, Awaits: r.progress.inputGate(),
	}
	return r.commands.open(cleanup)
}

func (r *localRun) applyShortcuts(cleanup *cleanupStack) {
	run, shortcuts := r.run, r.setup.spec.Shortcuts
	run.Rushes = shortcuts.SkipQuietTime
	if shortcuts.AbortDeadTransactions {
		run.Aborts = func() { r.progress.abortedTransaction.Store(true) }
	}
	if shortcuts.FastClock {
		run.Program.FastClock = r.setup.config.FastClock
		// The timers of the program end sooner, but it starts no faster. If it hangs on this clock, a run on the real
		// clock decides whether it is stuck.
		run.Liveness = run.Liveness/programs.ClockSpeed + r.setup.start.startTimeout()
		cleanup.add(run.Program.RemoveClocks)
	}
}

func (r *localRun) newAuditor(tester *policy.Tester) *auditor {
	sink := &printedSink{setup: r.setup, commands: r.commands, sawStaleRows: &r.env.crossRun.sinkHasStaleRows}
	return &auditor{
		setup: r.setup, run: r.run, databases: r.servers.others, connector: r.env.connector, sink: sink,
		tester: tester, rounds: r.request.rounds,
		rules: &ruleChecker{
			setup: r.setup, servers: r.servers, commands: r.commands, sink: sink,
			waitEntry: r.waitEntry, inspectEnd: r.request.inspectEnd,
		},
	}
}

// prepareWorld gives the run its first contents, its input and its end. It returns the input, or nil if there is none.
func (r *localRun) prepareWorld(ctx context.Context, audit *auditor) (records *runInput, err error) {
	run, setup, w := r.run, r.setup, r.request.world
	w.First = setup.known.FirstContents.Without(setup.config.inputTopic(w))
	if setup.hasInput() {
		w.First = w.First.Without(w.Source().Further...)
		hasRounds := r.request.rounds.canGrow(setup.config)
		earlierOutput := audit.sink.readBeforeRun(ctx)
		records = newRunInput(setup, r.progress.activity, hasRounds)
		records.chooseIDs(run.Program, r.env.reserveIDs, earlierOutput)
		traffic := records.firstTraffic()
		w.Naming = sim.NamingBy(records.idReader)
		w.Naming.Classify = w.Classify
		if err := r.servers.others.Fill(ctx, w.FirstRows(traffic.Inputs)); err != nil {
			return nil, exit.Wrong("--first-rows: %w", err)
		}
		run.Traffic = w.Route(traffic)
		run.AwaitsFetch = records.needsReaderFirst() || run.NewGroups || setup.endsAtRest()
		check := &drainCheck{setup: setup, progress: r.progress, commands: r.commands, allCommitted: w.Drained, rest: w.Rest}
		w.Drained = func(v *model.View) bool { return check.isDrained(ctx, v) }
	} else {
		run.Liveness = setup.start.startTimeout()
		w.Drained = func(*model.View) bool {
			return r.discoveryWatch.isStartOver(r.env.connector.cannotTraceConnections()) && !r.progress.mayBeAlwaysBusy()
		}
	}
	w.Closing = func(h *model.History) []model.Event { return audit.closingEvents(ctx, h) }
	run.World = w.WithDefaults()
	audit.rules.sentInput = campaign.SentOf(run.Traffic)
	return records, nil
}

// eventHandler is a function as Progress of [supervise.Options].
type eventHandler func(*model.Event)

// Apply takes the next event of the run.
func (handle eventHandler) Apply(e *model.Event) { handle(e) }

// handleEvents passes each event of the run to the parts that follow it.
func (r *localRun) handleEvents(cancel context.CancelFunc) {
	r.run.Progress = eventHandler(func(e *model.Event) {
		if leaks := r.request.leakWatch; leaks != nil {
			leaks.observe(e, r.setup, r.servers.isolation)
			if leaks.crashesOnOldState {
				cancel()
			}
		}
		r.progress.Apply(e)
		if rounds := r.request.rounds; rounds != nil {
			rounds.nextOrigin.Apply(e)
			if r.progress.isEndOfStartup(e) {
				rounds.pool.Ready()
			}
		}
		if r.discoveryWatch != nil {
			r.discoveryWatch.evidence.Apply(e)
		}
	})
}

// handleStatus sets what the run does many times a second: it shows what it waits for, and may end before it has drained.
func (r *localRun) handleStatus(ctx context.Context, cancel context.CancelFunc, early *earlyEnd) {
	env := r.env
	display := &waitDisplay{
		reasons: waitReasons{setup: r.setup, progress: r.progress},
		entry:   r.waitEntry, board: env.waitBoard, console: env.console, withdrawnSuspicions: &env.crossRun.withdrawnSuspicions,
	}
	if r.discoveryWatch != nil {
		display.reasons.advisor = r.discoveryWatch.advisor
	}
	r.run.Settled = func(s supervise.Status) bool {
		stop, isStopped := r.progress.stoppedConsumer(s)
		display.update(s, stop, isStopped)
		busy := r.progress.clockStall.findBusyProcess(s, r.progress.processes.takesInput, r.servers.isolation)
		if busy != "" {
			reportBusyProcess(env, busy, r.waitEntry.Name(), r.setup.hasInput())
		}
		if rounds := r.request.rounds; rounds != nil {
			lossEndsRunAfter := max(waits.Long, env.config.LongWait) + minStopTime
			rounds.pool.Stalls(isStopped && s.Now-stop.At > lossEndsRunAfter)
		}
		if watch := r.discoveryWatch; watch != nil {
			watch.inspect(s, stop, isStopped)
			if watch.mustEndRun() {
				cancel()
			}
		}
		return early.shouldEndNow(ctx, s, stop, isStopped)
	}
}

// handleDrain sets what the run does when it has drained: it waits, gets another round, or ends.
func (r *localRun) handleDrain(ctx context.Context, audit *auditor, lateWrites *lateWriteWait, records *runInput) {
	run, setup := r.run, r.setup
	tables := &tableWait{progress: r.progress, audit: audit, waitEntry: r.waitEntry}
	makesBaseline := setup.spec.Purpose != policy.JudgedRun
	if setup.hasReference() && r.request.lineSearch == nil {
		run.Hasty = func() bool { return lateWrites.extendRestIfNeeded(ctx) }
	} else if makesBaseline {
		run.Hasty = func() bool { return tables.hasUncommittedFiles(ctx) }
	}
	if !setup.hasInput() || setup.endsAtRest() && !setup.config.isPipeline() {
		return
	}
	starter := &roundStarter{
		setup: setup, progress: r.progress, audit: audit, input: records, rounds: r.request.rounds,
		confirmed: &r.env.crossRun.confirmed, waitEntry: r.waitEntry,
	}
	run.Owes = func(waited time.Duration) bool { return lateWrites.policyWait.KeepFaultArmed(ctx, waited) }
	run.Next = func() (next *supervise.Round, wait bool) {
		defer audit.cacheHistory()()
		wait = makesBaseline && tables.keepWaiting(ctx) || lateWrites.keepWaiting(ctx)
		if wait || !records.hasRounds || lateWrites.policyWait.WaitedInFull {
			return nil, wait
		}
		next, wait = starter.nextRound(ctx)
		if next != nil {
			lateWrites.beginRound()
		}
		return next, wait
	}
}

// removeProgram lets a run end as soon as its input is in the topics.
func removeProgram(o *supervise.Options) {
	o.World.Processes = nil
	o.World.Drained = nil
	o.World.Rest = engine.Patience{}
	o.Traffic.Asks = nil
	o.AwaitsFetch = false
	o.Next = nil
}

// superviseAndJudge lets the processes run to their end, and gives the run its verdict.
func (r *localRun) superviseAndJudge(ctx context.Context, audit *auditor, lateWrites *lateWriteWait) error {
	run := r.run
	err := run.Play(ctx, func() error {
		r.waitEntry.Set(waits.Wait{For: "the audit of its sinks"})
		audit.rules.runHasEnded = true
		return audit.readSinks(ctx)
	})
	if err != nil {
		return err
	}
	if !r.setup.hasInput() {
		r.progress.facts.FirstContents, err = run.Kept(ctx)
	}
	run.History = lateWrites.withoutIdleEnd(run.History)
	replicationErr := r.progress.replication.updateFacts()
	return cmp.Or(exit.Failed(err), audit.rules.lastErr, replicationErr)
}
