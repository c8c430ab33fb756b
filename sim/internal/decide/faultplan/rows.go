package faultplan

import (
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// row is a kind of request, on its usual path or on another one.
type row struct {
	name, kind, path string
	server           string
	class            class
	// handler says that only the handling of a fault sends the request: a dead letter, a record for a retry topic, a compensation.
	handler bool
	cells   map[string]*cover.Cell // by column, if it applies
	// results has each recipe that was planned here.
	results []*result
	// planned counts the runs from which faults were aimed at the row, by turn.
	planned [mostSends]int
	// refusals counts those among them from which a final error was aimed at it.
	refusals int
	// ways have led to it, if it appears only under faults.
	ways []way
	// aims are the trials at the row of a successor.
	aims []successorAim
}

// isRareWrite reports whether the row is a write that ordinary work never needs.
func (r *row) isRareWrite() bool { return r.class == writes && (r.handler || r.path == atShutdown) }

// way is a fault that leads to an error path.
type way struct {
	recipe *recipe
	at     *row // only for a handler or a successor, which each write may reach in its own way
	outage bool // a server is down meanwhile
}

func (r *row) wayOf(t *Trial) way {
	if g := t.goals[0]; r.handler {
		return way{g.recipe, g.row, slices.ContainsFunc(t.Schedule.Faults, func(f schedule.Fault) bool { return f.Action.Do == schedule.Down })}
	}
	return way{recipe: t.goals[0].recipe}
}

// changesOutage reports whether the newest way to a handler is its first one in an outage, or its first one without. A fallback can be
// down together with the first server, and a slow compensation arrives too late only if the work goes on.
func (r *row) changesOutage() bool {
	last := len(r.ways) - 1
	return r.handler && !slices.ContainsFunc(r.ways[:last], func(w way) bool { return w.outage == r.ways[last].outage })
}

// newWay reports whether a trial reaches a row of an error path by another fault than before. Other code may send the
// request then: the first write after SIGTERM can be the rest of a batch, or a last flush. A dead letter can follow a
// rejection, or the last retry.
func (r *row) newWay(t *Trial) bool {
	most, leads := 4, t.depth == 1 && t.goals[0].recipe.level != single
	if g := t.goals[0]; r.handler {
		plain := t.depth == 1 || t.depth == 2 && g.row.path == retry
		most, leads = 8, plain && !slices.Contains([]string{killed, late}, g.recipe.column)
	} else if r.path == retry && g.recipe.column == refused {
		most = 8
		leads = leads || t.depth == 1 && g.recipe.repeats
	}
	return leads && len(r.ways) > 0 && len(r.ways) < most && !slices.Contains(r.ways, r.wayOf(t))
}

// mostDepth is how many recipes a schedule combines at most: a fault, one at the retry, one at the retry topic, one at the dead
// letter, and one at its retry.
const mostDepth = 5

// worthRow reports whether a new kind of request gets a row. On the error path of an error path, only handlers and their retries do.
func (p *Plan) worthRow(s *step, from *Trial) bool {
	if from.depth == 1 && from.goals[0].recipe.level == single {
		isHandler := s.class == writes && s.path == ""
		return isHandler || s.path == retry && from.goals[0].recipe.repeats
	}
	if from.depth <= 1 {
		return true
	}
	last := from.goals[0]
	handlerAgain := s.path == retry && last.row.handler && last.row.kind == s.kind && last.recipe.column == refused
	return from.depth < mostDepth && (s.path == "" || s.path == afterError || handlerAgain)
}

func (p *Plan) row(name string) *row {
	if i := slices.IndexFunc(p.rows, func(r *row) bool { return r.name == name }); i >= 0 {
		return p.rows[i]
	}
	return nil
}

func (p *Plan) addRow(s *step, depth int) *row {
	r := &row{
		name: s.row, kind: s.kind, path: s.path, server: serverOf(s.Event), class: s.class,
		handler: depth > 0 && (s.class == writes || s.Op == situation.Rewind) && (s.path == "" || s.path == afterError),
		cells:   make(map[string]*cover.Cell),
	}
	for _, column := range columns {
		if p.applies(column, s) {
			r.cells[column] = &cover.Cell{Fault: column, Verdict: cover.NotTried}
		}
	}
	p.rows = append(p.rows, r)
	return r
}

// Table returns the table so far.
func (p *Plan) Table() *cover.Table {
	open, used := make(map[*cover.Cell]bool), make(map[string]bool)
	for _, t := range slices.Concat(p.queue, p.long, p.elsewhere) {
		for _, g := range t.goals {
			open[g.row.cells[g.recipe.column]] = true
		}
	}
	t := &cover.Table{Left: p.Left(), CoreLeft: p.CoreLeft(), Crashes: p.states.summary(len(p.Procs) > 0 && p.prefix(p.Procs[0]) == "")}
	t.Writes, t.Copied = p.met.summary(p.Verbs), slices.Sorted(slices.Values(p.met.copied))
	for _, r := range p.rows {
		line := cover.Row{Name: r.name}
		for _, column := range columns {
			c := r.cell(column, open[r.cells[column]])
			used[column] = used[column] || c.Verdict != cover.NoSuch
			line.Cells = append(line.Cells, c)
		}
		t.Rows = append(t.Rows, line)
	}
	t.Columns = slices.DeleteFunc(slices.Clone(columns), func(name string) bool { return !used[name] })
	for i, r := range t.Rows {
		t.Rows[i].Cells = slices.DeleteFunc(r.Cells, func(c cover.Cell) bool { return !used[c.Fault] })
	}
	return t
}

// cell returns a cell for the table. open says that it has trials which have not run.
func (r *row) cell(column string, open bool) cover.Cell {
	none := cover.Cell{Fault: column, Verdict: cover.NoSuch}
	if r.cells[column] == nil {
		return none
	}
	c := *r.cells[column]
	c.Gap = r.gap(column)
	if c.Verdict == cover.OK && (open || c.Gap != nil) {
		c.Verdict = cover.Partly
	}
	if c.Unplanned = c.Runs == 0 && c.Gap == nil && !open; c.Unplanned && column == race {
		return none // nothing runs beside this request
	}
	return c
}

// result returns the result of a recipe for one turn. The first call creates it, which marks the recipe as planned.
func (r *row) result(of *recipe, turn int) *result {
	i := slices.IndexFunc(r.results, func(got *result) bool { return got.recipe == of && got.turn == turn })
	if i < 0 {
		i, r.results = len(r.results), append(r.results, &result{recipe: of, turn: turn})
	}
	return r.results[i]
}

// gap says what a cell lacks, or returns nil. Once it has a run, only its main recipes count.
func (r *row) gap(column string) (gap *cover.Gap) {
	empty := r.cells[column].Runs == 0
	for _, got := range r.results {
		recipe := got.recipe
		if recipe.column != column || got.earned || got.lack == "" {
			continue
		}
		hasCondition := recipe.needs != nil || got.unmet != nil
		main := (recipe.level == always || hasCondition) && (r.path == "" || r.handler)
		serious := empty && r.essential(recipe) && got.provoked
		if gap == nil && (empty || main) || serious {
			gap = &cover.Gap{Why: got.lack, Serious: serious}
		}
	}
	return gap
}

// essential reports whether a recipe is a kill or a refusal of a write. Without these, a verdict says little.
func (r *row) essential(recipe *recipe) bool {
	return r.class == writes && !ofSuccessor(r.path) && recipe.level == always && (recipe.column == killed || recipe.column == refused)
}
