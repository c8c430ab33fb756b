package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// loss is a record that counts as done, although one of its writes has had no effect.
type loss struct {
	*failure
	// write is the missing one, as the run without faults has it. tries are those for it by the process of done.
	write *trace.Step
	tries trace.Steps
	// done makes the record count as done: a commit, or an answer. If a relay makes the write, it is the relay's mark.
	done    *trace.Step
	relayed bool
	// last are the steps of that process, from the delivery that has led to done.
	last trace.Steps
}

// The plain facts of a loss.
var (
	leftToRelay          = ofLoss(func(l *loss) bool { return l.relayed })
	answersRequest       = ofLoss(func(l *loss) bool { return l.done.OfHTTPRequest() })
	deliveredToCommitter = ofLoss(func(l *loss) bool { return l.last[0].Role == trace.Delivery })
	lacksProduce         = ofLoss(func(l *loss) bool { return l.write.Op == "Produce" })
	writeNeverTried      = ofLoss(func(l *loss) bool { return len(l.tries) == 0 })
	failedBeforeDone     = ofLoss(func(l *loss) bool { return len(l.errors()) > 0 })
	doneBeforeWrite      = ofLoss((*loss).early)
	committerEnded       = ofLoss(func(l *loss) bool { return l.death() != nil || l.ends(model.Stop) != nil })
)

// lossOf returns nil if the failure is no such loss.
func lossOf(c *failure) *loss {
	if !c.Is(props.KindLost, props.KindPartial, props.KindStale) && !c.OfState() {
		return nil
	}
	l := &loss{failure: c, write: c.Missing().First()}
	if l.write == nil {
		return nil
	}
	l.done = c.Done()
	if again := c.Steps.Where((*trace.Step).Commits).Last(); again != nil && again.Part.Topic != c.Topic {
		l.done = again // of a topic for retries
	}
	if fromLog(c, l.write) {
		l.relayed, l.done = true, c.Steps.Where(confirms).Last()
	} else if queued := l.queued(); queued != nil {
		l.relayed, l.done = true, c.Steps.After(queued).Where(queued.Meets).Last()
	}
	if l.done == nil {
		return nil
	}
	l.last = c.Steps.Where(l.done.With)
	work := cmp.Or(l.last.Before(l.done).Where((*trace.Step).Works).Last(), l.done)
	if work.Failed() && l.reassigned(work, l.done) { // it has had another chance, and has not even tried
		work = l.done
	}
	if delivery := l.last.In(trace.Delivery).Before(work).Last(); delivery != nil {
		l.last = l.last[slices.Index(l.last, delivery):]
	}
	l.tries = c.Steps.Where(l.done.With).Like(l.write).Where(func(s *trace.Step) bool { return !s.Effective() })
	return l
}

// queued returns the write that has left the record in a database for a relay, or nil. The record's row there is changed
// again after the commit, or the program polls that database and makes the missing write after the commit.
func (l *loss) queued() *trace.Step {
	commit := l.Usual.Done()
	if commit == nil {
		return nil
	}
	if l.write.Seq < commit.Seq { // a relay may be faster than a timer for commits
		return l.queuedInPolledTable()
	}
	stored := l.Usual.Steps.Before(commit).Where(func(s *trace.Step) bool {
		return s.Stored && s.Effective() && s.Shape != l.write.Shape // the same statement is for an earlier event of that row
	})
	queue := stored.Where(func(s *trace.Step) bool {
		mayBeLock := l.write.With(s) && !searches(l.UsualRun, s.Server())
		return !mayBeLock && slices.ContainsFunc(l.Usual.Steps.After(commit), s.Meets)
	}).Last()
	queue = cmp.Or(queue, stored.Where(func(s *trace.Step) bool {
		return !l.write.With(s) || polls(l.UsualRun, s.Sink)
	}).Last())
	if queue == nil {
		return nil
	}
	return l.Steps.Like(queue).Where((*trace.Step).Effective).First()
}

