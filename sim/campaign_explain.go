package sim

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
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
	if f.Story = story.Tell(f.Result.History, f.Broken[0], calm...); f.Story != nil && r.runner.Locate != nil {
		r.runner.Locate(f, calm)
		f.Story = story.Tell(f.Result.History, f.Broken[0], calm...)
	}
}

// withoutFaults returns runs to compare a run of s with. In a simulation, the first one has the same input.
func (r *hunt) withoutFaults(s schedule.Schedule) (calm []*model.History) {
	if r.runner.Exact && (len(s.Faults) > 0 || s.Input != "") {
		if len(s.Faults) == 0 {
			s.Input = ""
		}
		s.Faults, s.Digest = nil, ""
		if res, err := r.play(s); err == nil {
			calm = append(calm, res.History)
		}
	}
	if calm = append(calm, r.calm...); r.runner.Reference != nil {
		calm = append(calm, r.runner.Reference)
	}
	return calm
}
