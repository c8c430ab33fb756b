package props

import (
	"regexp"
	"slices"
	"strconv"

	"github.com/hopcheck/hopcheck/model"
)

// Records with different keys may overwrite each other. That is meant if the sink keeps the latest by some field of the
// input, and a mistake if it names places by offsets. Otherwise it is unknown.

// anyField stands for a field that is not known. No record has it, so all records have the same value in it.
const anyField = "*"

// fieldsOf returns the fields of an input record, or nil if the audit has not read it.
func (l *ledger) fieldsOf(s *source) fields {
	if l.input == nil {
		l.input = make(map[model.Position]fields)
		for _, topic := range append([]string{l.Topic}, l.Joins...) {
			for _, log := range l.audit.Topic(topic) {
				for _, r := range l.event(log.Seq).Rows {
					l.input[log.Position(r.Offset)] = r.Fields
				}
			}
		}
	}
	return l.input[s.Position]
}

// findUpserts adds to the behaviour of a sink why records with different keys replace each other there. fixed says that
// each record has the same place in all runs.
func (s *study) findUpserts(sink string, of style, fixed bool, b *learnt) {
	displaced := func(l *ledger) bool { return len(l.displaced(sink, of)) > 0 }
	if of == topic || of == appended || of != table && !b.Latest || !slices.ContainsFunc(s.runs, displaced) {
		return
	}
	first, stated := s.runs[0], s.runs[0].statement(sink).Latest
	var all []fields
	for _, from := range first.sources {
		all = append(all, first.fieldsOf(from))
	}
	for _, name := range fieldNames(all) {
		if !slices.ContainsFunc(s.runs, func(l *ledger) bool { return !l.keepsBy(sink, of, name) }) && (fixed || of == table) {
			b.By, b.Latest, b.AnyKey, b.Skips = name, true, of != table, b.Skips && of != table
			return
		}
	}
	switch {
	case of == table && stated:
		b.By, b.Collides, b.Skips = anyField, true, false
	case of == table, stated:
	default:
		b.Collides, b.AnyKey = true, b.AnyKey && !first.byOffset(sink)
	}
}

// displaced returns the records that were sent to a sink and are not there, although no later record of their key has
// taken their place. It is not known for which table a request is.
func (l *ledger) displaced(sink string, of style) (all []*source) {
	for _, s := range l.sources {
		held, gone := s.in(sink)
		switch {
		case len(held) > 0, l.later(s, deletes):
		case of == table && len(s.requests) > 0 && !l.followed(s, sink),
			len(gone) > 0 && len(gone[0].in.rows) > 0 && !gone[0].in.hasKey(s.key):
			all = append(all, s)
		}
	}
	return all
}

// hasKey reports whether a place holds a record with this key.
func (c *contents) hasKey(key string) bool {
	return key != "" && slices.ContainsFunc(c.rows, func(r *row) bool {
		return slices.ContainsFunc(r.of, func(s *source) bool { return s.key == key })
	})
}

// keepsBy reports whether a sink has one place for each value of a field of the input, and several places.
func (l *ledger) keepsBy(sink string, of style, field string) bool {
	places, values := make(map[string]string), make(map[string]string)
	for _, r := range l.bySink[sink] {
		for _, s := range r.of {
			value, has := l.fieldsOf(s)[field]
			if !has {
				continue
			}
			if place, seen := places[value]; seen && place != r.Place {
				return false
			}
			places[value], values[r.Place] = r.Place, value
		}
	}
	return len(places) > 1 && len(places) == len(values) && (of != table ||
		!slices.ContainsFunc(l.displaced(sink, of), func(s *source) bool { return !l.superseded(s, sink, field) }))
}

// superseded reports whether a server has accepted a record, and its table has another one with the same value in a
// field, which is newer or was sent later.
func (l *ledger) superseded(s *source, sink, field string) bool {
	return len(s.requests) > 0 && slices.ContainsFunc(l.bySink[sink], func(r *row) bool {
		return (r.style == table || r.stored) && slices.ContainsFunc(r.of, func(other *source) bool {
			return l.fieldsOf(other)[field] == l.fieldsOf(s)[field] && (other.rank > s.rank ||
				slices.ContainsFunc(other.requests, func(x *row) bool { return x.Since >= s.requests[0].Since }))
		})
	})
}

var digits = regexp.MustCompile(`\d+`)

// byOffset reports whether each place in a sink has the offset of its record in its name.
func (l *ledger) byOffset(sink string) bool {
	return !slices.ContainsFunc(l.bySink[sink], func(r *row) bool {
		return len(r.of) != 1 || !slices.ContainsFunc(digits.FindAllString(r.cell, -1), func(text string) bool {
			n, err := strconv.ParseInt(text, 10, 64)
			return err == nil && n == r.of[0].Offset
		})
	})
}
