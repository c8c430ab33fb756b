package props

import (
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// A sequence is several HTTP requests with one ID, such as a login, an order and its payment. It ends at the first request
// without 2xx. What it must have then is known from a run without faults whose callers stop early. This file learns that,
// and http_sequences_judge.go compares.

// Stage is what a sequence of HTTP requests has after one of them.
type Stage struct {
	// Request is such as "POST /orders".
	Request string
	// Sinks are by name. A sink without rows is left out.
	Sinks map[string]StageRows `json:",omitempty"`
}

// StageRows are the rows of one sequence in one sink.
type StageRows struct {
	Least, Most int
	// Rows has the fields on which all sequences agree. It is nil if they disagree on the number of rows.
	Rows []map[string]string `json:",omitempty"`
}

// exchange is one request of a sequence: its last try, and the answer that counts, or nil.
type exchange struct{ ask, answer *model.Event }

// follow adds a request of a sequence, or its answer.
func (s *source) follow(e *model.Event) {
	nth, of := e.InSequence()
	if of == 1 || nth > len(s.sequence)+1 {
		return
	}
	if nth > len(s.sequence) {
		s.sequence = append(s.sequence, exchange{ask: e})
	}
	switch x := &s.sequence[nth-1]; {
	case nth <= s.accepted:
	case e.Op == "ask":
		*x = exchange{ask: e}
	case e.Outcome == model.Done:
		x.answer, s.accepted = e, nth
	default:
		x.answer = e
	}
}

// LearnStages returns the value for [Delivery].Stages. d must have its Reference. The runs have no faults, and after each of
// the requests some of their sequences must end. If none does, LearnStages returns the index of that request and false.
func (d Delivery) LearnStages(requests []string, runs ...*model.History) (all []Stage, unseen int, ok bool) {
	samples, sinks := make([][]sample, len(requests)), make(map[string]bool)
	for _, h := range runs {
		l := d.read(h)
		for _, s := range l.sources {
			stopped := s.accepted > 0 && s.accepted == len(s.sequence) && s.accepted <= len(requests)
			if !stopped || slices.ContainsFunc(l.rowsAs(s, DeadLetters), func(r *row) bool { return !l.guessed(r.Target, DeadLetters) }) {
				continue
			}
			samples[s.accepted-1] = append(samples[s.accepted-1], sample{ledger: l, source: s})
			for _, r := range s.rows {
				sinks[r.Target] = true
			}
		}
	}
	for i, request := range requests {
		if all = append(all, Stage{Request: request, Sinks: map[string]StageRows{}}); len(samples[i]) == 0 {
			return nil, i, false
		}
	}
	for sink := range sinks {
		learnStagesIn(sink, all, samples)
	}
	return all, 0, true
}

func learnStagesIn(sink string, all []Stage, samples [][]sample) {
	known := samples[0][0].learnt(sink)
	varying := slices.Concat(known.Varying, known.Carried)
	for i, some := range samples {
		first := some[0].fields(sink)
		rows := StageRows{Least: len(first), Rows: first}
		for _, x := range some {
			got := x.fields(sink)
			if rows.Least, rows.Most = min(rows.Least, len(got)), max(rows.Most, len(got)); len(got) == len(first) {
				varying = appendDiffering(varying, first, got)
			}
		}
		if rows.Least < rows.Most {
			rows.Rows = nil
		}
		if rows.Most > 0 {
			all[i].Sinks[sink] = rows
		}
	}
	for _, stage := range all {
		for _, f := range stage.Sinks[sink].Rows {
			maps.DeleteFunc(f, func(name, _ string) bool { return slices.Contains(varying, name) })
		}
	}
}

// stage returns what a sequence has in a sink after so many requests.
func (d Delivery) stage(requests int, sink string) StageRows {
	if requests == 0 || len(d.Stages) == 0 {
		return StageRows{}
	}
	return d.Stages[min(requests, len(d.Stages))-1].Sinks[sink]
}

// Idle returns the requests of a sequence after which no row with its ID is new or other than before, in any sink.
func (d Delivery) Idle() (requests []string) {
	same := func(a, b StageRows) bool {
		return a.Least == b.Least && a.Most == b.Most && len(appendDiffering(nil, a.Rows, b.Rows)) == 0
	}
	var before Stage
	for _, s := range d.Stages {
		if maps.EqualFunc(before.Sinks, s.Sinks, same) {
			requests = append(requests, s.Request)
		}
		before = s
	}
	return requests
}
