package baseline

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// An unreadable record has no ID, so its dead letter has none either. An envelope may hide its value, or have only its offset. So
// these dead letters are counted, and their content is not compared.

// separateAnonymous finds AnonymousRows. It takes those that could be read out of Rows, where they would pass for totals.
func (run *Run) separateAnonymous() {
	run.AnonymousRows = make(map[string][]*row)
	run.Rows = slices.DeleteFunc(run.Rows, func(r *row) bool {
		anonymous := len(r.IDs) == 0 && (!run.Of(r).Known || run.Of(r).Role == DeadLetters)
		if anonymous && !r.Request {
			run.AnonymousRows[r.Sink] = append(run.AnonymousRows[r.Sink], r)
		}
		return anonymous && r.Err == "" && !r.Opaque
	})
	run.findSinks()
}

// AnonymousIn returns a sink as it is with only its AnonymousRows.
func (run *Run) AnonymousIn(name string) *Sink {
	k := *run.Sink(name)
	k.Rows = run.AnonymousRows[name]
	k.Role, k.Guess = k.role()
	return &k
}

// findAnonymous counts the rows without an ID that all runs have.
func (s *study) findAnonymous() {
	if !s.runs[0].Has(model.InputUnreadable) {
		return
	}
	s.ref.Anonymous = make(map[string]int)
	for name := range s.runs[0].AnonymousRows {
		s.ref.Anonymous[name] = slices.Min(list.Map(s.runs, func(run *Run) int { return len(run.AnonymousRows[name]) }))
	}
}
