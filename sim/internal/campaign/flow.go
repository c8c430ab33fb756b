package campaign

import (
	"slices"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// pipelineTable says what each program of a pipeline guarantees, after a campaign that has a table of faults.
func pipelineTable(t *claims.Tally, w scenario.World, r *Report) *cover.Flow {
	broken := breakers(w, r)
	if f := r.Failure; f != nil {
		t.AddFailedRun(f.Result.History)
		if f.Story != nil && props.KindOf(f.Property) == props.KindStuck && f.Story.Hop != "" {
			broken[props.KindStuck.OfHop(f.Story.Hop)] = f.Schedule
		}
	}
	return t.Flow(broken, r.Table.Left > 0 || r.Interrupted != nil)
}

// breakers returns a schedule for each property that some run has broken. A kill is first in the table, and easiest to
// understand.
func breakers(w scenario.World, r *Report) map[string]schedule.Schedule {
	all := make(map[string]schedule.Schedule)
	note := func(property string, s schedule.Schedule) {
		if old, known := all[property]; !known || len(s.Faults) < len(old.Faults) {
			all[property] = s
		}
	}
	if r.Failure != nil {
		for _, b := range props.Judge(r.Failure.Result.History, slices.Concat(w.Properties, w.Measured)) {
			note(b.Property, r.Failure.Schedule)
		}
	}
	for column := range r.Table.Columns {
		for _, row := range r.Table.Rows {
			if c := row.Cells[column]; c.Schedule != nil {
				for _, property := range slices.Concat(c.Broken, c.Unclaimed) {
					note(property, *c.Schedule)
				}
			}
		}
	}
	for property, c := range r.Measured {
		note(property, c.Schedule)
	}
	return all
}
