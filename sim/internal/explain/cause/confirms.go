package cause

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
	"github.com/hopcheck/hopcheck/sim/internal/facts/replication"
)

// fromLog reports whether a write is a Produce of a process that reads the log of its database.
func fromLog(c *failure, write *trace.Step) bool {
	return write.Op == "Produce" && slices.ContainsFunc(c.Run.Steps, func(s *trace.Step) bool {
		return s.Proc == write.Proc && replication.Reads(s.Op)
	})
}

// confirms reports whether a step may have moved a slot past its records.
func confirms(s *trace.Step) bool {
	return s.Op == replication.Confirm && s.Named && s.Outcome != model.NotDone
}

var relayKilledBeforeSend = ofLoss((*loss).diesUnsent)

func confirmedWithoutWrite(c *failure) *evidence {
	l := c.loss
	if l == nil || !confirms(l.done) {
		return nil
	}
	return shownBy(trace.Steps{l.done, l.lastTry()},
		"The position in the log is confirmed before %s has succeeded, so PostgreSQL does not send the change again.", l.write.Name())
}

// diesUnsent reports whether the relay was killed after its confirmation, with the change still in a buffer: the change has
// met no error, and none that came after it has been produced.
func (l *loss) diesUnsent() bool {
	own := l.Run.Steps.Where(l.done.With)
	got := l.Steps.Where(l.done.With).Where(streams).Last()
	if got == nil || l.ends(model.Crash) == nil || len(l.errors()) > 0 {
		return false
	}
	sent := own.Like(l.write).Where((*trace.Step).Effective)
	return !slices.ContainsFunc(own.After(got).Where(streams), func(later *trace.Step) bool {
		return slices.ContainsFunc(sent, func(s *trace.Step) bool { return slices.ContainsFunc(later.Records, s.Concerns) })
	})
}

// resumesLate finds a change that was not confirmed, and that the next stream has left out all the same.
func resumesLate(c *failure) *evidence {
	write := c.Missing().First()
	if write == nil || !fromLog(c, write) || !slices.ContainsFunc(c.Usual.Steps, streams) {
		return nil
	}
	start := c.Run.Steps.Where(func(s *trace.Step) bool { return s.Op == replication.Start }).Last()
	stored := c.Steps.Where(func(s *trace.Step) bool { return s.Stored && (s.Role == trace.Write || s.Role == trace.Seal) })
	streamBegan := start != nil && !start.Failed()
	isStored := len(stored) > 0 && !slices.ContainsFunc(stored, (*trace.Step).Failed)
	if !streamBegan || !isStored || stored.Last().Ended() > start.Seq {
		return nil
	}
	if slices.ContainsFunc(c.Run.Steps, func(s *trace.Step) bool {
		mayPass := s.Op == replication.Confirm && (!s.Named || s.Concerns(c.Record))
		inLastStream := s.Seq > start.Seq && s.With(start)
		bringsRecord := streams(s) && s.Concerns(c.Record)
		mayExplainLoss := s.Role == trace.Upset || s.Failed() || bringsRecord
		return mayPass || inLastStream && mayExplainLoss
	}) {
		return nil
	}
	return shownBy(trace.Steps{start, write}, "The next replication stream begins after this change, although %s has not succeeded.", write.Name())
}

// stopsConfirming finds a relay that lives on after a failed send, and that soon neither sends nor confirms any more. Sends that were
// under way may still succeed, so [stalls] sees no error after its last progress.
func stopsConfirming(c *failure) *evidence {
	write := c.Missing().First()
	usuallyConfirms := slices.ContainsFunc(c.Calm, func(r *trace.Run) bool { return slices.ContainsFunc(r.Steps, confirms) })
	if write == nil || !fromLog(c, write) || !usuallyConfirms || slices.ContainsFunc(c.Steps, confirms) {
		return nil
	}
	end := endOfWait(c.Run)
	for _, own := range survivors(c.Run, write) {
		failures := own.Like(write).Where((*trace.Step).Failed)
		failed := cmp.Or(failures.Where(func(s *trace.Step) bool { return s.Concerns(c.Record) }).Last(), failures.Last())
		if failed == nil || end-failed.At < silence {
			continue
		}
		goesOn := func(s *trace.Step) bool { return s.At-failed.At > silence/2 && (s.Op == write.Op || confirms(s)) }
		if !slices.ContainsFunc(own, goesOn) {
			return shownAsStall(failed, write, end)
		}
	}
	return nil
}

func streams(s *trace.Step) bool { return s.Op == replication.Stream && s.Named }
