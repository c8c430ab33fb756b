package campaign

import (
	"cmp"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/decide/shard"
	"github.com/hopcheck/hopcheck/sim/internal/decide/shrink"
	"github.com/hopcheck/hopcheck/sim/internal/drive/workerpool"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
)

// This file has the order of the steps of a campaign: runSteps looks for a failure, and finishReport makes the verdict.

// Campaign is a series of runs of one world. First each kind of write and commit meets each kind of fault, which fills
// a table. Then come random schedules. It stops at the first broken property, and then shrinks the schedule: it removes
// what is not needed to break the property.
type Campaign struct {
	World scenario.World
	// Mutant names the mistake of a program that is wrong on purpose. Schedule files record it.
	Mutant string
	// Target is the name of a property. If it is set, other broken properties are ignored.
	Target string
	// Seed decides which schedules are drawn.
	Seed uint64
	// Schedules is how many to run. Default: all that the table needs, and in a simulation as many random ones again.
	Schedules int
	// AtLeast, if set, replaces the [DefaultSchedules] of a campaign without Schedules. Its shards share them.
	AtLeast int
	// Progress, if set, is called after every run with the report so far. If it returns false, the campaign ends.
	Progress func(*Report) bool
	// Asked, if set, gets each question of a hop as soon as a run has raised it, until a run fails. The conclusion has them all.
	Asked func(props.Question)
	// KeepGoing fills the table even after a failure. The report has all Problems. Its Failure is that of a saved
	// schedule, or else the likeliest one of the first problem.
	KeepGoing bool
	// Part is for campaigns that share their work. Default: the whole.
	Part CampaignPart
	// For ends a simulated campaign after so much real time. Without Schedules, it runs until then.
	For time.Duration
	// Outage, if set, replaces Hop.Outage. It also works for other worlds.
	Outage time.Duration
	// EveryFault replaces the random schedules of a simulation by all single faults, as an exploration has them.
	EveryFault bool
	// Explores, if not 0, makes the campaign an exploration with up to so many faults in a schedule: see explore.go.
	Explores int
	// Shard is the part to run: some kinds of fault in the table, and a share of Schedules. Default: the whole.
	Shard shard.Shard
	// Saved are played first. In a simulation, [Search] follows for each that holds with another digest than it records.
	Saved []Saved
	// First are tried before the table, but not with Shard. If they hold, they only take time.
	First FailedCells
	// Replay, if set, is played instead of all else.
	Replay *Saved

	// Log gets what a Go test logs. It may be nil.
	Log func(format string, args ...any)
	// Rapid has the flags of a Go test.
	Rapid rapidcheck.Flags
	// Workers is how many processes may share a long campaign. WorkerPool is nil if this process works alone.
	Workers    int
	WorkerPool *workerpool.Pool
	// Tally is nil until the campaign runs, and if it tests no hop.
	Tally *claims.Tally

	// validWithoutMidRecordFault says that a replay tests something even if no fault strikes while a record is being processed.
	validWithoutMidRecordFault bool
	// unfiredInReplay has a sentence for each fault of Replay that did not strike.
	unfiredInReplay []string
}

// CampaignPart is one half of a campaign. Both begin with runs without faults.
type CampaignPart string

// The parts of a campaign.
const (
	TableOnly CampaignPart = "table" // the fault table
	DrawsOnly CampaignPart = "draws" // the random schedules
)

// Run runs the campaign. A broken property is not an error: see Report.Conclusion. An error is [simulate.ErrKeepsState], or
// means that the test itself has failed, as when a property panics. Run needs t for virtual time, and does not fail it. Do not call it
// concurrently.
func (c Campaign) Run(t *testing.T) (*Report, error) {
	if err := simulate.CanRun(); err != nil {
		return nil, err
	}
	if c.Explores != 0 {
		return c.explore(t)
	}
	c.World.Hop.Outage = c.outage()
	report, err := simulate.WatchOwnFailures(t, func() (*Report, error) { return c.RunOn(simulator(t, c.World)) })
	if hasSeenFailure := report != nil && report.Failure != nil; err != nil && !hasSeenFailure {
		return nil, err
	}
	return report, nil // a later run, which was only to explain the failure, does not take it back
}

// RunOn is [Campaign.Run] with another way to play schedules, such as on real servers.
func (c Campaign) RunOn(runner Runner) (*Report, error) {
	return harness.Value(harness.AnyCode, func() (*Report, error) { return c.runOn(runner) })
}

