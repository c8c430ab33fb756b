package exec

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/round"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/manual"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// faultCampaign takes a program from its discovery to its verdict. Package campaign chooses the schedules.
type faultCampaign struct {
	env              *testEnv
	discovered       *discoveredProgram // it changes only before the first run with faults
	dispatcher       *runDispatcher
	sourceLineFinder *sourceLineFinder

	firstBaselineRun          *runResult // without faults, at the usual pace
	historyOfNewConsumerGroup *model.History
	omissions                 []cover.Omission
}

func newFaultCampaign(env *testEnv, from discoveryResult) *faultCampaign {
	known := &from.discovered
	p := &runDispatcher{env: env, discovered: known, discoveryHistories: from.histories}
	p.hadLongJumps.Store(from.hadLongJumps)
	p.pythonLines.add(from.lastRun.PythonLines)
	return &faultCampaign{
		env: env, discovered: known, dispatcher: p, sourceLineFinder: &sourceLineFinder{env: env, discovered: known, play: p.play},
		firstBaselineRun: from.lastRun.runResult, historyOfNewConsumerGroup: from.historyOfNewConsumerGroup,
	}
}

// run plays the campaign. Only the folder of its failure stays.
func (c *faultCampaign) run(ctx context.Context, o runner.Options) (out *runner.Outcome, err error) {
	state := &c.env.crossRun
	c.env.waitStatus.Until(ctx)
	o.Jumps = clock.Jumps()
	state.confirmedFindings.SetKeepGoing(o.KeepGoing)
	err = c.rerunWithEdgeCaseRecords(ctx)
	if err == nil {
		err = c.confirmFirstBaselineRun(ctx)
	}
	runsWithFiles := []*runner.Run{c.firstBaselineRun.Run}
	defer func() { removeRunFilesExceptFailure(runsWithFiles, out) }()
	if err != nil {
		return nil, err
	}
	if len(c.firstBaselineRun.Broken) > 0 {
		o.Replay, o.Saved = nil, nil // a campaign reports its first run
	} else {
		if err := c.extendInputPastCommitInterval(ctx); err != nil {
			return nil, err
		}
		c.awaitClassArchives(ctx) // also for a replay, or it would end before the archive is in the cache
	}
	o.Workers = c.chooseConcurrency(o)
	c.dispatcher.maxConcurrentRuns = o.Workers
	c.dispatcher.allowsLongJumps = func(s schedule.Schedule) bool { return allowsLongJumps(o, c.discovered.hop.World, s) }
	if canHaveRounds(c.env.config, c.discovered, c.firstBaselineRun.Writes) {
		c.discovered.roundEligibility = new(round.NewFit(c.discovered.firstBaselineHistory))
	}
	defer c.dispatcher.workers.close()
	subject := c.newProgramUnderTest(ctx, o)
	subject.CPUPerRun = c.discovered.CPUTime / time.Duration(len(c.discovered.hop.World.Procs()))
	subject.Accept = func(_ context.Context, r *runner.Run) error {
		if len(r.Broken) == 0 {
			r.Forget()
			return nil
		}
		runsWithFiles = append(runsWithFiles, r)
		r.AddFailureTo(&state.confirmedFindings, &state.baseline)
		return nil
	}
	out, err = testFailedCellsFirst(ctx, c.env.config, subject, o)
	if err != nil {
		return out, err
	}
	if question := c.openQuestion(); question != "" && out.Failure == nil {
		return nil, exit.With(exit.Undecided, fmt.Errorf("%w: %s", verdict.ErrNotTested, question))
	}
	c.addBounds(out)
	if out.Failure == nil && o.Replay == nil {
		c.dispatcher.pythonLines.addBranchesTo(ctx, out)
	}
	out.Took = clock.RealSince(c.env.beganAt) // with the runs without faults
	return out, nil
}

// removeRunFilesExceptFailure removes the files of all runs but the one that an outcome reports. out may be nil.
func removeRunFilesExceptFailure(runs []*runner.Run, out *runner.Outcome) {
	for _, r := range runs {
		if out == nil || r != out.Failed {
			r.Forget()
		}
	}
}

// rerunWithEdgeCaseRecords repeats the runs without faults with the records of Hop.With. Those of discovery have none.
func (c *faultCampaign) rerunWithEdgeCaseRecords(ctx context.Context) (err error) {
	hop := c.discovered.hop
	if len(hop.Delivery.With) == 0 {
		return nil
	}
	c.firstBaselineRun.Forget()
	c.firstBaselineRun, err = c.dispatcher.play(ctx, runRequest{spec: policy.RunSpec{Schedule: noFaults(hop.World)}, world: hop.World})
	isStuck := slices.ContainsFunc(c.firstBaselineRun.Broken, func(b props.Broken) bool { return hop.ClaimOf(b.Property) == "" })
	if err != nil || isStuck {
		return err
	}
	return c.replaceBaseline(ctx)
}

