package sim

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// untried returns all that the campaign of a hop could have had, and that is not in its plan. It asks the tables of faults and
// inputs, so a new row there cannot be left out in silence.
func (r *hunt) untried() (all []cover.Untried) {
	if r.plan == nil || r.tally == nil {
		return nil
	}
	add := func(why string, planned []string, names ...string) {
		for _, name := range names {
			if !slices.Contains(planned, name) && !slices.Contains(r.w.Without, name) {
				all = append(all, cover.Untried{What: name, Why: why})
			}
		}
	}
	with, records := cmp.Or(r.runner.With, withField.inGo), r.tally.d.Request == ""
	if records {
		add(with, r.tally.d.With, input.Kinds()...)
		add(with, r.plan.Changes, schedule.AddsPartition)
	}
	for _, verb := range faultplan.OnRequest() {
		if verb != Downtime && (verb != Wipe || r.runner.Disk) { // a downtime is left out, like the other long faults
			add(cmp.Or(r.runner.Omits[verb], with), r.plan.Verbs, verb)
		}
	}
	for _, name := range schedule.Situations() {
		if slices.Contains(r.plan.WithoutFaults, name) {
			add(r.runner.Omits[name], nil, name)
		} else if records || name != schedule.Gaps {
			add(r.runner.Omits[name], r.plan.Inputs, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r.runner.Omits)) {
		add(r.runner.Omits[name], slices.Concat(schedule.Situations(), schedule.VerbNames()), name)
	}
	if why := r.plan.UntriedAtStart(); why != "" {
		add(why, nil, atStart)
	}
	return slices.Concat(all, r.untriedRecords(), r.unfilledQueue())
}
