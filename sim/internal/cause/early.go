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
	return found(trace.Steps{l.done, stop, l.write}, "%s, %s, and the process ends without %s.", when, l.isDone(), l.write.Name())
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

func noWait(c *trace.Case) *Finding {
	l := lossOf(c)
	if l == nil || l.relayed || !l.unskipped() {
		return nil
	}
	try := cmp.Or(l.tries.Last(), l.write)
	unrelated := slices.ContainsFunc(l.errors(), func(s *trace.Step) bool { return s.Op != "Produce" })
	switch {
	case l.done.OfHTTPRequest() && (l.early() || l.cutOff(l.ends(model.Crash))):
	case l.write.Op != "Produce" || unrelated:
		return nil
	case !l.sendsInBackground() && (l.waiter() != "" || len(l.errors()) > 0 && !l.early() || !l.sendsSeveral()):
		return nil
	case len(l.tries) == 0 && l.ends(model.Crash) == nil && l.ends(model.Exit) == nil:
		return nil // it may never have been sent
	}
	f := found(trace.Steps{l.done, try}, "The program does not wait for the result of %s, so %s although that write has not succeeded.",
		l.write.Name(), l.isDone())
	if !l.done.OfHTTPRequest() && (l.automatic() || !l.sendsInBackground()) {
		f.Or = CommitsFirst
	}
	return f
}

// automatic reports whether the client may commit by itself. It does not if a line of the program has made the commit, or
// if most commits come at once.
func (l *loss) automatic() bool {
	if l.done.Source != "" {
		return l.done.Source == model.Background
	}
	return !l.commitsFirstUsually()
}

// waiter returns the Source of the missing write, if any run knows it.
func (l *loss) waiter() string {
	source := l.write.Source
	for _, s := range l.Steps.Like(l.write) {
		source = cmp.Or(source, s.Source)
	}
	return source
}

// sendsInBackground reports whether the program goes on while the missing write has no response. A program that commits
// and then sends looks like one that sends in the background and then commits. But only the second one gets to a later
// record in the meantime, or often begins its commit while the Produce is on the wire.
func (l *loss) sendsInBackground() bool {
	if source := l.waiter(); source != "" || l.done.OfHTTPRequest() {
		return source == model.Background
	}
	// A line of the program commits, and it does so after the write was sent, unless that is held up.
	if usual := l.Usual.Done(); usual != nil && l.write.Seq < usual.Seq && len(l.errors()) == 0 && l.done.Source != "" && !l.automatic() {
		return true
	}
	during, all := 0, 0
	for _, run := range append([]*trace.Run{l.Run}, l.Calm...) {
		commits := run.Steps.In(trace.Commit)
		for _, one := range run.Records {
			write, done := one.Steps.Like(l.write).Last(), one.Done()
			if write == nil || write.Response == nil || done == nil || !write.With(done) {
				continue
			}
			sent := one.Steps.Like(l.write).Where(write.With).First()
			if all++; sent.Seq < done.Ended() && done.Seq < write.Ended() {
				during++
			}
			if write.Response.Outcome != model.Unknown && overtaken(commits, sent, write, done) {
				return true
			}
		}
	}
	return during >= 3 && 4*during > all
}

// sendsSeveral reports whether the program sends the result of a record before the one before it in its partition has a
// response. It may still wait for all of them at the end of a poll.
func (l *loss) sendsSeveral() bool {
	for _, run := range l.Calm {
		before := make(map[int32]*trace.Step)
		for _, one := range run.Records {
			write := one.Steps.Like(l.write).First()
			if last := before[one.Partition]; write != nil && last != nil && write.Seq < last.Ended() && (write != last || len(write.Part.Records) > 1) {
				return true
			}
			before[one.Partition] = write
		}
	}
	return false
}

// overtaken reports whether a process commits a later record of a partition before the last try of a write has ended. That
// record must not be in the same poll: it has another commit, or it came after the first try.
func overtaken(commits trace.Steps, first, last, done *trace.Step) bool {
	cameLater := func(one *trace.Record) bool {
		delivery := one.Steps.In(trace.Delivery).Where(done.With).First()
		return delivery != nil && delivery.Seq > first.Seq
	}
	return slices.ContainsFunc(commits, func(s *trace.Step) bool {
		return s.With(done) && s.Part.Partition == done.Part.Partition && s.Seq >= done.Seq && s.Seq < last.Ended() &&
			(s.Part.Offset > done.Part.Offset || slices.ContainsFunc(s.Records, cameLater))
	})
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
	}
	return f
}

// cutOff reports whether the process has ended after the commit with the record still in its queue: the record has met no
// error, and no later one of its partition has been written.
func (l *loss) cutOff(ended *trace.Step) bool {
	if ended == nil || len(l.errors()) > 0 || !l.Same || ended.Kind == model.Exit && !slices.ContainsFunc(l.Run.Steps.Where(l.done.With), func(s *trace.Step) bool {
		return s.Failed() && s.Ended() > l.done.Seq
	}) {
		return false
	}
	return !slices.ContainsFunc(l.Run.Steps.Like(l.write).Where(l.done.With), func(s *trace.Step) bool {
		return slices.ContainsFunc(s.Records, func(one *trace.Record) bool { return one.Partition == l.Partition && one.Offset > l.Offset })
	}) && len(l.Steps.In(trace.Delivery)) == 1
}

// closesAfterError returns the exit of a process that does no more work after an error, but commits and ends by itself.
func (l *loss) closesAfterError() *trace.Step {
	failed, exit := l.errors().Last(), l.ends(model.Exit)
	if failed == nil || exit == nil || l.ends(model.Stop) != nil || l.done.OfHTTPRequest() {
		return nil
	}
	between := l.Run.Steps.Where(failed.With).After(failed).Before(exit)
	if len(between.In(trace.Write)) > 0 || slices.ContainsFunc(between.After(l.done), (*trace.Step).Works) || l.done.Result() != "" {
		return nil
	}
	return exit
}
