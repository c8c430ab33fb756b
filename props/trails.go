package props

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// trail is what the events of one entity do to a sink: the values that each field gets, in their order.
type trail struct {
	Fields map[string][]change `json:"fields"`
	// InPlace says that a row is changed. Ordered says that the values have an order: they are versions of one row, records
	// in one partition, or calls to one server.
	InPlace bool `json:"in_place,omitempty"`
	Ordered bool `json:"ordered,omitempty"`
}

// change is a new value of a field.
type change struct {
	Value string `json:"value"`
	// Event is the number of its cause, from 0: see ledger.causeOf.
	Event int `json:"event,omitempty"`
	seq   int64
}

// deletedField gets a value when no row of an entity is left.
const deletedField = "(deleted)"

// version is what a row was after the write with this Seq.
type version struct {
	fields
	seq int64
}

func (l *ledger) keepVersion(r *row, seq int64) {
	if n := len(r.versions); (l.Entities || l.links() != nil) && (n == 0 || !maps.Equal(r.versions[n-1].fields, r.Fields)) {
		r.versions = append(r.versions, version{r.Fields, seq})
	}
}

// trail returns that of an entity in a sink.
func (l *ledger) trail(s *source, sink string) trail {
	held, gone := s.in(sink)
	rows, t := slices.Concat(gone, held), trail{Fields: map[string][]change{}}
	var all []version
	for _, r := range rows {
		all, t.InPlace = append(all, r.versions...), t.InPlace || len(r.versions) > 1
	}
	added := !slices.ContainsFunc(rows, func(r *row) bool { return r.in != nil || r.line == "" || r.line != rows[0].line })
	if t.Ordered = len(rows) == 1 || added; len(rows) > 1 {
		slices.SortStableFunc(all, func(a, b version) int { return cmp.Compare(a.seq, b.seq) })
	}
	add := func(field, value string, seq int64) {
		if known := t.Fields[field]; len(known) == 0 && value != "" || len(known) > 0 && last(known).Value != value {
			t.Fields[field] = append(known, change{value, l.causeOf(s, value, seq), seq})
		}
	}
	for _, v := range all {
		for _, name := range slices.AppendSeq(slices.Collect(maps.Keys(t.Fields)), maps.Keys(v.fields)) {
			add(name, v.fields[name], v.seq)
		}
	}
	if len(held) == 0 && len(gone) > 0 && last(gone).in.removed > 0 {
		add(deletedField, "yes", last(gone).until)
		t.InPlace = true
	}
	return t
}

func last[T any](all []T) T { return all[len(all)-1] }

// causeOf returns the number of the event that has caused a write. That is the last one before it if events come one by one.
// A slow program may have got further ones meanwhile, so an event that has the written value wins.
func (l *ledger) causeOf(s *source, value string, seq int64) int {
	latest, having := 0, -1
	for i, e := range s.events {
		if l.event(e.seq).Took() > seq {
			break
		}
		if latest = i; e.Topic == l.Topic && slices.Contains(slices.Collect(maps.Values(l.fieldsOf(e))), value) && having < 0 {
			having = i
		}
	}
	if having < 0 {
		return latest
	}
	return having
}

// byLaterEvent reports whether an event after the first one changes something.
func (t trail) byLaterEvent() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(t.Fields)), func(all []change) bool { return len(all) > 0 && last(all).Event > 0 })
}

// comparison says how the values of a field differ from those without faults. The examples have the values a, b, c there.
type comparison struct {
	trail     // without faults
	field     string
	want, got []change

	missing *change // the first value that it never got: b for a, c
	other   bool    // it got a text that it should not have. A number may be a sum with a duplicate
	ends    bool    // its last value is right
	swapped bool    // some value came before an earlier one, and not again after it: a, c, b
	// late came after overtaker, and should not have. They are nil if no value came too late.
	late, overtaker *change
}

func valuesOf(all []change) (values []string) {
	for _, c := range all {
		values = append(values, c.Value)
	}
	return values
}

// inTurn returns "created, then paid".
func inTurn(all []change) string {
	values := valuesOf(all)
	for i := range values {
		values[i] = cmp.Or(values[i], "empty")
	}
	return strings.Join(values, ", then ")
}

