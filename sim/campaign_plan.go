package sim

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// faultTablePlanner returns a function that plans the table from a run without faults, or nil if the campaign has no table.
func (c Campaign) faultTablePlanner(p *schedulePlayer, table *faultTable) func(schedule.Schedule, *Result) {
	if c.Part == DrawsOnly {
		return nil
	}
	return func(s schedule.Schedule, res *Result) {
		if table.plan == nil {
			table.plan = c.newPlan(p.allowedFaults(), &table.refusalRecordChooser, serverCanCrash(res))
		}
		table.plan.Learn(s, res.History)
	}
}

// newPlan returns an empty plan with all that is allowed.
func (c Campaign) newPlan(allowed allowedFaults, records *refusalRecordChooser, serverCanCrash bool) *faultplan.Plan {
	w, runner := allowed.world, allowed.runner
	isStrict := c.tally != nil && c.tally.Behaviour.Strict
	knowsShapes := slices.Contains(runner.Inputs, schedule.Bursts)
	o := faultplan.Options{
		Verbs:         allowed.faultKindsForTable(serverCanCrash),
		Changes:       w.Changes,
		Inputs:        allowed.inputShapes(),
		WithoutFaults: slices.DeleteFunc(allowed.inputShapes(), runner.canDetectLossForInput),
		Accepted:      w.acceptsFault,
		RealTime:      !runner.Exact,
		Jumps:         runner.Jumps,
		Long:          c.outage() > 0 || isStrict || slices.Contains(w.hop.requested, Downtime),
		Outage:        c.outage(),
		Records:       func(s schedule.Schedule) faultplan.Records { return records.chooseRecords(*w, s, runner.Exact) },
		Lull:          knowsShapes && !allowed.isAcceptedRisk(schedule.Lull),
		Disk:          runner.Disk,
		Shard:         c.Shard,
		Timing:        w.hop.timing,
		Midnight:      c.tally != nil && !allowed.isAcceptedRisk(midnightRisk) && allowed.whyNoMidnight() == "",
	}
	if w.MaxFaults < usualFaults {
		o.MaxFaults = w.MaxFaults
	}
	for _, name := range w.Procs() {
		if p, _, _ := w.Process(name); !p.Spared {
			o.Procs = append(o.Procs, name)
		}
	}
	return faultplan.New(o)
}

// outcomeForPlan returns what a plan needs to know of a run. tally may be nil.
func outcomeForPlan(res *Result, w World, tally *claims.Tally) faultplan.Outcome {
	h := res.History
	o := faultplan.Outcome{
		History: h, Broken: Verdict(res.Broken), Unclaimed: Verdict(props.Judge(h, w.Measured)),
		Unknown: w.doubtful(h) || valuesNotCompared(w, h),
	}
	if tally != nil {
		o.Records = tally.Behaviour.CachedReview(h).Records
	} else if d := w.hop.referee; d != nil {
		o.Records = d.CachedReview(h).Records
	}
	return o
}

// valuesNotCompared reports whether a hop claims values, and those of a run could not be compared, as after a dead letter.
func valuesNotCompared(w World, h *model.History) bool {
	claimed := slices.ContainsFunc(w.Properties, func(p props.Property) bool { return confirm.OfState(p.Kind()) })
	return claimed && w.hop.referee != nil && !w.hop.referee.CachedReview(h).Compared
}
