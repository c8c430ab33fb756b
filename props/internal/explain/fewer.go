package explain

import (
	"fmt"
	"strings"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// This file has the words for a sink without IDs that has fewer rows than without faults.

// lacksRows reports whether a question is about such a sink, and its rows are single effects and no totals.
func lacksRows(q *excuse.Question) bool {
	fewer := q.Reason == excuse.Differs && !q.Sink.IDs && q.Value.Rows < q.Value.UsualRows
	return fewer && (rowsPerRecord(q) > 0 || rowsAreRequests(q.Sink))
}

// rowsPerRecord returns their number without faults, or 0 if it cannot be the same for all records.
func rowsPerRecord(q *excuse.Question) int {
	records := len(q.Sink.Run.Records)
	if records == 0 || q.Value.UsualRows%records != 0 {
		return 0
	}
	return q.Value.UsualRows / records
}

// rowsAreRequests reports whether each row of a sink is one POST, and no item of a batch.
func rowsAreRequests(k *sink) bool {
	return k.Is("POST") && len(list.Set(list.Map(k.Rows, func(r *row) int64 { return r.Seq }))) == len(k.Rows)
}

// rowWords returns what to call a row of a sink, and the word before the name of the sink.
func rowWords(k *sink) (noun, preposition string) {
	if rowsAreRequests(k) {
		return "request", "to"
	}
	return "row", "in"
}

func seenFewer(q *excuse.Question) string {
	if rowsAreRequests(q.Sink) {
		return fmt.Sprintf("%s to %s succeeded, and %d without faults", Plural(q.Value.Rows, "request"), q.Sink, q.Value.UsualRows)
	}
	return fmt.Sprintf("%s has %s, and %d without faults", q.Sink, Plural(q.Value.Rows, "row"), q.Value.UsualRows)
}

func askFewer(q *excuse.Question) string {
	noun, preposition := rowWords(q.Sink)
	switch n := rowsPerRecord(q); n {
	case 0:
		return fmt.Sprintf("Is each %s %s %s needed?", noun, preposition, q.Sink)
	case 1:
		return fmt.Sprintf("Does each record need a %s %s %s?", noun, preposition, q.Sink)
	default:
		return fmt.Sprintf("Does each record need %s %s %s?", Plural(n, noun), preposition, q.Sink)
	}
}

// Hint says how a test can do without a question, or returns "".
func Hint(q *excuse.Question) string {
	if q.Reason == excuse.Parked && strings.Contains(q.Sink.Name, "'"+baseline.AnyText+"'") {
		return "Replace " + baseline.AnyText + " by the value that the program stores. The test keeps no long texts."
	}
	if !lacksRows(q) {
		return ""
	}
	noun, _ := rowWords(q.Sink)
	return fmt.Sprintf(`These %ss have no ID, so with "yes" a duplicate fails too. `+
		"To let the test name the lost record instead, put its ID, {id}, into a field of the input that they carry.", noun)
}
