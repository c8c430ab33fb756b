package baseline

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// This file says which rows count for a record. In a sink that keeps the latest, a row may count although it is gone.

// Held returns the rows of a record that the sink holds at the end, the oldest first.
func (k *Sink) Held(rec *record) []*row {
	held := list.Filter(rec.Rows, func(r *row) bool { return r.Sink == k.Name && !r.Replaced })
	slices.SortStableFunc(held, observe.Earlier)
	return held
}

// Gone returns those that were replaced or removed.
func (k *Sink) Gone(rec *record) []*row {
	return list.Filter(rec.Rows, func(r *row) bool { return r.Sink == k.Name && r.Replaced })
}

// OneOfEach returns a row of the record from each of the sinks that holds one.
func (run *Run) OneOfEach(rec *record, sinks []string) (rows []*row) {
	for _, name := range sinks {
		if held := run.Sink(name).Held(rec); held != nil {
			rows = append(rows, held[0])
		}
	}
	return rows
}

// Count counts the rows of a record. In a sink that keeps the latest, it is 1 if the record has been there.
func (k *Sink) Count(rec *record) int {
	switch held, gone := k.Held(rec), k.Gone(rec); {
	case held != nil && !k.Latest:
		return len(held)
	case gone != nil && k.wronglyRemoved(list.Last(gone), rec) && !k.DeletedLate(list.Last(gone), rec):
		return 0
	case held != nil, k.Latest && gone != nil && !k.Run.Plain, k.obsolete(rec), list.Any(gone, func(r *row) bool { return k.Counts(r, rec) }):
		return 1
	}
	return 0
}

// Counts reports whether a row is an effect of a record: it is there, or it was right to replace it.
func (k *Sink) Counts(r *row, rec *record) bool {
	if !r.Replaced || rec.Events != nil && r.Removal() { // a DELETE has worked, even if an old event undoes it
		return true
	}
	meant := k.AnyKey || k.Stated.Latest || k.Latest && r.Slot.HasKey(rec.Key) || deletedOnRequest(r, rec)
	return meant && !k.wronglyRemoved(r, rec) || k.DeletedLate(r, rec)
}

// deletedOnRequest reports whether a row is deleted, and a later record may have asked for that.
func deletedOnRequest(r *row, rec *record) bool {
	return r.Slot.Removed > 0 && rec.DeletedLater() || r.SoftDelete() != nil && rec.HasLaterTombstone()
}

// obsolete reports whether a record needs no row, because of a later record.
func (k *Sink) obsolete(rec *record) bool {
	return k.Skips && (k.followed(rec) || rec.DeletedLater()) || k.Latest && k.outdated(rec) || k.By != "" && k.superseded(rec, k.By) || k.erased(rec)
}

// followed reports whether a later record with the same key has been in the sink.
func (k *Sink) followed(rec *record) bool {
	return rec.Later(func(other *record) bool {
		if first := k.Run.ByID[other.ID]; first != nil && first != rec && first.Resent == other {
			other = first // it has the rows of both copies
		}
		return list.Any(other.Rows, func(r *row) bool { return r.Sink == k.Name })
	})
}

// outdated reports whether a database has got a record and kept a later one instead, as an UPDATE with a condition on
// the version does. If it is not known which records share a row, each later one will do.
func (k *Sink) outdated(rec *record) bool {
	return k.InDatabase() && list.Any(rec.Requests, k.reachedBy) &&
		(k.followed(rec) || k.Collides && list.Any(observe.Owners(k.Rows), func(other *record) bool { return other.Rank > rec.Rank }))
}

// reachedBy reports whether a request to a database may be meant for the sink: it names the sink, or is like one that has
// written there, as a batch or a script does.
func (k *Sink) reachedBy(request *row) bool {
	call := k.Run.Event(request.Seq)
	return request.Stored && (request.Sink == k.Name || list.Any(k.Rows, func(r *row) bool {
		writer := k.Run.Event(r.Seq)
		unknown := writer.Kind != model.Return && writer.Key == model.DatabaseOf(call.Op)
		return unknown || writer.Op == call.Op && writer.Sink == call.Sink
	}))
}

// superseded reports whether a server has accepted a record, and its table has another one with the same value in a
// field, which is newer or was sent later.
func (k *Sink) superseded(rec *record, field string) bool {
	return k.mayHaveGot(rec) && (k.Keeping(observe.Table) || k.InDatabase()) && list.Any(observe.Owners(k.Rows), func(other *record) bool {
		return other.Fields()[field] == rec.Fields()[field] && (other.Rank > rec.Rank || k.sentAfter(other, rec))
	})
}

