package baseline

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// The events of an entity have one ID, so the entity is one record. Rows that its events add are counted like any others.
// A row that they change is compared version by version.

// Trail is what the events of one entity do to a sink: the values that each field gets, in their order.
type Trail struct {
	Fields map[string][]Change `json:"fields"`
	// InPlace says that a row is changed. Ordered says that the values have an order: they are versions of one row, records
	// in one partition, or calls to one server.
	InPlace bool `json:"in_place,omitempty"`
	Ordered bool `json:"ordered,omitempty"`
}

// Change is a new value of a field.
type Change struct {
	Value string `json:"value"`
	Event int    `json:"event,omitempty"` // the number of its cause, from 0
	Seq   int64  `json:"-"`
}

// Values returns that of each change.
func Values(all []Change) []string { return list.Map(all, func(c Change) string { return c.Value }) }

// DeletedField gets a value when no row of an entity is left.
const DeletedField = "(deleted)"

// trail returns that of an entity. With deletes, each delete of its row gives all these fields the value DeletedField.
func (k *Sink) trail(rec *record, deletes []string) Trail {
	held, gone := k.Held(rec), k.Gone(rec)
	rows := slices.Concat(gone, held)
	all := slices.Concat(list.Map(rows, func(r *row) []observe.Version { return r.Versions })...)
	added := list.All(rows, func(r *row) bool { return r.Slot == nil && r.Line != "" && r.Line == rows[0].Line })
	t := Trail{Fields: map[string][]Change{}, InPlace: len(all) > len(rows), Ordered: len(rows) == 1 || added}
	if deletes != nil && rows != nil && rows[0].Slot != nil {
		gap := fields{}
		for _, name := range deletes {
			gap[name] = DeletedField
		}
		for _, slot := range slotsOf(rows) {
			all = append(all, list.Map(slot.Removals, func(seq int64) observe.Version { return observe.Version{Fields: gap, Seq: seq} })...)
		}
	}
	if len(rows) > 1 || deletes != nil {
		slices.SortStableFunc(all, func(a, b observe.Version) int { return cmp.Compare(a.Seq, b.Seq) })
	}
	add := func(names []string, v observe.Version) {
		changed := list.Filter(names, func(name string) bool { return t.last(name) != v.Fields[name] })
		for i, event := range k.Run.causesOf(rec, v, changed, all) {
			t.Fields[changed[i]] = append(t.Fields[changed[i]], Change{v.Fields[changed[i]], event, v.Seq})
		}
	}
	for _, v := range all {
		add(list.Set(list.Keys(t.Fields), list.Keys(v.Fields)), v)
	}
	if held == nil && gone != nil && list.Last(gone).Slot.Removed > 0 {
		add([]string{DeletedField}, observe.Version{Fields: fields{DeletedField: "yes"}, Seq: list.Last(gone).Until})
		t.InPlace = true
	}
	return t
}

// last returns the value that a field has got last, or "".
func (t Trail) last(field string) string {
	if all := t.Fields[field]; all != nil {
		return list.Last(all).Value
	}
	return ""
}

// arrivedBy returns the events of an entity that have come up to a moment.
func (run *Run) arrivedBy(rec *record, seq int64) []*record {
	return list.Filter(rec.Events, func(event *record) bool { return run.Event(event.Seq).Took() <= seq })
}

// causesOf returns the number of the event that has caused each changed field of a write. That is the last one before it if events come
// one by one. A slow program may have got further ones meanwhile, so a value that only one event has leads to that one. The other
// values, such as the ID, go with the latest of those events. all are the writes for the entity in this sink.
func (run *Run) causesOf(rec *record, write observe.Version, changed []string, all []observe.Version) []int {
	arrived := run.arrivedBy(rec, write.Seq)
	owners := list.Map(changed, func(name string) int {
		value := write.Fields[name]
		n := slices.Index(arrived, rec.OnlyWith(value))
		wasStored := n >= 0 && n+1 < len(arrived) && storedBefore(rec, value, run.Event(arrived[n+1].Seq).Took())
		if wasStored && !showsOtherEvent(rec, arrived[n], name, all) { // it is looked up, as an order's customer is for a later invoice
			return -1
		}
		return n
	})
	ofWrite := slices.Max(append([]int{-1}, owners...))
	if ofWrite < 0 {
		ofWrite = max(len(arrived)-1, 0)
	}
	for i := range owners {
		if owners[i] < 0 {
			owners[i] = ofWrite
		}
	}
	return owners
}

// showsOtherEvent reports whether a field also gets a value that only another event has. Then each event brings its own value.
func showsOtherEvent(rec, event *record, field string, all []observe.Version) bool {
	return list.Any(all, func(v observe.Version) bool {
		owner := rec.OnlyWith(v.Fields[field])
		return owner != nil && owner != event
	})
}

// storedBefore reports whether some row of an entity had a value before a moment.
func storedBefore(rec *record, value string, seq int64) bool {
	return list.Any(rec.Rows, func(r *row) bool {
		return list.Any(r.Versions, func(v observe.Version) bool {
			return v.Seq < seq && slices.Contains(slices.Collect(maps.Values(v.Fields)), value)
		})
	})
}

