package diff

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Changes compares each field that the events of an entity set in a sink. Those that lack the earliest events come first.
func Changes(k *sink, rec *record) []*baseline.Comparison {
	want, known := k.Run.Expected(rec).Trails[k.Name]
	if !known || rec.Events == nil {
		return nil
	}
	all, none := k.Compare(rec, want), &baseline.Change{Event: len(rec.Events)}
	slices.SortStableFunc(all, func(a, b *baseline.Comparison) int {
		return cmp.Or(a.Missing, none).Event - cmp.Or(b.Missing, none).Event
	})
	return all
}

// HasOther reports whether some field of an entity has got a text that it should not have.
func HasOther(k *sink, rec *record) bool {
	return list.Any(Changes(k, rec), func(c *baseline.Comparison) bool { return c.Other })
}

// unchanged returns at most one difference: that of a field that never got its last value, if there is one.
func (o Outcome) unchanged(k *sink) []*Diff {
	all := list.Filter(Changes(k, o.Record), func(c *baseline.Comparison) bool { return c.Missing != nil && (!c.Reaches || !k.LastOnly()) })
	if all == nil || !k.Changes {
		return nil
	}
	return []*Diff{{Kind: Unchanged, Record: o.Record, Sink: k, Change: cmp.Or(list.Find(all, func(c *baseline.Comparison) bool { return !c.Reaches }), all[0])}}
}

// uncovered reports whether the record has dead letters, and lacks more in a sink than they carry. Several records have one ID if
// they are the events of an entity, or the partners of a join. What the others among them cause is still required.
func (o Outcome) uncovered(k *sink) bool {
	carried := baseline.Carried(o.Record, o.Dead)
	if carried != nil && len(o.Events) > 1 {
		e, unclear := o.eventsIn(k), list.Without(carried, o.Events)
		return e.lacking > len(list.Without(carried, e.applied)) || len(list.Without(e.absent, carried)) > len(unclear)
	}
	if carried != nil && o.Run.Partners(carried) == len(carried) {
		return k.Unjoined && k.Count(o.Record) == 0
	}
	carriesRecord := len(carried) == 1 && carried[0] != nil
	hasNothingElse := len(o.Rows) == len(o.Dead)
	return carriesRecord && hasNothingElse && o.expectsCopyOfPartner(k)
}

// expectsCopyOfPartner reports whether a partner of the record is committed, and is stored as it is in a sink in runs without faults.
// If it is nowhere now, a replay of the record's dead letter finds nothing to join.
func (o Outcome) expectsCopyOfPartner(k *sink) bool {
	return list.Any(o.Kin, func(partner *record) bool {
		names := observe.Data(partner.Fields())
		isCopy := func(f observe.Fields) bool {
			return slices.Equal(observe.Data(f), names) && list.All(names, func(name string) bool { return f[name] == partner.Fields()[name] })
		}
		return partner.Topic != o.Topic && len(names) > 1 && o.Run.Committed(partner) && list.Any(k.Wanted(o.Record), isCopy)
	})
}

// LacksCommittedEvent reports whether a sink surely lacks an event of an entity, and has all that are not committed. So a last
// commit that has failed hides no earlier loss.
func (o Outcome) LacksCommittedEvent(k *sink) bool {
	e := o.eventsIn(k)
	return o.Run.Rest <= 0 && e.absent != nil && list.All(list.Without(o.Events, e.applied), o.Run.Committed)
}

// events says what a sink shows of the events of an entity.
type events struct {
	// lacking counts those of whose changes it has none. A value that runs without faults do not have, such as a sum that lacks one
	// event, is the effect of one of them.
	lacking int
	// These are certain, because only one event has the value: "paid".
	applied, absent []*record
}

func (o Outcome) eventsIn(k *sink) (e events) {
	var all, seen []int
	mayFold, unusual := k.LastOnly() || o.MayBeOvertaken(), 0
	for _, c := range Changes(k, o.Record) {
		got := baseline.Values(c.Got)
		for i, want := range c.Want {
			cause := c.Cause(o.Record, want)
			isSurelyLast := i == len(c.Want)-1 && cause != nil // no other event can stand for it
			mayBeFolded := mayFold && c.InPlace && got != nil && !isSurelyLast
			has, needless := slices.Contains(got, want.Value), c.Deletes(want) && k.Held(o.Record) == nil || mayBeFolded
			if all = append(all, want.Event); has || needless {
				seen = append(seen, want.Event)
			}
			if cause != nil && has {
				e.applied = append(e.applied, cause)
			} else if cause != nil && !needless && !c.Other && !slices.Contains(e.absent, cause) {
				e.absent = append(e.absent, cause)
			}
		}
		unusual = max(unusual, len(list.Without(got, baseline.Values(c.Want))))
	}
	e.lacking, e.absent = len(list.Without(list.Set(all), seen))-unusual, list.Without(e.absent, e.applied)
	return e
}

// LeftOut returns the first required change of an entity that a sink lacks although surely no dead letter carries its event, or nil.
func (o Outcome) LeftOut(k *sink) *Diff {
	dead := baseline.Carried(o.Record, o.Dead)
	if !k.Changes || k.LastOnly() || slices.Contains(dead, nil) {
		return nil
	}
	for _, c := range Changes(k, o.Record) {
		for _, want := range c.Want {
			cause := c.Cause(o.Record, want)
			if cause != nil && !c.Deletes(want) && !slices.Contains(baseline.Values(c.Got), want.Value) && !slices.Contains(dead, cause) {
				c.Missing = &want
				return &Diff{Kind: Unchanged, Record: o.Record, Sink: k, Change: c}
			}
		}
	}
	return nil
}

// sameCause reports whether a result is one of the very record that a dead letter carries, and not of another one with its ID.
func (o Outcome) sameCause(result, letter *row) bool {
	k, carried := o.Run.Of(result), baseline.Carried(o.Record, []*row{letter})[0]
	switch copied := baseline.Carried(o.Record, []*row{result})[0]; {
	case o.Run.Of(letter).IsState() && result.Style == letter.Style: // the data beside a row of an outbox stays
		return false
	case len(o.Events) > 1:
		return slices.Contains(o.eventsIn(k).applied, carried)
	case carried != nil && copied != nil && copied != carried: // the other half of a join, unless it has both
		return o.showsEventOf(result, letter) && !k.Unjoined
	}
	return !k.Unjoined || o.Run.Partners([]*record{carried}) == 0
}

// showsEventOf reports whether a result has a value of the record that a dead letter carries, which no other record with its ID has.
func (o Outcome) showsEventOf(result, letter *row) bool {
	carried := baseline.Carried(o.Record, []*row{letter})[0]
	return carried != nil && list.Any(observe.Data(result.Fields), func(name string) bool { return o.OnlyWith(result.Fields[name]) == carried })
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

// LateEvents returns the entities without a dead letter that have the changes of some field in such an order.
func LateEvents(run *baseline.Run, such func(*baseline.Comparison) bool) (all []*Diff) {
	for _, rec := range run.Records {
		for _, k := range run.Results {
			// The field that changes most often shows it best.
			fields := slices.SortedStableFunc(slices.Values(Changes(k, rec)), func(a, b *baseline.Comparison) int { return len(b.Want) - len(a.Want) })
			c := list.Find(fields, func(c *baseline.Comparison) bool { return c.Ordered && c.Late != nil && such(c) })
			if c != nil && !HasOther(k, rec) && run.Due(rec) && run.Effects(rec, baseline.DeadLetters) == nil {
				all = append(all, &Diff{Record: rec, Sink: k, Change: c})
			}
		}
	}
	return all
}
