package hop

import (
	"errors"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/baselineerrors"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// A record may refer to a row or to an object that someone else has stored. Without it, a test would cover only the program's handling
// of missing data. This file refuses such a test or asks about it, and says what to add.

// explainMissingRows returns an error if a program has written nothing because a store lacks the data of its records. It then
// commits them at once, so no wait for a flush would help. err is that of discovery, and baseline has its runs.
func (h Hop) explainMissingRows(baseline []*model.History, err error) error {
	silent, isSilent := errors.AsType[NoEffect](err)
	if !isSilent || h.Rest > 0 || len(baseline) == 0 || baseline[0].TimedOut() || neverCommits(baseline[0]) {
		return nil
	}
	run := baseline[0]
	if i := slices.IndexFunc(run.Events(), lacksParentRow); i >= 0 {
		return withLastRun(message.Errorf("%w: without faults, the database refuses the program's write: %s. Insert the rows that it refers to: "+
			"in the schema, or by %s if they have the ID of the record", verdict.ErrNotTested, model.Printable(run.Events()[i].Err),
			message.FirstRowsField), run)
	}
	ids := make(map[string]bool)
	for in := range model.Inputs(run, silent.Topic) {
		ids[in.Record.ID] = true
	}
	for _, store := range baselineerrors.EmptyStores(run) {
		if len(store.Missed) >= len(ids) {
			return withLastRun(message.Errorf("%w: the program looks up each record in %s, finds nothing, and commits the record "+
				"without a write. %s. If it only checks for duplicates there and writes later, say by %s how long to wait",
				verdict.ErrNotTested, model.Printable(store.String()), howToFill(store), message.RestField), run)
		}
	}
	return nil
}

// questionsOfEmptyStores asks about each store in which the program finds nothing. It may still write a status for each record, which
// would pass for its result.
func (h Hop) questionsOfEmptyStores(b claims.Behaviour) (all []props.Question) {
	for _, store := range baselineerrors.EmptyStores(b.Baseline[0]) {
		if q := claims.EmptyStoreQuestion(store); !slices.Contains(h.Without, q.No[0].Without) {
			all = append(all, q)
		}
	}
	return all
}

func howToFill(store *baselineerrors.Lookups) message.Words {
	if store.IsBucket {
		return message.Wordsf("Name a folder in %s. %s", message.ObjectsField, store.HowToFill())
	}
	return message.Wordsf("Name an SQL file in %s. %s", message.FirstRowsField, store.HowToFill())
}

// lacksParentRow reports whether a foreign key has refused a write, in PostgreSQL or in MySQL.
func lacksParentRow(e model.Event) bool {
	return e.Kind == model.Return && (strings.HasPrefix(e.Err, "23503 ") || strings.HasPrefix(e.Err, "1452 "))
}
