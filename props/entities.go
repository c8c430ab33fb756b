package props

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// The events of an entity have one ID, so the entity is one source. Rows that its events add are counted like any others.
// A row that they change is compared version by version: see trails.go.

// EventsInOrder requires that the row of an entity does not end with the value of an earlier event because a later one
// came first: "shipped", and then "paid". It allows any order that ends right, and an event that is processed again.
// [Reordered] and [Stale] are about those.
//
// It needs [Delivery].Entities and a [Reference] for the input of the run. It concludes nothing about an entity with a
// dead letter, or with several rows in a sink.
func EventsInOrder(d Delivery) Property {
	d.Reference, d.Entities = cmp.Or(d.Reference, new(Reference)), true // so that the one in the history counts
	return Property{
		Name:   KindReordered.Of(d.Topic + "-events"),
		Says:   "No event of " + d.Topic + " has its first effect after a later event of its entity, and overwrites that one's.",
		Topics: []string{d.Topic},
		Check: func(h *model.History) []Broken {
			return d.of(h).read(h).eventsOutOfOrder(func(c comparison) bool { return c.InPlace && c.swapped && !c.ends })
		},
		Holds: d.eventsExample("paid", "shipped"), Breaks: d.eventsExample("shipped", "paid"),
	}
}

// eventsExample returns a history in which a row has two states. Without faults, these are paid and shipped.
func (d Delivery) eventsExample(states ...string) string {
	with := func(states ...string) *model.History {
		h, log := new(model.History), model.PartOf(d.Topic, 0)
		for i, state := range states {
			part := model.PartOf(d.Topic, 0)
			part.Offset, part.Records = int64(i), []model.Record{{Offset: int64(i), ID: "a"}}
			log.Offset, log.Records = 0, append(log.Records, part.Records...)
			h.Append(model.Event{Proc: "world/0", Life: 1, Kind: model.Reply, Op: "Produce", Parts: []model.Part{part}})
			h.Append(model.Event{Kind: model.Observe, Op: model.RowVersion, Sink: "table orders", Place: "a",
				Rows: []model.SinkRow{{ID: "a", Fields: fields{"state": state}}}})
		}
		commit := model.PartOf(d.Topic, 0)
		commit.Offset = int64(len(states))
		h.Append(model.Event{Kind: model.Observe, Op: "log", Parts: []model.Part{log}})
		h.Append(model.Event{Kind: model.Observe, Op: "commit", Group: d.Group, Parts: []model.Part{commit}})
		return h
	}
	return Delivery{Topic: d.Topic, Group: d.Group, Entities: true}.example(with(states...), with("paid", "shipped"))
}

// event returns an event of the entity by its number, and its name: "event 2 of 3".
func (s *source) event(n int) (*source, string) {
	n = max(min(n, len(s.events)-1), 0)
	return s.events[n], fmt.Sprintf("event %d of %d", n+1, len(s.events))
}

const overwrittenEvents = "events whose change a later one overwrites"

// lacksChange adds to f that the row of an entity has never had the change of some event, and reports whether that is so.
// It asks instead if the program may have had a reason to leave the change out.
func (j judge) lacksChange(f *Fate, s *source, sink string) bool {
	known, found := j.learnt(sink), j.comparisons(s, sink)
	lastOnly := known.Folds || j.statement(sink).Latest
	i := slices.IndexFunc(found, func(c comparison) bool { return c.missing != nil && !c.ends })
	if i < 0 && !lastOnly {
		i = slices.IndexFunc(found, func(c comparison) bool { return c.missing != nil })
	}
	if i < 0 || !known.Changes {
		return false
	}
	c := found[i]
	lacks := fmt.Sprintf("no effect in %s, where %s never became %s", sink, c.field, cmp.Or(c.missing.Value, "empty"))
	if c.field == deletedField {
		lacks = "no effect in " + sink + ", where its row was not deleted"
	}
	other := slices.ContainsFunc(found, func(c comparison) bool { return c.other })
	if !other && (!c.ends || !j.mayBeOvertaken(s)) && !j.mayBeLog(sink) {
		if f.lacks = cmp.Or(f.lacks, lacks); c.ends {
			f.unlessLost = &Correction{
				If: "only the last state of an entity counts", Uncovers: overwrittenEvents, Sink: Sink{Name: sink, Latest: true},
			}
		}
		return true
	}
	if event, _ := s.event(c.missing.Event); c.ends && j.due(s) && !f.DeadLetter { // another last value has its own question
		q := ask(KindLost, fmt.Sprintf("%s has %s. A later event has overwritten that field", event.Position, lacks),
			"Does only the last state of an entity count in %s?", sink)
		q.Yes = []Correction{{Sink: Sink{Name: sink, Latest: true}}}
		f.ask(q)
	}
	return false
}

