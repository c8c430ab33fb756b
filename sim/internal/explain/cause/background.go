package cause

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show whether a program waits for its writes.

var (
	sendsInBackground    = ofLoss((*loss).sendsInBackground)
	requestsInBackground = ofLoss(func(l *loss) bool { return l.write.Op == model.HTTP && l.waiter() == model.Background })
	sendsSeveralAtOnce   = ofLoss((*loss).sendsSeveral)
	mayNotAwaitProduce   = allOf(lacksProduce, ofLoss(func(l *loss) bool { return l.waiter() == "" }), not(waitsForLateResponse))
	mayNeverHaveSent     = allOf(writeNeverTried, ofLoss(func(l *loss) bool { return l.death() == nil }))

	mayBeInProducerBuffer = allOf(lacksProduce, ofLoss(func(l *loss) bool { return l.sendsSeveral() || l.waiter() == model.Background }))
)

func doneWithoutWrite(c *failure) *evidence {
	l := c.loss
	if l == nil {
		return nil
	}
	return shownBy(trace.Steps{l.done, l.lastTry()}, "%s has not succeeded, and still %s.", l.write.Name(), l.isDone())
}

// deadLetterNotAwaited finds a Produce that only an error leads to, if the program has left it to the background and it had no
// response when the record was counted as done.
func deadLetterNotAwaited(c *failure) *evidence {
	l, failed := lossAfterErrors(c)
	if l == nil {
		return nil
	}
	failedLater := l.last.Where(func(s *trace.Step) bool { return s.Failed() && s.Ended() > l.done.Seq })
	letter := l.instead(slices.Concat(failed, failedLater))
	inBackground := letter != nil && letter.Op == "Produce" && letter.Source == model.Background
	if !inBackground || letter.Ended() < l.done.Seq {
		return nil
	}
	return shownBy(trace.Steps{l.done, letter}, "%s fails, and %s in its place has not succeeded. Still %s.",
		failed.Last().Name(), letter.Name(), l.isDone())
}

// mayNotSeeProduceError says that the ignored error is that of a Produce. Even a flush may not tell the program of it.
func mayNotSeeProduceError(c *failure) *evidence {
	shown := anyOf(fallbackFailed, doneAfterError)(c)
	isOfProduce := shown != nil && shown.steps[0].Op == "Produce"
	return holdsIf(isOfProduce && (c.loss.waiter() == "" || c.Run.History.RealTime()))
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
// and then sends looks like one that sends in the background and then commits. But only the second one often
// begins its commit while the Produce is on the wire.
func (l *loss) sendsInBackground() bool {
	if source := l.waiter(); source != "" || l.done.OfHTTPRequest() {
		return source == model.Background
	}
	// A line of the program commits, and it does so after the write was sent, unless that is held up. If nothing holds it up, a rare
	// path may have committed before it sent anything.
	heldUp := len(l.tries) > 0 || slices.ContainsFunc(l.Run.Steps, func(s *trace.Step) bool { return s.Delays() || s.MayHide(l.write) })
	usuallySendsFirst := l.Usual.Done() != nil && l.write.Seq < l.Usual.Done().Seq
	commitsWithoutError := hasOwnLine(l.done) && len(l.errors()) == 0
	if usuallySendsFirst && commitsWithoutError && heldUp {
		return true
	}
	during, all := 0, 0
	for _, run := range append([]*trace.Run{l.Run}, l.Calm...) {
		for _, one := range run.Records {
			write, done := one.Steps.Like(l.write).Last(), one.Done()
			isAnswered := write != nil && write.Response != nil
			if !isAnswered || done == nil || !write.With(done) {
				continue
			}
			sent := one.Steps.Like(l.write).Where(write.With).First()
			if all++; sent.Seq < done.Ended() && done.Seq < write.Ended() {
				during++
			}
		}
	}
	return during >= 3 && 4*during > all && l.sendsSeveral() // else its commit may be the one that it does not wait for
}

func (l *loss) sendsSeveral() bool {
	return slices.ContainsFunc(append([]*trace.Run{l.Run}, l.Calm...), func(run *trace.Run) bool { return sendsSeveralIn(run, l.write) })
}

// sendsSeveralIn reports whether the program sends the result of a record before the one before it in its partition has a
// response. It may still wait for all of them at the end of a poll.
func sendsSeveralIn(run *trace.Run, produce *trace.Step) bool {
	before := make(map[model.Position]*trace.Step)
	for _, one := range run.Records {
		partition := model.Position{Topic: one.Topic, Partition: one.Partition}
		write, last := one.Steps.Like(produce).First(), before[partition]
		before[partition] = write
		bySameProcess := write != nil && last != nil && write.With(last)
		if !bySameProcess || last.Failed() {
			continue
		}
		if write.Seq < last.Ended() && (write != last || len(write.Part.Records) > 1) {
			return true
		}
	}
	return false
}
