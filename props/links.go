package props

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// A program may make up an ID that later programs use in place of the record's. A row with both IDs links them. Runs without
// faults show which fields do that. Each run has other values in them, so its own rows say which record a made-up ID belongs to.

// NoLink in [Sink].Link forbids a link.
const NoLink = "none"

// link says that the rows of a sink have no ID of the input, but in one field a made-up one.
type link struct {
	fieldIn
	// From are the fields that have the made-up ID beside that of its record, or beside an earlier made-up one.
	From []fieldIn `json:"from"`
}

// fieldIn is a field of the rows in a sink.
type fieldIn struct {
	Sink  string `json:"sink"`
	Field string `json:"field"`
}

func (f fieldIn) String() string { return f.Field + " in " + f.Sink }

// linkable returns the fields of a row, with those that its database has made up.
func (r *row) linkable() fields {
	if r.Drawn == nil {
		return r.Fields
	}
	all := maps.Clone(r.Drawn)
	maps.Copy(all, r.Fields)
	return all
}

func (r *row) value(field string) string { return cmp.Or(r.Fields[field], r.Drawn[field]) }

// responseTo begins the name of the responses to one HTTP request. They are no sink, but they may have both IDs.
const responseTo = "the response to "

// readResponse keeps what a response says about made-up IDs.
func (l *ledger) readResponse(request string, answer *model.Event) {
	for _, data := range answer.Rows {
		l.responses = append(l.responses, &row{
			Effect: Effect{Target: responseTo + request, Since: answer.Seq}, SinkRow: data, ids: []string{data.ID},
		})
	}
}

// owner is a record that has got a made-up ID, by the write with this Seq.
type owner struct {
	id  string
	seq int64
}

// madeUp returns the values of some fields in rows with one ID, each with its records in the order of their writes.
func (l *ledger) madeUp(from ...fieldIn) map[string][]owner {
	all := make(map[string][]owner)
	for _, f := range from {
		for _, r := range slices.Concat(l.bySink[f.Sink], l.responses) {
			if r.Target != f.Sink || len(r.ids) != 1 || l.byID[r.ids[0]] == nil {
				continue
			}
			for _, v := range append(slices.Clip(r.versions), version{r.linkable(), r.Since}) {
				value := v.fields[f.Field]
				if value != "" && !slices.ContainsFunc(all[value], func(o owner) bool { return o.id == r.ids[0] }) {
					all[value] = append(all[value], owner{r.ids[0], v.seq})
				}
			}
		}
	}
	for _, owners := range all {
		slices.SortStableFunc(owners, func(a, b owner) int { return cmp.Compare(a.seq, b.seq) })
	}
	return all
}

// adopt gives a row the ID of its record. If a made-up ID was given out twice, as by a counter that began again after a
// restart, that is the last record that got it before the row was written.
func (r *row) adopt(owners []owner) {
	for i, o := range owners {
		if i == 0 || o.seq < r.Since {
			r.ID, r.ids = o.id, []string{o.id}
		}
	}
}

// follow gives the rows of one link the IDs of their records. So it does in sinks that runs without faults do not have: a dead letter
// has the made-up ID too. A number is only taken there from a field of the same name.
func (l *ledger) follow(one link) {
	owners := l.madeUp(one.From...)
	for _, r := range l.rows {
		switch {
		case len(r.ids) > 0, r.request:
		case r.Target == one.Sink:
			r.adopt(owners[r.value(one.Field)])
		case l.Reference.all.Sinks[r.Target] == nil && len(l.Reference.all.Sinks) > 0 && l.statement(r.Target).Link != NoLink:
			for _, name := range slices.Sorted(maps.Keys(r.linkable())) {
				same := func(f fieldIn) bool { return lastName(f.Field) == lastName(name) }
				if value := r.value(name); len(r.ids) == 0 && (number(value) == nil || same(one.fieldIn) || slices.ContainsFunc(one.From, same)) {
					r.adopt(owners[value])
				}
			}
		}
	}
}

// followLinks follows the links of the reference. Then it takes the made-up IDs out of the fields, so that runs agree on them.
func (l *ledger) followLinks() {
	for _, one := range l.links() {
		l.follow(one)
	}
	for _, one := range l.links() {
		for _, f := range append(slices.Clip(one.From), one.fieldIn) {
			for _, r := range l.bySink[f.Sink] {
				r.hide(f.Field)
			}
		}
	}
}

func (l *ledger) links() []link {
	if l.Reference == nil {
		return nil
	}
	return l.Reference.all.Links
}

// hasMadeUpID reports whether a field of a sink looks like the ID of the input, but has another one: see row.hide.
func (l *ledger) hasMadeUpID(sink string) bool {
	return slices.ContainsFunc(l.links(), func(one link) bool {
		return one.Sink == sink || slices.ContainsFunc(one.From, func(f fieldIn) bool { return f.Sink == sink })
	})
}

// hide replaces the made-up ID in a field of a row with a record, and its copies in fields with the name of an ID.
func (r *row) hide(field string) {
	without := func(all fields) fields {
		id := all[field]
		if id == "" || len(r.ids) == 0 {
			return all
		}
		all = maps.Clone(all) // the history has the original
		for name, value := range all {
			if value == id && (name == field || idName.MatchString(name)) {
				all[name] = "{id}"
			}
		}
		return all
	}
	r.Fields = without(r.Fields)
	for i, v := range r.versions {
		r.versions[i].fields = without(v.fields)
	}
}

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

// linkFor returns the best link for a sink. If it is not sure, its values fit but its names do not, or it has no From.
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

// linkWords says by which field the rows of a sink belong to records, or might. It returns "" for other sinks.
func (l *ledger) linkWords(sink string) string {
	if i := slices.IndexFunc(l.links(), func(one link) bool { return one.Sink == sink }); i >= 0 {
		return fmt.Sprintf("linked by %s, which is %s", l.links()[i].Field, l.links()[i].From[0])
	}
	if one := l.learnt(sink).Unlinked; one != nil && len(one.From) > 0 {
		return fmt.Sprintf("%s has the values of %s, but that may be chance: state the link if it is one", one.Field, one.From[0])
	}
	return ""
}

// unanswered counts the HTTP requests whose made-up ID is not known, because only their response would have had it.
func (l *ledger) unanswered() (n int) {
	if !slices.ContainsFunc(l.links(), func(one link) bool { return len(one.From) == 1 && strings.HasPrefix(one.From[0].Sink, responseTo) }) {
		return 0
	}
	for _, s := range l.sources {
		if s.failed() {
			n++
		}
	}
	return n
}

// askOrphans asks about rows whose made-up ID belongs to no record. The program may have sent it on and then died before it
// stored it, so the row may be a duplicate, or part of a request that failed.
func (l *ledger) askOrphans() (all []Question) {
	for _, one := range l.links() {
		orphans := slices.DeleteFunc(slices.Clone(l.bySink[one.Sink]), func(r *row) bool { return r.Replaced || len(r.ids) > 0 })
		ids := make(map[string]bool)
		for _, r := range orphans {
			ids[r.value(one.Field)] = true
		}
		if len(ids) <= l.unanswered() || l.role(one.Sink) != Results {
			continue
		}
		seen := fmt.Sprintf("%s has a row (%s) whose %s is nowhere as %s", one.Sink, orphans[0].Place, one.Field, one.From[0])
		q := ask(KindDuplicate, seen, "May %s have rows that belong to no record?", one.Sink)
		q.About, q.Yes = append(q.About, KindPartial), []Correction{{Sink: Sink{Name: one.Sink, Link: NoLink}}}
		all = append(all, q)
	}
	return all
}
