package props

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

func (d Delivery) with(kind string) bool { return slices.Contains(d.With, kind) }

// dropRejects removes the dead letters and reports of unusual records, if they have no ID. They would
// pass for totals.
func (l *ledger) dropRejects() {
	if l.Reference == nil || !l.with(model.InputUnreadable) && !l.with(model.InputTombstones) && !l.with(model.InputUnstorable) {
		return
	}
	l.rows = slices.DeleteFunc(l.rows, func(r *row) bool {
		return len(r.ids) == 0 && r.Err == "" && !r.Opaque && (l.Reference.all.Sinks[r.Target] == nil || l.role(r.Target) == DeadLetters)
	})
	l.nameSinks()
}

// erased reports whether a requested tombstone may have removed a record from a table, which shows only its end.
func (l *ledger) erased(s *source, sink string) bool {
	return l.with(model.InputTombstones) && l.later(s, func(o *source) bool { return o.tombstone }) &&
		anyEvent(l.h, func(e *model.Event) bool { return e.Op == model.Table && e.Sink == sink })
}

// obstacles names the unusual records of a partition from an offset on, the first of each kind.
func obstacles(h *model.History, from model.Position) string {
	var all []string
	left := map[string]string{
		model.InputTombstones: "a tombstone", model.InputUnreadable: "an unreadable record", model.InputLarge: "a large record",
		model.InputAborted: "of an aborted transaction", model.InputUnstorable: "a record with a value that a database may refuse",
	}
	for e := range model.Appends(h, from.Topic) {
		kind := e.Record.Class
		if e.Event.AbortsInput() {
			kind = model.InputAborted
		} else if e.Record.Digest == emptyDigest {
			kind = model.InputTombstones
		}
		if e.Partition == from.Partition && e.Record.Offset >= from.Offset && left[kind] != "" {
			all, left[kind] = append(all, e.Position().String()+" is "+left[kind]), ""
		}
	}
	if all == nil {
		return ""
	}
	return "; " + list(all)
}
