package baseline

import (
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// A sequence is several HTTP requests with one ID, such as a login, an order and its payment. It ends at the first request without
// 2xx, which may have done its work. So after n requests with 2xx, it has the rows of stage n or those of stage n+1.

// StageRows are the rows of one sequence in one sink: see props.StageRows.
type StageRows struct {
	Least, Most int
	Rows        []fields
}

// Stage returns what a sequence has in the sink after so many requests.
func (k *Sink) Stage(requests int) StageRows {
	if n := min(requests, len(k.Run.Stages)); n > 0 {
		return k.Run.Stages[n-1][k.Name]
	}
	return StageRows{}
}

// Staged reports whether a record is a sequence whose stages are known.
func (p *Program) Staged(rec *record) bool {
	return len(rec.Sequence) > 0 && rec.Accepted <= len(p.Stages) && len(p.Stages) > 0
}

// Stages returns the rows after each number of requests, from 0 to one more than there are, so that "paid" does not pass for "created".
// It returns nil if only their number can be judged: sequences differ without faults, or this one has a row that no stage has.
func (k *Sink) Stages(rec *record) []Set {
	var stages [][]fields
	for n := range len(k.Run.Stages) + 2 {
		if stages = append(stages, k.Stage(n).Rows); len(stages[n]) != k.Stage(n).Most {
			return nil
		}
	}
	all, ok := k.told(rec, slices.Concat(stages...))
	sets := list.Map(stages, func(rows []fields) Set { return setOf(rows, all.by) })
	unlike := k.Run.Expected(rec).Rows != nil && !maps.Equal(setOf(k.Wanted(rec), all.by).kinds, list.Last(sets).kinds)
	if !ok || unlike || k.Uncounted || k.HasMemory() {
		return nil
	}
	return sets
}

// inSequence requires only what the requests with 2xx write.
func inSequence(k *Sink, rec *record, b Bounds) Bounds {
	if !k.Run.Staged(rec) {
		return b
	}
	n, held, stages := rec.Accepted, k.Held(rec), k.Stages(rec)
	if stages == nil {
		if before, after := k.Stage(n), k.Stage(n+1); rec.Failed() {
			usual := between(min(b.Must.Size, before.Most, after.Most), max(b.May.Size, before.Most, after.Most))
			b.Must, b.May = Set{Size: min(b.Must.Size, before.Least, after.Least)}, usual.May
			if b.Doubt != Memory {
				b.Usual, b.Doubt = &usual, Stopping
			}
		}
		return b
	}
	must, may := either(stages[n], stages[n+1])
	has := setOf(observe.FieldsOf(held), may.by)
	if stages[n+1].without(has) > 0 && has.without(may) > 0 && list.Any(stages, func(s Set) bool { return maps.Equal(s.kinds, has.kinds) }) {
		must = stages[n] // it is at an older stage: a row was not updated
	}
	if rec.Failed() {
		return Bounds{Must: must, May: may}
	}
	if must.Missing(held, len(held)) > b.Must.Missing(held, len(held)) {
		b.Must = must
	}
	return b
}

// FirstLacking returns the number of the first request with 2xx whose row in the sink is missing.
func (k *Sink) FirstLacking(rec *record) int {
	stages := k.Stages(rec)
	for n := 1; n < rec.Accepted; n++ {
		must := Set{Size: k.Stage(n).Least}
		if stages != nil {
			must, _ = either(stages[n], stages[rec.Accepted])
			must.Size = 0 // a row that a later request changes is that one's
		}
		if must.Missing(k.Held(rec), k.Count(rec)) > 0 {
			return n
		}
	}
	return rec.Accepted
}

// LearnStages learns from runs without faults whose callers stop early. If no sequence ends after one of the requests, it returns nil
// and the index of that request.
func LearnStages(runs []*Run, requests int) (all []map[string]StageRows, unseen int) {
	samples, sinks := make([][]sample, requests), make(map[string]*Sink)
	for _, run := range runs {
		for _, rec := range run.Records {
			stopped := rec.Accepted > 0 && rec.Accepted == len(rec.Sequence) && rec.Accepted <= requests
			if stopped && list.All(run.Effects(rec, DeadLetters), func(r *row) bool { return run.Of(r).Guessed(DeadLetters) }) {
				samples[rec.Accepted-1] = append(samples[rec.Accepted-1], sample{run, rec})
				for _, r := range rec.Rows {
					sinks[r.Sink] = run.Of(r)
				}
			}
		}
	}
	for i, some := range samples {
		if all = append(all, map[string]StageRows{}); some == nil {
			return nil, i
		}
	}
	for _, k := range sinks {
		learnStagesIn(k, all, samples)
	}
	return all, 0
}

func learnStagesIn(k *Sink, all []map[string]StageRows, samples [][]sample) {
	varying := slices.Concat(k.Varying, k.Carried)
	for i, some := range samples {
		first := some[0].rows(k.Name)
		rows := StageRows{Least: len(first), Rows: first}
		for _, x := range some {
			got := x.rows(k.Name)
			if rows.Least, rows.Most = min(rows.Least, len(got)), max(rows.Most, len(got)); len(got) == len(first) {
				varying = Differing(varying, first, got)
			} else {
				rows.Rows = nil
			}
		}
		if rows.Most > 0 {
			all[i][k.Name] = rows
		}
	}
	for _, stage := range all {
		leaveOut(stage[k.Name].Rows, varying)
	}
}
