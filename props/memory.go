package props

import (
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// A program may write a row because of earlier records: for every tenth one, or for the first of a kind. A restart may
// change such rows. A run with only the end of the input, its tail, shows which they are.

// NeedsTail reports whether [Delivery.LearnWithTail] may find out more than the Reference of d has.
func (d Delivery) NeedsTail() bool {
	l := d.read(new(model.History))
	return slices.ContainsFunc(l.sinks(), func(sink string) bool {
		s := l.learnt(sink)
		rows := s.IDs && !s.Uncounted && (s.Least != 1 || s.Most != 1)
		return l.role(sink) == Results && (rows || !s.IDs && s.Values && isTopic(sink))
	})
}

// findMemory finds out what earlier records change about the rows of a record in a sink.
func (s *study) findMemory(sink string) {
	known := s.ref.Sinks[sink]
	if s.tail == nil || known.Uncounted || s.tail.role(sink) != Results {
		return
	}
	before, results, fetched := len(s.records)-len(s.tail.sources), s.tail.results(), s.tail.fetched()
	for _, from := range s.tail.sources {
		x, want := sample{ledger: s.tail, source: from}, s.ref.Records[before+from.rank].Rows
		if want == nil || x.dead() || !x.hasResult(from, results) || fetched[from.Position] > 1 {
			continue
		}
		if got := x.fields(sink); len(got) == len(want[sink]) {
			known.Carried = appendDiffering(known.Carried, want[sink], got)
		} else if known.Least < known.Most {
			known.Remembers = true
		}
	}
}

// carries reports whether the last value of a field under some key depends on earlier records, as a balance does.
func (s *study) carries(sink, field string, all measure) bool {
	if s.tail == nil {
		return false
	}
	for cell, value := range s.tail.state(sink)[lastOf+" "+field] {
		if number(value) != nil && value != all[cell] {
			return true
		}
	}
	return false
}

// remembers reports whether earlier records decide how many rows a record has in a sink, and the user has not said that
// it needs them.
func (l *ledger) remembers(sink string) bool {
	return l.learnt(sink).Remembers && !l.statement(sink).results()
}

// undisturbed returns the records that the program has met with the same memory as in the reference: it got them once,
// and began to write before the first fault.
func (l *ledger) undisturbed() map[*source]bool {
	fault := slices.IndexFunc(l.h.Events(), func(e model.Event) bool { return e.Kind == model.Fault || e.Kind == model.Crash })
	all, fetched := make(map[*source]bool), l.fetched()
	for _, s := range l.sources {
		all[s] = fetched[s.Position] == 1 && slices.ContainsFunc(s.rows, func(r *row) bool { return r.Since <= int64(fault) })
	}
	return all
}

// distinct reports whether no two rows are the same in all fields but the given ones.
func distinct(rows []*row, but []string) bool {
	var seen []fields
	for _, r := range rows {
		f := maps.Clone(r.Fields)
		maps.DeleteFunc(f, func(name, _ string) bool { return slices.Contains(but, name) })
		if slices.ContainsFunc(seen, func(other fields) bool { return maps.Equal(f, other) }) {
			return false
		}
		seen = append(seen, f)
	}
	return true
}
