package campaign

import (
	"cmp"
	"fmt"
	"slices"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/shrink"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/harness"
)

// By default, a simulated campaign has at least DefaultSchedules, and at least minRandomSchedules of them are random.
const DefaultSchedules, minRandomSchedules = 100, 30

// maxRapidShrinkRuns limits rapid's own shrinking. Package shrink does the rest.
const maxRapidShrinkRuns = 60

// runRandomSchedules plays the schedules that follow the table, until one breaks a property.
func (c Campaign) runRandomSchedules(p *schedulePlayer, rec *reportBuilder, baseline baselineRuns, shrinkTimer *shrink.TimeBudget) (*finding, error) {
	if p.runner.Exact && c.RunsInBatches() {
		b := c.newBatchRunner(p, baseline)
		return b.runAll(rec, b.countSchedules(rec, c.countRandomSchedules(p, rec, baseline)), shrinkTimer)
	}
	random := newRandomSchedules(p, baseline)
	switch n := c.countRandomSchedules(p, rec, baseline); {
	case n <= 0:
		return nil, nil
	case p.runner.Exact:
		return random.runWithRapid(rec, c.Seed, n, shrinkTimer)
	}
	return random.runWithoutRapid(rec, c.Shard.Seed(c.Seed, 0))
}

// skipRandomSchedules shows in the report of a long campaign that no schedules follow the table.
func (c Campaign) skipRandomSchedules(p *schedulePlayer, rec *reportBuilder, baseline baselineRuns) {
	if p.runner.Exact && c.RunsInBatches() {
		c.newBatchRunner(p, baseline).setPlannedScheduleCount(rec.report, 0)
	}
}

// countRandomSchedules returns how many random schedules the campaign would run now.
func (c Campaign) countRandomSchedules(p *schedulePlayer, rec *reportBuilder, baseline baselineRuns) int {
	switch {
	case c.Part == TableOnly || len(p.allowedFaults().randomScheduleOptions(baseline.serverCanCrash).Verbs) == 0:
		return 0
	case c.Schedules > 0 || c.For > 0:
		return rec.schedulesLeft()
	case p.runner.Exact:
		return min(rec.schedulesLeft(), max(minRandomSchedules, DefaultSchedules-rec.report.Schedules))
	}
	return 0
}

// randomSchedules draws and plays schedules with faults at the events of the runs without faults.
type randomSchedules struct {
	player         *schedulePlayer
	faultPoints    schedule.Alphabet
	serverCanCrash bool
}

func newRandomSchedules(p *schedulePlayer, baseline baselineRuns) randomSchedules {
	return randomSchedules{player: p, faultPoints: baseline.faultPoints, serverCanCrash: baseline.serverCanCrash}
}

func (r randomSchedules) draw(c schedule.Chooser) schedule.Schedule {
	allowed := r.player.allowedFaults()
	s := r.player.newSchedule(uint64(c.Intn("seed", 1<<20)))
	o := allowed.randomScheduleOptions(r.serverCanCrash)
	o = schedule.DrawSwarm(c, o).Narrow(o)
	s.Faults = slices.DeleteFunc(schedule.Draw(c, r.faultPoints, o), allowed.world.AcceptsFault)
	for i := range s.Faults {
		s.Faults[i].Action.For = allowed.limitFaultDuration(s.Faults[i].Action.For)
	}
	inputs := slices.DeleteFunc(allowed.inputShapes(), func(input string) bool {
		return slices.Contains(schedule.Situations(), input) || input == schedule.PartialBatch
	})
	if len(inputs) > 0 {
		s.Input = append([]string{""}, inputs...)[c.Intn("input", len(inputs)+1)]
	}
	return s
}

// runWithRapid lets rapid draw up to n schedules, and shrink the first one that fails.
func (r randomSchedules) runWithRapid(rec *reportBuilder, seed uint64, n int, shrinkTimer *shrink.TimeBudget) (found *finding, err error) {
	shrinkRuns := 0
	before := rec.report.Schedules
	rapidcheck.Run(seed, n, func(rt *rapid.T) {
		shrunkEnough := found != nil && (shrinkRuns >= maxRapidShrinkRuns || shrinkTimer.Expired())
		if err != nil || rec.report.Stopped || shrunkEnough {
			return
		}
		s := r.draw(rapidcheck.Chooser{T: rt})
		var res *simulate.Result
		res, err = r.player.play(s)
		if err != nil {
			return
		}
		if found == nil {
			found = rec.addRunAndNoteFinding(s, res)
		} else {
			shrinkRuns++
		}
		if found == nil || !breaksProperty(res, found.property) {
			return
		}
		if len(s.Faults) <= len(found.schedule.Faults) {
			s.Input = cmp.Or(res.Input, s.Input)
			found.schedule = s
		}
		rt.Fatalf("%s", found.property) // only here: rapid tells failures apart by their line
	})
	if judged := rec.report.Schedules - before; judged < n && found == nil && err == nil && !rec.report.Stopped {
		err = harness.Failed("rapid", fmt.Errorf("it has drawn only %d of %d schedules", judged, n))
	}
	return found, err
}

// runWithoutRapid uses all schedules that are left, or fewer if one fails. Rapid would need runs that repeat.
func (r randomSchedules) runWithoutRapid(rec *reportBuilder, seed uint64) (*finding, error) {
	p := r.player
	chooser := schedule.Seeded(seed)
	var pending []*faultplan.Trial
	for rec.schedulesLeft() > 0 {
		for len(pending) < min(rec.schedulesLeft(), p.maxConcurrentRuns()) {
			s := r.draw(chooser)
			if p.runner.Draw != nil {
				faults, err := p.runner.Draw(s.Seed, r.faultPoints)
				if err != nil {
					return nil, err
				}
				s.Faults = slices.DeleteFunc(faults, p.world.AcceptsFault)
			}
			pending = append(pending, &faultplan.Trial{Schedule: s})
		}
		ended, stillPending, err := p.playTrials(pending)
		if err != nil {
			return nil, err
		}
		pending = stillPending
		for _, played := range ended {
			found := rec.addRunAndNoteFinding(played.trial.Schedule, played.result)
			if found != nil {
				return found, nil
			}
		}
	}
	return nil, nil
}
