package props

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// conclude decides whether a record that lacks rows in some sinks is lost.
func (j judge) conclude(f *Fate, s *source, sinks []string) {
	log := j.audit.Log(j.Topic, s.Partition)
	compacted := j.Compacted && log != nil && j.stored(s) == nil
	reported := log != nil && s.Offset < log.Start && anyEvent(j.h, func(e *model.Event) bool {
		return e.Kind == model.Alert && e.Proc != "" && e.Seq > s.seq
	})
	if !j.due(s) || compacted || reported {
		return
	}
	if f.Waits = j.waiting[s.id]; f.Waits != "" && !j.rested {
		return
	}
	earlier := f.Doubt // about another sink
	if f.Doubt = ""; j.doubt(f, s, sinks) {
		return
	}
	overwritten := ""
	for _, r := range s.rows {
		switch {
		case j.Reference == nil:
		case r.Replaced && j.role(r.Target) == Results && slices.Contains(sinks, r.Target) && !j.counts(r, s):
			f.Overwritten, overwritten = r.until, r.Target
			f.lacks = "no effect in " + r.Target + " any more: " + r.Place + " was overwritten or removed"
		case j.role(r.Target) == Ignored && r.style != topic:
			f.unlessLost = cmp.Or(f.unlessLost, j.unlessParked(r))
		}
	}
	if i := slices.IndexFunc(j.resultSinks, func(sink string) bool { return j.mayHaveReplaced(s, sink) }); i >= 0 {
		overwritten = j.resultSinks[i]
	}
	switch seen := f.seen("%s, even without faults", f.lacks); {
	case !j.lostByGuess(s, overwritten):
		f.Lost, f.Doubt = true, earlier
	case overwritten != "":
		f.ask(j.askLatest(seen, overwritten))
	default:
		f.ask(j.askSkips(seen))
	}
}

// mayHaveReplaced reports whether a sink is the table of a fake that has got a record, and may have replaced its row. It
// cannot have if each row has its ID in its key.
func (j judge) mayHaveReplaced(s *source, sink string) bool {
	return len(s.requests) > 0 && !j.statement(sink).Latest && slices.ContainsFunc(j.bySink[sink], func(r *row) bool {
		return r.style == table && (r.ID == "" || !strings.Contains(r.Key, r.ID))
	})
}

// lostByGuess reports whether nothing shows that a record should have an effect: no run without faults has one, the user has
// not named the sinks of results, the program has read it, and no server has refused or dropped it. If the record was overwritten
// in a sink, it is enough that some record has no effect in any run, because it depends on their order which ones stay.
func (j judge) lostByGuess(s *source, overwritten string) bool {
	want, exact := j.expected(s)
	stated := slices.ContainsFunc(j.resultSinks, func(sink string) bool { return j.statement(sink).results() })
	if !exact || stated || s.refused || s.unusual || overwritten != "" && j.byOffset(overwritten) {
		return false
	}
	if overwritten != "" && !j.Filters && slices.ContainsFunc(j.Reference.all.Records, func(e expected) bool { return e.Rows == nil }) {
		return true
	}
	// A database also gets an ID in a condition, or in an insert that it is meant to skip.
	dropped := overwritten == "" && slices.ContainsFunc(s.requests, func(r *row) bool { return !r.stored })
	return want.Rows == nil && !dropped && !j.writeFailed(s) && (s.answer != nil || j.fetched()[s.Position] > 0)
}

// writeFailed reports whether the run has no fault, and a write with the ID of a record has failed.
func (j judge) writeFailed(s *source) bool {
	has := func(p model.Part) bool {
		return slices.ContainsFunc(p.Records, func(r model.Record) bool { return r.ID == s.id })
	}
	return !anyEvent(j.h, func(e *model.Event) bool { return e.Kind.Injected() }) && anyEvent(j.h, func(e *model.Event) bool {
		refused := e.Err != "" || e.Outcome == model.NotDone || slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Err != "" })
		writes := e.Kind == model.Reply && e.Op == "Produce" || e.Kind == model.Return && e.Meaning().Does != model.Reads
		return writes && refused && slices.ContainsFunc(e.Parts, has)
	})
}