// queuedInPolledTable returns the record's write to a table that the program polls, if that row is usually changed again.
func (l *loss) queuedInPolledTable() *trace.Step {
	queue := l.Usual.Steps.Before(l.write).Where(func(s *trace.Step) bool {
		return s.Stored && polls(l.UsualRun, s.Sink) && slices.ContainsFunc(l.Usual.Steps.After(s), s.Meets)
	}).First()
	if queue == nil || queue.Sink == l.write.Sink {
		return nil
	}
	return l.Steps.Like(queue).Where((*trace.Step).Effective).First()
}

// searches reports whether a program asks a server for something without the ID of a record, as each relay does.
func searches(r *trace.Run, server string) bool {
	return slices.ContainsFunc(r.Steps, func(s *trace.Step) bool {
		return (s.Role == trace.Read || s.Role == trace.Write) && s.Server() == server && !s.Named
	})
}

func polls(r *trace.Run, sink string) bool {
	return slices.ContainsFunc(r.Steps, func(s *trace.Step) bool { return r.Polled[s.Shape] && s.Sink == sink })
}

// errors returns the steps that had failed when the record was counted as done, and were not made up for.
func (l *loss) errors() trace.Steps {
	return l.last.Before(l.done).Where(func(s *trace.Step) bool {
		repeated := len(l.last.Like(s).Where(func(again *trace.Step) bool { return !again.Failed() }).After(s)) > 0
		if s.Role == trace.Chore {
			repeated = slices.ContainsFunc(l.last.After(s), func(next *trace.Step) bool { return next.Server() == s.Server() && !next.Failed() })
		}
		isError := s.Failed() && !known(s) && !l.expected(s)
		endedBeforeDone := s.Response == nil || s.Ended() < l.done.Seq
		madeUpFor := repeated && s.Shape != l.write.Shape
		return isError && endedBeforeDone && !madeUpFor && !l.isAside(s)
	})
}

// isAside reports whether a step writes to a sink that lacks nothing, such as an ignored one, and the missing write has failed after it.
func (l *loss) isAside(s *trace.Step) bool {
	elsewhere := s.Role == trace.Write && !l.Names(s) && l.Names(l.write)
	return elsewhere && len(l.tries.Before(s)) == 0 && slices.ContainsFunc(l.tries.Before(l.done), (*trace.Step).Failed)
}

// expected reports whether the record gets the error of a step without faults too, and then has the missing write, such as a
// dead letter. So the program handles that error.
func (l *loss) expected(s *trace.Step) bool {
	usuallyWritten := l.Same && slices.Contains(l.Usual.Steps, l.write)
	otherStepRefused := s.Shape != l.write.Shape && s.Refusal() != ""
	return usuallyWritten && otherStepRefused &&
		slices.ContainsFunc(l.Usual.Steps.Like(s).Before(l.write), func(usual *trace.Step) bool { return usual.Refusal() == s.Refusal() })
}

// early reports whether the record was counted as done while its write was still to come, or under way.
func (l *loss) early() bool {
	late := func(s *trace.Step) bool { return s.Seq > l.done.Seq || s.Response != nil && s.Ended() > l.done.Seq }
	if triesLate := slices.ContainsFunc(l.tries, late); triesLate || len(l.errors()) > 0 {
		return triesLate && !l.timedOutInLastTry()
	}
	if !l.relayed && slices.ContainsFunc(l.last.Where((*trace.Step).Works), late) && len(l.last.In(trace.Delivery)) == 1 {
		return true
	}
	// The same step without faults. A relay may change a row several times.
	marks := l.Usual.Steps.Like(l.done)
	nth := len(l.Steps.Like(l.done).Before(l.done).Where((*trace.Step).Effective))
	if nth >= len(marks) || !slices.Contains(l.Usual.Steps, l.write) {
		return false
	}
	safe := l.write
	if seal := l.Usual.Steps.In(trace.Seal).After(safe).First(); seal != nil && safe.Kind == model.Call && seal.Server() == safe.Server() {
		safe = seal
	}
	mark := marks[nth]
	if seal := l.Usual.Steps.In(trace.Seal).After(mark).First(); seal != nil && l.relayed {
		mark = seal
	}
	return mark.Seq < safe.Seq || safe.Response != nil && mark.Seq < safe.Ended()
}