func (c Campaign) runOn(runner Runner) (*Report, error) {
	if c.Tally == nil && c.Target == "" { // with a target, nothing is known of the other claims
		c.Tally = c.World.NewTally()
	}
	p := c.newPlayer(runner)
	if err := p.world.CheckRisks(); err != nil {
		return nil, err
	}
	builder := c.newReportBuilder(p)
	results := new(stepResults)
	if runner.Exact { // if a simulated run never ends, another goroutine finishes the report
		defer halt.Keep(func(interruption *halt.Error) any {
			return c.finishReport(p, builder, results, interruption)
		})()
	}
	var err error
	if c.Replay != nil {
		results.replay, err = runReplay(p, builder, *c.Replay)
	} else {
		err = c.runSteps(p, builder, results)
	}
	if err != nil && halt.In(err) == nil {
		return nil, err
	}
	return c.finishReport(p, builder, results, halt.In(err)), nil
}

// stepResults has what [Campaign.finishReport] needs from the earlier steps. An interruption can come in any run, so each field is valid
// at all times, also with its zero value.
type stepResults struct {
	replay   replayResult
	baseline baselineRuns
	table    faultTable
}

// runSteps looks for a failure, and makes it small.
func (c Campaign) runSteps(p *schedulePlayer, builder *reportBuilder, results *stepResults) error {
	savedFailure, err := runSavedSchedules(p, builder, c.Saved, c.KeepGoing)
	switch {
	case err != nil:
		return err
	case savedFailure != nil && !c.KeepGoing:
		return reportFailureWithMinDuration(p, builder, savedFailure)
	case savedFailure != nil: // new schedules can only fill the table
		c.Part = TableOnly
		c.EveryFault = false
	}
	builder.progress.stopAfter(c.For)
	table := &results.table
	builder.table = table

	baseline, err := runBaseline(p, builder, c.Seed, c.faultTablePlanner(p, table))
	if err != nil {
		return err
	}
	results.baseline = baseline

	jobs := c.newJobRunner(c.newRandomSchedules(p, baseline))
	found, err := c.fillFaultTable(builder, jobs, table)
	if found == nil && err == nil {
		found, err = c.runRandomSchedules(builder, jobs)
	} else if p.runner.Exact {
		jobs.setPlannedScheduleCount(builder.report, 0, 0)
	}
	c.WorkerPool.Close()
	if err != nil {
		return err
	}
	builder.setFaultTable(table.plan)
	if savedFailure != nil {
		return reportFailureWithMinDuration(p, builder, savedFailure)
	}
	// The likeliest problem of a campaign that keeps going comes before the first failure. A postponed one comes last.
	found = cmp.Or(table.problems.likeliestFinding(), found, table.postponedFinding())
	if found == nil {
		return nil
	}
	return simplifyAndReport(p, builder, *found, results, &shrink.TimeBudget{Limit: c.Rapid.ShrinkTime})
}

// simplifyAndReport chooses the clearest schedule for a finding, shrinks it, and puts the failure into the report.
func simplifyAndReport(p *schedulePlayer, builder *reportBuilder, found finding, results *stepResults, shrinkTimer *shrink.TimeBudget) error {
	baseline := results.baseline
	chosen, err := chooseClearestSchedule(p, builder, found, baseline.histories, &results.table)
	if err != nil {
		return reportFailureDespiteError(p, builder, chosen.failure(p.world), err)
	}
	failure, err := shrinkFinding(p, chosen, baseline.histories, shrinkTimer)
	if err != nil {
		return reportFailureDespiteError(p, builder, failure, err)
	}
	return reportFailureWithMinDuration(p, builder, failure)
}

// finishReport explains the failure, lists what was left out, and concludes. interruption is nil unless the campaign was interrupted.
func (c Campaign) finishReport(p *schedulePlayer, builder *reportBuilder, results *stepResults, interruption *halt.Error) *Report {
	report := builder.report
	table := &results.table
	if interruption != nil {
		builder.setFaultTable(table.plan)
		builder.markInterrupted(interruption, table.postponedFinding())
	}
	report.excuseUnservedRequests()
	if f := report.Failure; f != nil {
		failureExplainer{player: p, baseline: results.baseline.histories, plan: table.plan}.explain(f)
		f.KeptGoing = c.KeepGoing
		f.Others = problemsBesideFailure(f, table, builder.clientSettings, c.Tally, p.allowedFaults())
	} else if p.runner.Doubts != nil {
		report.Doubts = p.runner.Doubts()
	}
	addOmissions(report, p.allowedFaults(), table, c.Tally)
	c.validWithoutMidRecordFault = results.replay.validWithoutMidRecordFault
	c.unfiredInReplay = results.replay.unfired
	report.Conclusion = c.Conclude(report)
	return report
}

// outage returns for how long the user wants outages to last, or 0.
func (c Campaign) outage() time.Duration { return cmp.Or(c.Outage, c.World.Hop.Outage) }
