package observe

import "github.com/hopcheck/hopcheck/model"

// joinLakeRows gives the rows of each table in a lake one slot. Such a table has no keys, so a commit that removes some rows and
// adds others has overwritten them, as the PUT of an object would. A row keeps its own slot if its commit has only removed rows:
// it is then deleted, as in a database.
func (run *Run) joinLakeRows() {
	tables, adding := make(map[string]*Slot), make(map[int64]bool)
	for _, r := range run.Rows {
		if r.Style == Lake {
			adding[r.Since] = true
		}
	}
	for _, r := range run.Rows {
		if r.Style != Lake || r.Replaced && !adding[r.Until] {
			continue
		}
		if tables[r.Server] == nil {
			tables[r.Server] = new(Slot)
		}
		r.Slot = tables[r.Server]
		if r.Held() {
			r.Slot.Rows = append(r.Slot.Rows, r)
		} else {
			r.Slot.Removed = max(r.Slot.Removed, r.Until)
		}
	}
}

// inLake makes a row of a database one of a table in a lake. The rows of one commit appear at once, so they have no order
// among each other. Nor has a row whose commit is not known.
func (r *Row) inLake(commit *model.Event) {
	r.Style, r.Nth = Lake, r.Since
	if commit == nil {
		r.Line = ""
	}
}
