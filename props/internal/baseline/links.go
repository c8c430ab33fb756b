package baseline

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/list"
)

// This file says to which record a row belongs, if its IDs do not. A row may also name the record before its own. And a program may
// make up an ID that later programs use in place of the record's: a row with both IDs links them. Runs without faults show which
// fields do that. Each run has other values in them, so its own rows say which record a made-up ID belongs to.

// NoLink in a statement forbids a link.
const NoLink = "none"

// Link says that the rows of a sink have no ID of the input, but in one field a made-up one.
type Link struct {
	FieldIn
	// From are the fields that have the made-up ID beside that of its record, or beside an earlier made-up one.
	From []FieldIn `json:"from"`
}

// FieldIn is a field of the rows in a sink.
type FieldIn struct {
	Sink  string `json:"sink"`
	Field string `json:"field"`
}

func (f FieldIn) String() string { return f.Field + " in " + f.Sink }

// Value returns that of the field in a row. Its database may have made it up.
func (f FieldIn) Value(r *row) string { return cmp.Or(r.Fields[f.Field], r.Drawn[f.Field]) }

// linkable returns all fields of a row.
func linkable(r *row) []FieldIn {
	return list.Map(list.Keys(r.Fields, r.Drawn), func(name string) FieldIn { return FieldIn{r.Sink, name} })
}

// owners pick the ID of the record that a row belongs to.
var owners = map[string]func(ids []string) string{
	"first":  func(ids []string) string { return ids[0] },
	"last":   func(ids []string) string { return ids[len(ids)-1] },
	"newest": slices.Max[[]string],
}

// attribute gives the rows their records. It takes made-up IDs out of the fields, so that runs agree on them.
func (run *Run) attribute() {
	for _, link := range run.Ref.Links {
		run.follow(link)
	}
	for _, f := range run.linked() {
		for _, r := range run.Sink(f.Sink).Rows {
			for i, v := range r.Versions {
				r.Versions[i].Fields = hidden(r, v.Fields, f.Field)
			}
			r.Fields = list.Last(r.Versions).Fields
		}
	}
	for _, r := range run.Rows {
		isBatch := len(r.IDs) > cmp.Or(run.Ref.MostIDs[r.Sink], Unlimited)
		if owner := owners[run.Ref.Owners[r.Sink]]; owner != nil && len(r.IDs) > 1 && !isBatch {
			r.IDs = []string{owner(r.IDs)}
		}
	}
	run.Attribute()
	run.park()
}

// linked returns all fields with a made-up ID.
func (run *Run) linked() []FieldIn {
	return slices.Concat(list.Map(run.Ref.Links, func(link Link) []FieldIn { return append(slices.Clip(link.From), link.FieldIn) })...)
}

// hidden replaces the made-up ID in a field of a row with a record, and its copies in fields with the name of an ID.
func hidden(r *row, original fields, field string) fields {
	all := maps.Clone(original)
	for name, value := range original {
		if r.IDs != nil && value != "" && value == original[field] && (name == field || IDName.MatchString(name)) {
			all[name] = "{id}"
		}
	}
	return all
}

// owner is a record that has got a made-up ID, by the write with this Seq.
type owner struct {
	id  string
	seq int64
}

// identified returns the rows and responses that have the ID of one record.
func (run *Run) identified() []*row {
	return list.Filter(slices.Concat(run.Rows, run.Responses), func(r *row) bool { return !r.Request && len(r.IDs) == 1 && run.ByID[r.IDs[0]] != nil })
}

// madeUp returns the values of some fields in these, each with its records in the order of their writes. ever adds earlier values.
func (run *Run) madeUp(ever bool, from ...FieldIn) map[string][]owner {
	all := make(map[string][]owner)
	add := func(value, id string, seq int64) {
		if value != "" && !list.Any(all[value], func(o owner) bool { return o.id == id }) {
			all[value] = append(all[value], owner{id, seq})
			slices.SortStableFunc(all[value], func(a, b owner) int { return cmp.Compare(a.seq, b.seq) })
		}
	}
	for _, f := range from {
		for _, r := range list.Filter(run.identified(), func(r *row) bool { return r.Sink == f.Sink }) {
			for i := 0; ever && i < len(r.Versions); i++ {
				add(r.Versions[i].Fields[f.Field], r.IDs[0], r.Versions[i].Seq)
			}
			add(f.Value(r), r.IDs[0], r.Since)
		}
	}
	return all
}

// adopt gives a row the ID of its record. If a made-up ID was given out twice, as by a counter that began again after a
// restart, that is the last record that got it before the row was written.
func adopt(r *row, owners []owner) {
	for i, o := range owners {
		if i == 0 || o.seq < r.Since {
			r.ID, r.IDs = o.id, []string{o.id}
		}
	}
}

// follow gives the rows of one link the IDs of their records. So it does in sinks that runs without faults do not have: a dead letter
// has the made-up ID too. A number is only taken there from a field of the same name.
func (run *Run) follow(link Link) {
	owners := run.madeUp(true, link.From...)
	for _, r := range run.Rows {
		switch {
		case r.IDs != nil, r.Request:
		case r.Sink == link.Sink:
			adopt(r, owners[link.Value(r)])
		case !run.Of(r).Known && len(run.Ref.Sinks) > 0 && run.Of(r).Stated.Link != NoLink:
			for _, own := range linkable(r) {
				same := func(f FieldIn) bool { return f.lastName() == own.lastName() }
				if r.IDs == nil && (number(own.Value(r)) == nil || same(link.FieldIn) || list.Any(link.From, same)) {
					adopt(r, owners[own.Value(r)])
				}
			}
		}
	}
}

// MayLink reports whether the values of the sink fit a link that is not certain.
func (k *Sink) MayLink() bool { return k.Unlinked != nil && len(k.Unlinked.From) > 0 }
