package exec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/protect"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/util/budget"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// noFaults returns the schedule of a run with the usual input.
func noFaults(w scenario.World) schedule.Schedule {
	return w.Profile().Timing.Stamp(schedule.Schedule{World: programs.World, Seed: 1})
}

// discoveryResult is what the first runs have shown. After an error, it has what they had shown until then.
type discoveryResult struct {
	discovered discoveredProgram
	// lastRun is the last one at the usual pace, or nil. The campaign gets it as its first run.
	lastRun *discoveryRun
	// histories are those of the runs of [hop.Hop.DiscoverWith], in their order.
	histories []*model.History
	// longestProbe is the time limit of the longest probe that was played, or 0.
	longestProbe time.Duration
	// postponed is nil unless a probe has left out its look for later work.
	postponed *postponedProbe
	// historyOfNewConsumerGroup is of a run without committed offsets.
	historyOfNewConsumerGroup *model.History
	hadLongJumps              bool
}

// programBehaviorDiscoverer plays the program without faults, one run at a time, to find out what it reads and writes.
type programBehaviorDiscoverer struct {
	env          *testEnv
	afterEachRun func()
	discoveryResult
}

// discoverProgram adds to what is known of the program. It begins again whenever a failure shows how the program may start after all.
func discoverProgram(ctx context.Context, env *testEnv, known discoveredProgram, afterEachRun func()) (discoveryResult, error) {
	d := &programBehaviorDiscoverer{env: env, afterEachRun: afterEachRun, discoveryResult: discoveryResult{discovered: known}}
	var err error
	for retry := true; retry; {
		hadSuffered := d.discovered.SuffersFromLongJumps
		err = d.discoverInputAndSinks(ctx)
		retry = d.discovered.SuffersFromLongJumps != hadSuffered || d.adjustProgramStartForRetry(ctx, err)
	}
	if err == nil {
		d.discovered.setTimingFrom(d.lastRun.Writes)
		d.discovered.knowsSinks = true
		env.router.portListener.Settle()
		err = d.findUncheckedWrites(ctx)
	}
	if err != nil && d.lastRun != nil {
		d.lastRun.output = d.lastRun.advisor.readProgramOutput()
		d.lastRun.Forget()
	}
	return d.discoveryResult, err
}

// discoverInputAndSinks plays the runs that [hop.Hop.DiscoverWith] asks for.
func (d *programBehaviorDiscoverer) discoverInputAndSinks(ctx context.Context) error {
	config := d.env.config
	if err := cmp.Or(secret.MakeFolder(config.Out), budget.Full(config.Out)); err != nil {
		return exit.Failed(err)
	}
	d.discovered.RecordsPerRun = config.Hop.Records
	d.discovered.WriteTimeout = discoveryWriteTimeout
	d.discovered.RequestPort = cmp.Or(d.discovered.RequestPort, config.Port)
	d.histories, d.postponed = nil, nil
	stated := hop.Hop{Settings: config.Hop, Replays: config.hasFlag("schedule")}
	found, err := stated.DiscoverWith(programs.World, func(w scenario.World, pace input.Pace) (h *model.History, err error) {
		switch pace {
		case input.UsualPace:
			h, err = d.playAtDefaultInputPace(ctx, w)
		case input.ProbePace:
			h, err = d.playProbe(ctx, w)
		default:
			h, err = d.playBaselineAtInputPace(ctx, w, pace)
		}
		if d.histories = append(d.histories, h); h != nil {
			d.afterEachRun()
		}
		return h, err
	})
	d.discovered.hop = found
	return err
}

