package campaign

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file fills the fault table: it plays the trials that the plan asks for, and tells the plan what each has shown.
// A trial is a schedule for one or more cells. The table ends at the first failure, unless that is postponed or the campaign keeps going.

// faultTable is the plan of a campaign's table, with what its runs have shown so far.
type faultTable struct {
	plan *faultplan.Plan // nil: there is no table
	// refusalRecordChooser picks the records whose writes each get an error of their own.
	refusalRecordChooser refusalRecordChooser
	problems             problemList // empty without Campaign.KeepGoing
	// weakAcksLoss is the first loss by acks=1 or acks=0, and inputFailures are those with a [knownCause]: see [isPostponed].
	weakAcksLoss  *finding
	inputFailures []*finding
	// survivedWeakAcksLostWrite says that the broker has lost a write with such acks in some run, but that no input record was lost.
	survivedWeakAcksLostWrite bool
	survivedBacklog           bool // in a run without faults
}

// postponedFinding returns the finding that counts if there is no other, or nil.
func (t *faultTable) postponedFinding() *finding {
	return cmp.Or(t.weakAcksLoss, cmp.Or(t.inputFailures...))
}

func (t *faultTable) hasFailedWith(input string) bool {
	return slices.ContainsFunc(t.inputFailures, func(f *finding) bool { return f.schedule.Input == input })
}

// separatePlan returns a second plan for the same baseline: see [faultTableFiller.retryFailedCells].
func (c Campaign) separatePlan(p *schedulePlayer, baseline baselineRuns) *faultplan.Plan {
	plan := c.newPlan(p.allowedFaults(), new(refusalRecordChooser), baseline.serverCanCrash)
	for i, h := range baseline.histories {
		plan.Learn(p.newSchedule(c.Seed+uint64(i)), h)
	}
	return plan
}

// fillFaultTable runs the schedules of the table. It returns the campaign's first finding, which may be that of the baseline, or nil.
func (c Campaign) fillFaultTable(builder *reportBuilder, jobs *jobRunner, table *faultTable) (*finding, error) {
	p, baseline := jobs.player, jobs.random.baseline
	filler := &faultTableFiller{
		player: p, reportBuilder: builder, table: table, jobs: jobs,
		baseline: baseline.histories, keepGoing: c.KeepGoing, finding: baseline.finding,
	}
	if f := baseline.finding; f != nil {
		filler.addProblems(p.newSchedule(f.schedule.Seed), f.result, nil)
	}
	if table.plan == nil {
		return filler.finding, nil
	}
	if c.triesFailedCellsFirst() {
		cellsOfLastFailure := c.First
		if err := filler.retryFailedCells(cellsOfLastFailure, c.separatePlan(p, baseline)); err != nil {
			return nil, err
		}
	}
	// If a simulation has too few schedules for its table, a fifth of them is random: the table has only a few inputs, and some
	// mistakes show only with others.
	const oneRandomIn = 5
	reservedForRandom := 0
	if p.runner.Exact && c.countRandomSchedules(builder, jobs.random) > 0 {
		reservedForRandom = c.Shard.Share(c.Schedules) / oneRandomIn
	}
	if err := filler.runPlan(reservedForRandom); err != nil {
		return nil, err
	}
	if filler.finding == nil && builder.report.Schedules > builder.maxSchedules {
		p.logProgressMessage("the test has made more runs than its limit, because each write needs a kill and a refusal")
	}
	err := filler.retryLossWithServerError()
	return filler.finding, err
}

// faultTableFiller plays the trials of a plan, and enters their results into the table and the report.
type faultTableFiller struct {
	player        *schedulePlayer
	reportBuilder *reportBuilder
	table         *faultTable
	jobs          *jobRunner // its search learns from each run
	baseline      []*model.History
	keepGoing     bool
	finding       *finding // nil until a run fails
}

