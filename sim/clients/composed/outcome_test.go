package composed

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// outcome is what a run has got and what it leaves. Of the history, a count uses only names, offsets and digests, and what
// a sink has held earlier.
type outcome struct {
	orders  []order // each partition in the order of its offsets
	history *model.History
	audit   model.Audited
	served  served
	ledger  *ledger
}

// outcome reads the latest run.
func (l *ledger) outcome(h *model.History) outcome {
	out := outcome{history: h, audit: model.Audit(h), served: l.served, ledger: l}
	for _, log := range out.audit.Topic(input) {
		for _, r := range log.Records {
			o := l.orders[r.Digest]
			o.partition, o.offset = log.Partition, r.Offset
			out.orders = append(out.orders, o)
		}
	}
	return out
}

// differs compares the numbers in a table of a job with those that it should have.
func (out outcome) differs(table string, want map[string]int64) []string {
	got := make(map[string]int64)
	for key, c := range out.served.tables[table] {
		got[key] = c.N
	}
	if maps.Equal(got, want) {
		return nil
	}
	return []string{fmt.Sprintf("%s has %v, want %v", table, got, want)}
}

// everHad reports whether the journal of the database has a row with the ID of an order in a table.
func (out outcome) everHad(table string, o order) bool {
	return slices.ContainsFunc(out.history.Events(), func(e model.Event) bool {
		return e.Op == model.RowVersion && strings.Contains(e.Sink+e.Place, table) && len(e.Rows) > 0 && e.Rows[0].ID == o.ID
	})
}

// brokenParts describes each panic in the code of this test.
func (out outcome) brokenParts() (all []string) {
	for _, e := range out.history.Events() {
		if e.Kind == model.Exit && strings.HasPrefix(e.Note, "composed.") {
			all = append(all, fmt.Sprintf("a part of the program is broken: %s at %s", e.Err, e.Note))
		}
	}
	return all
}
