package cause

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// The causes of this file count a record as done before its write is safe.

func weakAcks(c *trace.Case) *Finding {
	l := lossOf(c)
	if l == nil {
		return nil
	}
	lost := l.Steps.Where((*trace.Step).Forgotten).Last()
	switch {
	case lost != nil && !lost.Unacknowledged():
		return found(trace.Steps{lost}, "The producer has acks=1, so the leader acknowledged the write alone. It failed before a follower had it.")
	case lost == nil && len(l.tries) == 0 && l.commitsFirstUsually(): // no setting of acks saves a write that was never sent
	case lost != nil || l.write.Unacknowledged() && l.unskipped():
		return found(trace.Steps{cmp.Or(lost, l.write), l.done},
			"The producer has acks=0, so it never learns whether a write has arrived, and %s in any case.", l.isDone())
	}
	return nil
}

func (l *loss) unskipped() bool {
	left, _ := l.skipped()
	return left == nil
}

func noFlush(c *trace.Case) *Finding {
	l := lossOf(c)
	if l == nil || l.relayed || !l.unskipped() {
		return nil
	}
	stop, when := l.ends(model.Stop), "After SIGTERM"
	if exit := l.ends(model.Exit); stop == nil && exit != nil && len(l.errors()) == 0 && !l.early() {
		stop, when = l.Run.Steps.Where(l.done.With).After(l.last[0]).Where((*trace.Step).Failed).First(), "When an error stops the program"
	}
	refused := slices.ContainsFunc(l.errors(), func(s *trace.Step) bool { return s.Outcome == model.NotDone && s.Refusal() != "" })
	if stop == nil || stop.Seq > l.done.Seq || refused || l.commitsFirstUsually() {
		return nil
	}
	f := found(trace.Steps{l.done, stop, l.write}, "%s, %s, and the process ends without %s.", when, l.isDone(), l.write.Name())
	f.byHand = l.write.Op != "Produce" || !l.sendsSeveral() && l.waiter() != model.Background // then no buffer has had the record
	return f
}

// commitsFirstUsually reports whether most records are committed before their write has ended, even without faults.
func (l *loss) commitsFirstUsually() bool {
	early, all := 0, 0
	for _, run := range l.Calm {
		for _, one := range run.Records {
			if write, done := one.Steps.Like(l.write).Last(), one.Done(); write != nil && done != nil {
				if all++; done.Seq < write.Ended() {
					early++
				}
			}
		}
	}
	return 2*early > all
}

func commitsFirst(c *trace.Case) *Finding {
	l := lossOf(c)
	if l == nil || l.relayed || !l.unskipped() || l.last[0].Role != trace.Delivery {
		return nil
	}
	try := cmp.Or(l.tries.Last(), l.write)
	if exit := l.closesAfterError(); exit != nil {
		return found(trace.Steps{l.done, try, exit},
			"The program stops at an error, but its consumer commits while it closes: also records that were only read.")
	}
	// Something must have kept the write from coming. Otherwise the program has dropped the record for a reason of its own.
	ended := cmp.Or(l.ends(model.Crash), l.ends(model.Exit))
	if ended == nil && !slices.ContainsFunc(l.last, (*trace.Step).Failed) || !l.early() && !l.cutOff(ended) {
		return nil
	}
	f := found(trace.Steps{l.done, try}, "The offset is committed before %s has succeeded, so the record is not delivered again.", l.write.Name())
	if l.write.Op == "Produce" && l.waiter() == "" {
		f.Or = NoWait
	} else if f.byHand = l.commitsByHand(); f.byHand {
		f.Cure = "Commit an offset only after each write of its record has got a response without an error."
	}
	if later := l.overtaker(); later != nil && f.Or == "" {
		f.Why += " The later record " + later.Position.String() + " was finished first, and its commit also covers this one."
		if f.Cure = "If the records of a partition are handled at the same time, commit only up to the first one that is not finished."; !f.byHand {
			f.Cure += " Turn off automatic commits that do not wait for that."
		}
	}
	return f
}

