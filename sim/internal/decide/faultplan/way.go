package faultplan

import (
	"slices"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Cell names a cell of the table.
type Cell struct {
	Row   string `json:"row"`
	Fault string `json:"fault"`
}

func (g goal) cell() Cell { return Cell{g.row.name, g.recipe.column} }

// Way says how a plan has come to a trial. Unlike a schedule, it still fits after the program has changed.
type Way struct {
	Input string `json:"input,omitempty"`
	// Cells end with that of the trial. Those before it lead to its error path.
	Cells []Cell `json:"cells,omitempty"`
}

// Way returns the way to a trial.
func (t *Trial) Way() Way {
	if t.kills != nil {
		return Way{t.input(), append(slices.Clone(t.via), Cell{t.kills.row, killed})}
	} else if len(t.goals) == 0 {
		return Way{Input: t.Schedule.Input}
	}
	return Way{t.input(), append(slices.Clone(t.via), t.goals[0].cell())}
}

// InOutage returns the way to the outage of the server at which this one ends with a refusal. ok is false for any other way.
func (w Way) InOutage() (_ Way, ok bool) {
	last := len(w.Cells) - 1
	if last < 0 || w.Cells[last].Fault != refused {
		return w, false
	}
	w.Cells = append(slices.Clone(w.Cells[:last]), Cell{w.Cells[last].Row, down})
	return w, true
}

// input returns that of the run without faults from which a trial descends. A goal may have another one.
func (t *Trial) input() string {
	if t.kills != nil {
		return t.kills.from.input()
	} else if len(t.goals) > 0 {
		return t.goals[0].from.input()
	}
	return t.Schedule.Input
}

// on reports whether a trial is on a way. So is the same fault on an error path after its end: a fix often adds a retry.
func (t *Trial) on(w Way) bool {
	if t.input() != w.Input {
		return false
	}
	if t.kills != nil {
		return slices.Equal(t.Way().Cells, w.Cells)
	}
	if len(t.goals) == 0 || len(w.Cells) == 0 {
		return len(t.goals) == 0
	}
	n := min(len(t.via), len(w.Cells))
	return slices.Equal(t.via[:n], w.Cells[:n]) && slices.ContainsFunc(t.goals, func(g goal) bool {
		if n < len(w.Cells) {
			return g.cell() == w.Cells[n]
		}
		return g.recipe.column == w.Cells[n-1].Fault
	})
}

// NextOn is [Plan.Next] for the trials that are on one of some ways.
func (p *Plan) NextOn(ways []Way, pending []*Trial, n int) []*Trial {
	return p.only(func(t *Trial) bool { return slices.ContainsFunc(ways, t.on) }).Next(pending, n)
}

// NextRefusal is [Plan.Next] for one trial in which a server refuses a request, and no process shuts down.
func (p *Plan) NextRefusal() []*Trial {
	fails := func(g goal) bool { return g.recipe.column == refused }
	return p.only(func(t *Trial) bool { return slices.ContainsFunc(t.goals, fails) && !ShutsDown(t.Schedule) }).Next(nil, 1)
}

func (p *Plan) only(such func(*Trial) bool) *Plan {
	return &Plan{queue: slices.DeleteFunc(slices.Clone(p.queue), func(t *Trial) bool { return !such(t) })}
}

// ShutsDown reports whether a schedule sends SIGTERM to a process.
func ShutsDown(s schedule.Schedule) bool {
	return slices.ContainsFunc(s.Faults, func(f schedule.Fault) bool { return f.Verb == "stop" || f.Verb == "deploy" })
}

// Rarity orders schedules: by their least likely fault, and then by the number of their faults.
func Rarity(s schedule.Schedule) []int {
	rarest := -1
	for _, f := range s.Faults {
		kind := f.Verb
		if finals := schedule.Finals(f.At); f.Rejects() || kind == "error" && slices.Contains(finals[:], f.Action.Code) {
			kind = "final"
		}
		rarest = max(rarest, slices.Index(byLikelihood, kind))
	}
	return []int{rarest, len(s.Faults)}
}