// mayHaveGot reports whether a record may have been sent to a table. A merge into a lake happens in the program, so no
// request shows a record that loses against another one.
func (k *Sink) mayHaveGot(rec *record) bool {
	if k.Keeping(observe.Lake) {
		return rec.Fetches() != nil
	}
	return rec.Requests != nil
}

// sentAfter reports whether a record came to a table together with one that it may have got, or later.
func (k *Sink) sentAfter(other, rec *record) bool {
	if k.Keeping(observe.Lake) {
		mayFollow := other.Topic != rec.Topic || other.Partition != rec.Partition || k.Gone(rec) != nil // a batch keeps the order within a partition
		mergedAgain := len(other.Fetches()) > 1                                                         // its row is then still that of its first commit
		return mayFollow && list.Any(k.Held(other), func(r *row) bool { return mergedAgain || r.Since > rec.Fetches()[0].Response.Seq })
	}
	return list.Any(other.Requests, func(r *row) bool { return r.Since >= rec.Requests[0].Since })
}

// erased reports whether a requested tombstone may have removed a record from a table that shows only its end.
func (k *Sink) erased(rec *record) bool {
	return k.Run.Has(model.InputTombstones) && rec.HasLaterTombstone() &&
		k.Run.Saw(func(e *model.Event) bool { return e.Op == model.Table && e.Sink == k.Name })
}

// vanished reports whether a database has removed the row of the last record of a key, and nothing has taken its place.
func (k *Sink) vanished(r *row, rec *record) bool {
	return r.Stored && r.Emptied() && rec.Key != "" && rec.LastOfKey() && k.Held(rec) == nil
}

// wronglyRemoved reports whether a row has vanished, although the sink is no queue or top ten, from which rows always do.
func (k *Sink) wronglyRemoved(r *row, rec *record) bool { return k.Keeps && k.vanished(r, rec) }

// earlierDelete returns the last tombstone before a record, if its row was removed from a sink that keeps the latest.
func (k *Sink) earlierDelete(r *row, rec *record) *record {
	for _, other := range slices.Backward(rec.SameKey()) {
		if other.Tombstone && other.Offset < rec.Offset && r.ClearedAt() > 0 && k.Latest && !k.Run.Plain {
			return other
		}
	}
	return nil
}

// DeletedLate reports whether a fault may have moved the delete for an earlier tombstone behind a row. That is a stale write like a
// late put, and no loss.
func (k *Sink) DeletedLate(r *row, rec *record) bool {
	if k.earlierDelete(r, rec) == nil {
		return false
	}
	// If one process has sent both to a database, only a fault of that process can have changed their order.
	remove := k.Run.Event(r.ClearedAt())
	own := r.Stored && remove.Kind == model.Call && k.Run.Event(r.Seq).Incarnation() == remove.Incarnation()
	return k.Run.Saw(func(e *model.Event) bool {
		return (e.Kind == model.Pause || e.Kind == model.Fault) && e.Seq <= remove.Seq && (!own || e.Incarnation() == remove.Incarnation())
	})
}

// StaleDelete returns the earlier tombstone for which a row was removed, or nil.
func (k *Sink) StaleDelete(r *row, rec *record) *record {
	if k.DeletedLate(r, rec) || k.wronglyRemoved(r, rec) {
		return k.earlierDelete(r, rec)
	}
	return nil
}

// Rewritten counts how often the rows of a record were written again. The journal of Redis leaves out a key that
// gets the same value again, so each call with the ID also counts if it has changed any key.
func (k *Sink) Rewritten(rec *record) (n int) {
	for _, r := range k.Held(rec) {
		n += r.Rewrites
	}
	return n + len(list.Filter(rec.Requests, func(r *row) bool {
		call := k.Run.Event(r.Seq)
		return k.Is(observe.Keys) && model.DatabaseOf(call.Op) == model.Redis && call.LSN != ""
	}))
}

// form names the fields of a row.
func form(r *row) string { return strings.Join(list.Keys(r.Fields), ",") }

// OwnCount is Count, but 0 if all rows of the record are about batches.
func (k *Sink) OwnCount(rec *record) int {
	if len(k.Summaries) > 0 && k.Held(rec) != nil && list.Without(list.Map(k.Held(rec), form), k.Summaries) == nil {
		return 0
	}
	return k.Count(rec)
}
