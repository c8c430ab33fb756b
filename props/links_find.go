package props

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file finds the links of links.go, in runs without faults.

// findLinks finds a link for each sink without IDs that has one. A linked sink may link the next.
func (s *study) findLinks() {
	rows := s.runs[0].bySink
	first := func(sink string) int64 {
		return slices.MinFunc(rows[sink], func(a, b *row) int { return cmp.Compare(a.Since, b.Since) }).Since
	}
	sinks := slices.Sorted(maps.Keys(rows))
	slices.SortStableFunc(sinks, func(a, b string) int { return cmp.Compare(first(a), first(b)) })
	for more := true; more; {
		more = false
		for _, sink := range sinks {
			one, sure := s.linkFor(sink)
			if !sure {
				continue
			}
			s.ref.Links, more = append(s.ref.Links, one), true
			for _, l := range s.ledgers() {
				l.follow(one)
			}
		}
	}
	for _, l := range s.ledgers() {
		l.followLinks()
		l.attribute()
	}
}

// linkFor returns the best link for a sink. If it is not sure, only its values fit. If none fits, it has no From.
func (s *study) linkFor(sink string) (best link, sure bool) {
	first, stated := s.runs[0], s.runs[0].statement(sink)
	rows := first.bySink[sink]
	if stated.Link == NoLink || stated.Role == Ignored || len(rows) == 0 || slices.ContainsFunc(rows, func(r *row) bool { return len(r.ids) > 0 }) {
		return link{}, false
	}
	names := fieldNames([]fields{rows[0].linkable()})
	slices.Reverse(names) // a key or a header comes last
	for _, name := range names {
		if stated.Link != "" && strings.TrimPrefix(name, "@") != strings.TrimPrefix(stated.Link, "@") {
			continue
		}
		to := fieldIn{sink, name}
		from := slices.DeleteFunc(first.fieldsWith(rows[0].value(name)), func(f fieldIn) bool {
			return slices.ContainsFunc(s.runs, func(l *ledger) bool { return !l.mayLink(f, to) })
		})
		alike := slices.DeleteFunc(slices.Clone(from), func(f fieldIn) bool { return !namesFit(f, to, rows[0]) })
		switch {
		case len(alike) > 0:
			return link{to, alike}, true
		case len(from) > 0 && stated.Link != "":
			return link{to, from[:1]}, true
		case len(from) > 0 && best.From == nil:
			best = link{to, from[:1]}
		}
	}
	return best, false
}

// fieldsWith returns where rows with one ID have a value that the input does not have, the first write first.
func (l *ledger) fieldsWith(value string) (all []fieldIn) {
	rows := slices.DeleteFunc(slices.Concat(l.rows, l.responses), func(r *row) bool { return r.request || len(r.ids) != 1 || l.byID[r.ids[0]] == nil })
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.Since, b.Since) })
	for _, r := range rows {
		for name, has := range r.linkable() {
			f := fieldIn{r.Target, name}
			if has == value && value != "" && !slices.Contains(all, f) && !slices.Contains(slices.Collect(maps.Values(l.fieldsOf(l.byID[r.ids[0]]))), value) {
				all = append(all, f)
			}
		}
	}
	first := func(f fieldIn) int { return slices.IndexFunc(rows, func(r *row) bool { return r.Target == f.Sink }) }
	slices.SortFunc(all, func(a, b fieldIn) int { return cmp.Or(first(a)-first(b), cmp.Compare(b.Field, a.Field)) })
	return all
}

// mayLink reports whether each row of a sink has in one field what exactly one record has in another. An ID that several
// records share, such as that of a customer, links nothing. Nor does one in a row that keeps only the latest of several.
func (l *ledger) mayLink(from, to fieldIn) bool {
	owners, linked := l.madeUp(from), make(map[string]bool)
	for _, r := range l.bySink[to.Sink] {
		value := r.value(to.Field)
		if len(owners[value]) != 1 {
			return false
		}
		linked[value] = true
	}
	rewritten := slices.ContainsFunc(l.bySink[to.Sink], func(r *row) bool { return r.rewrites > 0 && r.style != object || r.rewrites > 1 })
	shared := slices.ContainsFunc(slices.Collect(maps.Values(owners)), func(all []owner) bool { return len(all) > 1 })
	return !shared && len(linked) > 1 && (!rewritten || len(linked) == len(owners))
}

var (
	idName    = regexp.MustCompile(`(?i)(id|key|ref|reference|number|no|code)$`)
	nonLetter = regexp.MustCompile(`[^a-z]+`)
)

// NamesID reports whether a field is named like an ID, such as order_id or reference.
func NamesID(field string) bool { return idName.MatchString(field) }

func lastName(field string) string {
	return nonLetter.ReplaceAllString(strings.ToLower(field[strings.LastIndex(field, ".")+1:]), "")
}

// namesFit reports whether two fields with the same values are one ID. For a text it is enough that one is named like an ID. Two
// counters also agree, so numbers must be named after the same thing, as id in table orders and order_id are.
func namesFit(from, to fieldIn, example *row) bool {
	if number(example.value(to.Field)) == nil {
		return idName.MatchString(from.Field) || idName.MatchString(to.Field)
	}
	ownSerial := example.stored && lastName(to.Field) == "id"
	return !ownSerial && idName.MatchString(to.Field) && slices.ContainsFunc(from.meanings(), func(name string) bool { return slices.Contains(to.meanings(), name) })
}

// meanings returns what a field may be the ID of: "orderid" for order_id, for order.id, and for id in topic order-events.
func (f fieldIn) meanings() (all []string) {
	if name := lastName(f.Field); name != "id" && name != "key" {
		return []string{name}
	}
	_, things := SplitSink(f.Sink)
	if parent := strings.LastIndex(f.Field, "."); parent >= 0 {
		things += " " + f.Field[:parent]
	}
	for _, word := range nonLetter.Split(strings.ToLower(things), -1) {
		if word != "" {
			all = append(all, strings.TrimSuffix(word, "s")+"id")
		}
	}
	return all
}

// findUnlinked notes for a sink without IDs which link its values suggest, if any.
func (s *study) findUnlinked(sink string) {
	if s.before != nil {
		return
	}
	if one, _ := s.linkFor(sink); one.From != nil {
		s.ref.Sinks[sink].Unlinked = &one
	}
}
