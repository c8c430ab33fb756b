package props

import (
	"cmp"
	"fmt"
	"maps"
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