// replaceBaseline makes one of new runs, after the input has changed.
func (c *faultCampaign) replaceBaseline(ctx context.Context) error {
	return newBackend(c.dispatcher, nil).tester.ReplaceRealBaseline(ctx, noFaults(c.discovered.hop.World))
}

// confirmFirstBaselineRun judges the run without faults by the whole baseline, and replaces it by the run that counts.
func (c *faultCampaign) confirmFirstBaselineRun(ctx context.Context) (err error) {
	learnFromFirstRun := func() {
		c.discovered.firstBaselineHistory = c.firstBaselineRun.History
		c.discovered.CommitsRarely = c.firstBaselineRun.Writes.FirstWriteToCommit >= waits.Long
	}
	b := newBackend(c.dispatcher, nil)
	c.firstBaselineRun.World = c.discovered.hop.World
	c.firstBaselineRun.spec.Purpose = policy.JudgedRun
	judged := b.tester.JudgeByRealBaseline(b.recordFinishedRun(c.firstBaselineRun, nil))
	if err := c.firstBaselineRun.ApplyFinalVerdict(judged, nil); err != nil {
		return err
	}
	learnFromFirstRun()
	c.firstBaselineRun, err = b.confirmResult(ctx, judged)
	if err == nil {
		learnFromFirstRun()
	}
	return err
}

// extendInputPastCommitInterval is for a program that commits by a timer, and whose writes cannot be delayed because they are not seen.
// It had processed all records before its first commit, so a kill there would lose nothing. It gets more records.
func (c *faultCampaign) extendInputPastCommitInterval(ctx context.Context) error {
	const maxRecords = 1000
	writes := c.firstBaselineRun.Writes
	needed := int((writes.FirstWriteToCommit + time.Second) / writes.TimePerRecord)
	commitsByTimer := min(writes.LastWriteToCommit, writes.FirstWriteToCommit) >= time.Second
	if writes.WritesVisibleInRequests || !commitsByTimer || needed <= c.discovered.RecordsPerRun {
		return nil
	}
	if needed > maxRecords {
		c.omissions = append(c.omissions, cover.Omission{
			What: "a commit by timer while records are in work", Why: fmt.Sprint("--records ", needed), Kind: cover.NeedsSetting,
		})
	}
	if c.discovered.RecordsPerRun >= maxRecords {
		return nil
	}
	c.discovered.RecordsPerRun = min(needed, maxRecords)
	return c.replaceBaseline(ctx)
}

// awaitClassArchives waits until the JVMs have them. Beside the runs of a campaign that would take long, and each of their starts
// twice as long.
func (c *faultCampaign) awaitClassArchives(ctx context.Context) {
	entry := c.env.waitStatus.Open("the test")
	defer entry.Close()
	defer entry.Block("the JVM to write its class archive, once for each build", "")()
	c.env.jvms.AwaitArchives(ctx)
}

// chooseConcurrency returns how many runs go on at once. If these are fewer than usual, it says why.
func (c *faultCampaign) chooseConcurrency(o runner.Options) int {
	known := c.discovered
	replicas := int64(len(known.hop.World.Procs()))
	needs := runner.Needs{Memory: known.ReplicaMemory * replicas, CPU: known.CPUTime, Took: c.firstBaselineRun.Took}
	if needs.Memory > 0 { // else it is not known
		needs.Memory += known.ServerMemory
	}
	n, why := runner.WorkersFor(needs, c.env.config.Brokers != nil)
	switch sharedFile := c.firstBaselineRun.Program.Files.Shared(); {
	case c.env.config.Alone:
		n, why = 1, "--reset would change the sink under another run"
	case c.env.runsSharePorts(known.RequestPort):
		n, why = 1, "they would need the same port. With its own network, each run has all ports. See: "+
			manual.Command("docs/explanations/reach.md")
	case o.Workers > 0:
		return o.Workers
	case sharedFile != "":
		n, why = 1, "they would share files such as "+sharedFile+". --state or $HOPCHECK_DIR keeps them apart"
	}
	if why != "" && o.Replay == nil && len(c.firstBaselineRun.Broken) == 0 {
		c.env.console.log(fit.Count(n, "run") + " at a time, because " + why)
	}
	return n
}

