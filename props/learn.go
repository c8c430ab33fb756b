package props

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Learn returns what runs without faults agree on. The runs must have the same input. They should differ in all that
// may differ under faults: pace, batches, the order of partitions, the clock, random numbers. A run with fewer records
// than the first one only shows which values do not depend on the input.
//
// If d has a Reference, for another input, Learn keeps what it says about the sinks: a small input shows less. If it is
// for the same input, the runs must have one of the [Delivery.Orders] of the run that is to be judged.
func (d Delivery) Learn(runs ...*model.History) *Reference { return d.LearnWithTail(nil, runs...) }

// LearnWithTail is [Delivery.Learn] with one more run, which has only the last records of the input. It shows which rows
// and values depend on earlier records.
func (d Delivery) LearnWithTail(tail *model.History, runs ...*model.History) *Reference {
	ref := &Reference{reference{Sinks: map[string]*learnt{}}}
	defer recordLesson(d, tail, runs, ref)
	s := study{ref: &ref.all}
	if d.Reference != nil {
		s.before, ref.all.Folders = d.Reference.all.Sinks, d.Reference.all.Folders
		ref.all.Owners, ref.all.Either = d.Reference.all.Owners, d.Reference.all.Either
		ref.all.Ordered, ref.all.Links = d.Reference.all.Exact, d.Reference.all.Links
		for name, known := range s.before {
			ref.all.Sinks[name] = new(*known)
		}
	}
	if len(runs) == 0 {
		return ref
	}
	d.Reference = ref
	for i, h := range runs {
		if l := d.read(h); i == 0 || l.inputs() == s.runs[0].inputs() && len(l.sources) == len(s.runs[0].sources) {
			s.runs = append(s.runs, l)
		} else {
			s.shorter = append(s.shorter, l)
		}
	}
	if tail != nil {
		if l := d.read(tail); len(l.sources) < len(s.runs[0].sources) {
			s.tail = l
		}
	}
	s.findSinks()
	if s.before == nil {
		s.findMarkers()
	}
	s.findRecords()
	for _, sink := range s.runs[0].sinks() {
		s.count(sink)
		s.findComplete(sink)
		s.findDecided(sink)
		s.findMemory(sink)
		s.findSummaries(sink)
		s.findCommon(sink)
		s.findUnread(sink)
		s.findState(sink)
		s.findTrails(sink)
		s.findUnjoined(sink)
		s.findUnlinked(sink)
	}
	s.findAlternatives()
	ref.all.Exact = true
	return ref
}

// study compares runs without faults.
type study struct {
	ref           *reference
	before        map[string]*learnt
	runs, shorter []*ledger
	tail          *ledger    // may be nil
	records       [][]sample // by rank
}

func (s *study) ledgers() []*ledger {
	all := slices.Concat(s.runs, s.shorter)
	if s.tail != nil {
		all = append(all, s.tail)
	}
	return all
}

// sample is a record in a run that shows what its rows should be.
type sample struct {
	*ledger
	*source
	again bool // it was fetched twice, as after a rebalance, so it may have too many
}

func (l *ledger) inputs() (n int) {
	for range model.Inputs(l.h, l.Topic) {
		n++
	}
	return n
}

func (s *study) findSinks() {
	for s.before == nil { // other names would not fit what is known
		folder := varyingFolder(s.runs, s.ref.Folders)
		if folder == "" {
			break
		}
		s.ref.Folders = append(s.ref.Folders, folder)
		for _, l := range s.ledgers() {
			l.nameSinks()
		}
	}
	if s.before == nil {
		s.findOwners()
		s.findLinks()
	}
	all := make(map[string][]*row)
	for _, l := range s.runs {
		for sink, rows := range l.bySink {
			all[sink] = append(all[sink], rows...)
		}
	}
	for sink, rows := range all {
		now := s.behaviour(sink, rows[0].style)
		known := cmp.Or(s.ref.Sinks[sink], now)
		if known.Collides { // a small input may fit a field by chance
			now.By, now.AnyKey = known.By, known.AnyKey
		}
		known.By, known.Collides = cmp.Or(known.By, now.By), known.Collides || now.Collides
		// The earlier input may not have had two records with one key.
		known.Latest, known.AnyKey, known.Skips = known.Latest || now.Latest, known.AnyKey || now.AnyKey, known.Skips || now.Skips
		known.IDs = known.IDs || slices.ContainsFunc(rows, func(r *row) bool { return len(r.of) > 0 })
		known.Atomic, known.Stored = s.runs[0].atomic(sink), rows[0].stored
		glance := known != now && len(s.runs) == 1 && !s.ref.Ordered // its one pace may be that at which rows are lost
		known.Keeps = (known == now || known.Keeps) && !known.Emptied && (glance || s.keeps(sink))
		known.Grows = (known == now || known.Grows) && known.Stored && !known.IDs && !slices.ContainsFunc(rows, func(r *row) bool { return r.Replaced })
		s.ref.Sinks[sink] = known
	}
}

