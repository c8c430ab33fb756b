package sim

import (
	"slices"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// By default, a simulated campaign has at least usualSchedules, and at least leastDraws of them are random.
const usualSchedules, leastDraws = 100, 30

// draws returns how many random schedules are still to run.
func (r *hunt) draws() int {
	switch {
	case r.found != nil || r.Part == TableOnly || len(r.options().Verbs) == 0:
		return 0
	case r.Schedules > 0 || r.For > 0:
		return r.room()
	case r.runner.Exact:
		return min(r.room(), max(leastDraws, usualSchedules-r.report.Schedules))
	}
	return 0
}

// drawInexact runs random schedules without rapid, which needs runs that repeat.
func (r *hunt) drawInexact() {
	c := schedule.Seeded(r.Shard.Seed(r.Seed, 0))
	var pending []*faultplan.Trial
	for r.draws() > 0 {
		for len(pending) < min(r.draws(), max(r.runner.AtOnce, 1)) {
			s := r.drawOne(c)
			if r.runner.Draw != nil {
				faults, err := r.runner.Draw(s.Seed, r.alphabet)
				if s.Faults, r.err = slices.DeleteFunc(faults, r.w.acceptsFault), err; err != nil {
					return
				}
			}
			pending = append(pending, &faultplan.Trial{Schedule: s})
		}
		pending = r.playSome(pending, func(t *faultplan.Trial, res *Result) {
			if r.found == nil {
				r.judge(res, t.Schedule)
			}
		})
	}
}

// draw lets rapid draw and shrink schedules.
func (r *hunt) draw(seed uint64, n int) {
	rapidcheck.Run(seed, n, func(rt *rapid.T) {
		shrunkEnough := r.found != nil && (r.noShrinking || r.shrinks >= rapidShrinks || r.shrinkTimeIsOver())
		if r.err != nil || r.report.Stopped || shrunkEnough {
			return
		}
		s := r.drawOne(rapidcheck.Chooser{T: rt})
		res, err := r.play(s)
		if err != nil {
			r.err = err
			return
		}
		if r.judge(res, s) {
			rt.Fatalf("%s", r.property)
		}
	})
}

func (r *hunt) drawOne(c schedule.Chooser) schedule.Schedule {
	seed := uint64(c.Intn("seed", 1<<20))
	o := r.options()
	o = schedule.DrawSwarm(c, o).Narrow(o)
	s := r.schedule(seed, slices.DeleteFunc(schedule.Draw(c, r.alphabet, o), r.w.acceptsFault))
	for i := range s.Faults {
		s.Faults[i].Action.For = r.drawnTime(s.Faults[i].Action.For)
	}
	inputs := slices.DeleteFunc(r.inputs(), func(input string) bool { return slices.Contains(schedule.Situations(), input) })
	if len(inputs) > 0 {
		s.Input = append([]string{""}, inputs...)[c.Intn("input", len(inputs)+1)]
	}
	return s
}
