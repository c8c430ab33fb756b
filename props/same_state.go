package props

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// SameStateClaim is the claim of [SameTotals] and [SameValues] in [Delivery].Claims.
const SameStateClaim = "same state"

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
	return Delivery{Topic: d.Topic, Group: d.Group}.example(with(balance), with("827"))
}

// example returns a history as text, with the reference that a run without faults gives.
func (d Delivery) example(h, withoutFaults *model.History) string {
	d.Reference = d.Learn(withoutFaults)
	h.Append(d.Note(h))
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
	if l := d.read(h); l.compares() {
		return l
	}
	return nil
}

func (l *ledger) compares() bool { return l.processedAll() && len(l.detours()) == 0 }

// processedAll reports whether a run has processed the same input as its reference.
func (l *ledger) processedAll() bool {
	// A run that has not drained may still be at rest: the program need not repeat a last commit that has failed.
	late := unfinished(l.h)
	rests := late != nil && late.Op == "not-drained" && l.Rest == 0 && len(l.checkStuck(l.h)) == 0
	disturbed := anyEvent(l.h, func(e *model.Event) bool {
		return e.Kind == model.Alert && e.Proc == "" && !(rests && e == late) || e.Kind == model.Fault && strings.HasSuffix(e.Note, "adds-partition")
	})
	if !l.exact() || !l.audit.Ran() || len(l.audit.Failed) > 0 || disturbed {
		return false
	}
	fetched := l.fetched()
	return !slices.ContainsFunc(l.sources, func(s *source) bool { return l.missed(s, fetched) })
}

// detours returns the fallbacks and the dead letters that the reference does not have. They may explain other values.
func (l *ledger) detours() (all []*row) {
	j := judge{ledger: l, resultSinks: l.results()}
	for _, sink := range j.resultSinks {
		for _, s := range l.sources {
			all = append(all, j.fallbacks(s, sink)...)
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
			all = append(all, r)
		}
	}
	return all
}

// hasState reports whether a sink has results for [SameValues], or if ids is false for [SameTotals].
func (l *ledger) hasState(sink string, ids bool) bool {
	known := l.learnt(sink)
	return (known.IDs || known.Aside) == ids && l.role(sink) == Results && !l.mayBeLog(sink)
}

func (d Delivery) checkState(h *model.History, ids bool) (f Findings) {
	l := d.comparable(h)
	if l == nil {
		return nil
	}
	for _, sink := range l.sinks() {
		if !l.hasState(sink, ids) || l.Pipeline.Link(sink) {
			continue
		}
		for _, one := range l.differences(sink) {
			f.Add(one.witness, one.seqs...)
			f[len(f)-1].Unless = l.unlessVarying(sink, one.field)
		}
	}
	return l.eachOnce(f)
}
