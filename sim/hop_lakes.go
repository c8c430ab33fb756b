package sim

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// tablesReadable is what a hop must guarantee if it writes to a table in the object store.
const tablesReadable Claim = "tables readable"

func inLake(h props.Holding) bool { return model.LakeFolder(h.Name) != "" }

func (d delivery) ofLakes() []guarantee {
	if !slices.ContainsFunc(d.holdings, func(h props.Holding) bool { return inLake(h) && h.Role != Ignored }) {
		return nil
	}
	return []guarantee{{tablesReadable, true, props.BrokenTable(d.Delivery)}}
}

// unreadTable says why the runs without faults do not show the rows of a table, or returns "".
func (d delivery) unreadTable() string {
	for _, h := range d.holdings {
		if inLake(h) && h.Role != Ignored && h.Unread != "" {
			return h.Unread
		}
	}
	for _, h := range d.runs[:min(len(d.runs), 1)] {
		table := d.tableWithoutRows(h)
		if table == "" {
			continue
		}
		if broken := props.BrokenTable(d.Delivery).Check(h); len(broken) > 0 {
			return "even without faults, " + broken[0].Witness
		}
		return "the program writes data files to " + table + ", but no version of that table has them, even without faults"
	}
	return ""
}

// tableWithoutRows names a table that has got data files in a run and is no sink, or returns "".
func (d delivery) tableWithoutRows(h *model.History) string {
	for i := range h.Events() {
		e := &h.Events()[i]
		if !e.PutsDataFile() || len(e.Parts) == 0 {
			continue
		}
		isSink := slices.ContainsFunc(d.holdings, func(h props.Holding) bool { return h.Name == e.Lake.Table })
		ignored := slices.ContainsFunc(d.Sinks, func(s Sink) bool { return s.Role == Ignored && s.Names(e.Lake.Table) })
		if !isSink && !ignored {
			return e.Lake.Table
		}
	}
	return ""
}
