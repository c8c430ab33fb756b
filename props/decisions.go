package props

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// The order of records may decide which of them gets which value, such as "reserved" or "sold out". Such a field varies, so it
// cannot be compared. If a record then writes its row a second time, nothing shows whether the result is still right.

// findDecided finds the varying fields that have the same values in all runs, which a time or a random number has not.
// It also finds how often a record rewrites its row.
func (s *study) findDecided(sink string) {
	known := s.ref.Sinks[sink]
	if !known.Stored {
		return
	}
	for _, name := range known.Varying {
		if before := s.before[sink]; before != nil && slices.Contains(before.Varying, name) ||
			!inner(name) || s.runs[0].statement(sink).varies(name) {
			continue
		}
		first := s.runs[0].valuesOf(sink, name)
		if !slices.ContainsFunc(s.runs, func(l *ledger) bool { return !slices.Equal(l.valuesOf(sink, name), first) }) {
			known.Decided = append(slices.Clip(known.Decided), name)
		}
	}
	for _, x := range slices.Concat(s.records...) {
		if len(known.Decided) > 0 && !x.again {
			known.Rewrites = max(known.Rewrites, x.rewrites(x.source, sink))
		}
	}
}

// valuesOf returns each value that a field has in a sink.
func (l *ledger) valuesOf(sink, name string) []string {
	var all []fields
	for _, r := range l.bySink[sink] {
		all = append(all, r.Fields)
	}
	return slices.Compact(column(all, name))
}

// rewrites counts how often the rows of a record in a sink were written again. The journal of Redis leaves out a key that
// gets the same value again, so each call with the ID also counts if it has changed any key.
func (l *ledger) rewrites(s *source, sink string) (n int) {
	held, _ := s.in(sink)
	for _, r := range held {
		n += r.rewrites
	}
	for _, r := range s.requests {
		if call := l.event(r.Seq); model.DatabaseOf(call.Op) == model.Redis && call.LSN != "" && sinkKind(sink) == keySinks {
			n++
		}
	}
	return n
}

// askIfDecidedAgain asks if a record has written a row with such a field more often than any record does without faults.
func (j judge) askIfDecidedAgain(f *Fate, s *source) {
	for _, sink := range j.resultSinks {
		if known := j.learnt(sink); len(known.Decided) > 0 && j.rewrites(s, sink) > known.Rewrites {
			names := list(known.Decided)
			seen := f.seen("written its row in %s again. The order of records decides %s, so the result cannot be compared", sink, names)
			q := ask(KindDuplicate, seen, "May a repeated record decide %s in %s again?", names, sink)
			q.Yes = []Correction{{Sink: Sink{Name: sink, Varying: known.Decided}}}
			f.ask(q)
		}
	}
}