// behaviour finds out whether a sink replaces or removes rows as a rule.
func (s *study) behaviour(sink string, of style) *learnt {
	b, fixed := &learnt{Emptied: true}, true
	always, replaces, stated := true, false, s.runs[0].statement(sink).Latest
	var skipped []*source
	cells := make(map[int]string) // by rank
	for _, l := range s.runs {
		b.Emptied = b.Emptied && !slices.ContainsFunc(l.bySink[sink], func(r *row) bool { return !r.Replaced })
		some := false
		for _, from := range l.sources {
			held, gone := from.in(sink)
			for _, r := range slices.Concat(held, gone) {
				cells[from.rank] = cmp.Or(cells[from.rank], r.neutralCell())
				fixed = fixed && cells[from.rank] == r.neutralCell() // the record decides where it goes
			}
			switch {
			case len(held) > 0:
				always = always && (of != table || !l.followed(from, sink)) // it has two records of a key
			case len(gone) > 0:
				some, replaces = true, true
			case l.followed(from, sink):
				some, skipped = true, append(skipped, from)
			}
		}
		always = always && some
	}
	skips := slices.ContainsFunc(skipped, func(from *source) bool { // and not a record that never goes there
		_, written := cells[from.rank]
		return written || stated && len(from.rows) == 0
	})
	b.Latest = stated || always && (replaces || of == table) // a table does not show what it has replaced
	b.Skips, b.AnyKey = b.Latest && (skips || of == table), b.Latest && fixed && of == resource
	s.findUpserts(sink, of, fixed, b)
	return b
}

// findRecords finds the samples of each record. A run is no sample if the record has no effect in it, or only there
// a dead letter.
func (s *study) findRecords() {
	n := len(s.runs[0].sources)
	s.records, s.ref.Records = make([][]sample, n), make([]expected, n)
	for _, l := range s.runs {
		fetched, results := l.fetched(), l.results()
		for _, from := range l.sources {
			if !from.failed() && (l.hasResult(from, results) || len(l.rowsAs(from, DeadLetters)) > 0) {
				s.records[from.rank] = append(s.records[from.rank], sample{l, from, fetched[from.Position] > 1})
				s.ref.Records[from.rank].Rows = map[string][]fields{}
			} else {
				s.ref.Records[from.rank].Silent = true
			}
		}
	}
	for rank, all := range s.records {
		if alive := slices.DeleteFunc(slices.Clone(all), sample.dead); len(alive) > 0 {
			s.records[rank] = alive
		} else if len(all) > 0 {
			s.ref.Mixed = true
		}
	}
}

func (x sample) dead() bool { return len(x.rowsAs(x.source, DeadLetters)) > 0 }

// fetched counts how often processes got each record.
func (l *ledger) fetched() map[model.Position]int {
	times := make(map[model.Position]int)
	for _, x := range model.Applied(model.Requests(l.h, "Fetch")) {
		for _, p := range x.Response.Parts {
			for _, r := range p.Records {
				times[model.Position{Topic: p.Topic, Partition: p.Partition, Offset: r.Offset}]++
			}
		}
	}
	return times
}

