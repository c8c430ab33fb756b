package props

import "slices"

// If runs without faults disagree on the rows of a record in a sink, these may be summaries of batches. They may also be
// results that the program drops when records come fast.

// findComplete notes whether some run has a row of every record in such a sink.
func (s *study) findComplete(sink string) {
	if known := s.ref.Sinks[sink]; known.Uncounted && s.before[sink] == nil {
		known.Complete = slices.ContainsFunc(s.runs, func(l *ledger) bool {
			return !slices.ContainsFunc(l.sources, func(from *source) bool { return l.has(from, sink) == 0 })
		})
	}
}

// askIfUncounted asks if a record lacks a row that a run without faults has in such a sink, or has more rows than any record has there.
func (j judge) askIfUncounted(f *Fate, s *source) {
	want, _ := j.expected(s)
	loose := slices.DeleteFunc(slices.Clone(j.resultSinks), func(sink string) bool {
		return !j.learnt(sink).Uncounted || j.statement(sink).Rows > 0
	})
	for _, sink := range loose {
		known, has, about := j.learnt(sink), j.has(s, sink), KindLost
		switch {
		case has > max(known.Most, 1) && s.resent == nil && !j.counted(sink):
			about = KindDuplicate
		case has > 0:
			continue
		case j.succeeded(s) && (j.counted(sink) || !known.Complete): // its order may decide to which sink it goes
			if len(want.Rows[sink]) > 0 || want.Rows[sink] != nil && !j.Reference.all.Ordered {
				j.askIfElsewhere(f, s, "no effect in "+sink)
			}
			continue
		case !known.Complete && want.Rows[sink] == nil:
			continue
		}
		q := ask(about, f.seen("%s in %s, where runs without faults disagree on the rows of a record", plural(has, "row"), sink),
			"Do the rows of each record in %s matter?", sink)
		if q.No, q.sink = stating(Ignored, sink), sink; known.Complete && known.Most == 1 {
			q.Yes = []Correction{{Sink: Sink{Name: sink, Rows: 1}}}
		}
		f.ask(q)
	}
}
