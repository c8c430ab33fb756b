package props

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// SameTotals requires that each sink of results without IDs, such as one with sums, ends as in runs without faults.
// It cannot tell a loss from a duplicate. See [Delivery.Compares] for the runs of which it concludes nothing.
func SameTotals(d Delivery) Property {
	return d.sameState(KindTotals, "Sinks without IDs end as in a run without faults.", "")
}

// SameValues requires that the values beside an ID, such as a count, are those of runs without faults. A lost or
// repeated row alone does not break it. It also has the sinks that [SameTotals] leaves out: see [Holding].Aside.
// See [Delivery.Compares] for the runs of which it concludes nothing.
func SameValues(d Delivery) Property {
	return d.sameState(KindValues, "The values beside each ID are those of a run without faults.", "a")
}

// sameState returns the property for sinks whose rows have an ID such as the given one, or none.
func (d Delivery) sameState(kind Kind, says, id string) Property {
	d.Reference = cmp.Or(d.Reference, new(Reference)) // so that the one in the history counts
	return Property{
		Name: kind.Of(d.Topic), Says: says, Topics: []string{d.Topic},
		Check: func(h *model.History) []Broken { return d.checkState(h, id != "") },
		Holds: d.stateExample(id, "827"), Breaks: d.stateExample(id, "1654"),
	}
}

// stateExample returns a history with a balance that is 827 without faults.
func (d Delivery) stateExample(id, balance string) string {
	with := func(balance string) *model.History {
		part := model.PartOf(d.Topic, 0)
		part.Offset, part.Records = 0, []model.Record{{ID: "a"}}
		h := new(model.History)
		h.Append(model.Event{Proc: "world/0", Life: 1, Kind: model.Reply, Op: "Produce", Parts: []model.Part{part}})
		h.Append(model.Event{Kind: model.Observe, Op: "log", Parts: []model.Part{part}})
		h.Append(model.Event{Kind: model.Observe, Op: model.Table, Sink: "table accounts",
			Rows: []model.SinkRow{{ID: id, Fields: fields{"balance": balance}}}})
		return h
	}
	plain, h := Delivery{Topic: d.Topic, Group: d.Group}, with(balance)
	plain.Reference = plain.Learn(with("827"))
	h.Append(plain.Note(h))
	var text strings.Builder
	_ = h.WriteText(&text) // a builder takes all
	return text.String()
}

// Compares reports whether [SameTotals] and [SameValues] judge a run. They need a [Reference] for its input. They do
// not judge it if input was left or removed, if a partition was added, or if it has a fallback or other dead
// letters than the reference.
func (d Delivery) Compares(h *model.History) bool { return d.comparable(h) != nil }

func (d Delivery) comparable(h *model.History) *ledger {
	if d = d.of(h); d.Reference == nil || !d.Reference.all.Exact {
		return nil
	}
	l := d.read(h)
	disturbed := anyEvent(h, func(e *model.Event) bool {
		return e.Kind == model.Alert && e.Proc == "" || e.Kind == model.Fault && strings.HasSuffix(e.Note, "adds-partition")
	})
	if !l.exact() || !l.audit.Ran() || len(l.audit.Failed) > 0 || disturbed {
		return nil
	}
	fetched := l.fetched()
	if slices.ContainsFunc(l.sources, func(s *source) bool { return l.missed(s, fetched) }) {
		return nil
	}
	j := judge{ledger: l, resultSinks: l.results()}
	for _, sink := range j.resultSinks {
		if slices.ContainsFunc(l.sources, func(s *source) bool { return len(j.fallbacks(s, sink)) > 0 }) {
			return nil
		}
	}
	for _, r := range l.rows {
		if r.request || l.role(r.Target) != DeadLetters {
			continue
		}
		if len(r.of) == 0 || slices.ContainsFunc(r.of, func(s *source) bool {
			want, _ := l.expected(s)
			return len(want.Rows[r.Target]) == 0
		}) {
			return nil
		}
	}
	return l
}