// Comparison says how the values of a field differ from those without faults. The examples have the values a, b, c there.
type Comparison struct {
	Trail     // without faults
	Field     string
	Want, Got []Change

	Missing *Change // the first value that it never got: b for a, c
	Foreign bool    // it got a value that it should not have
	Other   bool    // that is a text. A number may be a sum with a duplicate
	Ends    bool    // its last value is right
	Swapped bool    // some value came before an earlier one, and not again after it: a, c, b
	// Reaches says that it has had its right last value, even if an old one came after that: a, c and a, c, a.
	Reaches bool
	// Overwritten says that it ends with an old value, which it first got after a later one: a, c, b, but not b, a, c, b.
	Overwritten bool
	// Late came after Overtaker, and should not have. They are nil if no value came too late.
	Late, Overtaker *Change
}

// Compare compares each field that the events of an entity set. If they end by deleting its one row, that is the last value of each
// field. So "created, (deleted), paid" is out of order, and lacks nothing.
func (k *Sink) Compare(rec *record, want Trail) []*Comparison {
	end := want.Fields[DeletedField]
	if len(end) == 0 || !want.Ordered || len(want.Fields) < 2 || !isOneRow(slices.Concat(k.Gone(rec), k.Held(rec))) {
		return want.compareAll(k.trail(rec, nil))
	}
	want.Fields = maps.Clone(want.Fields)
	delete(want.Fields, DeletedField)
	for name, all := range want.Fields {
		want.Fields[name] = append(slices.Clip(all), Change{Value: DeletedField, Event: end[0].Event})
	}
	return want.compareAll(k.trail(rec, list.Keys(want.Fields)))
}

func slotsOf(rows []*row) []*observe.Slot {
	return slices.Compact(list.Map(rows, func(r *row) *observe.Slot { return r.Slot }))
}

// isOneRow reports whether each row has taken the place of the one before. In a table with a serial primary key, a row that is
// deleted and inserted again has another slot.
func isOneRow(rows []*row) bool {
	for i := 1; i < len(rows); i++ {
		before, r := rows[i-1], rows[i]
		insertedAgain := before.Deleted() && r.Stored && before.Until <= r.Since
		if r.Slot != before.Slot && !insertedAgain {
			return false
		}
	}
	return true
}

// Deletes reports whether a change of the field is the delete of the row.
func (c *Comparison) Deletes(one Change) bool {
	return c.Field == DeletedField || one.Value == DeletedField
}

// Cause returns the event that alone can have made a change, or nil. A number may be a count, which any event raises. A value of
// an earlier event may have been looked up.
func (c *Comparison) Cause(rec *record, one Change) *record {
	if c.Deletes(one) {
		return rec.Event(one.Event)
	} else if decimal.MatchString(one.Value) || one.Value == "true" || one.Value == "false" {
		return nil
	}
	if owner := rec.OnlyWith(one.Value); owner == rec.Event(one.Event) {
		return owner
	}
	return nil
}

func (t Trail) compareAll(other Trail) []*Comparison {
	names := list.Filter(list.Keys(t.Fields), func(field string) bool { return len(t.Fields[field]) > 0 })
	return list.Map(names, func(field string) *Comparison { return t.compare(field, other) })
}

func (t Trail) compare(field string, other Trail) *Comparison {
	c := &Comparison{Trail: t, Field: field, Want: t.Fields[field], Got: other.Fields[field]}
	want, got, left := Values(c.Want), Values(c.Got), Values(c.Got)
	foreign := list.Without(got, append(Values(c.Want), ""))
	c.Foreign, c.Other = foreign != nil, !list.All(foreign, decimal.MatchString)
	shifted := c.Foreign && !c.Other && len(got) >= len(want) // a sum has had enough changes, but a duplicate has shifted it
	for i := 0; i < len(want) && c.Missing == nil && !shifted; i++ {
		if at := slices.Index(left, want[i]); at < 0 {
			c.Missing = &c.Want[i]
		} else if t.Ordered && t.InPlace { // a field may get the same value twice
			left = slices.Delete(left, at, at+1)
		}
	}
	if c.Ends = c.Missing == nil; t.Ordered {
		c.Ends = got != nil && list.Last(got) == list.Last(want)
	}
	next := 0
	for i := 0; i < len(got) && !c.Foreign; i++ {
		if next < len(want) && got[i] == want[next] {
			next++
		}
		before, now := slices.Index(want, got[max(i-1, 0)]), slices.Index(want, got[i])
		if now >= 0 && now < before && c.Want[now].Event <= c.Want[before].Event { // the order of the events is never wrong
			c.Late, c.Overtaker = &Change{got[i], c.Want[now].Event, c.Got[i].Seq}, &c.Want[before]
		}
	}
	c.Swapped = !c.Foreign && next < len(want)
	wentBack := t.InPlace && c.Late != nil && !c.Ends
	c.Overwritten = wentBack && c.lastCameLate()
	isLast := func(value string) bool { return value == list.Last(want) }
	c.Reaches = c.Ends || wentBack && len(list.Filter(got, isLast)) >= len(list.Filter(want, isLast))
	return c
}

// lastCameLate reports whether the last value of a field first came after a later one. If it should come twice, as "on" does in
// on, off, on, broken, its second time counts. But the first "on" of on, broken, on may stand for three events, so there it counts.
func (c *Comparison) lastCameLate() bool {
	want, got := Values(c.Want), Values(c.Got)
	last, due := list.Last(got), 0
	var later []string
	for i, value := range want {
		if value == last {
			due, later = due+1, list.Without(want[i:], want[:i+1])
		}
	}
	if c.Missing != nil {
		due = min(due, 1)
	}
	for _, value := range got {
		if slices.Contains(later, value) {
			return due > 0
		}
		if value == last {
			due--
		}
	}
	return false
}

// LastOnly reports whether only the last change of each field is required.
func (k *Sink) LastOnly() bool { return k.Folds || k.Stated.Latest }
