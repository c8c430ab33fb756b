package input

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
)

// An entity is one input: its first event, with the later ones as related records. So a run has all events of an entity
// or none, also when it has half of the input or is shrunk.

// mostEvents limits an entity. Its last event comes 24 s after the first.
const mostEvents = 20

// loadEntities makes the judged records from the samples that name a field of an entity. It returns the other samples.
func (s *Source) loadEntities(st *stream, all []Samples) (others []Samples, err error) {
	var entities [][]template
	place := make(map[string]int) // by the ID that the samples have
	for _, from := range all {
		if from.Entity == "" {
			others = append(others, from)
			continue
		}
		events, err := from.events()
		if err != nil {
			return nil, err
		}
		for _, t := range events {
			if _, known := place[t.was]; !known {
				place[t.was], entities = len(entities), append(entities, nil)
			}
			entities[place[t.was]] = append(entities[place[t.was]], t)
		}
	}
	for _, events := range entities {
		if err := s.addEntity(st, events); err != nil {
			return nil, err
		}
	}
	if !slices.ContainsFunc(st.judged, template.hasLater) {
		first := entities[0][0]
		return nil, fmt.Errorf("%s: no two samples have the same %s, so no entity has several events. Give the events of one "+
			"entity the same value there, or name that field as the ID", first.where, first.entity)
	}
	return others, nil
}

// events returns the samples as they are, each with its topic and the ID of its entity.
func (s Samples) events() ([]template, error) {
	switch {
	case s.Lookup:
		return nil, fmt.Errorf("topic %s is a lookup, so its samples cannot be events of an entity", s.Topic)
	case s.File == "" && s.Value == "":
		return nil, errors.New("an entity needs samples: give a file with its events, in their order")
	}
	all, err := s.read()
	if err != nil {
		return nil, err
	}
	unique := slices.DeleteFunc(strings.Split(strings.ReplaceAll(s.ID, " ", ""), ","), func(name string) bool { return name == "" })
	for _, name := range unique {
		if !slices.ContainsFunc(all, func(t template) bool { return t.valueAt(name) != "" }) {
			return nil, fmt.Errorf("%s has no text or number in a field %s, nor has a later sample%s", all[0].where, name, all[0].choices())
		}
	}
	for i := range all {
		t := &all[i]
		if t.topic, t.entity, t.was = s.Topic, s.Entity, t.valueAt(s.Entity); t.was == "" {
			return nil, fmt.Errorf("%s has no text or number in a field %s, so it belongs to no entity%s", t.where, s.Entity, t.choices())
		}
		if t.unique = unique; s.ID == "" {
			t.unique = []string{"id"}
		}
	}
	return all, nil
}

// valueAt returns what a sample has in a field, in its key or in a header, or "".
func (t template) valueAt(place string) string {
	if field, has := t.field(place); has {
		return string(content(field.in(t.value)))
	}
	if place == "key" {
		return string(t.key)
	}
	for _, h := range t.headers {
		if place == "header:"+h.Key {
			return string(h.Value)
		}
	}
	return ""
}

// addEntity gives the samples of one entity the same ID and key.
func (s *Source) addEntity(st *stream, events []template) (err error) {
	if len(events) > mostEvents {
		return fmt.Errorf("%s: an entity has at most %d events. Leave some out, or name a field that fewer samples share", events[mostEvents].where, mostEvents)
	}
	if first := events[0]; first.topic != st.topic && first.topic != "" {
		return fmt.Errorf("%s: the first event of %s is in topic %s. Each entity must begin in the first topic, %s", first.where, first.was, first.topic, st.topic)
	}
	turns := make(map[string]int) // by the values that must be unique
	for i, t := range events {
		if t.topic == "" && events[0].topic != "" || t.topic != "" && st.topic == "" {
			return errSeveralTopics
		}
		var unique [][2]string
		for _, place := range t.unique {
			if value := t.valueAt(place); value != "" && value != t.was {
				turns[value] = cmp.Or(turns[value], len(turns)+1)
				unique = append(unique, [2]string{place, value})
			}
		}
		if t, err = t.identified(t.entity, events[0].form); err != nil {
			return err
		}
		for _, one := range unique {
			t.putUnique(one[0], one[1], turns[one[1]])
		}
		if events[i] = t; t.topic != st.topic && t.topic != "" && !slices.Contains(s.Further, t.topic) {
			s.Further = append(s.Further, t.topic)
		}
	}
	first := events[0]
	if first.later = events[1:]; !first.keyed || first.key == nil { // without a key, the events would have no order
		first.keyed, first.key = true, []byte(first.form)
	}
	st.judged = append(st.judged, first)
	return nil
}

