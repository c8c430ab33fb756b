package campaign

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// simulatedBaselineRuns is how many runs without faults a simulated campaign starts with. One is not enough, because its random
// input may not cause all kinds of event.
const simulatedBaselineRuns = 3

// baselineRuns is what the runs without faults of a campaign have shown.
type baselineRuns struct {
	firstResult    *simulate.Result // nil if no schedule was left for it
	histories      []*model.History // of the runs that held
	finding        *finding         // nil if all held
	faultPoints    schedule.Alphabet
	serverCanCrash bool // the one in World.Outside
}

// runBaseline runs the world without faults and learns its boundary events. The runs count as schedules, and may break a property
// like any other. onHeld, if set, gets each run that does not.
func runBaseline(p *schedulePlayer, rec *reportBuilder, seed uint64, onHeld func(schedule.Schedule, *simulate.Result)) (baselineRuns, error) {
	runs := uint64(1)
	if p.runner.Exact {
		runs = simulatedBaselineRuns
	}
	var b baselineRuns
	var allEvents model.History
	for i := uint64(0); i < runs && rec.schedulesLeft() > 0; i++ {
		s := p.newSchedule(seed + i)
		res, err := p.play(s)
		if err == nil && i == 0 && p.runner.Exact {
			err = checkNoStateLeaksBetweenRuns(p, s, res)
		}
		if err != nil {
			return baselineRuns{}, err
		}
		b.firstResult = cmp.Or(b.firstResult, res)
		b.serverCanCrash = simulate.ServerCanCrash(res)
		if rec.tally != nil && rec.tally.Baseline == nil { // another process has played the baseline
			rec.tally.Baseline = []*model.History{res.History}
		}
		for _, e := range res.History.Events() {
			allEvents.Append(e)
		}
		rec.report.Events = eventKinds(p.world.Alphabet(&allEvents))
		b.finding = rec.addRunAndNoteFinding(s, res)
		if b.finding != nil {
			return b, nil
		}
		b.histories = append(b.histories, res.History)
		if onHeld != nil {
			onHeld(s, res)
		}
	}
	b.faultPoints = p.world.Alphabet(&allEvents)
	return b, nil
}

// eventKinds returns the kinds of boundary event, each once.
func eventKinds(a schedule.Alphabet) []string {
	var all []string
	for _, seen := range a.Points {
		all = append(all, string(seen.Kind)+" "+seen.Op)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// checkNoStateLeaksBetweenRuns repeats a run without faults. Runs repeat exactly, so if a property breaks only the second time, the
// program has kept something in the process. A real restart would lose it, so failures after a crash would not be
// real.
func checkNoStateLeaksBetweenRuns(p *schedulePlayer, s schedule.Schedule, first *simulate.Result) error {
	if len(first.Broken) > 0 {
		return nil
	}
	res, err := p.play(s)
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
	return fmt.Errorf("world %s: %w (%s)", p.world.Name, simulate.ErrKeepsState, why)
}
