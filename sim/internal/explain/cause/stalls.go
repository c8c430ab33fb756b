package cause

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// ofSession are the errors that a connection or a producer keeps giving once it has failed.
var ofSession = []string{"read-only", "25P02", "INVALID_PRODUCER_EPOCH", "PRODUCER_FENCED", "INVALID_TXN_STATE", "OUT_OF_ORDER_SEQUENCE_NUMBER"}

// stalls finds a process that lives until the end, and that has written nothing since an error, although work is waiting.
func stalls(c *failure) *evidence {
	write := c.Missing().First()
	if c.Stuck() && write == nil { // only its commit is missing
		write = cmp.Or(c.Usual.Steps.In(trace.Write).First(), c.Steps.In(trace.Write).First())
	}
	if write == nil || c.Stuck() && allWritten(c) {
		return nil
	}
	if done := c.Done(); done != nil && !done.OfHTTPRequest() && !byRelay(c, write) {
		return nil // then the program has gone on
	}
	end := endOfWait(c.Run)
	for _, own := range survivors(c.Run, write) {
		if c.Stuck() && isWorkOfAnother(c, write, own[0]) {
			continue
		}
		own = own.Where(func(s *trace.Step) bool { return !elsewhere(c, write, s) && !isCutOff(s, end) })
		failed := lastError(c.Run, own)
		if failed == nil || end-failed.At < silence || !waitsInVain(c, write, failed, own.After(failed)) {
			continue
		}
		return shownAsStall(failed, c.Missing().First(), end)
	}
	return nil
}

// endOfWait returns when the test has stopped waiting for the program. With real processes, no event shows the end of a silent rest.
func endOfWait(r *trace.Run) time.Duration {
	if r.Unfinished != nil {
		return r.Unfinished.At
	}
	end := r.LastEvent(func(*model.Event) bool { return true }).At
	if write := r.Steps.In(trace.Write).Where((*trace.Step).Effective).Last(); write != nil {
		return max(end, write.At+r.Hop.Rest)
	}
	return end
}

func shownAsStall(failed, missing *trace.Step, end time.Duration) *evidence {
	what := failed.Name() + " fails"
	if failed.Role == trace.Upset {
		what = strings.ToUpper(failed.Name()[:1]) + failed.Name()[1:]
	}
	return shownBy(trace.Steps{failed, missing}, "%s. %s lives on, but gets no further in the %v after that.",
		what, failed.Proc, (end - failed.At).Round(time.Second))
}

// isCutOff reports whether the run has ended so soon after a request that its missing response means nothing.
func isCutOff(s *trace.Step, end time.Duration) bool {
	return s.Works() && s.Response == nil && end-s.At < silence
}

// isWorkOfAnother reports whether the record has gone to another process than that of a step. It has not if that is a later start of
// the same replica, which has given up before it reads.
func isWorkOfAnother(c *failure, write, s *trace.Step) bool {
	got := c.Steps.In(trace.Delivery).Last()
	if got == nil || got.With(s) || byRelay(c, write) {
		return false
	}
	return got.Proc != s.Proc || hasJoined(c.Run, s)
}

// hasJoined reports whether the process of a step has ever asked for partitions or records.
func hasJoined(r *trace.Run, s *trace.Step) bool {
	return r.LastEvent(func(e *model.Event) bool {
		return e.Incarnation() == s.Incarnation() && (e.Group != "" || e.Op == "Fetch")
	}) != nil
}

// survivors returns the steps of each process that could make a write, and that is still alive at the end.
func survivors(r *trace.Run, write *trace.Step) (all []trace.Steps) {
	seen := make(map[model.Incarnation]bool)
	for _, s := range r.Steps {
		if seen[s.Incarnation()] || props.HopOf(s.Proc) != props.HopOf(write.Proc) {
			continue
		}
		seen[s.Incarnation()] = true
		own := r.Steps.Where(s.With)
		if !slices.ContainsFunc(own, func(s *trace.Step) bool { return s.Kind == model.Exit || s.Kind == model.Crash }) {
			all = append(all, own)
		}
	}
	return all
}

