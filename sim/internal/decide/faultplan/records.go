package faultplan

import (
	"math"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Other trials strike one request of a kind, and would miss an error that is ignored only for 3 values in 100. The trials of this
// file strike the writes of each record.

// Records are those of one input whose writes get faults.
type Records struct {
	// Numbers count from 0, in the order of the input. The most different record is first.
	Numbers []int
	// InOutage says that they also meet an outage, because they have different values beside their IDs.
	InOutage bool
	// Timed says that the results may depend on the time, so the input must have no long pauses.
	Timed bool
}

// recordsPerRun is how many records share a simulated run.
const recordsPerRun = 40

// refusal is a write of a record, in the input of a seed.
type refusal struct {
	seed uint64
	at   schedule.Point
}

// recordWrite is one kind of write, and its turn among those for the same record.
type recordWrite struct {
	first *step
	turn  int
	// records have such a write. anyRecord says that some of these writes do not show their record.
	records   map[int]bool
	anyRecord bool
	batched   bool // some request has several records
}

// recordWrites finds them in a run without faults.
func (p *Plan) recordWrites(h *model.History, in *run) (all []*recordWrite) {
	firstID := math.MaxInt // each real run has other IDs
	for e := range p.namer.delivery.Inputs(h) {
		if n := rows.Number(e.Record.ID); n >= 0 {
			firstID = min(firstID, n)
		}
	}
	writeOf := func(s *step, turn int) *recordWrite {
		i := slices.IndexFunc(all, func(w *recordWrite) bool { return w.first.row == s.row && w.turn == turn })
		if i < 0 {
			i, all = len(all), append(all, &recordWrite{first: s, turn: turn, records: make(map[int]bool)})
		}
		return all[i]
	}
	turns := make(map[[2]string]int) // by row and ID
	for _, s := range in.steps {
		if !s.writesInput() || p.row(s.row) == nil {
			continue
		}
		if len(s.ids) == 0 {
			writeOf(s, 0).anyRecord = true
		}
		for _, id := range s.ids {
			turn := turns[[2]string{s.row, id}]
			turns[[2]string{s.row, id}]++
			repeatsOlder := turn > 0 && len(s.ids) > 1 // as an object that grows
			if !repeatsOlder {
				w := writeOf(s, turn)
				w.records[rows.Number(id)-firstID] = true
				w.batched = w.batched || len(s.ids) > 1
			}
		}
	}
	return all
}

// writesInput reports whether a step is a usual write for the input, whose result the program gets.
func (s *step) writesInput() bool {
	partOfCommit := s.Lake != nil && !s.Lake.Commit
	return s.class == writes && s.stake >= withInput && s.path == "" && !partOfCommit
}

// planRecords plans the faults for the records of a run without faults.
func (p *Plan) planRecords(from *Trial, h *model.History, in *run, of Records) {
	all := p.recordWrites(h, in)
	for i := range recipes {
		r := &recipes[i]
		lacksOutages := !of.InOutage || of.Timed || p.waits()
		if r.of != eachRecord || !p.Shard.Has(i) || r.lasts > 0 && lacksOutages {
			continue
		}
		shares := !p.RealTime && !of.Timed && p.MaxFaults == 0
		size := 1
		if shares {
			size = recordsPerRun
		}
		for some := range slices.Chunk(of.Numbers, size) {
			for _, w := range all {
				g := goal{row: p.row(w.first.row), recipe: r, from: from, rank: [2]int{errorPath + 1, i}, write: w}
				faults, named := target{w.first, p, in}.faultsForRecords(r, w, some)
				g.faults = faults
				p.expectRefusals(g)
				if named {
					p.addRecordTrial(g)
				}
			}
		}
	}
}

// faultsForRecords returns the fault of a recipe for each of some records that has a write. named reports whether a schedule can
// name that write.
func (t target) faultsForRecords(r *recipe, w *recordWrite, numbers []int) (all []schedule.Fault, named bool) {
	usual := t.faults(r, false)
	kind, named := t.pattern()
	if len(usual) != 1 {
		return nil, named
	}
	for _, n := range slices.Sorted(slices.Values(numbers)) {
		f := usual[0]
		f.At = schedule.Point{Proc: program(t.Proc), ForRecord: true, Record: n, Kind: t.Kind, Op: t.Op, Nth: w.turn + 1, Among: kind}
		if (w.records[n] || w.anyRecord) && t.plan.Allows(f) {
			all = append(all, f)
		}
	}
	return all, named
}

// expectRefusals counts the refusals of a goal as left, until a run shows them.
func (p *Plan) expectRefusals(g goal) {
	if g.recipe.column != refused {
		return
	}
	for _, f := range g.faults {
		p.unrefused[refusal{g.from.Schedule.Seed, f.At}] = true
	}
}

func (p *Plan) addRecordTrial(g goal) {
	if t := p.trialFor(g); t != nil {
		p.queue = append(p.queue, t)
	}
}

// enterRecords is [Plan.Done] for a trial with faults for records.
func (p *Plan) enterRecords(t *Trial, in *run, o Outcome) (met []Cell) {
	g := t.goals[0]
	if len(in.strikes) > 0 {
		g.row.cells[g.recipe.column].Add(t.Schedule, o.Broken, o.Unclaimed, o.Unknown)
		met = []Cell{g.cell()}
	}
	for _, f := range g.faults {
		i := slices.IndexFunc(in.strikes, func(s schedule.Strike) bool { return s.Fault == f })
		alone := len(g.faults) == 1
		counts := i >= 0 && (alone || !in.hidden(in.strikes[i], g.write))
		hasNoSuchWrite := i < 0 && alone && !g.write.records[f.At.Record]
		switch {
		case counts, hasNoSuchWrite:
			if g.recipe.column == refused {
				delete(p.unrefused, refusal{t.Schedule.Seed, f.At})
			}
		case !alone && len(o.Broken) == 0:
			again := g
			again.faults = []schedule.Fault{f}
			p.addRecordTrial(again)
		}
	}
	return met
}

// hidden reports whether other records may have hidden that a program ignores a refusal. Either they shared its request, or their own
// refusal came before the record was written again.
func (r *run) hidden(strike schedule.Strike, w *recordWrite) bool {
	id := rows.ID(strike.Fault.At.Record)
	var tries []*step
	for _, s := range r.every {
		if s.Seq > strike.Note.Seq && s.kind == w.first.kind && slices.Contains(s.ids, id) {
			tries = append(tries, s)
		}
	}
	if len(tries) > 0 && len(tries[0].ids) > 1 {
		return !w.batched
	}
	if len(tries) < 2 {
		return false
	}
	return slices.ContainsFunc(r.strikes, func(other schedule.Strike) bool {
		between := other.Note.Seq > tries[0].Seq && other.Note.Seq < tries[len(tries)-1].Seq
		return between && other.Note.Incarnation() == strike.Note.Incarnation()
	})
}

// countRecordsMissingRefusal returns how many of the planned records have a write that has met no refusal.
func (p *Plan) countRecordsMissingRefusal() int {
	records := make(map[[2]uint64]bool)
	for r := range p.unrefused {
		records[[2]uint64{r.seed, uint64(r.at.Record)}] = true
	}
	return len(records)
}
