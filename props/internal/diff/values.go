package diff

import (
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Value is a value in a sink that is not as in the baseline.
type Value struct {
	Sink *sink
	// Measure is such as [baseline.SumOf]. It is "" for a value in a Row of a Record, and if the sink has got no write at all.
	Measure         string
	Field, Cell, Is string
	Should          []string // one of them
	Record          *record
	Row             *row
	Seqs            []int64
	// Repeats says that it is what a record causes if it is processed twice: a number has gone too far, or an old row was
	// written again. At least once allows that.
	Repeats bool
	// OfRows says that a whole row is missing or extra, so its fields are not in question.
	OfRows bool
	// Hidden says that a row is missing, although duplicates of others make up for it in the sums.
	Hidden bool
	// Rows counts those without an ID in the sink, and UsualRows those of the baseline. Both are 0 if its runs disagree.
	Rows, UsualRows int
}

// Values compares the values in a sink with the baseline, which must be for the input of the run.
func Values(k *sink) []Value {
	if k.Run.Ref.Without != nil {
		return AfterDetours(k)
	}
	if k.Guess != baseline.OnlyMarkers {
		if !hasValues(k) {
			return nil
		}
		if found := ofRecords(k); found != nil && !k.Uncounted {
			return append(found, ofKind(k, baseline.FilledIn, k.Filled(), k.Run.Ref.States[k.Name])...)
		}
	}
	return Measures(k, k.Run.Ref.States[k.Name])
}

// hasValues reports whether a sink holds results with values that can be compared.
func hasValues(k *sink) bool {
	return k.Values && k.Role == baseline.Results && k.Unreadable(false) == "" && !Purged(k)
}

// Purged reports whether a run has deleted rows without IDs from a sink that only grows without faults. Its sums then say nothing.
func Purged(k *sink) bool {
	return k.Grows && k.MayExpire() && list.Any(k.Rows, func(r *row) bool { return r.Deleted() && r.Of == nil })
}

// ofRecords finds rows of records with a value that the baseline does not have for them.
func ofRecords(k *sink) (all []Value) {
	for _, rec := range k.Run.Records {
		want, held := k.Wanted(rec), k.Held(rec)
		for _, name := range list.Filter(list.Keys(want...), observe.Inner) {
			should := slices.Compact(baseline.Column(want, name))
			differs := func(r *row) bool {
				return r.Fields != nil && !slices.Contains(should, r.Fields[name]) && !isReason(k, rec, r.Fields[name])
			}
			if r := list.Find(held, differs); r != nil {
				v := Value{Sink: k, Field: name, Is: r.Fields[name], Should: should, Record: rec, Row: r, Seqs: []int64{rec.Seq, r.Since}}
				v.Repeats = baseline.FromZero.Beyond(v.Is, should[0]) || len(held) > len(want) || changedAgain(k, rec, name)
				all = append(all, v)
			}
		}
	}
	return all
}

// isReason reports whether a value may be the message with which a server has refused a record, in a sink that only such records have.
// A fault has its own message.
func isReason(k *sink, rec *record, value string) bool {
	onlyRejected := func() bool { return list.All(observe.Owners(k.Rows), (*record).Rejected) }
	return baseline.IsDigest(value) && k.Least == 0 && rec.Rejected() && k.Run.Faulty() && onlyRejected()
}

// Measures finds those of a sink that differ from the wanted ones, of the kind that says most.
func Measures(k *sink, want baseline.State) (all []Value) {
	if len(want) == 0 {
		return nil
	}
	got := k.State()
	maps.Copy(got, k.Filled())
	same := func(kind string) bool {
		return want.Of(kind) != nil && list.All(want.Of(kind), func(name string) bool { return maps.Equal(want[name], got[name]) })
	}
	// If each run without faults fits into one window, it is not known whether a second window would write the new total,
	// or only its own part.
	if k.Gathers && same(baseline.LastOf) || same(baseline.SumOf) && (k.Gathers || k.KeyedByTime()) {
		return nil
	}
	if unwritten(k) {
		return []Value{{Sink: k}}
	}
	for _, kind := range []string{baseline.LastOf, baseline.SumOf, baseline.TimesOf, baseline.AnyOf, baseline.RowsIn} {
		if all == nil {
			all = ofKind(k, kind, got, want)
		}
	}
	if all != nil && list.All(all, func(v Value) bool { return v.Repeats }) {
		all = append(hiddenByDuplicates(k, got, want), all...)
	}
	return append(all, ofKind(k, baseline.FilledIn, got, want)...) // these are other fields, so one test asks about them all
}

func ofKind(k *sink, kind string, got, want baseline.State) (all []Value) {
	last := sync.OnceValue(func() map[string]*row {
		rows := make(map[string]*row)
		for _, r := range k.Rows {
			rows[r.NeutralCell()] = r
		}
		return rows
	})
	for _, name := range want.Of(kind) {
		for _, cell := range list.Keys(want[name], got[name]) {
			is, should := got[name][cell], want[name][cell]
			if is == should || kind == baseline.FilledIn && (is == "" || should == "") { // a missing row is a loss, and no value
				continue
			}
			more := moreRows(got, want, kind, cell)
			v := Value{Sink: k, Measure: kind, Field: name[len(kind):], Cell: cell, Is: is, Should: []string{should}, OfRows: more != 0}
			v.Rows, v.UsualRows = rowCounts(got, want)
			v.Repeats = more > 0 || k.Trends[name].Beyond(is, should)
			if r := last()[cell]; r != nil {
				v.Seqs, v.Repeats = []int64{r.Seq}, v.Repeats || writtenAgain(k, r, v.Field)
			}
			all = append(all, v)
		}
	}
	return all
}

// moreRows is above 0 if got has a row that want lacks, and below 0 if it is the other way round. It looks where a measure of this
// kind has this cell.
func moreRows(got, want baseline.State, kind, cell string) int {
	if kind != baseline.LastOf {
		rows, usual := rowCounts(got, want)
		return rows - usual
	}
	rows := func(s baseline.State) int {
		return min(1, len(list.Filter(s.Of(kind), func(name string) bool { _, there := s[name][cell]; return there })))
	}
	return rows(got) - rows(want)
}

func rowCounts(got, want baseline.State) (rows, usual int) {
	if want[baseline.RowsIn] != nil { // otherwise runs without faults disagree on it
		rows, _ = strconv.Atoi(got[baseline.RowsIn][""])
		usual, _ = strconv.Atoi(want[baseline.RowsIn][""])
	}
	return rows, usual
}

// writtenAgain reports whether a row, its removal or the value of a field is the second or the late effect of a record.
func writtenAgain(k *sink, r *row, field string) bool {
	return list.Any(r.Of, func(rec *record) bool {
		return k.DeletedLate(r, rec) || changedAgain(k, rec, field) || list.Any(rec.Rows, func(old *row) bool { return old.Sink == r.Sink && old.Since < r.Since })
	})
}

// changedAgain reports whether a field of an entity has had all its required values in their order, and then an old one again.
func changedAgain(k *sink, rec *record, field string) bool {
	return list.Any(Changes(k, rec), func(c *baseline.Comparison) bool {
		hadAll := c.Missing == nil && !c.Swapped
		hadLast := c.Missing != nil && k.LastOnly() && c.Reaches && !c.Overwritten
		return c.Field == field && (hadAll || hadLast) && !c.Other
	})
}

// unwritten reports whether a sink is a table of a database that the run has left as it was. Its rows are not known.
func unwritten(k *sink) bool {
	return !k.Run.Saw(func(e *model.Event) bool { return e.Kind == model.Observe && e.Sink == k.Name }) && k.Run.Saw(func(e *model.Event) bool {
		return e.Kind == model.Observe && e.Sink == "" && (e.Key == model.SQL && k.Is("table") || e.Key == model.Mongo && k.Is("collection"))
	})
}

// Orphans returns the rows of a link whose made-up ID belongs to no record. A request without a response may have one, if only
// the response would have had its ID.
func Orphans(run *baseline.Run, link baseline.Link) []*row {
	orphans, unanswered := list.Filter(run.Sink(link.Sink).Left(), func(r *row) bool { return r.IDs == nil }), 0
	if list.Any(run.Ref.Links, func(l baseline.Link) bool {
		return len(l.From) == 1 && strings.HasPrefix(l.From[0].Sink, observe.ResponseTo)
	}) {
		unanswered = len(list.Filter(run.Records, (*record).Failed))
	}
	if len(list.Set(list.Map(orphans, link.Value))) <= unanswered {
		return nil
	}
	return orphans
}
