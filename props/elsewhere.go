package props

import (
	"maps"
	"path"
	"slices"
	"strings"
)

// A record may have its result in another sink than in the reference: in a fallback, which is written only under
// faults, or in another of several alternatives.

// findCommon finds the fields that all rows of records have in a sink, with their value if that is always the same.
func (s *study) findCommon(sink string) {
	common := maps.Clone(s.ref.Sinks[sink].Common)
	for _, l := range s.runs {
		for _, r := range l.bySink[sink] {
			if len(r.of) == 0 {
				continue
			}
			if common == nil {
				common = fields{}
				maps.Copy(common, r.Fields)
			}
			for name, value := range common {
				if now, has := r.Fields[name]; !has || !inner(name) {
					delete(common, name)
				} else if now != value {
					common[name] = ""
				}
			}
		}
	}
	s.ref.Sinks[sink].Common = common
}

// fits reports whether a row has the data of a row of the sink. If that is more than an ID, it may be in another envelope.
func (s learnt) fits(r *row) bool {
	names := slices.DeleteFunc(fieldNames([]fields{r.Fields}), func(name string) bool { return !inner(name) })
	for want, value := range s.Common {
		if !slices.ContainsFunc(names, func(name string) bool {
			return strings.HasSuffix("."+name, path.Ext("."+want)) && (value == "" || value == r.Fields[name])
		}) {
			return false
		}
	}
	return len(s.Common) > 1 || len(names) == len(s.Common)
}

// fallbacks returns the rows of a record that may stand for its rows in a sink.
func (j judge) fallbacks(s *source, sink string) (rows []*row) {
	for _, r := range s.rows {
		if j.Reference == nil || j.Reference.all.Sinks[r.Target] != nil || r.Replaced && r.in.removed > 0 {
			continue
		}
		fits := func(sink string) bool { return j.learnt(sink).fits(r) }
		reports := reportName.MatchString(r.Target) && !reportName.MatchString(sink)
		switch stated := j.statement(r.Target); {
		case stated.results() && (fits(sink) || !slices.ContainsFunc(j.resultSinks, fits)) && (j.counts(r, s) || j.learnt(sink).Latest),
			stated.Role == "" && j.role(r.Target) == Ignored && !reports && fits(sink):
			rows = append(rows, r)
		}
	}
	return rows
}

// fallback returns a sink that has the rows that a record lacks in the short ones, or "". One row stands for one.
func (j judge) fallback(s *source, short []string) (name string) {
	used := make(map[*row]bool)
	for _, sink := range short {
		least, _, _ := j.allowed(s, sink)
		rows := slices.DeleteFunc(j.fallbacks(s, sink), func(r *row) bool { return used[r] })
		missing := max(least-j.has(s, sink), 1)
		if len(rows) < missing {
			return ""
		}
		for _, r := range rows[:missing] {
			if used[r] = true; name == "" || j.role(name) == Results {
				name = r.Target
			}
		}
	}
	return name
}

// findAlternatives finds sinks of which each record has exactly one: all that get only some records, or two of them.
func (s *study) findAlternatives() {
	groups := slices.Clone(s.ref.Either)
	if s.before == nil {
		some := slices.DeleteFunc(s.runs[0].results(), func(sink string) bool { return s.ref.Sinks[sink].Least > 0 })
		for i, a := range some {
			for _, b := range some[:i] {
				groups = append(groups, []string{b, a})
			}
		}
		if len(some) > 2 {
			groups = append(groups, some)
		}
	}
	s.ref.Either = slices.DeleteFunc(groups, func(group []string) bool {
		return slices.ContainsFunc(slices.Concat(s.records...), func(x sample) bool {
			return !x.dead() && !x.again && len(x.oneOfEach(group)) != 1
		})
	})
}

// oneOfEach returns a row of the record from each of the sinks that holds one.
func (s *source) oneOfEach(sinks []string) (rows []*row) {
	for _, sink := range sinks {
		if held, _ := s.in(sink); len(held) > 0 {
			rows = append(rows, held[0])
		}
	}
	return rows
}

// inTwoSinks returns two rows of a record of which it should have only one, or nil. complete says that it lacks no row.
func (j judge) inTwoSinks(s *source, complete bool) []*row {
	if j.Reference == nil {
		return nil
	}
	for _, group := range j.Reference.all.Either {
		if rows := s.oneOfEach(group); len(rows) > 1 && addUp(rows[0], rows[1]) && !j.unmoved(s) {
			return rows[:2]
		}
	}
	for _, sink := range j.resultSinks {
		for _, r := range j.fallbacks(s, sink) {
			if held, _ := s.in(sink); complete && len(held) > 0 && j.learnt(sink).fits(r) && addUp(held[0], r) {
				return []*row{held[0], r}
			}
		}
	}
	return nil
}

// addUp reports whether rows in two sinks are two effects for sure. Two addresses may lead to one store, where a PUT or
// an idempotency key makes one of them, and a PATCH changes what a POST has made.
func addUp(a, b *row) bool {
	method := func(r *row) string { first, _, _ := strings.Cut(r.Sink, " "); return first }
	return !a.placed && !b.placed && (a.style != appended || b.style != appended || method(a) == method(b))
}