func (f *faultTableFiller) runPlan(reservedForRandom int) error {
	var pending []*faultplan.Trial
	for f.shouldContinue(reservedForRandom) {
		f.beginLongFaults()
		next := f.table.plan.Next(pending, min(f.reportBuilder.schedulesLeft(), f.countOffered()))
		ahead := f.resultOfWorker(next)
		if ahead.Report != nil && ahead.Outcome != nil {
			f.addHeldTrial(next[0], ahead)
			continue
		}
		ended, stillPending, err := f.player.playTrials(next)
		if err != nil {
			return err
		}
		pending = stillPending
		for _, played := range ended {
			if f.addTrialResult(played); len(played.result.Broken) == 0 && ahead.Broken != "" {
				return ahead.errKeepsState()
			}
		}
	}
	return nil
}

// countOffered returns how many trials the runner gets to choose from. Until the core has run, others only fill idle workers: the runner
// would start them before the next trials of the core, which catch more.
func (f *faultTableFiller) countOffered() int {
	n, workers := f.player.maxConcurrentRuns(), f.player.runner.Workers
	if n == 1 || workers == nil {
		return n
	}
	if core := f.table.plan.CoreLeft(); core > 0 {
		return min(n, max(core, workers()))
	}
	return n
}

// resultOfWorker offers the trials that are likely to come soon, and returns the result of the next one, or the zero value.
func (f *faultTableFiller) resultOfWorker(next []*faultplan.Trial) jobResult {
	const trialsPerProcess = 3
	workers := f.jobs.countWorkers()
	if workers == 0 || len(next) != 1 {
		return jobResult{}
	}
	jobOf := func(t *faultplan.Trial) job { return job{Schedules: []schedule.Schedule{t.Schedule}, IsTrial: true} }
	for _, t := range f.table.plan.Upcoming(trialsPerProcess * (1 + workers)) {
		f.jobs.offer(jobOf(t), f.reportBuilder.report)
	}
	return f.jobs.resultOf(jobOf(next[0]))
}

// shouldContinue reports whether the table gets another run. It may use the schedules that are reserved for random ones only if it
// can then be completed.
func (f *faultTableFiller) shouldContinue(reservedForRandom int) bool {
	needed := f.table.plan.Left()
	left := f.reportBuilder.schedulesLeft()
	switch {
	case needed == 0 || left <= 0:
		return false
	case f.finding != nil:
		return f.keepGoing
	}
	return needed <= left || left > reservedForRandom || f.reportBuilder.coreLeft() > 0
}

// beginLongFaults lets the faults that last minutes on the real clock begin, if the table has no others left.
func (f *faultTableFiller) beginLongFaults() {
	workers := 1
	if f.player.runner.Workers != nil {
		workers = f.player.runner.Workers()
	}
	runs, takes := f.table.plan.BeginLong(workers)
	if runs > 0 {
		f.player.logProgressMessage(fmt.Sprintf("the long faults begin: %s, %d at once. Expect about %s on the real clock",
			fit.Count(runs, "run"), min(runs, workers), fit.Count(int(math.Ceil(takes.Minutes())), "minute")))
	}
}

// addTrialResult puts a run into the table and the report.
func (f *faultTableFiller) addTrialResult(played playedTrial) {
	s, res := played.trial.Schedule, played.result
	cells := f.enter(played.trial, outcomeForPlan(res, f.player.world, f.reportBuilder.tally))
	f.countRunAndNoteFinding(s, res)
	f.addProblems(s, res, cells)
	f.jobs.random.learn(f.jobs.random.parentOf(s, res))
}

// addHeldTrial is addTrialResult for one that was run as a job.
func (f *faultTableFiller) addHeldTrial(t *faultplan.Trial, result jobResult) {
	h := result.Outcome.History
	f.enter(t, *result.Outcome)
	if f.finding == nil && weakAcks(h) != "" {
		f.table.survivedWeakAcksLostWrite = true
	}
	f.reportBuilder.clientSettings.See(h)
	f.jobs.addJob(f.reportBuilder, result)
}

