package sim

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/cause"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
)

// explain gives a failure its story. A run that cannot be finished leaves the story shorter, and the verdict as it is.
func (r *hunt) explain(f *Failure) {
	if f == nil || len(f.Broken) == 0 {
		return
	}
	if _, ofHop := props.DeliveryIn(f.Result.History); !ofHop {
		return
	}
	calm := r.withoutFaults(f.Schedule)
	f.Broken = cause.StuckFirst(f.Result.History, f.Broken)
	f.Story = r.agreeWithTable(story.Tell(f.Result.History, f.Broken[0], calm...), f.Schedule)
	r.checkOffer(f)
	if r.runner.Locate != nil && (f.Story != nil || r.runner.Exact) { // a simulation always ends with the run that failed
		r.runner.Locate(f, calm)
		f.Story = r.agreeWithTable(story.Tell(f.Result.History, f.Broken[0], calm...), f.Schedule)
	}
}

// withoutFaults returns runs to compare a run of s with. In a simulation, the first one has the same input.
func (r *hunt) withoutFaults(s schedule.Schedule) (calm []*model.History) {
	if s, differs := calmer(s); differs && r.runner.Exact {
		if res, err := r.play(s); err == nil {
			calm = append(calm, res.History)
		}
	}
	if calm = append(calm, r.calm...); r.runner.Reference != nil {
		calm = append(calm, r.runner.Reference)
	}
	if judge := r.w.hop.referee; judge != nil {
		calm = append(calm, judge.runs...)
	}
	return calm
}
