package sim

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// scouts is how many runs without faults a campaign starts with. One is not enough, because its random input may
// not cause all kinds of event.
const scouts = 3

// scout runs the world without faults and learns its boundary events. The runs
// count as schedules, and may break a property like any other.
func (r *hunt) scout() error {
	var all model.History
	for i := range uint64(scouts) {
		if r.room() <= 0 || i > 0 && !r.runner.Exact {
			break
		}
		s := r.schedule(r.Seed+i, nil)
		res, err := r.play(s)
		if err == nil && i == 0 && r.runner.Exact {
			err = r.startsTwice(s, res)
		}
		if err != nil {
			return err
		}
		if r.crashes = res.crashes; r.tally != nil && r.tally.calm == nil { // another process has found the reference
			r.tally.calm = []*model.History{res.History}
		}
		if i == 0 && r.crew != nil {
			r.origin = res.History.Digest() + fmt.Sprint(r.options(), r.inputs())
			for _, p := range r.w.Properties {
				r.origin += " " + p.Name
			}
		}
		if i == 0 && r.EveryFault {
			r.singles = r.ownSingles(res)
		}
		for _, e := range res.History.Events() {
			all.Append(e)
		}
		r.report.Events = kinds(r.w.Alphabet(&all))
		if r.judge(res, s) {
			r.diagnose(res, s, nil)
			return nil
		}
		r.calm = append(r.calm, res.History)
		if r.Part != DrawsOnly {
			if r.plan == nil {
				r.plan = r.newPlan()
			}
			r.plan.Learn(s, res.History)
		}
	}
	r.alphabet = r.w.Alphabet(&all)
	return nil
}

// kinds returns the kinds of boundary event, each once.
func kinds(a schedule.Alphabet) []string {
	var all []string
	for _, seen := range a.Points {
		all = append(all, string(seen.Kind)+" "+seen.Op)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// startsTwice repeats a run without faults. Runs repeat exactly, so if a property breaks only the second time, the
// program has kept something in the process. A real restart would lose it, so failures after a crash would not be
// real.
func (r *hunt) startsTwice(s schedule.Schedule, first *Result) error {
	if len(first.Broken) > 0 {
		return nil
	}
	res, err := r.play(s)
	if err != nil || len(res.Broken) == 0 {
		return err
	}
	why := res.Broken[0].Witness
	for i := range res.History.Events() {
		if e := &res.History.Events()[i]; e.Kind == model.Exit && e.Err != "" {
			why = e.Proc + ": " + e.Err
			break
		}
	}
	return fmt.Errorf("world %s: %w (%s)", r.w.Name, ErrKeepsState, why)
}

// ErrKeepsState means that a program worked in a first run without faults, and broke a property when the same run
// was repeated. [Campaign.Run] returns it, and tests fail with it.
var ErrKeepsState = errors.New("a program cannot start twice in one process, since a package " +
	"variable or a file keeps something: make that anew in Run")
