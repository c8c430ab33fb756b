package sim

import (
	"cmp"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/shrink"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/shard"
	"github.com/hopcheck/hopcheck/sim/support/halt"
	"github.com/hopcheck/hopcheck/sim/support/harness"
)

// Campaign is a series of runs of one world. First each kind of write and commit meets each kind of fault, which fills
// a table. Then come random schedules. It stops at the first broken property, and then shrinks the schedule: it removes
// what is not needed to break the property.
type Campaign struct {
	World World
	// Mutant names the mistake of a program that is wrong on purpose. Schedule files record it.
	Mutant string
	// Target is the name of a property. If it is set, other broken properties are ignored.
	Target string
	// Seed decides which schedules are drawn.
	Seed uint64
	// Schedules is how many to run. Default: all that the table needs, and in a simulation 30 or more random ones.
	Schedules int
	// Progress, if set, is called after every run with the report so far. If it returns false, the campaign ends.
	Progress func(*Report) bool
	// Asked, if set, gets each question of a hop as soon as a run has raised it, until a run fails. The conclusion has them all.
	Asked func(Question)
	// KeepGoing fills the table even after a failure. The report has all Problems. Its Failure is that of a saved
	// schedule, or else the likeliest one of the first problem.
	KeepGoing bool
	// Part is for campaigns that share their work. Default: the whole.
	Part CampaignPart
	// For ends a simulated campaign after so much real time. Without Schedules, it runs until then.
	For time.Duration
	// Outage, if set, replaces [Hop].Outage. It also works for other worlds.
	Outage time.Duration
	// EveryFault replaces the random schedules of a simulation by all single faults, as an [Exploration] has them.
	EveryFault bool
	// Shard is the part to run: some kinds of fault in the table, and a share of Schedules. Default: the whole.
	Shard shard.Shard
	// Saved are played first. In a simulation, [Search] follows for each that holds with another digest than it records.
	Saved []Saved
	// First are tried before the table, but not with For or Shard. If they hold, they change nothing.
	First FailedCells
	// Replay, if set, is played instead of all else.
	Replay *Saved

	log        func(format string, args ...any) // nil: none
	rapid      rapidcheck.Flags                 // of a test
	workers    int
	workerPool *workerpool.Pool // nil: this process works alone
	tally      *claims.Tally    // nil until it runs, and if it tests no hop
	// validWithoutMidRecordFault is as in [replayResult].
	validWithoutMidRecordFault bool
	// explores says that the runs are those of [Explore], which need not show World.Sometimes.
	explores bool
}

// CampaignPart is one half of a campaign. Both begin with runs without faults.
//
// For Hopcheck's commands.
type CampaignPart string

// The parts of a campaign.
const (
	TableOnly CampaignPart = "table"
	DrawsOnly CampaignPart = "draws"
)

// Run runs the campaign. A broken property is not an error: see Report.Conclusion. An error is [ErrKeepsState], or
// means that the test itself has failed, as when a property panics. Run needs t for virtual time, and does not fail it. Do not call it
// concurrently.
func (c Campaign) Run(t *testing.T) (*Report, error) {
	if err := canRun(); err != nil {
		return nil, err
	}
	c.World.hop.outage = c.outage()
	report, err := soundly(t, func() (*Report, error) { return c.RunOn(simulator(t, c.World)) })
	if hasSeenFailure := report != nil && report.Failure != nil; err != nil && !hasSeenFailure {
		return nil, err
	}
	return report, nil // a later run, which was only to explain the failure, does not take it back
}

// RunOn is [Campaign.Run] with another way to play schedules, such as on real servers.
//
// For Hopcheck's commands.
func (c Campaign) RunOn(runner Runner) (*Report, error) {
	return harness.Value(harness.AnyCode, func() (*Report, error) { return c.runOn(runner) })
}

