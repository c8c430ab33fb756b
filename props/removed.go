package props

import "slices"

// A table that keeps the latest row of each key may delete one, for a later record of that key. If no such record came, the
// row is lost, unless the program also removes such rows in each run without faults, as it does in a queue or a top ten.

// vanished reports whether a database has removed the row of the last record of a key, and nothing has taken its place.
func (l *ledger) vanished(r *row, s *source) bool {
	return r.stored && r.Replaced && r.in.removed >= r.Since && len(r.in.rows) == 0 && s.key != "" &&
		!l.later(s, func(*source) bool { return true }) && !slices.ContainsFunc(s.rows, func(other *row) bool {
		return other.Target == r.Target && !other.Replaced
	})
}

// keeps reports whether some run without faults has rows in a sink at its end, and none that has vanished.
func (s *study) keeps(sink string) bool {
	return slices.ContainsFunc(s.runs, func(l *ledger) bool {
		return l.inDatabase(sink) && !slices.ContainsFunc(l.bySink[sink], func(r *row) bool {
			return slices.ContainsFunc(r.of, func(from *source) bool { return l.vanished(r, from) })
		})
	})
}

// wronglyRemoved reports whether a row has vanished from a sink that keeps such rows.
func (l *ledger) wronglyRemoved(r *row, s *source) bool {
	return l.learnt(r.Target).Keeps && l.vanished(r, s)
}