// newProgramUnderTest returns the program for a campaign, without Accept.
func (c *faultCampaign) newProgramUnderTest(ctx context.Context, o runner.Options) runner.Subject {
	var usedFirstRun atomic.Bool
	play := func(ctx context.Context, s schedule.Schedule, b *realProcessBackend) (*runner.Run, error) {
		isFirstRun := o.Replay == nil && !isSavedSchedule(o.Saved, s) && !usedFirstRun.Swap(true)
		if isFirstRun {
			return c.firstBaselineRun.Run, nil
		}
		result, err := b.playAndConfirm(ctx, s)
		return result.Run, err
	}
	inputs, omissions := inputShapes(c.env, c.discovered.profile(), c.firstBaselineRun)
	// The offsets that other runs begin with may hide a loss.
	if w := c.discovered.hop.World; len(w.Groups) > 0 && !w.Hop.NewGroups && cover.MayStartAtEnd(c.historyOfNewConsumerGroup) {
		inputs = append(inputs, schedule.NewGroup)
	}
	return runner.Subject{
		World: c.discovered.hop.World, Inputs: inputs, Omissions: omissions, With: "--with", ShrinkFor: min(3*c.firstBaselineRun.Took, time.Minute),
		Out: c.env.config.Out, PublishIn: c.env.config.Out, Reference: c.firstBaselineRun.History, Drop: (*runner.Run).Forget, Confirms: c.consumerStopsInSoloReplay,
		Play: func(ctx context.Context, s schedule.Schedule) (*runner.Run, error) {
			return play(ctx, s, newBackend(c.dispatcher, nil))
		},
		PlayIn: func(ctx context.Context, s schedule.Schedule, w *runner.Worker) (*runner.Run, error) {
			b := newBackend(c.dispatcher, w)
			if w.IsReplay() {
				b.tester.Capabilities.Shortcuts = policy.Shortcuts{}
			}
			return play(ctx, s, b)
		},
		Shares: func(s schedule.Schedule) bool {
			return c.env.crossRun.roundCounts.allowMoreRounds(c.discovered.roundEligibility) && c.discovered.roundEligibility.Has(s)
		},
		SQLServer: c.firstBaselineRun.SQLServer(), Disk: c.env.config.State != nil || c.env.config.Sink != "",
		Locate: func(f *campaign.Failure, _ []*model.History) { c.sourceLineFinder.addSourceLines(ctx, f, o.Tell) },
	}
}

// isSavedSchedule reports whether a schedule is a saved one that differs from the first run of a campaign.
func isSavedSchedule(all []campaign.Saved, s schedule.Schedule) bool {
	return (len(s.Faults) > 0 || s.Input != "") &&
		slices.ContainsFunc(all, func(one campaign.Saved) bool { return one.Schedule.String() == s.String() })
}

// consumerStopsInSoloReplay is the quick form of the check "alone" for a run that has had the long wait for a stopped consumer. It
// reports whether the consumer also stops while no other run goes on.
func (c *faultCampaign) consumerStopsInSoloReplay(ctx context.Context, first *runner.Run) bool {
	hop := c.discovered.hop
	_, hasStopped := stoppedConsumerAtEnd(first.History, hop.Group)
	hadLongWait := hasStopped && hop.Delivery.Rest == 0 && c.discovered.profile().IsStuck(first.History)
	if !hadLongWait || first.Folder == "" {
		return false
	}
	alone, err := c.dispatcher.play(ctx, runRequest{spec: policy.RunSpec{Schedule: first.Schedule}, world: hop.World, onlyChecksConsumerStop: true})
	alone.Forget()
	return err == nil && alone.EndedEarlyOnConsumerStop
}

// openQuestion says why runs that have held may hide a loss or a duplicate, or returns "".
func (c *faultCampaign) openQuestion() string {
	switch state := &c.env.crossRun; {
	case state.sinkHasStaleRows.Load():
		return staleRowsQuestion
	case state.replicationNeverAcked.Load():
		return unconfirmedStreamQuestion
	}
	return ""
}

// addBounds adds to an outcome what the runs have shown beside their verdicts.
func (c *faultCampaign) addBounds(out *runner.Outcome) {
	state := &c.env.crossRun
	if out.Table != nil { // runs with committed offsets do not show where a new group starts
		out.Table.Settings.See(c.historyOfNewConsumerGroup)
	}
	out.Bounds.Omit(slices.Concat(
		c.env.startOptions.Omissions, c.omissions, slowedThreadsOmissions(state.collectSlowedThreads()), fileAgeOmissions(c.env.config),
	)...)
	if c.env.router.noTLS {
		out.Bounds.Omit(cover.Omission{What: "TLS", Why: "the program does not accept the CA of the test", Kind: cover.Simplified})
	}
	if c.dispatcher.hadLongJumps.Load() {
		out.Bounds.Omit(longJumpsOmission(c.discovered.followsClock(c.discovered.profile().Timing)))
	}
	if c.dispatcher.backedOff.Load() {
		out.Bounds.Omit(cover.Omission{What: "most restarts of a crash loop", Why: "it stored nothing new", Kind: cover.Simplified})
	}
	out.Remark(state.confirmedFindings.ShortcutRemarks()...)
	if notes := inExec(c.discovered.hop.InputNotes()); out.Conclusion.Status == verdict.Held {
		out.Bounds.NotCovered = append(out.Bounds.NotCovered, notes...)
	} else {
		out.Warn(notes...)
	}
}
