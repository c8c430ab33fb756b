package diff

import (
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Shortfall says that the records without an ID have fewer rows in a sink than without faults.
type Shortfall struct {
	Records   []*record // that the program has got, and is done with
	Sink      *sink
	Has, Want int
	// Instead are the rows without an ID that other sinks have beyond the baseline.
	Instead []*row
}

// Shortfalls returns one for each such sink. One row for each record is enough.
func Shortfalls(run *baseline.Run) (all []*Shortfall) {
	if !run.Exact() || len(run.Ref.Anonymous) == 0 {
		return nil
	}
	done := list.Filter(run.Anonymous, func(rec *record) bool { return run.Due(rec) && rec.Fetches() != nil })
	open := len(run.Anonymous) - len(done)
	var further []*row
	for _, name := range list.Keys(run.AnonymousRows) {
		rows := run.AnonymousRows[name]
		further = append(further, rows[min(run.Ref.Anonymous[name], len(rows)):]...)
	}
	for _, name := range list.Keys(run.Ref.Anonymous) {
		has, want := len(run.AnonymousRows[name]), min(run.Ref.Anonymous[name], len(run.Anonymous))
		if has+open < want {
			all = append(all, &Shortfall{Records: done, Sink: run.AnonymousIn(name), Has: has, Want: want, Instead: further})
		}
	}
	return all
}