func (d Delivery) checkState(h *model.History, ids bool) (f Findings) {
	l := d.comparable(h)
	if l == nil {
		return nil
	}
	for _, sink := range l.sinks() {
		known := l.learnt(sink)
		if (known.IDs || known.Aside) != ids || !known.Values || l.role(sink) != Results || l.unread(sink, false) != "" {
			continue
		}
		found := l.otherValues(sink)
		if len(found) == 0 {
			found = l.otherState(sink)
		}
		f = append(f, found...)
	}
	return l.eachOnce(f)
}

// otherValues finds rows of records with a value that the reference does not have for them.
func (l *ledger) otherValues(sink string) (f Findings) {
	if l.learnt(sink).Uncounted {
		return nil
	}
	for _, s := range l.sources {
		want, _ := l.expected(s)
		held, _ := s.in(sink)
		for _, name := range fieldNames(want.Rows[sink]) {
			values := slices.Compact(column(want.Rows[sink], name))
			i := slices.IndexFunc(held, func(r *row) bool { return r.Fields != nil && !slices.Contains(values, r.Fields[name]) })
			if i >= 0 && inner(name) {
				f.Add(fmt.Sprintf("%s, for %s: %s is %s; without faults it is %s", held[i].Place, s.Position, name,
					cmp.Or(held[i].Fields[name], "missing"), strings.Join(values, " or ")), s.seq, held[i].Since)
				f[len(f)-1].Unless = l.unlessVarying(sink, name)
			}
		}
	}
	return f
}

// otherState finds the measures of a sink that differ from the reference, of the first kind that has any.
func (l *ledger) otherState(sink string) (f Findings) {
	want, got := l.Reference.all.States[sink], l.state(sink)
	// If each run without faults fits into one window, it is not known whether a second window would write the new total,
	// or only its own part.
	if l.learnt(sink).Gathers && (want.sameIn(got, lastOf) || want.sameIn(got, sumOf)) {
		return nil
	}
	if len(want) > 0 && l.unwritten(sink) {
		f.Add(sink + " gets no committed write; without faults it does")
		return f
	}
	seqs := make(map[string]int64)
	for _, r := range l.bySink[sink] {
		seqs[r.neutralCell()] = r.Seq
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
				if is, should := got[name][cell], want[name][cell]; is != should {
					f.Add(sink+differs(kind, field, cell, is, should), seqs[cell])
					f[len(f)-1].Unless = l.unlessVarying(sink, field)
				}
			}
		}
		if len(f) > 0 {
			break
		}
	}
	return f
}

// differs says how a measure differs, after the name of its sink.
func differs(kind, field, cell, is, should string) string {
	what := "the number of rows"
	switch kind {
	case lastOf:
		if cell != "" {
			cell = ", at " + cell
		}
		return fmt.Sprintf("%s: %s is %s; without faults it is %s", cell, field, only(is, should), only(should, is))
	case sumOf:
		what = "the sum of " + field
	case timesOf, anyOf:
		what += " with " + field + " " + cell
	}
	return fmt.Sprintf(": %s is %s; without faults it is %s", what, cmp.Or(is, "0"), cmp.Or(should, "0"))
}

// only returns the values in a cell that another lacks.
func only(values, others string) string {
	left := strings.Split(values, between)
	for other := range strings.SplitSeq(others, between) {
		if i := slices.Index(left, other); i >= 0 {
			left = slices.Delete(left, i, i+1)
		}
	}
	if values == "" || len(left) == 0 {
		return "missing"
	}
	return list(left)
}

func (l *ledger) unlessVarying(sink, field string) *Correction {
	rows, totals := l.bySink[sink], !l.learnt(sink).IDs
	switch {
	case totals && len(rows) > 0 && rows[0].style == topic && rows[0].cell != "" && !l.statement(sink).Latest:
		return &Correction{If: "only the last record of each key counts", Sink: Sink{Name: sink, Latest: true}}
	case field == "", !inner(field), totals && len(rows) > 0 && rows[0].style == appended:
		return l.unlessIgnored(sink, "results")
	}
	return &Correction{If: field + " may differ after a fault", Sink: Sink{Name: sink, Varying: []string{field}}}
}
