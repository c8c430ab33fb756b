package hop

import (
	"errors"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// explainMissingRows returns an error if a program has written nothing because its database lacks the rows of its records. It then
// commits them at once, so no wait for a flush would help. err is that of discovery, and baseline has its runs.
func (h Hop) explainMissingRows(baseline []*model.History, err error) error {
	silent, isSilent := errors.AsType[NoEffect](err)
	if !isSilent || h.Rest > 0 || len(baseline) == 0 || baseline[0].TimedOut() || neverCommits(baseline[0]) {
		return nil
	}
	run, table, missed := baseline[0], "", make(map[string]bool)
	if i := slices.IndexFunc(run.Events(), lacksParentRow); i >= 0 {
		return withLastRun(message.Errorf("%w: without faults, the database refuses the program's write: %s. Insert the rows that it refers to: "+
			"in the schema, or by %s if they have the ID of the record", verdict.ErrNotTested, model.Printable(run.Events()[i].Err),
			message.FirstRowsField), run)
	}
	for i := range run.Events() {
		result := &run.Events()[i]
		if result.Kind != model.Return || result.Of == 0 || model.DatabaseOf(result.Op) == "" {
			continue
		}
		lookup := &run.Events()[result.Of-1]
		for _, id := range lookup.RecordIDs() {
			if !strings.HasSuffix(result.Note, " 0") { // such as "SELECT 0"
				return nil
			}
			table, missed[id] = lookup.Meaning().Sink, true
		}
	}
	for in := range model.Inputs(run, silent.Topic) {
		if !missed[in.Record.ID] {
			return nil
		}
	}
	if table == "" {
		return nil
	}
	return withLastRun(message.Errorf("%w: the program looks up the ID of each record in %s, finds no row, and commits the record without "+
		"a write. Add those rows by %s. If it only checks for duplicates there and writes later, say by %s how long to wait",
		verdict.ErrNotTested, model.Printable(table), message.FirstRowsField, message.RestField), run)
}

// lacksParentRow reports whether a foreign key has refused a write, in PostgreSQL or in MySQL.
func lacksParentRow(e model.Event) bool {
	return e.Kind == model.Return && (strings.HasPrefix(e.Err, "23503 ") || strings.HasPrefix(e.Err, "1452 "))
}