// adjustProgramStartForRetry changes how the program starts, if the result of discoverInputAndSinks calls for that. It reports whether to try again.
func (d *programBehaviorDiscoverer) adjustProgramStartForRetry(ctx context.Context, err error) bool {
	if errors.Is(err, errReplicates) {
		return true
	}
	hasFailed := err != nil && ctx.Err() == nil && harness.In(err) == nil
	hasOpenedPorts := hasFailed && d.env.startOptions.Guard.OpenVacant()
	if hasOpenedPorts {
		return true
	}
	hasExited := hasFailed && d.lastRun != nil && d.lastRun.progress.activity.exitCount > 0
	why := d.env.jvms.DisableIfHarmful(hasExited)
	if why != "" && ctx.Err() == nil {
		d.env.console.warn(why + ". The test tries again with the jar as it is")
		return true
	}
	if !hasExited {
		return false
	}
	output := d.lastRun.advisor.readProgramOutput()
	if d.env.dropPythonProbeIfHarmful(output) {
		return true
	}
	variable := envVarRejectedByClient(output)
	isWithheld := variable != "" && d.env.router.omitEnvVar(variable)
	if isWithheld {
		d.env.console.log("the program's client refuses the variable " + variable + " of the test, so it no longer gets that")
	}
	return isWithheld
}

func (d *programBehaviorDiscoverer) playBaselineAtInputPace(ctx context.Context, w scenario.World, pace input.Pace) (*model.History, error) {
	d.discovered.setTimingFrom(d.lastRun.Writes)
	if pace == input.BacklogPace && d.env.config.Hop.Replicas == 1 {
		return nil, nil // that is the usual pace here
	}
	spec := policy.RunSpec{Schedule: noFaults(w), Purpose: policy.BaselineRun, Pace: pace}
	return playBaseline(ctx, d.play, d.env.config, w, spec)
}

// playProbe returns no history if waiting for an hour would take an hour, or the start only shows which settings are missing.
func (d *programBehaviorDiscoverer) playProbe(ctx context.Context, w scenario.World) (*model.History, error) {
	if !clock.Jumps() || d.env.config.hasPlaceholders {
		return nil, nil
	}
	h, postponed, err := playProbe(ctx, d.env, d.discovered, w, d.env.postponesLaterWork)
	if err != nil {
		return nil, err
	}
	if postponed {
		d.postponed = &postponedProbe{world: w, known: d.discovered}
	}
	d.longestProbe = max(d.longestProbe, w.Hop.Probe.Lasts)
	return h, nil
}

// playAtDefaultInputPace replaces lastRun, and checks that the program has used the servers of the test.
func (d *programBehaviorDiscoverer) playAtDefaultInputPace(ctx context.Context, w scenario.World) (_ *model.History, err error) {
	if err := checkMigrationLeftInputEmpty(d.env.config, d.discovered.topicsAfterMigration, w); err != nil {
		return nil, err
	}
	if d.lastRun != nil {
		d.lastRun.Forget()
	}
	d.lastRun, err = d.playAndFindRequestPort(ctx, w)
	if err != nil {
		return nil, err
	}
	run, progress := d.lastRun, d.lastRun.progress
	if err := cmp.Or(run.checkUsesDatabases(), progress.replication.checkRelayReadsWAL(&progress.processes)); err != nil {
		return nil, err
	}
	d.env.jvms.ArchiveClasses(jvmClassListDir(d.env, run.setup))
	if w.Input == nil {
		if err := progress.pipeline.checkAllStarted(run.advisor.pipelinePortAdvice); err != nil {
			return nil, err
		}
		run.warnOfExitsWithoutReading(d.env.console)
		d.discovered.StartupByProgram = progress.pipeline.startups
	} else if err := checkWipeHasState(d.env.config, run.Program.Volumes); err != nil {
		return nil, err
	}
	if d.env.config.Hop.Request != "" { // a producer may connect only for its first request
		d.historyOfNewConsumerGroup = run.History
	} else if w.Input == nil {
		d.historyOfNewConsumerGroup = run.History
		return run.History, run.checkConnectedToKafka()
	}
	return run.History, nil
}

// playAndFindRequestPort is playDiscoveryRun, with a second try for a program that has one port in its source.
func (d *programBehaviorDiscoverer) playAndFindRequestPort(ctx context.Context, w scenario.World) (*discoveryRun, error) {
	d.env.waitStatus.Until(ctx)
	run, err := d.playDiscoveryRun(ctx, w)
	if ports, _ := err.(wrongPortError); len(ports) == 1 && d.env.config.Hop.Replicas == 1 {
		run.Forget()
		port := fmt.Sprint(ports[0])
		d.discovered.RequestPort = port
		text := "the program listens at port " + port + ", so the requests go there"
		if d.env.runsSharePorts(port) {
			text += ". If it takes $PORT, several runs can go on at once"
		}
		d.env.console.warn(text)
		return d.playDiscoveryRun(ctx, w)
	}
	return run, err
}

