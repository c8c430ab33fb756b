package props

import (
	"maps"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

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

func (s Stage) inner() map[string]baseline.StageRows { return convertRows[baseline.StageRows](s.Sinks) }

func convertRows[To, From StageRows | baseline.StageRows](from map[string]From) map[string]To {
	to := make(map[string]To)
	for sink, rows := range from {
		to[sink] = To(rows)
	}
	return to
}

// LearnStages returns the value for [Delivery].Stages. d must have its Reference. The runs have no faults, and after each of
// the requests some of their sequences must end. If none does, LearnStages returns the index of that request and false.
func (d Delivery) LearnStages(requests []string, runs ...*model.History) (all []Stage, unseen int, ok bool) {
	stages, unseen := baseline.LearnStages(list.Map(runs, d.read), len(requests))
	for i, sinks := range stages {
		all = append(all, Stage{requests[i], convertRows[StageRows](sinks)})
	}
	return all, unseen, len(all) == len(requests)
}

// Idle returns the requests of a sequence after which no row with its ID is new or other than before, in any sink.
func (d Delivery) Idle() (requests []string) {
	same := func(a, b StageRows) bool {
		return a.Least == b.Least && a.Most == b.Most && len(baseline.Differing(nil, a.Rows, b.Rows)) == 0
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
