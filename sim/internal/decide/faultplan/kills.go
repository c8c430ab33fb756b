package faultplan

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/decide/crashes"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// kill is a schedule that should end a process in a state.
type kill struct {
	schedule.Schedule
	from *Trial
	row  string   // of its request
	also []*state // that its moment has too
	core bool     // a run without faults has the state, and a record is committed there that lacks a result
}

// How many runs a state of each urgency gets, and in which round. By a late round, other kills have met most states.
var (
	killTries  = [urgencies]int{early: 6, usualOne: 3, overtaken: 2, usualPair: 1, recovered: 2}
	killRounds = [urgencies]int{early: int(always), usualOne: otherInput, overtaken: errorPath, usualPair: errorPath + 2, recovered: errorPath + 3}
)

// planKills gives each state without a kill one trial, and drops those that are no longer needed. spans are of the run of a trial.
func (p *Plan) planKills(done *Trial, in *run, spans map[*state][]*crashes.Span) {
	open := slices.DeleteFunc(slices.Clone(p.states.all), func(s *state) bool { return s.crash != "" || s.foreign })
	slices.SortStableFunc(open, func(a, b *state) int { return int(a.urgency - b.urgency) })
	p.queue = slices.DeleteFunc(p.queue, func(t *Trial) bool {
		return t.kills != nil && !t.begun && !slices.ContainsFunc(open, func(s *state) bool { return s.trial == t })
	})
	for _, s := range open {
		if s.trial == done {
			s.trial = nil
		}
	}
	for _, s := range open {
		if spans[s] != nil && (len(s.waiting) < killTries[s.urgency] || done.depth == 0) {
			s.waiting = append(s.waiting, p.killsIn(done, in, s, spans)...)
			slices.SortStableFunc(s.waiting, func(a, b kill) int { return len(a.Faults) - len(b.Faults) })
		}
		// A flood may be the first run that reaches an early state without help.
		more := len(s.tried) < killTries[s.urgency] || s.urgency == early && done.depth == 0
		for more && s.trial == nil && len(s.waiting) > 0 {
			p.queueKill(s, s.waiting[0])
			s.waiting = s.waiting[1:]
		}
	}
}

func (p *Plan) queueKill(s *state, k kill) {
	again := slices.ContainsFunc(s.tried, func(old schedule.Schedule) bool { return sameRun(old, k.Schedule) })
	if again && !(p.RealTime && s.urgency == early) {
		return
	}
	k.core = s.urgency == early && k.from.depth == 0
	t := &Trial{Schedule: k.Schedule, kills: &k, rank: [2]int{killRounds[s.urgency], len(recipes)}, depth: k.from.depth + 1, via: k.from.Way().Cells}
	if rare := s.urgency == usualOne && k.Input == schedule.Flood; p.RealTime && (s.urgency == early || rare) {
		t.rank = [2]int{firstRound, -1}
	}
	p.queue, s.tried, s.trial = append(p.queue, t), append(s.tried, k.Schedule), t
	for _, other := range k.also {
		other.trial = cmp.Or(other.trial, t)
	}
}

// killsIn returns a kill before a request that ends a state, and one after a request that begins it. The one that counts fewer
// requests comes first, because threads change these numbers.
func (p *Plan) killsIn(from *Trial, in *run, s *state, spans map[*state][]*crashes.Span) (all []kill) {
	for _, after := range []bool{false, true} {
		var at *step
		for _, span := range spans[s] {
			if one := in.edgeOf(span, after); one != nil && (at == nil || one.Seq < at.Seq) {
				at = one
			}
		}
		if at == nil {
			continue
		}
		k, possible := p.killAt(from, target{at, p, in}, after)
		for other, some := range spans {
			if slices.ContainsFunc(some, func(span *crashes.Span) bool {
				return span.Covers(at.Incarnation(), at.Seq+map[bool]int64{true: 1}[after])
			}) {
				k.also = append(k.also, other)
			}
		}
		if possible {
			all = append(all, k)
		}
	}
	slices.SortStableFunc(all, func(a, b kill) int { return a.Faults[len(a.Faults)-1].At.Nth - b.Faults[len(b.Faults)-1].At.Nth })
	return all
}

