package props

import (
	"encoding/json"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Reference is what a program writes in runs without faults, as far as these runs agree. [Delivery.Learn] makes it.
// It does not change, and can be saved as JSON.
type Reference struct{ all baseline.Reference }

// MarshalJSON implements json.Marshaler.
func (r *Reference) MarshalJSON() ([]byte, error) { return json.Marshal(&r.all) }

// UnmarshalJSON implements json.Unmarshaler.
func (r *Reference) UnmarshalJSON(text []byte) error {
	err := json.Unmarshal(text, &r.all)
	r.all.Links = slices.DeleteFunc(r.all.Links, func(one baseline.Link) bool { return len(one.From) == 0 })
	maps.DeleteFunc(r.all.Sinks, func(_ string, s *baseline.Learnt) bool { return s == nil })
	return err
}

// General returns the part of r that does not depend on the input.
func (r *Reference) General() *Reference {
	all := r.all
	all.Exact, all.Ordered, all.Records, all.States, all.Fixed, all.Anonymous = false, false, nil, nil, nil, nil
	all.Without = nil
	return &Reference{all}
}

// Learn returns what runs without faults agree on. The runs must have the same input. They should differ in all that
// may differ under faults: pace, batches, the order of partitions, the clock, random numbers. A run with fewer records
// than the first one only shows which values do not depend on the input.
//
// If d has a Reference, for another input, Learn keeps what it says about the sinks: a small input shows less. If it is
// for the same input, the runs must have one of the [Delivery.Orders] of the run that is to be judged.
func (d Delivery) Learn(runs ...*model.History) *Reference { return d.LearnWithTail(nil, runs...) }

// LearnWithTail is [Delivery.Learn] with one more run, which has only the last records of the input. It shows which rows
// and values depend on earlier records.
func (d Delivery) LearnWithTail(tail *model.History, runs ...*model.History) *Reference {
	ref := &Reference{*baseline.Learn(*d.program(), tail, runs)}
	recordLesson(d, tail, runs, ref)
	return ref
}

// Diverted returns the records of a run that have a dead letter or a fallback, if these may explain why a sum differs. Each is a rank,
// as in [Delivery.Orders]. The run has a [Question] until its Reference comes from [Delivery.LearnWithout].
func (d Delivery) Diverted(h *model.History) (ranks []int) {
	if run := d.run(h); excuse.NeedsWithout(run) {
		for _, rec := range diff.Diverted(run) {
			ranks = append(ranks, rec.Rank)
		}
	}
	return ranks
}

// LearnWithout returns the Reference of d for one run. others is a run without faults that lacks its [Delivery.Diverted] records, or
// nil if no record is left.
func (d Delivery) LearnWithout(others *model.History) *Reference {
	p := d.program()
	all := *p.Ref
	all.Without = baseline.LearnWithout(p, others)
	return &Reference{all}
}

// hasSink reports whether some sink of the Reference fits.
func (d Delivery) hasSink(fits func(*baseline.Sink) bool) bool {
	return list.Any(d.read(new(model.History)).Sinks, fits)
}

// rowsVary reports whether a sink of results has another number of rows than one for each record.
func rowsVary(k *baseline.Sink) bool {
	return k.Role == baseline.Results && k.IDs && !k.Uncounted && (k.Fewest() != 1 || k.Most != 1)
}

// Uniform reports whether every record has one row in each sink of results for its topic, or as many as stated. Then
// [Reference.General] finds lost and repeated records for any input.
func (d Delivery) Uniform() bool {
	return d.Reference != nil && !d.Filters && !d.Entities && !d.Reference.all.Mixed && !d.hasSink(rowsVary)
}

// NeedsInput reports whether a Reference for the input of a run shows more than [Reference.General]: rows that depend on the
// record, the dead letter of an unreadable one, or values. These raise questions even if they are not claimed.
func (d Delivery) NeedsInput() bool {
	return !d.Uniform() || slices.Contains(d.With, model.InputUnreadable) || d.hasSink(func(k *baseline.Sink) bool {
		return k.Role == baseline.Results && (k.Values || k.Uncounted || len(k.Fixed) > 0) || k.Markers && !k.IDs
	})
}

// NeedsTail reports whether [Delivery.LearnWithTail] may find out more than the Reference of d has.
func (d Delivery) NeedsTail() bool {
	return d.hasSink(func(k *baseline.Sink) bool {
		return rowsVary(k) || k.Role == baseline.Results && !k.IDs && k.Values && k.Is("topic")
	})
}

// Note returns the event that saves d in a history. Append it last. Properties of the same topic and group then
// judge the history by the Reference in it.
func (d Delivery) Note(h *model.History) model.Event {
	text, _ := json.Marshal(d) // strings and numbers cannot fail
	e := model.Event{Kind: model.Note, Op: model.Claims, Note: string(text)}
	if n := h.Len(); n > 0 {
		e.At = h.Events()[n-1].At
	}
	return e
}

// DeliveryIn returns the delivery that [Delivery.Note] has saved in a history. It returns false if there is none, or
// if it is damaged.
func DeliveryIn(h *model.History) (d Delivery, ok bool) {
	ok = json.Unmarshal([]byte(claimsNote(h)), &d) == nil
	return d, ok && d.Reference != nil && d.Topic != ""
}

// claimsNote returns the text that [Delivery.Note] has saved, or "".
func claimsNote(h *model.History) string {
	if n := h.Len(); n > 0 {
		if e := &h.Events()[n-1]; e.Kind == model.Note && e.Op == model.Claims && e.Proc == "" {
			return e.Note
		}
	}
	return ""
}

// of returns d with the reference for the input of h. A delivery without a reference keeps its own rules.
func (d Delivery) of(h *model.History) Delivery {
	if d.Reference == nil {
		return d
	}
	last := lastNote.Load()
	if note := claimsNote(h); last == nil || last.text != note {
		last = &parsedNote{text: note}
		last.Delivery, last.ok = DeliveryIn(h)
		lastNote.Store(last)
	}
	if last.ok && last.Topic == d.Topic && last.Group == d.Group {
		d.Reference = last.Reference
	}
	return d
}

// lastNote saves work: each property of a run reads the same note, and so do all runs with the same input.
var lastNote atomic.Pointer[parsedNote]

type parsedNote struct {
	text string
	Delivery
	ok bool
}
