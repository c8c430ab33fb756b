package props

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
)

// Change says that a row was added, changed or removed.
type Change struct {
	// Seq is that of the request or call. If the history lacks it, it is that of the event that shows the row at the end.
	Seq         int64
	Sink, Place string // as [Effect].Target and Place
	Role        Role
	IDs         []string
	Rows        int // 1 if it adds the row, -1 if it removes it, and otherwise 0
	// Uncounted says that a record has no fixed number of rows in the sink, as in snapshots. So one row is all that it must have.
	Uncounted bool
}

// Changes returns all that a run has committed to its sinks, row by row. What was sent to a fake counts as a result.
func (d Delivery) Changes(h *model.History) (all []Change) {
	run := d.run(h)
	for _, r := range run.Rows {
		k := run.Sink(run.Of(r).Whole)
		c := Change{Sink: k.Name, Place: r.Place, Role: Role(k.Role), IDs: r.IDs, Rows: 1, Uncounted: k.Uncounted && k.Stated.Rows == 0}
		if r.Request && r.Stored || k.Stated.Role == baseline.Ignored && r.IDs == nil {
			continue
		} else if r.Request && k.Stated.Role == "" {
			c.Role = Results
		}
		for _, v := range r.Versions {
			c.Seq = v.Seq
			all, c.Rows = append(all, c), 0
		}
		if c.Seq, c.Rows = r.Until, -1; r.Replaced && slices.Contains(r.Slot.Removals, r.Until) {
			all = append(all, c)
		}
	}
	return all
}
