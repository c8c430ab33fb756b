package trace

import (
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// The events of an entity have one ID. So the ID of a step leads to the entity, and its other values to the event.

// inputTopics returns the topics whose records have stories of their own.
func (r *Run) inputTopics() []string {
	if r.Hop.Entities {
		return append(r.Hop.Topics(), r.Hop.Joins...)
	}
	return r.Hop.Topics()
}

// joinEvents gives each record the events of its entity.
func (r *Run) joinEvents() {
	if !r.Hop.Entities {
		return
	}
	entities := make(map[string][]*Record)
	for _, one := range r.Records {
		entities[one.ID] = append(entities[one.ID], one)
	}
	for _, one := range r.Records {
		if one.ID != "" && len(entities[one.ID]) > 1 {
			one.Entity = entities[one.ID]
		}
	}
}

// readProduced gives each Produce the fields of its records. Only the topics at the end of the run show them.
func (r *Run) readProduced() {
	if !r.Hop.Entities {
		return
	}
	stored := make(map[model.Position]map[string]string)
	for i := range r.Audit.Logs {
		log := &r.Audit.Logs[i]
		for _, row := range r.event(log.Seq).Rows {
			stored[log.Position(row.Offset)] = row.Fields
		}
	}
	for _, s := range r.Steps {
		if s.Op != "Produce" || s.Response == nil || s.Refusal() != "" || s.answeredPart() == nil {
			continue
		}
		part := s.answeredPart()
		s.produced = make(map[string]map[string]string)
		for _, one := range part.Records {
			if _, isRepeated := s.produced[one.ID]; isRepeated {
				s.produced[one.ID] = nil
			} else {
				s.produced[one.ID] = stored[position(part.Topic, part.Partition, one)]
			}
		}
	}
}

// OwnFields returns the fields of an event whose values no other event of its entity has, as in "type=paid".
func (r *Record) OwnFields() (all []string) {
	for _, name := range slices.Sorted(maps.Keys(r.Fields)) {
		shared := slices.ContainsFunc(r.Entity, func(other *Record) bool {
			return other != r && slices.Contains(slices.Collect(maps.Values(other.Fields)), r.Fields[name])
		})
		if !shared && r.Fields[name] != "" {
			all = append(all, strings.TrimPrefix(name, model.Outer)+"="+r.Fields[name])
		}
	}
	return all
}

// hasValueOf reports whether a step has a value that only this event of an entity has.
func (s *Step) hasValueOf(event *Record) bool {
	return slices.ContainsFunc(event.OwnFields(), func(field string) bool {
		_, value, _ := strings.Cut(field, "=")
		has := func(row model.SinkRow) bool { return slices.Contains(slices.Collect(maps.Values(row.Fields)), value) }
		if len(s.Changes) > 0 {
			return slices.ContainsFunc(s.Changes, func(c *Change) bool { return c.sets(value) })
		}
		if fields := s.produced[event.ID]; fields != nil {
			return has(model.SinkRow{Fields: fields})
		}
		return slices.ContainsFunc(s.Rows, has) || strings.Contains(s.Key, "'"+value+"'")
	})
}

// sets reports whether a change gives some field a value that it did not have.
func (c *Change) sets(value string) bool {
	for name, now := range c.Fields() {
		if now == value && c.Before.Fields()[name] != value {
			return true
		}
	}
	return false
}

// statements has the shapes of the writes that have shown a value of an event, by the number of that event in its entity.
type statements map[int]map[string]bool

func (all statements) add(event *Record, s *Step) {
	n := slices.Index(event.Entity, event)
	if all[n] == nil {
		all[n] = make(map[string]bool)
	}
	all[n][s.Shape] = true
}

// exclude reports whether such an event has other statements than a step, which is one for other events. If first events make an
// INSERT and later ones an UPDATE, then an UPDATE of 0 rows is not for a first event.
func (all statements) exclude(event *Record, s *Step) bool {
	own := all[slices.Index(event.Entity, event)]
	isKnown := slices.ContainsFunc(slices.Collect(maps.Values(all)), func(shapes map[string]bool) bool { return shapes[s.Shape] })
	return isKnown && own != nil && !own[s.Shape]
}

// eventOf returns the event of an entity for which a process takes a step. If the step has values of several, as a PUT of
// a whole order does, it is for the last one. Without such values, it is for the first one that has no write yet.
func (h *hand) eventOf(first *Record, s *Step) *Record {
	if first.Entity == nil {
		return first
	}
	got := prefer(prefer(first.Entity, func(event *Record) bool { return h.did[event] != nil }), h.holds)
	if named := only(got, s.hasValueOf); len(named) > 0 && s.Role == Write {
		event := named[len(named)-1]
		h.wrote[event] = true
		h.statements.add(event, s)
		return event
	}
	got = prefer(got, func(event *Record) bool { return !h.statements.exclude(event, s) })
	if s.Role == Seal {
		got = prefer(got, func(event *Record) bool { return slices.Contains(h.inTx, event) })
	}
	event := got[len(got)-1]
	if open := only(got, func(event *Record) bool { return !h.wrote[event] }); len(open) > 0 {
		event = prefer(open, func(event *Record) bool { return !h.hasPassedOver(event, s) })[0]
	}
	if s.Role == Write {
		// A refused statement shows no values. If the event that was next is also the one that a failure is about, that confirms
		// the guess. But a second refusal may be a retry, or the write for the next event.
		isFirstRefusal := s.Refusal() != "" && h.tried[event] == nil
		h.wrote[event], h.tried[event] = s.Applied(), s
		for _, one := range got {
			if len(got) > 1 && (one != event || !isFirstRefusal) {
				one.Guessed = true
			}
		}
	}
	return event
}

// hasPassedOver reports whether the write for an event has failed, and a step is a new statement for the same table: a DELETE
// after a failed INSERT. That is no retry, so it is for a later event.
func (h *hand) hasPassedOver(event *Record, s *Step) bool {
	failed := h.tried[event]
	if failed == nil || s.Role != Write || s.Sink == "" {
		return false
	}
	return s.Sink == failed.Sink && s.Shape != failed.Shape && h.did[event][s.Shape] == 0
}
