// Package copies belongs to stage 4 of the judge. It reads from a history why a record was written again, and whether the program
// had a choice. A copy is needless only if the history proves that. In doubt, it is excused.
//
// Read copies.go first. handover.go is about a record that is delivered twice, and events.go finds the events.
//
// Change it if a duplicate is found rightly, but gets a wrong reason.
//
// So these copies are excused: those after a missing commit in a run with an outage, a delay, an error or a pause; of a record behind
// an unfinished one of its partition; of the last record of a program that commits each record and has no handler for SIGTERM; and of a
// write that is repeated because another write of the record has failed.
package copies

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Reason is why a record was written again: see props.CopyReason.
type Reason int

// The reasons.
const (
	NotShown Reason = iota
	Interrupted
	Handover
	MovedBack
	TwoReaders
	NewGroup
	PutBack
)

// Copy is a further write of a record.
type Copy struct {
	Reason   Reason
	Needless bool
	// Event shows the reason, and is nil for NotShown. Other is the second process that takes part, or "".
	Event *model.Event
	Other string
	Topic string // of PutBack
}

// Needless returns the first of the repeated rows of a record that the program could have avoided. It is the zero Copy if there is none.
func (r *Reader) Needless(d *diff.Diff) Copy {
	writes := r.writesOf(d)
	// Each write is compared with the one before: after a needless second copy, a kill may force a third.
	for i := max(len(writes)-max(len(d.Extra), 1), 1); i < len(writes); i++ {
		if c := r.Why(d.Record.ID, writes[i-1], writes[i]); c.Needless {
			return c
		}
	}
	return Copy{}
}

// writesOf returns the Seq of the write of each row, ascending. The table of a fake shows only its end, so its requests stand for its rows.
func (r *Reader) writesOf(d *diff.Diff) []int64 {
	rows := d.Rows
	requests := list.Filter(d.Record.Requests, func(request *observe.Row) bool { return request.Sink == d.Sink.Name })
	if d.Sink.Keeping(observe.Table) && len(requests) == len(rows) {
		rows = requests
	}
	return slices.Sorted(slices.Values(list.Map(rows, func(one *observe.Row) int64 { return one.Since })))
}

// Why returns the reason of the second of two writes for the record with an ID.
func (r *Reader) Why(id string, first, again int64) Copy {
	writes, rec := [2]*model.Event{r.run.Event(first), r.run.Event(again)}, r.run.ByID[id]
	if rec == nil || baseline.HopOf(writes[0].Proc) != baseline.HopOf(writes[1].Proc) {
		return Copy{}
	}
	if len(rec.Kin) <= 1 {
		return r.among(r.deliveries[id], id, writes)
	}
	// The write may be for any record with that ID. So an excuse for one of them counts.
	var all []Copy
	for _, kin := range rec.Kin {
		if own := list.Filter(r.deliveries[id], func(d *delivery) bool { return d.at == kin.Position }); len(own) > 1 {
			all = append(all, r.among(own, id, writes))
		}
	}
	if i := slices.IndexFunc(all, func(c Copy) bool { return !c.Needless }); i >= 0 {
		return all[i]
	}
	return cmp.Or(all...)
}

// among finds the deliveries that have led to two writes. A client may fetch a record again while the program still works on it, so
// both may come before the first write.
func (r *Reader) among(all []*delivery, id string, writes [2]*model.Event) Copy {
	second := lastBefore(all, writes[1])
	first := lastBefore(list.Without(all, []*delivery{second}), writes[0])
	if first == nil || second == nil { // the program itself has tried again, or has the record from a database
		return Copy{}
	}
	if second.Seq < first.Seq { // the former owner was the slower one
		first, second, writes = second, first, [2]*model.Event{writes[1], writes[0]}
	}
	if first.at != second.at {
		return r.twiceInTopic(id, first, second)
	}
	return redelivery{r, first, second, writes[0], writes[1]}.why()
}

// lastBefore returns the last delivery to the process of a write before that write, or nil.
func lastBefore(all []*delivery, write *model.Event) *delivery {
	return findLast(all, func(d *delivery) bool { return d.Incarnation() == write.Incarnation() && d.Seq < write.Seq })
}

// twiceInTopic is for a record that a program has got from two offsets. The reason then lies with the one that has written the second.
func (r *Reader) twiceInTopic(id string, first, second *delivery) Copy {
	original, further := r.appends[first.at], r.appends[second.at]
	if original == nil || further == nil || first.at.Topic != second.at.Topic {
		return Copy{}
	}
	if further.Seq < original.Seq {
		original, further = further, original
	}
	writer, reader := baseline.HopOf(further.Proc), baseline.HopOf(second.Proc)
	mayHaveRepeatedItself := first.Incarnation() != second.Incarnation() && len(r.commitsPast(first.at, first.Incarnation())) == 0
	switch {
	case writer == reader || mayHaveRepeatedItself:
		return Copy{}
	case writer == baseline.HopOf(original.Proc):
		return r.Why(id, original.Seq, further.Seq)
	case lastBefore(r.deliveries[id], further) == nil:
		return Copy{}
	}
	return Copy{Reason: PutBack, Needless: true, Event: further, Other: second.Proc, Topic: second.at.Topic}
}