// mayBeOvertaken reports whether the program may get an event of an entity after a later one: they are in several topics,
// or one has been in a topic for retries. It may then skip the older one.
func (l *ledger) mayBeOvertaken(s *source) bool {
	for _, topic := range l.Reads {
		for e := range model.Appends(l.h, topic) {
			if e.Record.ID == s.id {
				return true
			}
		}
	}
	return slices.ContainsFunc(s.events, func(e *source) bool { return e.Topic != s.Topic })
}

// nameEvent makes the fate of a lost entity that of its first event whose change is missing in some sinks, and that
// is no dead letter.
func (j judge) nameEvent(f *Fate, s *source, short []string) {
	if !f.Lost || len(s.events) < 2 {
		return
	}
	first, dead := len(s.events), j.letters(s, j.rowsAs(s, DeadLetters))
	for _, sink := range short {
		for _, c := range j.comparisons(s, sink) {
			for _, want := range c.want {
				event, _ := s.event(want.Event)
				missing := c.missing != nil && (want == *c.missing || !slices.Contains(valuesOf(c.got), want.Value))
				if missing && !slices.Contains(dead, event) {
					first = min(first, want.Event)
				}
			}
		}
	}
	if first == len(s.events) {
		f.lacks += fmt.Sprintf(" (for all %d events of its entity)", len(s.events))
		return
	}
	event, name := s.event(first)
	f.Position, f.appended, f.lacks = event.Position, event.seq, f.lacks+" ("+name+" of its entity)"
}

// eventsOutOfOrder describes the entities that have all changes of some field, but in such an order.
func (l *ledger) eventsOutOfOrder(such func(comparison) bool) (f Findings) {
	if !l.Entities {
		return nil
	}
	j, results := judge{ledger: l, rested: l.Rest > 0 && unfinished(l.h) == nil}, l.results()
	for _, s := range l.sources {
		if !j.due(s) || len(l.rowsAs(s, DeadLetters)) > 0 {
			continue
		}
		for _, sink := range results {
			found := l.comparisons(s, sink)
			i := slices.IndexFunc(found, func(c comparison) bool { return c.Ordered && c.missing == nil && c.late != nil && such(c) })
			if i < 0 || slices.ContainsFunc(found, func(c comparison) bool { return c.other }) {
				continue
			}
			c := found[i]
			late, name := s.event(c.late.Event)
			overtaker, _ := s.event(c.overtaker.Event)
			f.Add(fmt.Sprintf("%s (%s of its entity) has an effect after the later %s: in %s, %s is %s; if events come one by one, it is %s",
				late.Position, name, overtaker.Position, sink, c.field, inTurn(c.got), inTurn(c.want)), late.seq, overtaker.seq, c.late.seq)
		}
	}
	return f
}

// hasEventOrder reports whether two events of some entity have effects whose order can be compared.
func (l *ledger) hasEventOrder() bool {
	return l.exact() && slices.ContainsFunc(l.Reference.all.Records, func(e expected) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(e.Trails)), func(t trail) bool { return t.Ordered && t.byLaterEvent() })
	})
}

// changedAgain reports whether a field of an entity has had all its values in their order, and then an old one again.
func (l *ledger) changedAgain(s *source, sink, field string) bool {
	return slices.ContainsFunc(l.comparisons(s, sink), func(c comparison) bool {
		return c.field == field && c.missing == nil && !c.swapped && !c.other
	})
}
