package campaign

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/everyday"
	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file replaces the schedule that has found a failure by one that convinces more, if that breaks the same property: for example
// a short outage instead of a final error, or a backlog of input instead of any fault. Shrinking follows, and only removes things.

// chooseClearestSchedule replaces the schedule of a finding by one that tells the user more, if that breaks the property too.
//
// A run that cannot be finished only rules out its own schedule, so the finding is valid with an error too. The error is that of
// the last replacement tried, and says that shrinking cannot follow.
func chooseClearestSchedule(
	p *schedulePlayer, builder *reportBuilder, f finding, baseline []*model.History, table *faultTable,
) (_ finding, err error) {
	builder.setFinalFinding(f)
	if !p.runner.Exact {
		if s, ok := scheduleForCommitPastLogEnd(f, baseline, table.plan); ok {
			f, _, err = useScheduleIfFailsTwice(p, f, s)
		}
	}
	if s := f.schedule; s.Midnight > 0 { // the failure may not need the change of the date
		s.Midnight = 0
		f, _, err = useScheduleIfFailsTwice(p, f, s)
	}
	if s, ok := scheduleForLostRecord(f, p.world, builder.tally); ok {
		f, _, err = useScheduleIfFailsTwice(p, f, s)
	}
	f = reproduceWithTransientErrors(p, f, baseline)
	builder.report.addOutages(f.schedule)
	builder.setFinalFinding(f) // an interrupted campaign also needs to know what everyday faults do
	backlogIsWorthRuns := p.runner.Exact || !table.survivedBacklog && p.runner.ShrinkFor > 0
	if backlogIsWorthRuns && canReplaceFaultsWithBacklog(f, p.allowedFaults()) {
		f, err = reproduceWithOnlyBacklog(p, builder.report, f)
	}
	if !p.runner.Exact {
		f.schedule.Faults = faultsThatStruck(f)
	}
	return f, err
}

// faultsThatStruck returns the faults of a finding without those whose event did not come.
func faultsThatStruck(f finding) []schedule.Fault {
	struck := faultplan.Struck(f.result.History)
	missed := func(fault schedule.Fault) bool { return !slices.Contains(struck, fault) }
	return slices.DeleteFunc(slices.Clone(f.schedule.Faults), missed)
}

// useScheduleIfFailsTwice returns f with the schedule s, if that breaks the property twice: one that fails only by luck would not replay.
// Otherwise it returns f as it is.
func useScheduleIfFailsTwice(p *schedulePlayer, f finding, s schedule.Schedule) (_ finding, adopted bool, err error) {
	var res *simulate.Result
	for range 2 {
		res, err = p.play(s)
		if err != nil || !breaksProperty(res, f.property) {
			return f, false, err
		}
	}
	f.schedule = s
	f.result = res
	return f, true, nil
}

// scheduleForCommitPastLogEnd returns the schedule that is aimed at a commit past the end of the log, if that is the cause. In real
// time, another one has met such a commit only by chance, as between two rounds of a run, and its replay would hold.
func scheduleForCommitPastLogEnd(f finding, baseline []*model.History, plan *faultplan.Plan) (schedule.Schedule, bool) {
	if plan == nil || f.schedule.Input == schedule.Lull || failureCauseName(f.result, f.property, baseline) != cause.TooHigh {
		return schedule.Schedule{}, false
	}
	return plan.PastEnd(f.schedule, f.result.History)
}

// scheduleForLostRecord keeps only the fault for a lost record, if several records have shared the run that failed. Shrinking would
// find that too, but by many long runs.
func scheduleForLostRecord(f finding, w scenario.World, tally *claims.Tally) (schedule.Schedule, bool) {
	if len(f.schedule.Faults) < 2 || !f.schedule.Faults[0].At.ForRecord {
		return schedule.Schedule{}, false
	}
	for _, fate := range outcomeForPlan(f.result, w, tally).Records {
		s := f.schedule
		s.Faults = slices.DeleteFunc(slices.Clone(s.Faults), func(f schedule.Fault) bool { return rows.ID(f.At.Record) != fate.ID })
		if fate.Lost && len(s.Faults) == 1 {
			return s, true
		}
	}
	return schedule.Schedule{}, false
}

func canReplaceFaultsWithBacklog(f finding, allowed allowedFaults) bool {
	return len(f.schedule.Faults) > 0 && slices.Contains(allowed.inputShapes(), schedule.Backlog)
}

// reproduceWithOnlyBacklog tries whether a backlog breaks the property without faults. Many faults only let records pile up.
func reproduceWithOnlyBacklog(p *schedulePlayer, report *Report, f finding) (finding, error) {
	s := f.schedule
	s.Faults = nil
	s.Only = nil
	s.Input = schedule.Backlog
	f, adopted, err := useScheduleIfFailsTwice(p, f, s)
	if adopted {
		report.FailedCells = append(report.FailedCells, faultplan.Way{Input: s.Input})
	}
	return f, err
}

// reproduceWithTransientErrors is for a record that is lost after a final error, which no retry can mend. It takes a schedule with
// transient errors instead, which are more common, if that loses a record by the same cause.
func reproduceWithTransientErrors(p *schedulePlayer, f finding, baseline []*model.History) finding {
	isLossOfHop := p.world.IsHop() && props.KindOf(f.property) == props.KindLost
	if !isLossOfHop || !slices.ContainsFunc(faultplan.Struck(f.result.History), schedule.Fault.Rejects) {
		return f
	}
	s, res, mayLose := tryTransientErrors(p, f.schedule, f.result.History)
	f.triedTransientErrors = true
	f.losesOnTransientErrors = mayLose
	causeOf := func(res *simulate.Result) string { // a client retries only transient errors, so these two causes are one mistake
		return strings.Replace(failureCauseName(res, f.property, baseline), cause.GivesUp, cause.GoesOn, 1)
	}
	if breaksProperty(res, f.property) && causeOf(res) == causeOf(f.result) {
		f.schedule = s
		f.result = res
	}
	return f
}

// tryTransientErrors plays the [everyday.Variants] of a loss by final errors, until one loses a record too. It returns that run, or
// nil. mayLose is also true if a run cannot be finished: the failure then stays as it is, without an offer to accept its risk.
func tryTransientErrors(p *schedulePlayer, s schedule.Schedule, h *model.History) (_ schedule.Schedule, _ *simulate.Result, mayLose bool) {
	limits := everyday.ReplacementFaultLimits{OutageDuration: p.world.Hop.Outage, RealClock: p.runner.onRealClock(), Allows: p.allowedFaults().allows}
	for _, variant := range everyday.ReplaceNonRetriableErrors(s, h, limits) {
		res, err := p.play(variant)
		if err != nil {
			return s, nil, true
		}
		if slices.ContainsFunc(res.Broken, func(b props.Broken) bool { return b.Kind() == props.KindLost }) {
			return variant, res, true
		}
	}
	return s, nil, false
}
