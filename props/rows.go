package props

import (
	"slices"
	"strconv"
	"strings"
)

// in returns the rows of a record that a sink holds at the end, and those that were replaced or removed.
func (s *source) in(sink string) (held, gone []*row) {
	for _, r := range s.rows {
		switch {
		case r.Target != sink:
		case r.Replaced:
			gone = append(gone, r)
		default:
			held = append(held, r)
		}
	}
	slices.SortStableFunc(held, func(a, b *row) int { return int(a.Since - b.Since) })
	return held, gone
}

// has counts the rows of a record in a sink. In a sink that keeps the latest, it is 1 if the record has been there.
func (l *ledger) has(s *source, sink string) int {
	held, gone := s.in(sink)
	switch known := l.learnt(sink); {
	case !known.Latest && len(held) > 0:
		return len(held)
	case len(held) == 0 && len(gone) > 0 && l.wronglyRemoved(gone[len(gone)-1], s) && l.lateDelete(gone[len(gone)-1], s) == nil:
		return 0
	case len(held) > 0, known.Latest && len(gone) > 0 && l.Reference != nil, l.skipped(s, sink),
		slices.ContainsFunc(gone, func(r *row) bool { return l.counts(r, s) }):
		return 1
	}
	return 0
}

// counts reports whether a row is an effect of a record: it is there, or it was right to replace it.
func (l *ledger) counts(r *row, s *source) bool {
	if !r.Replaced {
		return true
	}
	if l.wronglyRemoved(r, s) {
		return l.lateDelete(r, s) != nil
	}
	known := l.learnt(r.Target)
	if known.AnyKey || r.in.removed > 0 && l.later(s, deletes) {
		return true
	}
	return known.Latest && r.in.hasKey(s.key) || l.lateDelete(r, s) != nil
}

// deletes reports whether a record may ask to delete its key. Such a record leaves no ID behind, so it gets none.
func deletes(s *source) bool { return s.tombstone || s.id == "" }

// skipped reports whether a record needs no row in a sink, because a later one makes it obsolete.
func (l *ledger) skipped(s *source, sink string) bool {
	known := l.learnt(sink)
	return known.Skips && (l.followed(s, sink) || l.later(s, deletes)) || known.Latest && l.outdated(s, sink) ||
		known.By != "" && l.superseded(s, sink, known.By) || l.erased(s, sink)
}

// followed reports whether a later record with the same key has been in a sink.
func (l *ledger) followed(s *source, sink string) bool {
	return l.later(s, func(other *source) bool {
		if first := l.byID[other.id]; first != nil && first != s && first.resent == other {
			other = first // it has the rows of both copies
		}
		return slices.ContainsFunc(other.rows, func(r *row) bool { return r.Target == sink })
	})
}

// rowsAs returns the effects of a record in the sinks with a role.
func (l *ledger) rowsAs(s *source, role Role) (rows []*row) {
	for _, r := range s.rows {
		if l.role(r.Target) == role && l.counts(r, s) && (role != Temporary || !r.Replaced) {
			rows = append(rows, r)
		}
	}
	return rows
}

// hasResult reports whether a record has any result. If the user has named sinks of results, only these count.
func (l *ledger) hasResult(s *source, sinks []string) bool {
	stated := slices.ContainsFunc(sinks, func(sink string) bool { return l.statement(sink).results() })
	valid := func(sink string) bool { return !stated || l.statement(sink).results() }
	return slices.ContainsFunc(l.rowsAs(s, Results), func(r *row) bool { return valid(r.Target) }) ||
		slices.ContainsFunc(sinks, func(sink string) bool { return valid(sink) && l.skipped(s, sink) && l.has(s, sink) > 0 })
}

// neutralCell returns the cell of a row with ranks for IDs, so that runs with other IDs agree on it.
func (r *row) neutralCell() string {
	cell := r.cell
	for _, s := range r.of {
		cell = strings.ReplaceAll(cell, s.id, "{id "+strconv.Itoa(s.rank)+"}")
	}
	if quoted := strconv.Quote(cell); quoted[1:len(quoted)-1] != cell { // JSON cannot hold all bytes
		return quoted
	}
	return cell
}

// match pairs the rows of a record with those that it should have, so that two debits do not pass for a debit and a
// credit. A field with a value that no wanted row has, such as a balance after a duplicate, is left out, as are
// the carried ones. It returns false if some row fits none even then: only the number of rows can be judged.
func match(want []fields, got []*row, carried []string) (missing int, extra []*row, ok bool) {
	if len(want) < 2 {
		return 0, nil, false
	}
	kind := kindsOf(want, got, carried)
	left := make(map[string]int)
	for _, f := range want {
		left[kind(f)]++
	}
	for _, r := range got {
		k := kind(r.Fields)
		switch n, wanted := left[k]; {
		case !wanted:
			return 0, nil, false
		case n == 0:
			extra = append(extra, r)
		default:
			left[k]--
		}
	}
	return len(want) - len(got) + len(extra), extra, true
}

// kindsOf returns a function that tells rows apart, by the fields that [match] uses.
func kindsOf(want []fields, got []*row, carried []string) func(fields) string {
	names := slices.DeleteFunc(fieldNames(want), func(name string) bool {
		values := column(want, name)
		return slices.Contains(carried, name) ||
			slices.ContainsFunc(got, func(r *row) bool { return !slices.Contains(values, r.Fields[name]) })
	})
	return func(f fields) string {
		var b strings.Builder
		for _, name := range names {
			b.WriteString(f[name] + "\x00")
		}
		return b.String()
	}
}
