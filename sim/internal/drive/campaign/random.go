package campaign

import (
	"cmp"
	"math"
	"slices"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/decide/growth"
	"github.com/hopcheck/hopcheck/sim/internal/decide/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/decide/shard"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file plays the random schedules that follow the table. Most extend an earlier run by a fault: see package growth. The others are
// fresh: they have another input, and several faults at the events of the runs without faults. The library rapid draws all choices.

// By default, a simulated campaign has at least DefaultSchedules, and at least minRandomSchedules of them are random.
const DefaultSchedules, minRandomSchedules = 100, 30

// freshOneIn says which part of the random schedules is fresh.
const freshOneIn = 5

// runRandomSchedules plays the schedules that follow the table, until one breaks a property.
func (c Campaign) runRandomSchedules(builder *reportBuilder, jobs *jobRunner) (*finding, error) {
	n := c.countRandomSchedules(builder, jobs.random)
	if n < math.MaxInt/2 {
		builder.report.Expected = builder.report.Schedules + n
	}
	if jobs.player.runner.Exact {
		return jobs.runBatches(builder, n)
	}
	return jobs.random.run(builder, n)
}

// hasRandomSchedules reports whether any may follow the table.
func (c Campaign) hasRandomSchedules(p *schedulePlayer) bool {
	return c.Part != TableOnly && (p.runner.Exact || c.Schedules > 0 || c.For > 0)
}

// countRandomSchedules returns how many random schedules the campaign would run now. By default that grows with the table,
// because a program with more kinds of request has more ways to fail.
func (c Campaign) countRandomSchedules(builder *reportBuilder, random *randomSchedules) int {
	switch {
	case !c.hasRandomSchedules(random.player) || len(random.faultOptions().Verbs) == 0:
		return 0
	case c.Schedules > 0 || c.For > 0:
		return builder.schedulesLeft()
	default:
		return min(builder.schedulesLeft(), c.usualRandomSchedules(builder.report.Schedules))
	}
}

// usualRandomSchedules returns how many follow a table with so many runs, if the campaign has no limit.
func (c Campaign) usualRandomSchedules(table int) int {
	return max(minRandomSchedules+table, cmp.Or(c.Shard.Share(c.AtLeast), DefaultSchedules)-table)
}

// randomSchedules draws schedules, and learns from runs.
type randomSchedules struct {
	player   *schedulePlayer
	baseline baselineRuns
	search   *growth.Search // nil: all schedules are fresh
	seed     uint64
	shard    shard.Shard
	drawn    int
}

// newRandomSchedules begins with the runs without faults as parents.
func (c Campaign) newRandomSchedules(p *schedulePlayer, baseline baselineRuns) *randomSchedules {
	r := &randomSchedules{player: p, baseline: baseline, seed: c.Seed, shard: c.Shard}
	if len(baseline.histories) == 0 || !c.hasRandomSchedules(p) || c.enumerates() || p.runner.Draw != nil {
		return r
	}
	allowed := p.allowedFaults()
	o := c.planOptions(allowed, baseline.serverCanCrash)
	r.search = growth.New(growth.Options{Options: o, Reader: faultplan.NewReader(o, baseline.histories[0]), Limit: allowed.limitFaultDuration})
	for i, res := range baseline.results {
		r.learn(r.parentOf(p.newSchedule(c.Seed+uint64(i)), res))
	}
	return r
}

// parentOf returns what the search needs of a run, or nil.
func (r *randomSchedules) parentOf(s schedule.Schedule, res *simulate.Result) *growth.Parent {
	if r.search == nil || len(res.Broken) > 0 {
		return nil
	}
	return r.search.Read(s, res.History, res.Sights)
}

func (r *randomSchedules) learn(parents ...*growth.Parent) {
	for _, p := range parents {
		if p != nil {
			r.search.Learn(p)
		}
	}
}

// next returns the next schedule. It depends only on the seed, and on the runs that were learnt.
func (r *randomSchedules) next() (schedule.Schedule, error) {
	seed, mayGrow := r.shard.Seed(r.seed, r.drawn), r.search != nil && r.drawn%freshOneIn != 0
	r.drawn++
	s := rapidcheck.Example(rapid.Custom(func(t *rapid.T) schedule.Schedule {
		c := rapidcheck.Chooser{T: t}
		c.Intn("any", 1) // rapid refuses a generator that draws nothing, as for an aimed schedule
		if mayGrow {
			if grown, ok := r.search.Next(c); ok {
				return grown
			}
		}
		return r.fresh(c)
	}), int(seed))
	if draw := r.player.runner.Draw; draw != nil {
		faults, err := draw(s.Seed, r.baseline.faultPoints)
		s.Faults = slices.DeleteFunc(faults, r.player.world.AcceptsFault)
		return s, err
	}
	return s, nil
}

func (r *randomSchedules) faultOptions() schedule.Options {
	return r.player.allowedFaults().randomScheduleOptions(r.baseline.serverCanCrash)
}

// fresh returns a schedule with a random seed, random faults and a random shape of input.
func (r *randomSchedules) fresh(c schedule.Chooser) schedule.Schedule {
	allowed := r.player.allowedFaults()
	const seeds = 1 << 20
	s := r.player.newSchedule(uint64(c.Intn("seed", seeds)))
	o := r.faultOptions()
	o = schedule.DrawSwarm(c, o).Narrow(o) // swarm testing: each schedule may use only some of the options
	s.Faults = slices.DeleteFunc(schedule.Draw(c, r.baseline.faultPoints, o), allowed.world.AcceptsFault)
	for i := range s.Faults {
		s.Faults[i].Action.For = allowed.limitFaultDuration(s.Faults[i].Action.For)
	}
	inputs := slices.DeleteFunc(allowed.inputShapes(), func(input string) bool { return !growth.IsUsual(input) })
	if len(inputs) > 0 {
		s.Input = append([]string{""}, inputs...)[c.Intn("input", len(inputs)+1)]
	}
	return s
}

// run plays up to n schedules, until one fails. Each is chosen as late as possible, when most runs are known.
func (r *randomSchedules) run(builder *reportBuilder, n int) (*finding, error) {
	var pending []*faultplan.Trial
	for n > 0 && builder.schedulesLeft() > 0 {
		for len(pending) < min(n, r.player.maxConcurrentRuns()) {
			s, err := r.next()
			if err != nil {
				return nil, err
			}
			pending = append(pending, &faultplan.Trial{Schedule: s})
		}
		ended, stillPending, err := r.player.playTrials(pending)
		if err != nil {
			return nil, err
		}
		pending, n = stillPending, n-len(ended)
		for _, played := range ended {
			if found := builder.addRunAndNoteFinding(played.trial.Schedule, played.result); found != nil {
				return found, nil
			}
			r.learn(r.parentOf(played.trial.Schedule, played.result))
		}
	}
	return nil, nil
}
