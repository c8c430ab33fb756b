package lakeaudit

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/servers/lake"
)

// ShowsTable reports whether a call shows by itself that its program writes to a table. It needs no audit.
func ShowsTable(call *model.Event) bool {
	return atRESTCatalog(call) || inSQLTable(call, sqlTables) || putsObject(call) && len(lake.Find([]string{call.Key})) > 0
}

// SummarizesLog reports whether a call is about a file in a Delta log that is no commit, such as a checkpoint. The statistics in such a
// file have the IDs of old records, but it adds no rows. It needs no audit.
func SummarizesLog(call *model.Event) bool {
	return call.Meaning().Sink == model.ObjectStore && slices.ContainsFunc(lake.Find([]string{call.Key}), func(t lake.Table) bool {
		role, _ := t.Role(call.Key)
		return t.Format == lake.Delta && role != lake.LogEntry
	})
}

func atRESTCatalog(e *model.Event) bool { return strings.HasPrefix(e.Op, "catalog-") }

// Pending reports whether an audited run has a record in a data file, and in no commit of that file's table.
func Pending(h *model.History) bool {
	type record struct{ table, id string }
	var written []record
	committed := make(map[record]bool)
	for i := range h.Events() {
		switch e := &h.Events()[i]; {
		case e.Kind != model.Return || e.Err != "":
		case e.PutsDataFile():
			for _, id := range e.RecordIDs() {
				written = append(written, record{e.Lake.Table, id})
			}
		case e.CommitsTable():
			for _, id := range e.Lake.IDs {
				committed[record{e.Lake.Table, id}] = true
			}
		}
	}
	return slices.ContainsFunc(written, func(r record) bool { return !committed[r] })
}
