package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// interrupted returns the SIGTERM that has come while the program had a record that some errors have kept from its write, or nil.
// A program that had turned to another record before has given up by itself.
func (l *loss) interrupted(failed trace.Steps) *trace.Step {
	stop := l.ends(model.Stop)
	stoppedBeforeDone := stop != nil && stop.Seq <= l.done.Seq
	if len(failed) == 0 || !stoppedBeforeDone || l.relayed {
		return nil
	}
	next := l.Run.Steps.Where(l.done.With).Like(failed.Last()).After(failed.Last()).Before(stop)
	if slices.ContainsFunc(next, func(s *trace.Step) bool { return !s.Concerns(l.Record) }) {
		return nil
	}
	return stop
}

func stopsTryingAtSIGTERM(c *failure) *evidence {
	l, failed := lossAfterErrors(c)
	if l == nil || l.interrupted(failed) == nil {
		return nil
	}
	return shownBy(trace.Steps{l.done, l.interrupted(failed), failed.Last()},
		"%s has failed. After SIGTERM, the program stops trying, and still %s.", failed.Last().Name(), l.isDone())
}

// waitedForNextTry says that at SIGTERM, the program had repeated the write, and had not begun the next record of its partition,
// although it had got that.
var waitedForNextTry = ofLoss(func(l *loss) bool {
	failed := l.errors()
	stop, last := l.interrupted(failed), failed.Last()
	if stop == nil || last.Ended() > stop.Seq || len(failed.Like(last)) < 2 {
		return false
	}
	return slices.ContainsFunc(l.last[0].Records, func(one *trace.Record) bool {
		return l.SharesPartition(one) && one.Offset > l.Offset && !slices.ContainsFunc(one.Steps.Before(stop), (*trace.Step).Works)
	})
})

func commitsAtShutdown(c *failure) *evidence {
	l := c.loss
	if l == nil {
		return nil
	}
	stop, when := l.ends(model.Stop), "After SIGTERM"
	exitsByItself := stop == nil && l.ends(model.Exit) != nil
	if exitsByItself && len(l.errors()) == 0 && !l.early() {
		stop, when = l.Run.Steps.Where(l.done.With).After(l.last[0]).Where((*trace.Step).Failed).First(), "When an error stops the program"
	}
	if stop == nil || stop.Seq > l.done.Seq {
		return nil
	}
	return shownBy(trace.Steps{l.done, stop, l.write}, "%s, %s, and the process ends without %s.", when, l.isDone(), l.write.Name())
}

// commitsPastWaitingRecord finds a last commit past a record whose Produce is still in the client. If it follows the writes of later
// records, no flush helps: that write has failed, or a kill at that moment would have lost it as well.
func commitsPastWaitingRecord(c *failure) *evidence {
	if commitsAtShutdown(c) == nil || lacksProduce(c) == nil {
		return nil
	}
	l := c.loss
	return shownBy(trace.Steps{l.done, l.lastTry()}, "The offset is committed while %s for this record still waits.", l.write.Name())
}

var mayBeResolvedByKafkaJS = allOf(writeNeverTried, ofLoss(func(l *loss) bool { return l.Run.History.ClientOf(l.done.Proc) == model.KafkaJS }))