// edgeOf returns the request of the span's process that begins or ends it, or nil.
func (r *run) edgeOf(span *crashes.Span, begins bool) *step {
	if s := r.stepAt(map[bool]int64{true: span.From, false: span.To}[begins]); s != nil && s.Incarnation() == span.By {
		return s
	}
	return nil
}

// killAt adds a kill to the faults that have struck before a request.
func (p *Plan) killAt(from *Trial, at target, after bool) (k kill, possible bool) {
	k = kill{Schedule: from.Schedule, from: from, row: cmp.Or(at.row, at.kind)}
	k.Faults = slices.DeleteFunc(slices.Clone(k.Faults), func(f schedule.Fault) bool {
		return !slices.ContainsFunc(at.strikes, func(s schedule.Strike) bool { return s.Note.Seq < at.Seq && SameAtAnyReplica(s.Fault, f) })
	})
	f := schedule.Fault{Verb: "crash", At: at.nearestPoint(), Action: schedule.Action{Do: schedule.Kill, After: after}}
	possible = p.Allows(f) && (p.MaxFaults == 0 || len(k.Faults) < p.MaxFaults)
	for _, f.At.Proc = range p.Replicas(at.Proc) {
		if (p.RealTime || f.At.Proc == at.Proc) && !slices.Contains(k.Faults, f) { // in real time, chance decides which one gets the records
			k.Faults = append(k.Faults, f)
		}
	}
	return k, possible
}

// nearestPoint names a request by the situation in which it has the lowest number. The 25th INSERT may be the first one after the commit
// of its record, and the next run finds that one wherever it comes. A simulation repeats exactly, and needs no such help.
func (t target) nearestPoint() schedule.Point {
	best, struck := t.struckPoint(func(f schedule.Fault) bool { return f.Action.Do != schedule.Stop || f.Action.For == 0 })
	kind, named := t.pattern()
	if struck || !named || !t.plan.RealTime && !t.healed {
		return best
	}
	kind = t.forItsTopic(kind)
	every := &run{steps: t.every, strikes: t.strikes}
	best = every.pointAmong(t.step, kind)
	for _, label := range situation.Labels {
		if t.situation.Has(label) {
			if at := every.pointAmong(t.step, kind+label); at.Nth > 0 && (at.Nth < best.Nth || at.Nth == best.Nth && label == situation.Committed) {
				best = at
			}
		}
	}
	return best
}

// replaced reports whether the kills in states make a recipe needless for a row. That saves starts of real processes. On the usual path,
// each kind of request keeps a kill after it, a commit also one before it, and a write is held back once.
func (p *Plan) replaced(r *recipe, at *row, turn int) bool {
	switch {
	case !p.RealTime || p.states == nil || !p.states.enough || r.column != killed && r.column != late || r.onRequest != "" || r.level == extra:
		return false
	case at.path == retry || at.path == atShutdown || at.path == inRebalance:
		return true
	case r.column == late:
		return at.class == commits || at.planned[turn] > 0
	}
	return r.faults == killedBefore && at.class == writes
}

// enterKill counts the run of a kill for the cell of its request, if it has failed or that cell has no kills of its own.
func (p *Plan) enterKill(t *Trial, in *run, o Outcome) []Cell {
	r, last := p.row(t.kills.row), t.Schedule.Faults[len(t.Schedule.Faults)-1]
	struck := slices.ContainsFunc(in.strikes, func(s schedule.Strike) bool { return SameAtAnyReplica(s.Fault, last) })
	if !struck || r == nil || r.cells[killed] == nil || len(o.Broken) == 0 && !p.replaced(&recipes[0], r, 0) {
		return nil
	}
	r.cells[killed].Add(t.Schedule, o.Broken, o.Unclaimed, o.Unknown)
	return []Cell{{r.name, killed}}
}