// doubt reports whether a record that seems to lack rows in some sinks may not be lost, and notes why.
func (j judge) doubt(f *Fate, s *source, sinks []string) bool {
	want, exact := j.expected(s)
	lacks := cmp.Or(f.lacks, "only some of its rows")
	left := j.rowsAs(s, Temporary)
	optional := !slices.ContainsFunc(sinks, func(sink string) bool { return j.learnt(sink).Least > 0 || j.statement(sink).Rows > 0 })
	switch why := j.unreadFor(s, sinks); {
	case why != "":
		f.Unknown, f.Doubt, f.Unread = true, why, true
	case len(left) > 0 && j.guessed(left[0].Target, Temporary) && !(j.rested && left[0].stored): // no relay will take it any more
		f.ask(askEmpty(f.seen("%s. It is left in %s, which the program removes in runs without faults", lacks, left[0].Place), left[0].Target))
	case optional && want.Rows != nil && j.hasResult(s, j.resultSinks) && (j.succeeded(s) || j.unmoved(s)):
		j.askIfElsewhere(f, s, lacks)
	case j.Filters && (!exact || want.Silent) && !j.hasResult(s, j.resultSinks):
		f.ask(ask(KindLost, f.seen("%s, and runs without faults do not agree on whether it is filtered", lacks), "Which records may the program skip?"))
	case f.fallback != "" && j.role(f.fallback) != Results:
		f.ask(j.askFallback(KindLost, f.seen("%s. Its data went to %s instead", lacks, f.fallback), f.fallback))
	default:
		return s.failed() && f.fallback != ""
	}
	return true
}

// unreadFor says why a row of a record may be in data that could not be read, or returns "".
func (j judge) unreadFor(s *source, sinks []string) string {
	if len(j.audit.Failed) > 0 {
		return "something could not be read at the end of the run"
	}
	want, _ := j.expected(s)
	for _, sink := range j.all {
		known, role := j.learnt(sink), j.role(sink)
		// A record that is found without faults does not hide in a sink that never shows IDs.
		if role == DeadLetters || role == Results && slices.Contains(sinks, sink) && (known.IDs || want.Rows == nil) {
			trusted := role == Results && known.Sealed && known.Unread == "" && known.Least > 0 && j.named(sink)
			if why := cmp.Or(known.Unread, j.unread(sink, false)); why != "" && !trusted {
				return why
			}
		}
	}
	return ""
}

// named reports whether all data in a sink has an ID, at least in its name.
func (l *ledger) named(sink string) bool {
	return !slices.ContainsFunc(l.bySink[sink], func(r *row) bool { return !r.Replaced && len(r.of) == 0 })
}

// askIfElsewhere is for a record whose result is in another sink than without faults. If the user has stated that this
// sink holds results, one of them is enough.
func (j judge) askIfElsewhere(f *Fate, s *source, lacks string) {
	want, _ := j.expected(s)
	rows := j.rowsAs(s, Results)
	i := slices.IndexFunc(rows, func(r *row) bool { return len(want.Rows[r.Target]) == 0 })
	if f.Unknown = true; len(rows) > 0 && !j.statement(rows[max(i, 0)].Target).results() {
		sink := rows[max(i, 0)].Target
		q := j.askResults(KindLost, f.seen("%s. It has a result in another sink than without faults: %s", lacks, sink), sink)
		q.Asks, q.No = "Is a row in "+sink+" enough for any record?", nil
		f.ask(q)
	}
}

// askIfParked asks if a record lacks results, and only a guess makes a dead letter of another row.
func (j judge) askIfParked(f *Fate, s *source, dead []*row, short []string) {
	if slices.ContainsFunc(dead, func(r *row) bool { return !j.guessed(r.Target, DeadLetters) }) || !j.due(s) || s.failed() {
		return
	}
	if len(short) > 0 || !j.hasResult(s, j.resultSinks) {
		sink := dead[0].Target
		f.ask(askDeadLetters(KindLost, f.seen("%s, and a row in %s", cmp.Or(f.lacks, "no result"), sink), sink))
	}
}

// askIfUnmarked asks if a record has all its results, but lacks a row that is taken for a marker.
func (j judge) askIfUnmarked(f *Fate, s *source) {
	for _, sink := range j.all {
		if known := j.learnt(sink); known.Markers && known.IDs && !known.Emptied && j.guessed(sink, Ignored) {
			if least, _, _ := j.allowed(s, sink); least > 0 && j.has(s, sink) == 0 {
				f.ask(j.askResults(KindLost, f.seen("no row in %s, which may be only markers", sink), sink))
			}
		}
	}
}
