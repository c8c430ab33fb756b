package props

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// deviation is a value that is not as in the reference.
type deviation struct {
	field, witness string
	seqs           []int64
	// repeats says that it is what a record causes if it is processed twice: a number has gone too far, or an old row was
	// written again. At least once allows that.
	repeats bool
	// ofRows says that a whole row is missing or extra, so its fields are not in question.
	ofRows bool
}

// kind returns what it may show: a loss, or a duplicate.
func (d deviation) kind() Kind {
	if d.repeats {
		return KindDuplicate
	}
	return KindLost
}

// OtherState reports whether some value in a history differs from the reference.
func (d Delivery) OtherState(h *model.History) bool {
	l := d.comparable(h)
	return l != nil && slices.ContainsFunc(l.sinks(), func(sink string) bool { return len(l.differences(sink)) > 0 })
}

// differences compares the values in a sink with the reference. The ledger must be one that compares.
func (l *ledger) differences(sink string) []deviation {
	known := l.learnt(sink)
	if known.Markers && l.guessed(sink, Ignored) {
		return l.otherState(sink, l.Reference.all.States[sink])
	}
	if !known.Values || l.role(sink) != Results || l.unread(sink, false) != "" || l.purged(sink) {
		return nil
	}
	if found := l.otherValues(sink); len(found) > 0 {
		return found
	}
	return l.otherState(sink, l.Reference.all.States[sink])
}

// otherValues finds rows of records with a value that the reference does not have for them.
func (l *ledger) otherValues(sink string) (all []deviation) {
	if l.learnt(sink).Uncounted {
		return nil
	}
	for _, s := range l.sources {
		want, _ := l.expected(s)
		held, _ := s.in(sink)
		for _, name := range fieldNames(want.Rows[sink]) {
			values := slices.Compact(column(want.Rows[sink], name))
			i := slices.IndexFunc(held, func(r *row) bool { return r.Fields != nil && !slices.Contains(values, r.Fields[name]) })
			if i < 0 || !inner(name) {
				continue
			}
			is := held[i].Fields[name]
			all = append(all, deviation{
				field: name, seqs: []int64{s.seq, held[i].Since}, repeats: fromZero.beyond(is, values[0]) || len(held) > len(want.Rows[sink]) || l.changedAgain(s, sink, name),
				witness: fmt.Sprintf("%s, for %s: %s is %s; without faults it is %s", held[i].Place, s.Position, name,
					cmp.Or(is, "missing"), strings.Join(values, " or ")),
			})
		}
	}
	return all
}

// otherState finds the measures of a sink that differ from the reference, of the first kind that has any.
func (l *ledger) otherState(sink string, want state) (all []deviation) {
	if len(want) == 0 {
		return nil
	}
	got := l.state(sink)
	maps.Copy(got, l.filled(sink, l.learnt(sink).LeftOut))
	// If each run without faults fits into one window, it is not known whether a second window would write the new total,
	// or only its own part.
	if l.learnt(sink).Gathers && (want.sameIn(got, lastOf) || want.sameIn(got, sumOf)) || want.sameIn(got, sumOf) && l.keyedByTime(sink) {
		return nil
	}
	if l.unwritten(sink) {
		return []deviation{{witness: sink + " gets no committed write; without faults it does"}}
	}
	last, absent := make(map[string]*row), "missing"
	if l.onlyChanges(sink) {
		absent = "unchanged or missing"
	}
	for _, r := range l.bySink[sink] {
		last[r.neutralCell()] = r
	}
	for _, kind := range measures {
		for _, name := range slices.Sorted(maps.Keys(want)) {
			field, ok := strings.CutPrefix(name, kind+" ")
			if !ok {
				continue
			}
			cells := slices.AppendSeq(slices.Collect(maps.Keys(want[name])), maps.Keys(got[name]))
			slices.Sort(cells)
			for _, cell := range slices.Compact(cells) {
				is, should := got[name][cell], want[name][cell]
				if is == should || kind == filledIn && (is == "" || should == "") { // a missing row is a loss, and no value
					continue
				}
				one := deviation{field: field, witness: sink + differs(kind, field, cell, is, should, absent), repeats: l.learnt(sink).Trends[name].beyond(is, should)}
				if r := last[cell]; r != nil {
					one.seqs, one.repeats = []int64{r.Seq}, one.repeats || r.writtenAgain() || l.deletedLate(r) ||
						slices.ContainsFunc(r.of, func(s *source) bool { return l.changedAgain(s, sink, field) })
				}
				if more := got.moreRows(want, kind, cell); more != 0 {
					one.ofRows, one.repeats = true, one.repeats || more > 0
				}
				all = append(all, one)
			}
		}
		if len(all) > 0 {
			break
		}
	}
	return all
}

// writtenAgain reports whether the record of a row has had an earlier one in the same sink.
func (r *row) writtenAgain() bool {
	return slices.ContainsFunc(r.of, func(s *source) bool {
		return slices.ContainsFunc(s.rows, func(other *row) bool { return other.Target == r.Target && other.Since < r.Since })
	})
}

// deletedLate reports whether a row was removed by a delete that came late. [Stale] is about that.
func (l *ledger) deletedLate(r *row) bool {
	return slices.ContainsFunc(r.of, func(s *source) bool { return l.lateDelete(r, s) != nil })
}

// differs says how a measure differs, after the name of its sink. absent is the word for a cell without a value.
func differs(kind, field, cell, is, should, absent string) string {
	what := "the number of rows"
	switch kind {
	case lastOf:
		if cell != "" {
			cell = ", at " + cell
		}
		return fmt.Sprintf("%s: %s is %s; without faults it is %s", cell, field, cmp.Or(only(is, should), absent),
			cmp.Or(only(should, is), absent))
	case filledIn:
		return fmt.Sprintf(", at %s: %s is %s; without faults it is %s", cell, field, is, should)
	case sumOf:
		what = "the sum of " + field
	case timesOf, anyOf:
		if field == model.Outer+"key" && strings.HasPrefix(cell, "#") { // a digest tells the reader nothing
			field, cell = "one of its", "keys"
		}
		what += " with " + field + " " + cell
	}
	return fmt.Sprintf(": %s is %s; without faults it is %s", what, cmp.Or(is, "0"), cmp.Or(should, "0"))
}

// only returns the values in a cell that another lacks, or "".
func only(values, others string) string {
	left := strings.Split(values, between)
	for other := range strings.SplitSeq(others, between) {
		if i := slices.Index(left, other); i >= 0 {
			left = slices.Delete(left, i, i+1)
		}
	}
	if values == "" || len(left) == 0 {
		return ""
	}
	return list(left)
}
