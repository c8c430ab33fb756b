package diff

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Changes compares each field that the events of an entity set in a sink. Those that lack the earliest events come first.
func Changes(k *sink, rec *record) []*baseline.Comparison {
	want, known := k.Run.Expected(rec).Trails[k.Name]
	if !known || rec.Events == nil {
		return nil
	}
	all, none := want.Compare(k.Trail(rec)), &baseline.Change{Event: len(rec.Events)}
	slices.SortStableFunc(all, func(a, b *baseline.Comparison) int {
		return cmp.Or(a.Missing, none).Event - cmp.Or(b.Missing, none).Event
	})
	return all
}

// HasOther reports whether some field of an entity has got a text that it should not have.
func HasOther(k *sink, rec *record) bool {
	return list.Any(Changes(k, rec), func(c *baseline.Comparison) bool { return c.Other })
}

// unchanged returns at most one difference: that of a field with a wrong last value, if there is one.
func (o Outcome) unchanged(k *sink) []*Diff {
	all := list.Filter(Changes(k, o.Record), func(c *baseline.Comparison) bool { return c.Missing != nil && (!c.Ends || !k.LastOnly()) })
	if all == nil || !k.Changes {
		return nil
	}
	return []*Diff{{Kind: Unchanged, Record: o.Record, Sink: k, Change: cmp.Or(list.Find(all, func(c *baseline.Comparison) bool { return !c.Ends }), all[0])}}
}

// uncovered reports whether the record has dead letters, and lacks more in a sink than they carry. Several records have one ID if
// they are the events of an entity, or the partners of a join. What the others among them cause is still required.
func (o Outcome) uncovered(k *sink) bool {
	if len(o.Dead) > 0 && len(o.Events) > 1 {
		return o.withoutEffect(k) > len(baseline.Carried(o.Record, o.Dead))
	}
	return o.onlyPartnersDead() && k.Unjoined && k.Count(o.Record) == 0
}

func (o Outcome) onlyPartnersDead() bool {
	carried := baseline.Carried(o.Record, o.Dead)
	return carried != nil && o.Run.Partners(carried) == len(carried)
}

// withoutEffect counts the events of an entity of whose changes a sink has none. A value that runs without faults do not have, such
// as a sum that lacks one event, is the effect of one of them.
func (o Outcome) withoutEffect(k *sink) int {
	var all, seen []int // events
	mayFold, unusual := k.LastOnly() || o.MayBeOvertaken(), 0
	for _, c := range Changes(k, o.Record) {
		got := baseline.Values(c.Got)
		needless := c.Field == baseline.DeletedField && k.Held(o.Record) == nil || mayFold && c.InPlace && got != nil
		for _, want := range c.Want {
			if all = append(all, want.Event); needless || slices.Contains(got, want.Value) {
				seen = append(seen, want.Event)
			}
		}
		unusual = max(unusual, len(list.Without(got, baseline.Values(c.Want))))
	}
	return len(list.Without(list.Set(all), seen)) - unusual
}

// FirstLackingEvent returns the number of the first event whose change is missing in some sinks, and that is no dead letter.
// If there is none, it returns the number of events.
func (o Outcome) FirstLackingEvent(sinks []*sink) int {
	first, dead := len(o.Events), baseline.Carried(o.Record, o.Dead)
	for _, k := range sinks {
		for _, c := range Changes(k, o.Record) {
			for _, want := range c.Want {
				missing := c.Missing != nil && (want == *c.Missing || !slices.Contains(baseline.Values(c.Got), want.Value))
				if missing && !slices.Contains(dead, o.Event(want.Event)) {
					first = min(first, want.Event)
				}
			}
		}
	}
	return first
}

// LateEvents returns the entities that have all changes of some field and no dead letter, but in such an order.
func LateEvents(run *baseline.Run, such func(*baseline.Comparison) bool) (all []*Diff) {
	for _, rec := range run.Records {
		for _, k := range run.Results {
			c := list.Find(Changes(k, rec), func(c *baseline.Comparison) bool { return c.Ordered && c.Missing == nil && c.Late != nil && such(c) })
			if c != nil && !HasOther(k, rec) && run.Due(rec) && run.Effects(rec, baseline.DeadLetters) == nil {
				all = append(all, &Diff{Record: rec, Sink: k, Change: c})
			}
		}
	}
	return all
}