// playDiscoveryRun plays a run with a [discoveryMonitor]. A program that refuses our certificate gets more tries, and so does
// one whose server has asked for that.
func (d *programBehaviorDiscoverer) playDiscoveryRun(ctx context.Context, w scenario.World) (*discoveryRun, error) {
	for {
		local := d.newRun(runRequest{spec: policy.RunSpec{Schedule: noFaults(w), Purpose: policy.DiscoveryRun}, world: w})
		result, err := d.playAndObserveBehavior(ctx, local)
		monitor := local.discoveryMonitor
		run := &discoveryRun{
			runResult: result, setup: local.setup, progress: local.progress, diagnostics: monitor.diagnostics, advisor: monitor.advisor,
		}
		switch failure := monitor.diagnostics.failure; {
		case ctx.Err() != nil, harness.In(err) != nil:
			return run, err
		case monitor.rerunRequested.Load():
		case failure == errUntrusted:
			if err := d.env.router.relaxTLS(d.env.console.log); err != nil {
				return run, err
			}
		default:
			return run, cmp.Or(failure, err)
		}
		run.Forget()
	}
}

// newRun prepares a run.
func (d *programBehaviorDiscoverer) newRun(request runRequest) *localRun {
	if !d.discovered.knowsSinks {
		request.spec.Shortcuts = d.discovered.shortcutsWithoutFaults(request.world.Profile().Timing)
	}
	return newLocalRun(d.env, d.discovered, request)
}

var errLongJumps = errors.New("the program has joined its group again or has ended, after a long jump of the clock")

// playAndObserveBehavior plays a run. Until the baseline has its runs, it keeps the facts that each shows.
func (d *programBehaviorDiscoverer) playAndObserveBehavior(ctx context.Context, run *localRun) (*runResult, error) {
	result, err := run.play(ctx)
	if !d.discovered.hasBaseline {
		d.discovered.observedBehavior = run.progress.observed
	}
	result.logCosts(d.env.console)
	d.hadLongJumps = d.hadLongJumps || result.SkippedIdleTime
	if err == nil && run.progress.sufferedFromLongJumps {
		d.discovered.SuffersFromLongJumps = true
		d.env.console.log(errLongJumps.Error() + ", so the first runs begin again with exact timers")
		return result, errLongJumps
	}
	return result, err
}

// play plays a run after lastRun.
func (d *programBehaviorDiscoverer) play(ctx context.Context, request runRequest) (*runResult, error) {
	return d.playAndObserveBehavior(ctx, d.newRun(request))
}

// findUncheckedWrites finds the rules that cannot see a loss, completes the baseline, and finds the writes that nothing protects.
func (d *programBehaviorDiscoverer) findUncheckedWrites(ctx context.Context) error {
	hop := d.discovered.hop
	test := protect.Test{
		Runs: hop.Baseline, Delivery: hop.Delivery, Holdings: hop.Holdings, Procs: hop.World.Procs(), Claimed: hop.World.Properties,
		Questions: claims.QuestionsIn, Rules: d.env.config.Hop.Rules,
	}
	var failure error // of the test itself. Find drops the errors of its run
	test.Play = func(withProgram bool, inspectEnd func(protect.End)) error {
		run, err := d.play(ctx, runRequest{
			spec: policy.RunSpec{Schedule: noFaults(hop.World)}, world: hop.World, withoutProgram: !withProgram, onFinalState: inspectEnd,
		})
		run.Forget()
		if harness.In(err) != nil {
			failure = err
		}
		return err
	}
	d.env.crossRun.baseline.SetRealRuns(hop.Delivery, hop.Baseline)
	d.discovered.hasBaseline = true
	found, err := test.Find(ctx)
	if err != nil {
		return err
	}
	d.discovered.protection = found
	d.discovered.hop.Protect(found)
	return failure
}
