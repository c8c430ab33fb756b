package props

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// A program may delete old rows, as those of an inbox or an outbox. Runs without faults are too short to show that, and a run with
// a long fault is not. No history says whether it was meant, so the user's statement decides, or the judge asks.

// deleted reports whether a database has removed a row, and nothing has taken its place.
func (r *row) deleted() bool {
	return r.stored && r.Replaced && r.in.removed == r.until && len(r.in.rows) == 0
}

// mayExpire reports whether a deleted row of a sink is not lost for certain. It is if the user has said that it holds results.
func (l *ledger) mayExpire(sink string) bool {
	stated := l.statement(sink)
	return l.Reference != nil && l.role(sink) == Results && (stated.Expires || !stated.results() && !l.learnt(sink).Latest)
}

// expired returns the deleted rows of a record in such a sink. A request that has failed and deletes its own row has taken it back.
func (l *ledger) expired(s *source, sink string) []*row {
	_, gone := s.in(sink)
	return slices.DeleteFunc(gone, func(r *row) bool {
		undone := s.failed() && slices.ContainsFunc(s.requests, func(call *row) bool { return call.Since == r.until })
		return !r.deleted() || undone || !l.mayExpire(sink)
	})
}

// askIfExpired asks about the sinks in which a record lacks only deleted rows. If it has no other result, no test passes meanwhile.
func (j judge) askIfExpired(f *Fate, s *source) {
	if len(f.expired) == 0 || !j.due(s) || f.DeadLetter || f.Lost || s.failed() && !f.written() {
		return
	}
	for _, sink := range f.expired {
		if j.statement(sink).Expires || f.written() && j.expiresByItself(sink) {
			continue
		}
		q := j.askExpires(sink, f.seen("no effect in %s any more", sink))
		if !f.written() {
			q.Fails = q.About
		}
		f.ask(q)
	}
}

// expiresByItself reports whether no call has deleted rows of a collection. Then a TTL index has, by which the program has said
// that they expire.
func (l *ledger) expiresByItself(sink string) bool {
	return sinkKind(sink) == CollectionSink && !anyEvent(l.h, func(e *model.Event) bool {
		return e.Kind == model.Call && e.Sink == sink && strings.HasSuffix(e.Op, "delete")
	}) && !slices.ContainsFunc(l.bySink[sink], func(r *row) bool { return r.deleted() && l.event(r.until).Kind != model.Observe })
}

// purged reports whether a run has deleted rows without IDs from a sink that only grows without faults. Its sums then say nothing.
func (l *ledger) purged(sink string) bool {
	return l.learnt(sink).Grows && l.mayExpire(sink) && slices.ContainsFunc(l.bySink[sink], func(r *row) bool { return r.deleted() && len(r.of) == 0 })
}

// askIfPurged asks about such a sink, if its values differ.
func (l *ledger) askIfPurged(sink string) []Question {
	found := l.otherState(sink, l.Reference.all.States[sink])
	if len(found) == 0 || l.statement(sink).Expires || len(l.results()) > 0 && l.expiresByItself(sink) {
		return nil
	}
	q := l.askExpires(sink, found[0].witness)
	if q.About = append(q.About, KindTotals, KindValues); len(l.results()) == 0 {
		q.Fails = q.About
	}
	return []Question{q}
}

func (l *ledger) askExpires(sink, seen string) Question {
	var ages []time.Duration
	for _, r := range l.bySink[sink] {
		if r.deleted() {
			ages = append(ages, l.event(r.until).At-l.event(r.Seq).At)
		}
	}
	seen += fmt.Sprintf(". The run has deleted %s there, the youngest within %v", plural(len(ages), "row"), slices.Min(ages).Truncate(time.Second)+time.Second)
	q := l.askResults(KindLost, seen, sink)
	q.Asks, q.sink = fmt.Sprintf("May the program delete rows of %s that soon?", sink), ""
	q.Yes, q.No = []Correction{{Sink: Sink{Name: sink, Expires: true}}}, q.Yes
	return q
}