// compare compares a field of another trail with that of t.
func (t trail) compare(field string, other trail) comparison {
	c := comparison{trail: t, field: field, want: t.Fields[field], got: other.Fields[field]}
	want, got := valuesOf(c.want), valuesOf(c.got)
	foreign := slices.DeleteFunc(slices.Clone(got), func(value string) bool { return value == "" || slices.Contains(want, value) })
	c.other = slices.ContainsFunc(foreign, func(value string) bool { return number(value) == nil })
	c.ends = len(got) > 0 && last(got) == last(want)
	left := slices.Clone(got)
	for i, value := range want {
		switch at := slices.Index(left, value); {
		case at >= 0 && t.Ordered && t.InPlace: // a field may get the same value twice
			left = slices.Delete(left, at, at+1)
		case at < 0 && c.missing == nil:
			c.missing = &c.want[i]
		}
	}
	if len(foreign) > 0 && !c.other && len(got) >= len(want) { // a sum has had enough changes, but a duplicate has shifted it
		c.missing = nil
	}
	if !t.Ordered {
		c.ends = c.missing == nil
	}
	if len(foreign) > 0 {
		return c
	}
	next := 0
	for _, value := range got {
		if next < len(want) && value == want[next] {
			next++
		}
	}
	c.swapped = next < len(want)
	for i := 1; i < len(got); i++ {
		if before, now := slices.Index(want, got[i-1]), slices.Index(want, got[i]); now >= 0 && now < before {
			c.late, c.overtaker = &change{got[i], c.want[now].Event, c.got[i].seq}, &c.want[before]
		}
	}
	return c
}

// comparisons compares each field that the events of an entity set in a sink. Those of the earliest events come first.
func (l *ledger) comparisons(s *source, sink string) (all []comparison) {
	want, _ := l.expected(s)
	t, known := want.Trails[sink]
	if !known || len(s.events) == 0 {
		return nil
	}
	got := l.trail(s, sink)
	for _, field := range slices.Sorted(maps.Keys(t.Fields)) {
		if len(t.Fields[field]) > 0 {
			all = append(all, t.compare(field, got))
		}
	}
	none := &change{Event: len(s.events)}
	slices.SortStableFunc(all, func(a, b comparison) int { return cmp.Or(a.missing, none).Event - cmp.Or(b.missing, none).Event })
	return all
}

// findTrails finds what the events of each entity do to a sink. The run in which they came furthest apart shows it. The others
// only show which values depend on something else. If they lack a value or end with an old one, that is not learned as normal:
// the program may mix up events that it gets together.
func (s *study) findTrails(sink string) {
	known, stated := s.ref.Sinks[sink], s.runs[0].statement(sink)
	if !s.runs[0].Entities || s.runs[0].role(sink) != Results || known.By != "" || known.Collides {
		return
	}
	trails := make(map[int]trail) // by rank
	for rank, samples := range s.records {
		if len(samples) == 0 || len(samples[0].events) < 2 {
			continue
		}
		best := slices.MaxFunc(samples, func(a, b sample) int { return cmp.Compare(a.spread(), b.spread()) })
		trails[rank] = best.trail(best.source, sink)
		for _, x := range samples {
			known.compareTrails(trails[rank], x.trail(x.source, sink))
		}
	}
	for rank, t := range trails {
		maps.DeleteFunc(t.Fields, func(field string, _ []change) bool {
			return slices.Contains(known.Unsteady, field) || stated.varies(field)
		})
		if want := &s.ref.Records[rank]; len(t.Fields) > 0 {
			if want.Trails == nil {
				want.Trails = make(map[string]trail)
			}
			want.Trails[sink], known.Changes = t, known.Changes || t.InPlace
		}
	}
}

// spread returns the time from the first event of an entity to its last, in whole seconds: real runs differ by less.
func (x sample) spread() time.Duration {
	return (x.ledger.event(last(x.events).seq).At - x.ledger.event(x.events[0].seq).At).Round(time.Second)
}

// compareTrails notes in which ways two runs without faults differ for one entity.
func (s *learnt) compareTrails(best, other trail) {
	for _, field := range slices.Sorted(maps.Keys(best.Fields)) {
		c := best.compare(field, other)
		// A count of writes ends lower if several events make one write.
		counts := len(c.got) > 0 && !c.ends && number(last(c.got).Value) != nil
		foreign := slices.ContainsFunc(c.got, func(one change) bool { return one.Value != "" && !slices.Contains(valuesOf(c.want), one.Value) })
		switch {
		case slices.Contains(s.Unsteady, field):
		case counts || foreign:
			s.Unsteady = append(slices.Clip(s.Unsteady), field)
		case c.missing != nil && c.ends && best.InPlace:
			s.Folds = true
		}
	}
}
