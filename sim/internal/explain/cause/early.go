package cause

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show programs that count a record as done before its write is safe.

var (
	usuallyCommitsFirst     = ofLoss((*loss).commitsFirstUsually)
	killedWithRecordInQueue = ofLoss(func(l *loss) bool { return l.cutOff(l.ends(model.Crash)) })
	commitsByOwnCall        = ofLoss((*loss).commitsByHand)
)

func committedTooEarly(c *failure) *evidence {
	l := c.loss
	if deliveredToCommitter(c) == nil {
		return nil
	}
	// Without that, the program has dropped the record for a reason of its own.
	keptFromWrite := l.death() != nil || slices.ContainsFunc(l.last, (*trace.Step).Failed)
	if !keptFromWrite || !l.early() && !l.cutOff(l.death()) {
		return nil
	}
	return shownBy(trace.Steps{l.done, l.lastTry()},
		"The offset is committed before %s has succeeded, so the record is not delivered again.", l.write.Name())
}

func commitsWhileClosing(c *failure) *evidence {
	l := c.loss
	if l == nil || l.closesAfterError() == nil {
		return nil
	}
	return shownBy(trace.Steps{l.done, l.lastTry(), l.closesAfterError()},
		"The program stops at an error, but commits while it closes: also records that were only read.")
}

func laterRecordFinishedFirst(c *failure) *evidence {
	if c.loss == nil {
		return nil
	}
	later := c.loss.overtaker()
	if later == nil {
		return nil
	}
	return shownBy(nil, "The later record %s was finished first, and its commit also covers this one.", later.Position)
}

// commitsOfKafkaGoFollowWork rules out ReadMessage, which commits before the work.
var commitsOfKafkaGoFollowWork = ofLoss(func(l *loss) bool {
	return l.Run.History.ClientOf(l.done.Proc) == model.KafkaGo && l.overtaker() != nil
})

// commitsByHand reports whether a line of the program makes the commit. Outside of simulations, the line may be that of a poll.
func (l *loss) commitsByHand() bool {
	switch l.Run.History.ClientOf(l.done.Proc) {
	case model.KafkaGo: // its ReadMessage commits
		return false
	case model.Librdkafka: // it commits by a thread of its own, and when it is closed
		return hasOwnLine(l.done) && !slices.ContainsFunc(l.Upsets(l.done), (*trace.Step).Leaves)
	}
	return hasOwnLine(l.done) && !l.Run.History.RealTime()
}

func hasOwnLine(s *trace.Step) bool { return s.Source != "" && s.Source != model.Background }

// commitsFirstUsually reports whether most records are committed before their write has ended, even without faults.
func (l *loss) commitsFirstUsually() bool {
	early, all := 0, 0
	for _, run := range l.Calm {
		for _, one := range run.Records {
			if write, done := one.Steps.Like(l.write).Last(), one.Done(); write != nil && done != nil {
				all++
				isEarly := done.Seq < write.Ended()
				if write.Unacknowledged() { // it has no end, and a commit that follows at once may pass it
					isEarly = done.Ended() < write.Seq
				}
				if isEarly {
					early++
				}
			}
		}
	}
	return 2*early > all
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
	mayBeFiltered := !l.Same && !l.alwaysWritten()
	hadTrouble := len(l.errors()) > 0 || len(l.Steps.In(trace.Delivery)) != 1
	if ended == nil || mayBeFiltered || hadTrouble {
		return false
	}
	own := l.Run.Steps.Where(l.done.With)
	failsLater := func(s *trace.Step) bool { return s.Failed() && s.Ended() > l.done.Seq }
	passes := func(s *trace.Step) bool { // not if both writes were in a transaction that was cut off
		return (s.Effective() || len(l.tries) == 0) &&
			slices.ContainsFunc(s.Records, func(one *trace.Record) bool { return l.SharesPartition(one) && one.Offset > l.Offset })
	}
	interrupted := ended.Kind == model.Crash || slices.ContainsFunc(own, failsLater)
	passedOver := slices.ContainsFunc(own.Like(l.write), passes) && !overlap(own.Like(l.write))
	return interrupted && !passedOver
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
	endsAtError := failed != nil && exit != nil && l.ends(model.Stop) == nil
	if !endsAtError || l.done.OfHTTPRequest() {
		return nil
	}
	if usual := l.Usual.Done(); usual != nil && usual.Source == l.done.Source && hasOwnLine(usual) {
		return nil // the program's usual line commits
	}
	between := l.Run.Steps.Where(failed.With).After(failed).Before(exit)
	if len(between.In(trace.Write)) > 0 || slices.ContainsFunc(between.After(l.done), (*trace.Step).Works) || l.done.Result() != "" {
		return nil
	}
	return exit
}
