package sim

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/cause"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
)

// errorRuns is how many runs errorAlone gets at most.
const errorRuns = 60

// errorAlone tries whether a loss at shutdown also happens after a server's error, and then reports that run. SIGTERM
// cancels the context of a write, so it is often the first fault to catch a program that ignores errors. A cure for
// shutdowns would leave that mistake in.
func (r *hunt) errorAlone() {
	if r.found == nil || !r.runner.Exact || r.KeepGoing || !faultplan.ShutsDown(r.best) || r.causeName(r.shown) != cause.NoFlush {
		return
	}
	for left := errorRuns; left > 0 && r.room() > 0 && faultplan.ShutsDown(r.best); left-- {
		next := r.plan.NextRefusal()
		if next == nil {
			return
		}
		r.playSome(next, func(t *faultplan.Trial, res *Result) {
			r.enter(t, res)
			exits := slices.ContainsFunc(res.History.Events(), func(e model.Event) bool { return e.Kind == model.Exit && e.Err != "" })
			if name := r.causeName(res); !exits && (name == cause.GoesOn || name == cause.GivesUp) { // an exit is a shutdown too
				r.fail(res, t.Schedule, r.report.Schedules)
			}
		})
	}
}