// overtaker returns the later record of the same partition at which the commit ends, if its write had succeeded by then. It returns
// nil if any commit ends at a record that is not written: then the commits do not follow the work at all.
func (l *loss) overtaker() (later *trace.Record) {
	if l.done.Part.Topic != l.Topic {
		return nil
	}
	for _, run := range append([]*trace.Run{l.Run}, l.Calm...) {
		for _, commit := range run.Steps.Where((*trace.Step).Commits).Where(func(s *trace.Step) bool { return len(s.Records) > 0 }) {
			last := slices.MaxFunc(commit.Records, func(a, b *trace.Record) int { return cmp.Compare(a.Offset, b.Offset) })
			if !slices.ContainsFunc(last.Steps.Like(l.write), func(s *trace.Step) bool { return s.Effective() && s.Ended() < commit.Seq }) {
				return nil
			}
			if commit == l.done && last.Offset > l.Offset {
				later = last
			}
		}
	}
	return later
}

// cutOff reports whether the process was killed or has failed after the commit, with the record still in its queue: the record has met no
// error, and no later one of its partition has been written, unless the program makes several such calls at once.
func (l *loss) cutOff(ended *trace.Step) bool {
	if ended == nil || len(l.errors()) > 0 || !l.Same && !l.alwaysWritten() || len(l.Steps.In(trace.Delivery)) != 1 {
		return false
	}
	own := l.Run.Steps.Where(l.done.With)
	failsLater := func(s *trace.Step) bool { return s.Failed() && s.Ended() > l.done.Seq }
	passes := func(s *trace.Step) bool { // not if both writes were in a transaction that was cut off
		return (s.Effective() || len(l.tries) == 0) &&
			slices.ContainsFunc(s.Records, func(one *trace.Record) bool { return one.Partition == l.Partition && one.Offset > l.Offset })
	}
	return (ended.Kind == model.Crash || slices.ContainsFunc(own, failsLater)) && (!slices.ContainsFunc(own.Like(l.write), passes) || overlap(own.Like(l.write)))
}

// overlap reports whether a call begins before the one before it has returned.
func overlap(steps trace.Steps) bool {
	for i := 1; i < len(steps); i++ {
		if before := steps[i-1]; before.Kind == model.Call && before.Response != nil && steps[i].Seq < before.Ended() {
			return true
		}
	}
	return false
}

// alwaysWritten reports whether each record has the write if there is no fault, so the program filters none.
func (l *loss) alwaysWritten() bool {
	lacks := func(one *trace.Record) bool { return one.Done() != nil && len(one.Steps.Like(l.write)) == 0 }
	return len(l.Calm) > 0 && !slices.ContainsFunc(l.Calm, func(run *trace.Run) bool { return slices.ContainsFunc(run.Records, lacks) })
}

// closesAfterError returns the exit of a process that does no more work after an error, but commits and ends by itself.
// If the process lives on, it returns the step by which its consumer leaves the group for good.
func (l *loss) closesAfterError() *trace.Step {
	failed, exit := l.errors().Last(), l.ends(model.Exit)
	if next := l.Run.Steps.Where(l.done.With).After(l.done); exit == nil && len(next) == 1 && next[0].Leaves() {
		exit = next[0]
	}
	if failed == nil || exit == nil || l.ends(model.Stop) != nil || l.done.OfHTTPRequest() {
		return nil
	}
	if usual := l.Usual.Done(); usual != nil && usual.Source == l.done.Source && usual.Source != "" && usual.Source != model.Background {
		return nil // the program's usual line commits
	}
	between := l.Run.Steps.Where(failed.With).After(failed).Before(exit)
	if len(between.In(trace.Write)) > 0 || slices.ContainsFunc(between.After(l.done), (*trace.Step).Works) || l.done.Result() != "" {
		return nil
	}
	return exit
}