func (c Campaign) runOn(runner Runner) (*Report, error) {
	if c.tally == nil && c.Target == "" { // with a target, nothing is known of the other claims
		c.tally = c.World.tally()
	}
	p := c.newPlayer(runner)
	if err := p.world.checkRisks(); err != nil {
		return nil, err
	}
	rec, results := c.newReportBuilder(p), new(campaignStepResults)
	if runner.Exact { // if a simulated run never ends, another goroutine finishes the report
		defer halt.Keep(func(cut *Interruption) any { return c.finishReport(p, rec, results, cut) })()
	}
	var err error
	if c.Replay != nil {
		results.replay, err = runReplay(p, rec, *c.Replay)
	} else {
		err = c.runSteps(p, rec, results)
	}
	if err != nil && halt.In(err) == nil {
		return nil, err
	}
	return c.finishReport(p, rec, results, halt.In(err)), nil
}

// campaignStepResults has what [Campaign.finish] needs from the earlier steps. An interruption can come in any run, so each field is valid
// at all times, also with its zero value.
type campaignStepResults struct {
	replay   replayResult
	baseline baselineRuns
	table    faultTable
}

// runSteps looks for a failure, and makes it small.
func (c Campaign) runSteps(p *schedulePlayer, rec *reportBuilder, results *campaignStepResults) error {
	savedFailure, err := runSavedSchedules(p, rec, c.Saved, c.KeepGoing)
	switch {
	case err != nil:
		return err
	case savedFailure != nil && !c.KeepGoing:
		return reportFailureWithMinDuration(p, rec, savedFailure)
	case savedFailure != nil: // new schedules can only fill the table
		c.Part, c.EveryFault = TableOnly, false
	}
	rec.progress.stopAfter(c.For)
	table, shrinkTimer := &results.table, &shrink.TimeBudget{Limit: c.rapid.ShrinkTime}

	baseline, err := runBaseline(p, rec, c.Seed, c.faultTablePlanner(p, table))
	if err != nil {
		return err
	}
	results.baseline = baseline

	found, err := c.fillFaultTable(p, rec, baseline, table)
	if found == nil && err == nil {
		found, err = c.runRandomSchedules(p, rec, baseline, shrinkTimer)
	} else {
		c.skipRandomSchedules(p, rec, baseline)
	}
	c.workerPool.Close()
	if err != nil {
		return err
	}
	rec.setFaultTable(table.plan)
	if savedFailure != nil {
		return reportFailureWithMinDuration(p, rec, savedFailure)
	}
	found = cmp.Or(table.problems.likeliestFinding(), found, table.postponedFinding())
	if found == nil {
		return nil
	}

	chosen, err := chooseClearestSchedule(p, rec, *found, baseline.histories, table)
	if err != nil {
		return reportFailureDespiteError(p, rec, chosen.failure(p.world), err)
	}
	failure, err := shrinkFinding(p, chosen, baseline.histories, shrinkTimer)
	if err != nil {
		return reportFailureDespiteError(p, rec, failure, err)
	}
	return reportFailureWithMinDuration(p, rec, failure)
}

// finishReport explains the failure, lists what was left out, and concludes. cut is nil unless the campaign was interrupted.
func (c Campaign) finishReport(p *schedulePlayer, rec *reportBuilder, results *campaignStepResults, cut *Interruption) *Report {
	report, table := rec.report, &results.table
	if cut != nil {
		rec.setFaultTable(table.plan)
		rec.markInterrupted(cut, table.postponedFinding())
	}
	report.excuse()
	if f := report.Failure; f != nil {
		failureExplainer{player: p, baseline: results.baseline.histories, plan: table.plan}.explain(f)
		f.KeptGoing = c.KeepGoing
		f.Others = problemsBesideFailure(f, table, rec.clientSettings, c.tally, p.allowedFaults())
	} else if p.runner.Doubts != nil {
		report.Doubts = p.runner.Doubts()
	}
	addOmissions(report, p.allowedFaults(), table, c.tally)
	c.validWithoutMidRecordFault = results.replay.validWithoutMidRecordFault
	report.Conclusion = c.conclude(report)
	report.Conclusion.Warnings = append(report.Conclusion.Warnings, results.replay.warnings...)
	return report
}

// outage returns for how long the user wants outages to last, or 0.
func (c Campaign) outage() time.Duration { return cmp.Or(c.Outage, c.World.hop.outage) }
