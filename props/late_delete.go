package props

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// lateDelete returns an earlier tombstone whose delete a fault may have moved behind a row of s, or nil. In a sink that
// keeps the latest, that is a stale write like a late put, and no loss.
func (l *ledger) lateDelete(r *row, s *source) *source {
	old := l.earlierDelete(r, s)
	if old == nil {
		return nil
	}
	// If one process has sent both to a database, only a fault of that process can have changed their order.
	put, remove := l.event(r.Seq), l.event(r.in.removed)
	own := r.stored && remove.Kind == model.Call && put.Incarnation() == remove.Incarnation()
	if !slices.ContainsFunc(l.h.Events()[:r.in.removed], func(e model.Event) bool {
		return (e.Kind == model.Pause || e.Kind == model.Fault) && (!own || e.Incarnation() == remove.Incarnation())
	}) {
		return nil
	}
	return old
}

// earlierDelete returns the last tombstone before s, if a row of s was removed from a sink that keeps the latest.
func (l *ledger) earlierDelete(r *row, s *source) *source {
	if l.Reference == nil || r.in == nil || r.in.removed < r.Since || len(r.in.rows) > 0 || !l.learnt(r.Target).Latest {
		return nil
	}
	for _, other := range slices.Backward(l.byKey[keyOf{s.key, s.Partition}]) {
		if other.tombstone && other.Offset < s.Offset {
			return other
		}
	}
	return nil
}

// staleDeletes finds keys whose last record was removed for an earlier tombstone.
func (l *ledger) staleDeletes() (f Findings) {
	for _, s := range l.sources {
		for _, r := range s.rows {
			old := l.lateDelete(r, s)
			if l.wronglyRemoved(r, s) { // that needs no fault
				old = l.earlierDelete(r, s)
			}
			if old != nil && l.ordered(r, s) && !l.later(s, func(*source) bool { return true }) {
				f.Add(fmt.Sprintf("the last effect of key %s (%s) is the delete for %s, but %s came later", s.key, r.Place, old, s),
					r.in.removed, old.seq, s.seq)
				break
			}
		}
	}
	return f
}