// putUnique gives a place a value that no other entity has, and that differs for each turn: "ev-7" becomes "ev-{id}-2". So
// samples that shared a value still do, and a program that skips known events skips none of the others.
func (t *template) putUnique(place, was string, turn int) {
	form := formOf(was)
	field, inValue := t.field(place)
	switch at := strings.Index(form, idMark); {
	case inValue && t.value[field.start] != '"':
		t.value = slices.Concat(t.value[:field.start], fmt.Appendf(nil, "%s%02d", idMark, turn), t.value[field.end:])
		return
	case strings.Contains(form, uuidMark):
		form = strings.Replace(form, uuidMark, fmt.Sprintf("%08x", turn)+strings.Replace(rows.UUID(rows.ID(0))[8:], rows.ID(0), idMark, 1), 1)
	case tokenForm.MatchString(was) && at >= 3: // it keeps its length
		form = fmt.Sprintf("%s%02d%s", form[:at-3], turn, form[at-1:])
	case form == idMark || form == intMark: // the text may have to stay a number
		form = fmt.Sprintf("%s%02d", idMark, turn)
	default:
		form = fmt.Sprintf("%s-%d%s", form[:at+len(idMark)], turn, form[at+len(idMark):])
	}
	_, _, _ = t.put(place, form) // the place has a value
}

// HasEntities reports whether some records with the same ID are the events of one entity.
func (s *Source) HasEntities() bool { return s.hasJudged(template.hasLater) }

func (t template) hasLater() bool { return len(t.later) > 0 }

// event returns the one that follows so many others of its entity, each by [Lag]. It has the key of the first.
func (s *Source) event(t template, after int, first engine.Input, id string, n int) engine.Related {
	t.key, t.keyBytes = nil, 0
	r := s.keep(t.fill(id, n))
	return engine.Related{After: time.Duration(after) * Lag, Topic: cmp.Or(t.topic, first.Topic), Key: first.Key, Value: r.Value, Headers: r.Headers}
}

// Together returns an input whose events in one topic come at the same time, as in a backlog. An event in another topic
// still waits for the one before it, because only time gives them an order.
func Together(in engine.Input) engine.Input {
	in.Related = slices.Clone(in.Related)
	for i := 0; i < len(in.Related) && in.Related[i].Topic == in.Topic; i++ {
		in.Related[i].After = 0
	}
	return in
}

// Apart returns an input in which the time between two events is longer by a duration.
func Apart(in engine.Input, by time.Duration) engine.Input {
	in.Related = slices.Clone(in.Related)
	for i, r := range in.Related {
		in.Related[i].After += max(r.After/Lag, 0) * by
	}
	return in
}

// SharedID returns two samples that have the same ID and other values, and its field. They may be events of one entity.
// All are "" if there are none, or if the samples are entities already.
func (s *Source) SharedID() (first, second, field string) {
	for _, st := range s.streams {
		seen := make(map[string]template)
		for _, t := range st.judged {
			before, known := seen[t.was]
			if known && t.was != "" && !slices.Equal(before.value, t.value) {
				return before.where, t.where, t.idAt
			}
			seen[t.was] = t
		}
	}
	return "", "", ""
}
