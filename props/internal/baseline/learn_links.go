package baseline

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// findOwners finds the sinks whose rows name other records: if only one ID of each row counts, every record still has
// a row there, in all runs.
func (s *study) findOwners() {
	s.ref.Owners = make(map[string]string)
	for _, k := range s.runs[0].Sinks {
		for _, name := range slices.Backward(list.Keys(owners)) {
			if list.Any(k.Rows, func(r *row) bool { return len(r.IDs) > 1 }) &&
				list.All(s.runs, func(run *Run) bool { return allOwn(run.Sink(k.Name).Rows, owners[name]) }) {
				s.ref.Owners[k.Name] = name
			}
		}
	}
	s.each((*Run).attribute)
}

// findMostIDs finds how many IDs the row of one record has at most in these sinks. known is that for another input.
func (s *study) findMostIDs(known map[string]int) {
	s.ref.MostIDs = make(map[string]int)
	for name := range s.ref.Owners {
		s.ref.MostIDs[name] = known[name]
		for _, run := range s.runs {
			for _, r := range run.Sink(name).Rows {
				s.ref.MostIDs[name] = max(s.ref.MostIDs[name], strings.Count(r.ID, observe.And)+1)
			}
		}
	}
}

// allOwn reports whether each record that some rows name owns one of them. That is not so if the rows are batches.
func allOwn(rows []*row, owner func([]string) string) bool {
	var named, owning []string
	for _, r := range rows {
		if named = append(named, r.IDs...); r.IDs != nil && !r.Replaced {
			owning = append(owning, owner(r.IDs))
		}
	}
	return len(list.Set(owning)) == len(list.Set(named))
}

// findLinks finds a link for each sink without IDs that has one. A linked sink may link the next.
func (s *study) findLinks() {
	sinks := slices.SortedStableFunc(slices.Values(s.runs[0].Sinks), func(a, b *Sink) int {
		return observe.Earlier(slices.MinFunc(a.Rows, observe.Earlier), slices.MinFunc(b.Rows, observe.Earlier))
	})
	for known := -1; known < len(s.ref.Links); {
		known = len(s.ref.Links)
		for _, k := range sinks {
			if link, sure := s.linkFor(k); sure {
				s.ref.Links = append(s.ref.Links, *link)
				s.each(func(run *Run) { run.follow(*link) })
			}
		}
	}
	s.each((*Run).attribute)
}

// linkFor returns the best link for a sink, or nil. If it is not sure, only its values fit.
func (s *study) linkFor(k *Sink) (best *Link, sure bool) {
	if k.Stated.Link == NoLink || k.Stated.Role == Ignored || k.Rows == nil || list.Any(k.Rows, func(r *row) bool { return r.IDs != nil }) {
		return nil, false
	}
	for _, to := range slices.Backward(linkable(k.Rows[0])) { // a key or a header comes last
		if k.Stated.Link != "" && strings.TrimPrefix(to.Field, "@") != strings.TrimPrefix(k.Stated.Link, "@") {
			continue
		}
		from := list.Filter(k.Run.fieldsWith(to.Value(k.Rows[0])), func(f FieldIn) bool {
			return list.All(s.runs, func(run *Run) bool { return run.mayLink(f, to) })
		})
		switch alike := list.Filter(from, func(f FieldIn) bool { return oneID(f, to, k.Rows) }); {
		case alike != nil:
			return &Link{to, alike}, true
		case from != nil && k.Stated.Link != "":
			return &Link{to, from[:1]}, true
		case from != nil && best == nil:
			best = &Link{to, from[:1]}
		}
	}
	return best, false
}

// fieldsWith returns where rows with one ID have a value that the input does not have, the first write first.
func (run *Run) fieldsWith(value string) (all []FieldIn) {
	rows := slices.SortedStableFunc(slices.Values(run.identified()), observe.Earlier)
	for _, r := range rows {
		for _, f := range linkable(r) {
			if f.Value(r) == value && value != "" && !slices.Contains(all, f) && !run.ByID[r.IDs[0]].HasValue(value) {
				all = append(all, f)
			}
		}
	}
	first := func(f FieldIn) int { return slices.IndexFunc(rows, func(r *row) bool { return r.Sink == f.Sink }) }
	slices.SortFunc(all, func(a, b FieldIn) int { return cmp.Or(first(a)-first(b), cmp.Compare(b.Field, a.Field)) })
	return all
}

// mayLink reports whether each row of a sink has in one field what exactly one record has in another. An ID that several
// records share, such as that of a customer, links nothing. Nor does one in a row that keeps only the latest of several.
func (run *Run) mayLink(from, to FieldIn) bool {
	owners, rows := run.madeUp(run.Entities, from), run.Sink(to.Sink).Rows
	linked := list.Set(list.Map(rows, to.Value))
	unique := list.All(slices.Concat(linked, list.Keys(owners)), func(value string) bool { return len(owners[value]) == 1 })
	rewritten := list.Any(rows, func(r *row) bool { return r.Rewrites > 0 && r.Style != observe.Object || r.Rewrites > 1 })
	return unique && len(linked) > 1 && (!rewritten || len(linked) == len(owners))
}

var letters = regexp.MustCompile(`[a-z]+`)

func (f FieldIn) lastName() string {
	return strings.Join(letters.FindAllString(strings.ToLower(list.Last(strings.Split(f.Field, "."))), -1), "")
}

// longTexts reports whether some values are too many and too different to agree by chance. A text of 16 bytes or more is known only
// by its digest, which tells whether it is a time or a number. A shorter one must have 8 bytes, and letters that differ: not "LABEL-0007".
func longTexts(values []string) bool {
	forms := list.Set(list.Map(values, func(v string) string { return digits.ReplaceAllString(v, "0") }))
	return len(list.Set(values)) > 3 && 2*len(forms) > len(list.Set(values)) &&
		list.All(values, func(v string) bool { return len(v) >= 8 && !strings.HasPrefix(v, model.DigestOfDigits) })
}

// oneID reports whether two fields with the same values are one ID. Long texts are. For other texts it is enough that one field is
// named like an ID. Two counters also agree, so numbers must be named after the same thing, as id in table orders and order_id are.
func oneID(from, to FieldIn, rows []*row) bool {
	if number(to.Value(rows[0])) == nil {
		return IDName.MatchString(from.Field) || IDName.MatchString(to.Field) || longTexts(list.Map(rows, to.Value))
	}
	ownSerial := rows[0].Stored && to.lastName() == "id"
	return !ownSerial && IDName.MatchString(to.Field) && list.Any(from.meanings(), func(name string) bool { return slices.Contains(to.meanings(), name) })
}

// meanings returns what a field may be the ID of: "orderid" for order_id, for order.id, and for id in topic order-events.
func (f FieldIn) meanings() []string {
	if name := f.lastName(); name != "id" && name != "key" {
		return []string{name}
	}
	_, things := Split(f.Sink)
	things += " " + f.Field[:strings.LastIndex(f.Field, ".")+1]
	return list.Map(letters.FindAllString(strings.ToLower(things), -1), func(word string) string { return strings.TrimSuffix(word, "s") + "id" })
}
