package cause

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

func noWait(c *trace.Case) *Finding {
	l := lossOf(c)
	if l == nil || l.relayed || !l.unskipped() {
		return nil
	}
	if letter := l.unconfirmed(); letter != nil {
		return found(trace.Steps{l.done, letter}, "%s fails, and %s in its place has not succeeded. Still %s.",
			l.errors().Last().Name(), letter.Name(), l.isDone())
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
	f := found(trace.Steps{l.done, try}, "%s has not succeeded, and still %s.", l.write.Name(), l.isDone())
	if !l.done.OfHTTPRequest() && !l.sendsInBackground() {
		f.Or = CommitsFirst
	}
	return f
}

// unconfirmed returns a Produce that only an error leads to, such as a dead letter, if the program has left it to the background
// and it had no response when the record was counted as done.
func (l *loss) unconfirmed() *trace.Step {
	letter := l.instead(slices.Concat(l.errors(), l.last.Where(func(s *trace.Step) bool { return s.Failed() && s.Ended() > l.done.Seq })))
	if len(l.errors()) == 0 || letter == nil || letter.Op != "Produce" || letter.Source != model.Background || letter.Ended() < l.done.Seq {
		return nil
	}
	return letter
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
	byLine := l.done.Source != "" && l.done.Source != model.Background
	if usual := l.Usual.Done(); usual != nil && l.write.Seq < usual.Seq && len(l.errors()) == 0 && byLine && heldUp {
		return true
	}
	during, all := 0, 0
	for _, run := range append([]*trace.Run{l.Run}, l.Calm...) {
		for _, one := range run.Records {
			write, done := one.Steps.Like(l.write).Last(), one.Done()
			if write == nil || write.Response == nil || done == nil || !write.With(done) {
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

// sendsSeveral reports whether the program sends the result of a record before the one before it in its partition has a
// response. It may still wait for all of them at the end of a poll.
func (l *loss) sendsSeveral() bool {
	for _, run := range append([]*trace.Run{l.Run}, l.Calm...) {
		before := make(map[int32]*trace.Step)
		for _, one := range run.Records {
			write, last := one.Steps.Like(l.write).First(), before[one.Partition]
			if before[one.Partition] = write; write == nil || last == nil || last.Failed() || !write.With(last) {
				continue
			}
			if write.Seq < last.Ended() && (write != last || len(write.Part.Records) > 1) {
				return true
			}
		}
	}
	return false
}
