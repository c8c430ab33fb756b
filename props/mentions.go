package props

import (
	"maps"
	"slices"
	"strings"
)

// A row may have the ID of a record without being its result: it names the record before its own, or it is a manifest.

// owners pick the ID of the record that a row belongs to.
var owners = map[string]func(ids []string) string{
	"first":  func(ids []string) string { return ids[0] },
	"last":   func(ids []string) string { return ids[len(ids)-1] },
	"newest": slices.Max[[]string],
}

// mostNamed is how many IDs the row of one record may have. A row with more is a batch.
const mostNamed = 3

// attribute links rows and records.
func (l *ledger) attribute() {
	for _, s := range l.sources {
		s.rows, s.requests = nil, nil
	}
	for _, r := range l.rows {
		if r.of = nil; len(r.ids) > 1 && len(r.ids) <= mostNamed && l.owner(r.Target) != "" {
			r.ids = []string{owners[l.owner(r.Target)](r.ids)}
		}
		for _, id := range r.ids {
			switch from := l.byID[id]; {
			case from == nil:
			case r.request:
				r.of, from.requests = append(r.of, from), append(from.requests, r)
			default:
				r.of, from.rows = append(r.of, from), append(from.rows, r)
			}
		}
	}
}

// owner returns the one of owners that a sink has, or "".
func (l *ledger) owner(sink string) string {
	if l.Reference == nil || owners[l.Reference.all.Owners[sink]] == nil {
		return ""
	}
	return l.Reference.all.Owners[sink]
}

// findOwners finds the sinks whose rows name other records: if only one ID of each row counts, every record still has
// a row there, in all runs.
func (s *study) findOwners() {
	s.ref.Owners = make(map[string]string)
	for sink, rows := range s.runs[0].bySink {
		if !slices.ContainsFunc(rows, func(r *row) bool { return len(r.ids) > 1 }) {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(owners)) {
			if !slices.ContainsFunc(s.runs, func(l *ledger) bool { return !allOwn(l.bySink[sink], owners[name]) }) {
				s.ref.Owners[sink] = name
				break
			}
		}
	}
	for _, l := range s.ledgers() {
		l.attribute()
	}
}

// allOwn reports whether each record that some rows name owns one of them.
func allOwn(rows []*row, owner func([]string) string) bool {
	named, owning := make(map[string]bool), make(map[string]bool)
	for _, r := range rows {
		if len(r.ids) > mostNamed {
			return false
		}
		for _, id := range r.ids {
			if named[id] = true; !r.Replaced {
				owning[owner(r.ids)] = true
			}
		}
	}
	return len(owning) == len(named)
}

// form names the fields of a row.
func (r *row) form() string { return strings.Join(fieldNames([]fields{r.Fields}), ",") }

// findSummaries looks at a sink whose rows cannot be counted. If each record has a row of the same form in all runs,
// rows of other forms are about batches.
func (s *study) findSummaries(sink string) {
	known := s.ref.Sinks[sink]
	if !known.Uncounted || known.Latest || s.before[sink] != nil {
		return
	}
	having, samples := make(map[string]int), slices.DeleteFunc(slices.Concat(s.records...), sample.dead)
	for _, x := range samples {
		held, _ := x.in(sink)
		forms := make(map[string]bool)
		for _, r := range held {
			forms[r.form()] = true
		}
		for form := range forms {
			having[form]++
		}
	}
	others := slices.DeleteFunc(slices.Sorted(maps.Keys(having)), func(form string) bool { return having[form] == len(samples) })
	if len(others) < len(having) {
		known.Summaries = others
	}
}

// onlySummaries reports whether there are rows, and all are about batches.
func (s learnt) onlySummaries(rows []*row) bool {
	return len(s.Summaries) > 0 && len(rows) > 0 &&
		!slices.ContainsFunc(rows, func(r *row) bool { return !slices.Contains(s.Summaries, r.form()) })
}