// count finds the rows of each record in a sink, and the fields that vary.
func (s *study) count(sink string) {
	known, least := s.ref.Sinks[sink], math.MaxInt
	if s.before[sink] != nil {
		least = known.Least
	}
	stated := s.runs[0].statement(sink)
	varying := slices.Concat(known.Varying, stated.Varying)
	var all []fields
	for rank, samples := range s.records {
		if len(samples) == 0 {
			continue
		}
		fewest := slices.MinFunc(samples, func(a, b sample) int { return cmp.Compare(a.has(a.source, sink), b.has(b.source, sink)) })
		want := fewest.fields(sink)
		for _, x := range samples {
			got := x.fields(sink)
			if len(got) > len(want) && x.again && len(want) > 0 || x.resent != nil {
				continue
			}
			held, _ := x.in(sink)
			known.Most = max(known.Most, len(got), len(held))
			if len(got) == len(want) {
				varying = appendDiffering(varying, want, got)
			} else {
				known.Uncounted = true
			}
		}
		if !fewest.dead() {
			least = min(least, len(want))
		}
		// An empty list says that only some runs have rows of the record: it is not filtered.
		if all = append(all, want...); slices.ContainsFunc(samples, func(x sample) bool { return x.has(x.source, sink) > 0 }) {
			s.ref.Records[rank].Rows[sink] = want
		}
	}
	if stated.Varying != nil {
		varying = append(varying, slices.DeleteFunc(fieldNames(all), func(name string) bool { return !stated.varies(name) })...)
	}
	slices.Sort(varying)
	known.Least, known.Varying = min(least, known.Most), slices.Compact(varying)
	for _, f := range all {
		maps.DeleteFunc(f, func(name, _ string) bool { return slices.Contains(known.Varying, name) })
		for name, value := range f {
			known.Values = known.Values || !known.Uncounted && inner(name) && !strings.Contains(value, "{id}")
		}
	}
}

// fields returns a copy of the fields of each row. A sink that keeps the latest has one row without fields.
func (x sample) fields(sink string) []fields {
	all := make([]fields, x.has(x.source, sink))
	if held, _ := x.in(sink); !x.learnt(sink).Latest {
		for i, r := range held {
			all[i] = maps.Clone(r.Fields)
		}
	}
	return all
}

// inner reports whether a field is of the data itself.
func inner(name string) bool { return !strings.HasPrefix(name, model.Outer) }

// appendDiffering adds the fields whose values are not the same in two lists of rows, whatever their order.
func appendDiffering(names []string, a, b []fields) []string {
	for _, name := range fieldNames(slices.Concat(a, b)) {
		if !slices.Contains(names, name) && !slices.Equal(column(a, name), column(b, name)) {
			names = append(names, name)
		}
	}
	return names
}

func fieldNames(rows []fields) (names []string) {
	for _, f := range rows {
		names = slices.AppendSeq(names, maps.Keys(f))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// column returns the sorted values of a field.
func column(rows []fields, name string) (values []string) {
	for _, f := range rows {
		values = append(values, f[name])
	}
	slices.Sort(values)
	return values
}

// findUnread notes if a sink has data that may hide rows. Binary data is trusted if all runs show the same rows in it,
// the one with large batches too.
func (s *study) findUnread(sink string) {
	known := s.ref.Sinks[sink]
	vanish := slices.ContainsFunc(s.ref.Records, func(e expected) bool { return e.Silent && e.Rows != nil })
	uneven := known.Uncounted || vanish
	missing := !known.IDs || known.Least == 0 || slices.ContainsFunc(s.ref.Records, func(e expected) bool { return e.Silent })
	for _, l := range s.runs {
		known.Sealed = known.Sealed || slices.ContainsFunc(l.bySink[sink], func(r *row) bool { return r.Err != "" })
		if uneven || missing {
			known.Unread = cmp.Or(known.Unread, l.unread(sink, uneven && known.IDs))
		}
		if vanish && known.IDs && !l.named(sink) && slices.ContainsFunc(s.runs, func(l *ledger) bool { return l.named(sink) }) {
			known.Unread = cmp.Or(known.Unread, "with other batches, "+sink+" has data in which no ID can be found")
		}
	}
}

// unread says why a sink may have rows that were not found, or returns "". Unless strict, data counts as read if an
// ID was found in it, or in its key.
func (l *ledger) unread(sink string, strict bool) string {
	for _, r := range l.bySink[sink] {
		switch {
		case r.Replaced, !strict && len(r.of) > 0 && (r.Err == "" || r.style == topic):
		case r.Err != "":
			return model.Printable(r.Place + " cannot be read: " + r.Err)
		case r.Opaque && (l.learnt(sink).IDs || !slices.ContainsFunc(slices.Collect(maps.Keys(r.Fields)), inner)):
			return model.Printable(r.Place) + " has binary data in an unknown format"
		}
	}
	return ""
}