// elsewhere reports whether a step is other work of the same process, which may go on: that for other partitions, or the
// requests of a service whose relay is a thread.
func elsewhere(c *failure, write, s *trace.Step) bool {
	if byRelay(c, write) {
		served := slices.ContainsFunc(s.Records, func(one *trace.Record) bool {
			return len(one.Steps.In(trace.Delivery).Where(s.With).Before(s)) > 0 && (one.Done() == nil || s.Seq <= one.Done().Seq)
		})
		ofInput := s.Role == trace.Delivery || s.Role == trace.Commit
		isRoutine := s.Role == trace.Chore && !s.Failed()
		ofService := served && s.Shape != write.Shape
		return ofService || ofInput || isRoutine
	}
	return len(s.Records) > 0 && !s.Failed() && !slices.ContainsFunc(s.Records, c.SharesPartition)
}

// lastError returns the first error after the last progress of a process, or nil. An error of the client's own requests
// shows only as a fault, after which the program logs something.
func lastError(r *trace.Run, own trace.Steps) *trace.Step {
	if progress := own.Where(func(s *trace.Step) bool { return s.Effective() && !s.Failed() }).Last(); progress != nil {
		own = own.Where(func(s *trace.Step) bool {
			return s.Seq > progress.Seq || s.Kind == model.Fault && progress.At-s.At < silence
		})
	}
	if slices.ContainsFunc(own, func(s *trace.Step) bool {
		return s.Hangs() || s.Works() && s.Response == nil && s.Outcome != model.NotDone
	}) {
		return nil // it may wait for a response
	}
	if failed := own.Where(func(s *trace.Step) bool {
		return s.Failed() && !known(s) || s.Role == trace.Commit && s.Refusal() != ""
	}).First(); failed != nil {
		return failed
	}
	return own.Where(func(s *trace.Step) bool {
		return s.GivesErrors() && r.LastEvent(func(e *model.Event) bool {
			return e.Op == model.Print && e.Seq > s.Seq && e.Incarnation() == s.Incarnation()
		}) != nil
	}).Last()
}

// waitsInVain reports whether a process has stopped working after an error. since are its later steps. A process that only gives
// up one record, and has no other, must not count.
func waitsInVain(c *failure, write, failed *trace.Step, since trace.Steps) bool {
	late := since.Where(func(s *trace.Step) bool { return s.Works() && s.Role != trace.Chore && s.At-failed.At > silence/2 })
	if again := since.Where((*trace.Step).Failed); len(late.Where((*trace.Step).Failed)) > 0 {
		return len(again) >= often && hasCode(again.Last(), ofSession...)
	}
	if !byRelay(c, write) {
		return c.Topic != model.HTTPRequests && slices.ContainsFunc(c.Run.Records, func(one *trace.Record) bool {
			got := len(one.Steps.In(trace.Delivery).Where(failed.With)) > 0 && !slices.ContainsFunc(one.Steps, (*trace.Step).Works)
			behind := c.SharesPartition(one) && one.Offset >= c.Offset && len(one.Steps.Like(write)) == 0
			return !failed.Concerns(one) && (behind || got && c.Stuck())
		})
	}
	// A relay that reads again may only have passed this record. Then one that is stored after that must be waiting too.
	reads := since.After(cmp.Or(since.Where((*trace.Step).Failed).Last(), failed)).Where(func(s *trace.Step) bool {
		return (s.Role == trace.Read || s.Role == trace.Write) && s.Meaning().Does != model.RollsBackTx
	})
	return len(reads) == 0 || len(late) > 0 && slices.ContainsFunc(c.Run.Records, func(one *trace.Record) bool {
		return !failed.Concerns(one) && len(one.Steps.Like(write)) == 0 && slices.ContainsFunc(one.Steps.After(reads[0]), (*trace.Step).Effective)
	})
}

func staysInAbortedTransaction(c *failure) *evidence {
	last := c.Run.Steps.Where((*trace.Step).Failed).Last()
	return holdsIf(last != nil && hasCode(last, "25P02"))
}
