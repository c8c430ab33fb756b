package props

import (
	"cmp"
	"maps"
	"math/big"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// state describes what a sink holds at the end, without regard to records. It has several measures of each field,
// named "last balance", because programs differ in what stays the same across pace and batching: a running total ends
// the same, and the parts of a sum add up to the same.
type state map[string]measure

// measure has a value for each cell.
type measure = map[string]string

// The kinds of measure, those that say most first.
const (
	lastOf  = "last"  // the values under each key or place
	sumOf   = "sum"   // the sum of all values
	timesOf = "times" // how often each value is there
	anyOf   = "any"   // which values are there
	rowsIn  = "rows"  // how many rows there are; it has no field
	// filledIn says for each key or record whether a field is empty. It is kept only for fields that vary.
	filledIn = "filled"
)

var measures = []string{lastOf, sumOf, timesOf, anyOf, rowsIn, filledIn}

// between joins the values of several rows in one cell.
const between = ", "

func (s state) set(kind, field, cell, value string) {
	name := kind + " " + field
	if s[name] == nil {
		s[name] = measure{}
	}
	s[name][cell] = value
}

// sameIn reports whether s has measures of a kind, and all of them are the same in another state.
func (s state) sameIn(other state, kind string) (some bool) {
	for name, m := range s {
		if strings.HasPrefix(name, kind) {
			if some = maps.Equal(m, other[name]); !some {
				break
			}
		}
	}
	return some
}

// moreRows returns 1 if s has a row that another state lacks, -1 if it is the other way round, and else 0. It looks where a
// measure of this kind has this cell.
func (s state) moreRows(other state, kind, cell string) int {
	has := func(s state) (n int) {
		if kind != lastOf {
			n, _ = strconv.Atoi(s[rowsIn+" "][""])
			return n
		}
		for name, m := range s {
			if _, there := m[cell]; there && strings.HasPrefix(name, lastOf) {
				return 1
			}
		}
		return 0
	}
	if kind != lastOf && other[rowsIn+" "] == nil { // the runs without faults disagree on it
		return 0
	}
	return cmp.Compare(has(s), has(other))
}

// state measures a sink. Rows that are compared record by record are left out.
func (l *ledger) state(sink string) state {
	known, s := l.learnt(sink), state{}
	cells := make(map[string][]*row)
	var loose []fields // rows without an ID
	for _, r := range l.bySink[sink] {
		if r.Replaced || r.blank || r.Err != "" {
			continue
		}
		if len(r.of) == 0 {
			loose = append(loose, r.Fields)
		}
		byRecord := len(r.of) > 0 && !known.Latest && !known.Uncounted
		switch cell := r.neutralCell(); {
		case r.style == appended, r.style == topic && cell == "", r.style != topic && byRecord:
		case r.style != topic || len(cells[cell]) > 0 && cells[cell][0].Place == r.Place:
			cells[cell] = append(cells[cell], r)
		case len(cells[cell]) == 0 || r.follows(cells[cell][0]):
			cells[cell] = []*row{r}
		}
	}
	for cell, rows := range cells {
		var all []fields
		for _, r := range rows {
			all = append(all, r.Fields)
		}
		for _, name := range fieldNames(all) {
			byRecord := len(rows[0].of) > 0 && !known.Latest && !known.Uncounted && !slices.Contains(known.Varying, name)
			if values := strings.Join(column(all, name), between); inner(name) && !byRecord && !strings.Contains(values, "{id}") {
				s.set(lastOf, name, cell, values)
			}
		}
	}
	if len(loose) > 0 && (!l.statement(sink).Latest || len(cells) == 0) {
		s.tally(loose, known.Running || known.Latest)
	}
	if l.onlyChanges(sink) { // a row that is written, and ends as it began, would count
		delete(s, rowsIn+" ")
	}
	return s
}

// follows reports whether a row of a topic was written after another.
func (r *row) follows(other *row) bool {
	if r.line == other.line {
		return r.nth > other.nth
	}
	return r.Since > other.Since
}

// tally adds the measures of all rows together. If the rows are running totals, it is no mistake to repeat one.
func (s state) tally(rows []fields, running bool) {
	for _, name := range fieldNames(rows) {
		times, sum, numeric := make(map[string]int), new(big.Rat), true
		for _, f := range rows {
			if value, has := f[name]; has {
				times[value]++
				n := number(value)
				if numeric = numeric && n != nil; numeric {
					sum.Add(sum, n)
				}
			}
		}
		for value, n := range times {
			if running {
				s.set(anyOf, name, value, "1")
			} else {
				s.set(timesOf, name, value, strconv.Itoa(n))
			}
		}
		if text := sum.RatString(); numeric && !running && inner(name) {
			if f, _ := sum.Float64(); !sum.IsInt() {
				text = strconv.FormatFloat(f, 'g', 10, 64)
			}
			s.set(sumOf, name, "", text)
		}
	}
	if !running {
		s.set(rowsIn, "", "", strconv.Itoa(len(rows)))
	}
}

var decimal = regexp.MustCompile(`^-?\d+(\.\d+)?(e[-+]\d\d)?$`)

// number returns nil if the text is none.
func number(text string) *big.Rat {
	if !decimal.MatchString(text) {
		return nil
	}
	n, _ := new(big.Rat).SetString(text)
	return n
}

// gathers reports whether a topic or a server gets few rows for many records, and a topic only one for each key.
func (l *ledger) gathers(sink string) bool {
	keys := make(map[string]int)
	return 2*len(l.bySink[sink]) <= len(l.sources) && !slices.ContainsFunc(l.bySink[sink], func(r *row) bool {
		keys[r.cell]++
		return r.style != topic && r.style != appended || r.cell != "" && keys[r.cell] > 1
	})
}

func statesOf(runs []*ledger, sink string) (all []state) {
	for _, l := range runs {
		all = append(all, l.state(sink))
	}
	return all
}

// findState finds the measures of a sink that all runs agree on, and that depend on the input.
func (s *study) findState(sink string) {
	known, stated := s.ref.Sinks[sink], s.runs[0].statement(sink)
	if s.runs[0].role(sink) != Results || known.Unread != "" {
		known.Values = false
		s.countMarkers(sink)
		return
	}
	states, stable := statesOf(s.runs, sink), state{}
	if s.before[sink] == nil && s.running(sink, states) {
		known.Running = true
		states = statesOf(s.runs, sink)
	}
	if s.before[sink] == nil {
		known.Gathers = !s.runs[0].Windows && !slices.ContainsFunc(s.runs, func(l *ledger) bool { return !l.gathers(sink) })
		known.Aside = !known.IDs && !slices.ContainsFunc(s.runs, func(l *ledger) bool { return l.keepsState(sink) })
	}
	shorter := statesOf(s.shorter, sink)
	var names, compared []string
	for _, one := range states {
		names = slices.AppendSeq(names, maps.Keys(one))
	}
	slices.Sort(names)
	varying := slices.Clone(known.Varying)
	for _, name := range slices.Compact(names) {
		_, field, _ := strings.Cut(name, " ")
		switch m := s.agreed(sink, name, states); {
		case slices.Contains(known.Unstable, name):
			continue
		case m == nil || stated.varies(field):
			varying = append(varying, field)
		case !slices.ContainsFunc(shorter, func(other state) bool { return maps.Equal(other[name], m) }):
			stable[name], compared = m, append(compared, field)
			continue
		default:
			known.Fixed = append(slices.Clip(known.Fixed), name)
		}
		known.Unstable = append(slices.Clip(known.Unstable), name)
	}
	if s.findFixed(sink, states); len(shorter) > 0 && s.before[sink] == nil {
		known.Trends = trendsOf(shorter[0], stable)
	}
	if s.before[sink] == nil {
		varying = slices.DeleteFunc(varying, func(f string) bool { return f == "" || !inner(f) || slices.Contains(compared, f) })
		known.LeftOut = slices.Compact(slices.Sorted(slices.Values(varying)))
	}
	if len(stated.Varying) > 0 && !known.IDs && !slices.ContainsFunc(compared, func(f string) bool { return f != "" && inner(f) }) {
		clear(stable) // that the rows are there says nothing about their sums
	}
	if known.IDs || len(stable) > 0 {
		maps.Copy(stable, s.findFilled(sink))
	}
	if len(stable) > 0 {
		known.Values = true
		s.expect(sink, stable)
	}
}

func (s *study) expect(sink string, end state) {
	if s.ref.States == nil {
		s.ref.States = map[string]state{}
	}
	s.ref.States[sink] = end
}

// allAgreed returns those of some measures that all runs agree on.
func (s *study) allAgreed(sink string, states []state, names ...string) state {
	all := state{}
	for _, name := range names {
		if m := s.agreed(sink, name, states); m != nil {
			all[name] = m
		}
	}
	return all
}

// agreed returns a measure if all runs agree on it, or else nil. Replicas that overwrite each other's sums lose
// updates without any fault, and that must not pass for a value that varies. So for amounts that the program
// reads back, or that a server adds up, it is enough that the runs with one replica agree.
func (s *study) agreed(sink, name string, states []state) measure {
	var all, alone []measure
	for i, one := range states {
		if all = append(all, one[name]); s.runs[i].alone() {
			alone = append(alone, one[name])
		}
	}
	agree := func(some []measure) bool {
		return !slices.ContainsFunc(some, func(m measure) bool { return !maps.Equal(m, some[0]) })
	}
	if agree(all) {
		return all[0]
	}
	if len(alone) < 2 || !agree(alone) || !strings.HasPrefix(name, lastOf) {
		return nil
	}
	amount := slices.ContainsFunc(slices.Collect(maps.Values(alone[0])), func(values string) bool {
		first, _, _ := strings.Cut(values, between)
		return cmp.Or(number(first), new(big.Rat)).Cmp(big.NewRat(2, 1)) > 0 // not the number of a replica or an epoch
	})
	otherCells := slices.ContainsFunc(all, func(m measure) bool {
		return !maps.EqualFunc(m, alone[0], func(string, string) bool { return true })
	})
	// Otherwise the last value may only depend on the order of partitions.
	rows := s.runs[0].bySink[sink]
	readBack := len(rows) > 0 && rows[0].style == table || s.runs[0].inDatabase(sink) || s.runs[0].readsBack(sink)
	if !amount || otherCells || !readBack {
		return nil
	}
	return alone[0]
}

// readsBack reports whether the program reads a place in a sink.
func (l *ledger) readsBack(sink string) bool {
	cells := make(map[string]bool)
	for _, r := range l.bySink[sink] {
		cells[r.cell] = r.cell != ""
	}
	return anyEvent(l.h, func(e *model.Event) bool {
		m := e.Meaning()
		_, url, _ := strings.Cut(e.Key, " ")
		return e.Kind == model.Call && m.Does == model.Reads && cells[cmp.Or(m.Place, url, e.Key)]
	})
}

// keepsState reports whether the rows of a sink without IDs must be taken as results. An HTTP request may be a lookup or
// a metric, and a topic with few records may have notices, if the results are elsewhere.
func (l *ledger) keepsState(sink string) bool {
	switch rows, stated := l.bySink[sink], l.statement(sink); {
	case stated.results(), stated.Latest, len(l.results()) == 0:
		return true
	case len(rows) == 0:
		return false
	case rows[0].style == topic:
		return 2*len(rows) > len(l.sources)
	default:
		return l.event(rows[0].Seq).Op != model.HTTP || l.readsBack(sink)
	}
}

// alone reports whether the program had one replica.
func (l *ledger) alone() bool {
	return !anyEvent(l.h, func(e *model.Event) bool { return e.Kind == model.Start && !strings.HasSuffix(e.Proc, "/0") })
}
