package props

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// A dead letter excuses the one record that it carries. Several records have one ID if they are the events of an entity, or the
// partners of a join. What the others among them cause is still required.

// carried returns the record with the ID of s that a dead letter has, or nil if that is not clear. It is the largest one whose
// fields are all in the dead letter, which may have an envelope around them.
func (l *ledger) carried(s *source, letter *row) (found *source) {
	best := 0
	for _, one := range s.kin {
		own := l.fieldsOf(one)
		names := slices.DeleteFunc(fieldNames([]fields{own}), func(name string) bool { return !inner(name) })
		switch {
		case slices.ContainsFunc(names, func(name string) bool { return !letter.hasField(name, own[name]) }):
		case len(names) > best:
			found, best = one, len(names)
		case len(names) == best:
			found = nil
		}
	}
	if best == 1 { // any dead letter has the ID
		return nil
	}
	return found
}

func (r *row) hasField(name, value string) bool {
	for own, has := range r.Fields {
		if has == value && strings.HasSuffix("."+own, "."+name) {
			return true
		}
	}
	return false
}

// letters returns the records that some dead letters carry, each once, and nil for each letter where that is not clear.
func (l *ledger) letters(s *source, dead []*row) (all []*source) {
	for _, letter := range dead {
		if one := l.carried(s, letter); one == nil || !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	return all
}

// ofPartners counts the partners of a join that some dead letters carry. only says that they carry nothing else.
func (l *ledger) ofPartners(s *source, dead []*row) (n int, only bool) {
	all := l.letters(s, dead)
	for _, one := range all {
		if one != nil && one.Topic != s.Topic && !l.Entities {
			n++
		}
	}
	return n, n > 0 && n == len(all)
}

// findUnjoined notes whether a record needs no partner for its row in a sink: some run has written one before the partner came.
func (s *study) findUnjoined(sink string) {
	known := s.ref.Sinks[sink]
	known.Unjoined = known.Unjoined || slices.ContainsFunc(slices.Concat(s.records...), func(x sample) bool {
		held, _ := x.in(sink)
		return !x.Entities && len(x.kin) > 1 && len(held) > 0 && held[0].Since < x.ledger.event(x.kin[1].seq).Took()
	})
}

// replacedByLetters returns the results that a record should not have beside its dead letters.
func (l *ledger) replacedByLetters(s *source, dead, results []*row) []*row {
	_, partners := l.ofPartners(s, dead)
	return slices.DeleteFunc(l.besides(dead[0], results), func(r *row) bool { return partners && l.learnt(r.Target).Unjoined })
}

// unexcused returns those of the short sinks for which the dead letters of a record are not enough.
func (j judge) unexcused(s *source, dead []*row, short []string) []string {
	if len(dead) == 0 || len(s.kin) < 2 {
		return nil
	}
	_, partners := j.ofPartners(s, dead)
	return slices.DeleteFunc(slices.Clone(short), func(sink string) bool {
		if j.Entities {
			return j.withoutEffect(s, sink) <= len(j.letters(s, dead))
		}
		return !partners || !j.learnt(sink).Unjoined || j.has(s, sink) > 0
	})
}

// withoutEffect counts the events of an entity of whose changes a sink has none. A value that runs without faults do not have, such
// as a sum that lacks one event, is the effect of one of them.
func (j judge) withoutEffect(s *source, sink string) (n int) {
	held, _ := s.in(sink)
	mayFold := j.learnt(sink).Folds || j.statement(sink).Latest || j.mayBeOvertaken(s)
	seen, unusual := make(map[int]bool), 0 // by event
	for _, c := range j.comparisons(s, sink) {
		got := valuesOf(c.got)
		for _, want := range c.want {
			needless := c.field == deletedField && len(held) == 0 || mayFold && c.InPlace && len(got) > 0
			seen[want.Event] = seen[want.Event] || needless || slices.Contains(got, want.Value)
		}
		unusual = max(unusual, len(slices.DeleteFunc(got, func(value string) bool { return slices.Contains(valuesOf(c.want), value) })))
	}
	for _, has := range seen {
		if !has {
			n++
		}
	}
	return n - unusual
}

// readKin gives each source the records with its ID.
func (l *ledger) readKin() {
	if !l.Entities && len(l.Joins) == 0 {
		return
	}
	for _, topic := range append([]string{l.Topic}, l.Joins...) {
		for e := range model.Appends(l.h, topic) {
			s := l.byID[e.Record.ID]
			if s == nil || s.resent != nil && s.resent.Position == e.Position() || e.Event.Seq < s.seq { // a lookup comes first
				continue
			}
			if !slices.ContainsFunc(s.kin, func(known *source) bool { return known.Position == e.Position() }) {
				s.kin = append(s.kin, &source{Position: e.Position(), id: s.id, key: e.Record.Key, seq: e.Event.Seq})
			}
		}
	}
	for _, s := range l.sources {
		if slices.SortStableFunc(s.kin, func(a, b *source) int { return int(a.seq - b.seq) }); l.Entities {
			s.events = s.kin
		}
	}
}