// timedOutInLastTry reports whether the program has waited through failed tries, and a deadline has come during the last one. A
// producer reports an error after its delivery timeout of 120 s, also if the response to its 139th try is still to come.
func (l *loss) timedOutInLastTry() bool {
	failed := l.errors().Like(l.write)
	onlyLastIsOpen := len(failed) > 0 && len(l.tries.After(failed.Last())) == 1 && len(l.tries.After(l.done)) == 0
	return onlyLastIsOpen && l.done.At-failed[0].At > 2*longestTimeToCommit(l.Calm)+time.Second
}

// skipped reports whether an earlier attempt has left something behind, and the last one has found it and gone no further.
// It returns what was left, and the step that has found it. l may be nil.
func (l *loss) skipped() (left, finds *trace.Step) {
	if l == nil || l.relayed {
		return nil, nil
	}
	for _, left := range slices.Backward(l.Steps.Before(l.done).Where((*trace.Step).Effective)) {
		finds := l.last.Before(l.done).After(left).Where(func(s *trace.Step) bool {
			// In the first attempt, a read after the write is no check. A check comes again.
			again := len(l.Steps.Like(s).Before(s)) > 0 &&
				(len(l.Steps.Like(s)) > len(l.Usual.Steps.Like(s)) || len(l.Steps.In(trace.Delivery).After(left).Before(s)) > 0)
			there := s.Server() == left.Server() && (s.Sink == left.Sink || s.Server() == model.Redis)
			changesNothing := s.Applied() && !s.Effective() || known(s)
			mayBeCheck := (s.Role == trace.Read || s.Role == trace.Write) && changesNothing
			return again && there && mayBeCheck
		}).Last()
		if finds == nil || !l.write.Named && left.Shape == l.write.Shape {
			continue
		}
		ownMarks := l.Steps.Where(left.Meets).Where((*trace.Step).Effective).Where(finds.With).Before(finds)
		if len(ownMarks) > 0 && !l.beginsAgain(finds) {
			continue // the last attempt has written the marker itself, so it has not found one
		}
		goesOn := slices.ContainsFunc(l.last.After(finds), func(s *trace.Step) bool { return s.Effective() && s.Server() == left.Server() })
		if !goesOn && len(l.errors().After(finds)) == 0 && len(l.tries.After(finds)) == 0 {
			return left, finds
		}
	}
	return nil, nil
}

// beginsAgain reports whether the process of a step has met an error, or got the record again, since its first write for it.
func (l *loss) beginsAgain(s *trace.Step) bool {
	own := l.Steps.Where(s.With).Before(s)
	first := own.Where((*trace.Step).Effective).First()
	since := l.Run.Steps.Where(s.With).After(first).Before(s)
	return first.Failed() || len(own.After(first).In(trace.Delivery)) > 0 ||
		slices.ContainsFunc(since, func(s *trace.Step) bool { return s.Failed() || s.Kind == model.Fault })
}

// known reports whether a write was refused because its row or object exists.
func known(s *trace.Step) bool {
	return s.Outcome != model.NotDone && hasCode(s, "23505", "1062", "11000", "409", "412", "precondition")
}

// ends returns the event of some kind that the process of done has met after it got the record, or nil.
func (l *loss) ends(kind model.Kind) *trace.Step {
	return l.Upsets(l.last[0]).Where(func(s *trace.Step) bool { return s.Kind == kind }).First()
}

// death returns the kill or the exit of that process, or nil.
func (l *loss) death() *trace.Step { return cmp.Or(l.ends(model.Crash), l.ends(model.Exit)) }

// lastTry returns that of the missing write, or else the write without faults.
func (l *loss) lastTry() *trace.Step { return cmp.Or(l.tries.Last(), l.write) }

// isDone begins a sentence about done.
func (l *loss) isDone() string {
	switch {
	case confirms(l.done):
		return "the position in the log is confirmed"
	case l.relayed:
		return "the record is marked as sent"
	case l.done.OfHTTPRequest():
		return "the request gets " + l.done.Note
	}
	return "the offset is committed"
}