// enter tells the plan what a trial has shown, and returns the cells for which it counts.
func (f *faultTableFiller) enter(t *faultplan.Trial, o faultplan.Outcome) []faultplan.Cell {
	plan, report := f.table.plan, f.reportBuilder.report
	cells := plan.Done(t, o)
	if len(o.Broken) > 0 {
		report.FailedCells = append(report.FailedCells, t.Way())
	} else if len(t.Schedule.Faults) == 0 && t.Schedule.Input == schedule.Backlog {
		f.table.survivedBacklog = true
	}
	report.Planned = report.Schedules + 1 + plan.Left() // this run is not counted yet
	if c := f.jobs.campaign; f.player.runner.Exact {
		report.Expected = cmp.Or(c.Shard.Share(c.Schedules), report.Planned+c.usualRandomSchedules(report.Planned))
	} else { // for Progress. A simulation would spend too much of its time here
		report.Table, report.Queued = plan.Table(), plan.Queued()
	}
	return cells
}

// countRunAndNoteFinding adds a run to the report. Its failure becomes the finding of the table, or a postponed one.
func (f *faultTableFiller) countRunAndNoteFinding(s schedule.Schedule, res *simulate.Result) {
	table := f.table
	builder := f.reportBuilder
	report := builder.report
	leaderLostWrite := weakAcks(res.History) != ""
	cause := knownCause(s, res.History)
	switch {
	case f.finding != nil: // the first finding stays
		builder.addRun(s, res)
	case cause != "" && breaksProperty(res, builder.targetProperty):
		builder.addRun(s, res)
		if !table.hasFailedWith(s.Input) {
			table.inputFailures = append(table.inputFailures, newFinding(s, res, builder.targetProperty, report.Schedules))
			f.player.logProgressMessage("the test will fail. " + cause + " It goes on, to find other problems")
		}
	case leaderLostWrite && breaksProperty(res, builder.targetProperty):
		builder.addRun(s, res)
		if table.weakAcksLoss == nil {
			table.weakAcksLoss = newFinding(s, res, builder.targetProperty, report.Schedules)
			f.player.logProgressMessage("the test will fail: " + describeWeakAcksLoss(res) + " It goes on, to find other problems")
		}
	default:
		table.survivedWeakAcksLostWrite = table.survivedWeakAcksLostWrite || leaderLostWrite
		f.finding = builder.addRunAndNoteFinding(s, res)
	}
}

// addProblems notes the problems that the last counted run shows, if the campaign keeps going.
func (f *faultTableFiller) addProblems(s schedule.Schedule, res *simulate.Result, cells []faultplan.Cell) {
	report := f.reportBuilder.report
	broken := violationsOf(res, f.reportBuilder.targetProperty)
	if !f.keepGoing || len(broken) == 0 {
		return
	}
	problems := &f.table.problems
	explain := problems.violationExplainer(failureExplainer{player: f.player, baseline: f.baseline, plan: f.table.plan}, s, res)
	report.Problems = problems.add(problemOccurrencesIn(s, res, broken, explain), report.Schedules, cells)
}

// retryLossWithServerError tries whether a loss at shutdown also happens after a server's error, and then takes that run. SIGTERM
// cancels the context of a write, so it is often the first fault to catch a program that ignores errors. A cure for
// shutdowns would leave that mistake in.
func (f *faultTableFiller) retryLossWithServerError() error {
	const maxRuns = 60
	if f.finding == nil || !f.player.runner.Exact || f.keepGoing {
		return nil
	}
	property := f.finding.property
	if !faultplan.ShutsDown(f.finding.schedule) || failureCauseName(f.finding.result, property, f.baseline) != cause.NoFlush {
		return nil
	}
	for runs := 0; runs < maxRuns && f.reportBuilder.schedulesLeft() > 0 && faultplan.ShutsDown(f.finding.schedule); runs++ {
		next := f.table.plan.NextRefusal()
		if next == nil {
			return nil
		}
		ended, _, err := f.player.playTrials(next)
		if err != nil {
			return err
		}
		for _, played := range ended {
			f.addTrialResult(played)
			res := played.result
			exits := slices.ContainsFunc(res.History.Events(), func(e model.Event) bool { return e.Kind == model.Exit && e.Err != "" })
			name := failureCauseName(res, property, f.baseline)
			mishandlesError := name == cause.GoesOn || name == cause.GivesUp
			if mishandlesError && !exits { // an exit is a shutdown too
				f.finding = newFinding(played.trial.Schedule, res, property, f.reportBuilder.report.Schedules)
				f.reportBuilder.setFinding(*f.finding)
			}
		}
	}
	return nil
}
