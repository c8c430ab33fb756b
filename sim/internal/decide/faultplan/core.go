package faultplan

import (
	"slices"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The core of a plan gives each kind of write a kill and a refusal. Most mistakes need no more than that. It runs first, and no limit
// of a campaign cuts it short.

// isCore reports whether a recipe belongs to the core, if it is aimed at a row in the run of a trial. s is the request.
func (p *Plan) isCore(r *recipe, from *Trial, at *row, turn int, s *step) bool {
	onlySetsUp := !s.isForInput() && s.situation.Has(atStart)
	switch {
	case r.faults == refusedAgain: // frameworks drop a record after their last retry
		return at.class == writes && from.depth == 1 && from.isCore()
	case from.depth+turn+at.planned[turn] > 0 || at.class == reads || onlySetsUp:
		return false
	}
	return r.core || r.faults == poisoned && p.ForbidsPoison
}

// isCore reports whether a trial belongs to the core. So do the kills that the settings or the crash states of a program call for.
func (t *Trial) isCore() bool {
	if t.depth <= 1 && t.rank[0] == firstRound || t.kills != nil && t.kills.core {
		return true
	}
	return slices.ContainsFunc(t.goals, func(g goal) bool { return g.core })
}

// CoreLeft returns how many of the planned trials belong to the core. Their runs may add more.
func (p *Plan) CoreLeft() (n int) {
	for _, t := range slices.Concat(p.queue, p.long) {
		if t.isCore() {
			n++
		}
	}
	return n
}

// compareCore puts the core before other trials. In it, each write gets one kill and its refusals before any gets a second kill.
func compareCore(a, b *Trial) int { return a.placeInCore() - b.placeInCore() }

func (t *Trial) placeInCore() int {
	isMain := func(g goal) bool { return g.core && (g.recipe.faults == killedAfter || g.recipe.rejects()) }
	switch {
	case t.startsNewGroup(): // it is the first run after the core, because it seldom holds
		return 2
	case !t.isCore():
		return 3
	case t.rank[0] == firstRound || t.kills != nil || slices.ContainsFunc(t.goals, isMain):
		return 0
	}
	return 1
}

// startsNewGroup is true only for a program that may start at the end of its topic.
func (t *Trial) startsNewGroup() bool { return t.Schedule.Input == schedule.NewGroup && !t.isCore() }
