package aim

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/tables"
)

// aiming is a recipe for a row, and the run in which its request is chosen.
type aiming struct {
	from    *Trial
	history *model.History
	steps   []*step
	row     *row
	rank    [2]int
	long    bool
}

// plan adds a trial for one of some requests of the same kind.
func (p *Plan) plan(a aiming, alike []*step) {
	r := &recipes[a.rank[1]]
	if r.fits != nil {
		alike = slices.DeleteFunc(slices.Clone(alike), func(s *step) bool { return !r.fits(target{s, p, a.history.Events()}) })
	}
	if a.row.cells[r.column] == nil || len(alike) == 0 {
		return
	}
	best := p.choose(alike, a.from)
	if r.at != nil {
		best = r.at(alike)
	}
	t := p.trial(a, best)
	if t == nil {
		return
	}
	if p.RealTime && a.from.depth == 0 { // the next run may have fewer requests
		t.goals[0].again = p.trial(a, first(alike))
	}
	switch {
	case !a.long:
		p.queue = withTrial(p.queue, t)
	case !p.Shard.Has(a.rank[1]):
	case p.Long:
		p.long = withTrial(p.long, t)
	default:
		p.shortened++
	}
}

// withTrial adds a trial to others, or its goals to the one that has the same schedule.
func withTrial(all []*Trial, t *Trial) []*Trial {
	for _, same := range all {
		if s := same.Schedule; s.Seed == t.Schedule.Seed && s.Input == t.Schedule.Input && slices.Equal(s.Faults, t.Schedule.Faults) {
			same.goals = append(same.goals, t.goals...)
			return all
		}
	}
	return append(all, t)
}

// choose returns a request with the highest stake. It is after a third of the run if possible: the program has state
// by then, and more input is to come. In real time only the first requests are alike in each run.
func (p *Plan) choose(alike []*step, from *Trial) *step {
	want := len(alike) / 3
	switch {
	case from.depth > 0:
		return first(alike)
	case p.RealTime && from.Schedule.Input != schedule.Steady:
		if i := slices.IndexFunc(alike, func(s *step) bool { return s.stake >= withInput }); i > 0 {
			alike = alike[i:]
		}
		return alike[min(len(alike)/4, 1)]
	}
	best := 0
	for i, s := range alike {
		if cmp.Or(s.stake-alike[best].stake, max(best-want, want-best)-max(i-want, want-i)) > 0 {
			best = i
		}
	}
	return alike[best]
}

// trial returns the schedule that aims a recipe at a request, or nil if that is not possible.
func (p *Plan) trial(a aiming, s *step) *Trial {
	r := &recipes[a.rank[1]]
	faults := target{s, p, a.history.Events()}.faults(r, a.long)
	if faults == nil || p.MaxFaults > 0 && len(a.from.Schedule.Faults)+len(faults) > p.MaxFaults {
		return nil
	}
	g := goal{row: a.row, recipe: r, faults: faults, at: schedule.PointOf(s.Event)}
	if len(faults) == tries { // a program may stop after the first refusal
		g.faults = faults[:1]
	}
	g.before = kindBefore(a.steps, g.at)
	t := &Trial{Schedule: a.from.Schedule, goals: []goal{g}, rank: a.rank, depth: a.from.depth + 1, via: a.from.Way().Cells, long: a.long}
	t.Schedule.Faults = slices.Clone(t.Schedule.Faults)
	for _, f := range faults {
		replicas := []string{f.At.Proc}
		if p.RealTime && !r.alone { // chance decides which replica gets the records
			replicas = p.replicas(f.At.Proc)
		}
		for _, f.At.Proc = range replicas {
			if !slices.Contains(t.Schedule.Faults, f) {
				t.Schedule.Faults = append(t.Schedule.Faults, f)
			}
		}
	}
	return t
}

// kindBefore returns the kind of the last request before a point that has its operation, or "".
func kindBefore(steps []*step, at schedule.Point) string {
	at.Nth--
	if i := slices.IndexFunc(steps, func(s *step) bool { return schedule.PointOf(s.Event) == at }); i >= 0 {
		return steps[i].kind
	}
	return ""
}

// met reports whether the faults of a goal have struck in a run, and at its kind of request.
func (g goal) met(h *model.History, steps []*step) bool {
	struck := Struck(h)
	for _, want := range g.faults {
		if !slices.ContainsFunc(struck, func(f schedule.Fault) bool {
			at := f.At
			f.At.Proc = want.At.Proc // any replica will do
			return f == want && (want.At != g.at || !h.RealTime() || g.isAt(steps, at))
		}) {
			return false
		}
	}
	return true
}

// isAt reports whether the request at a point is of the goal's kind. A history lacks a request before which its process
// was killed, so then the one before it must be as planned.
func (g goal) isAt(steps []*step, at schedule.Point) bool {
	there := false
	for _, s := range steps {
		if schedule.PointOf(s.Event) == at {
			if there = true; s.kind == g.row.kind {
				return true
			}
		}
	}
	return !there && kindBefore(steps, at) == g.before
}

// Struck returns the faults that have taken effect in a run.
func Struck(h *model.History) (all []schedule.Fault) {
	for i := range h.Events() {
		if e := &h.Events()[i]; e.Kind.Injected() {
			if f, err := schedule.ParseFault(e.Note); err == nil && (f.Applied() == 0 || failedInPart(h.Events()[i:], f.At)) {
				all = append(all, f)
			}
		}
	}
	return all
}

// failedInPart reports whether the call at a point has got an error. A procedure may end before the write that was to fail.
func failedInPart(events []model.Event, at schedule.Point) bool {
	var call int64
	return slices.ContainsFunc(events, func(e model.Event) bool {
		if schedule.PointOf(&e) == at {
			call = e.Seq
		}
		return call != 0 && e.Of == call && (e.Err != "" || e.Note == tables.Handled)
	})
}
