package cause

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// Some clients retry before they return an error: sarama and go-redis make 4 tries in less than a second. A program without any
// retry then looks like one that gives up. One more run tells them apart: a client does not retry a non-retriable error.

// OpToRefuse returns the operation that needs a non-retriable error to tell who has retried it, or "".
func OpToRefuse(h *model.History, broken props.Broken, baseline []*model.History) string {
	c := trace.Open(h, broken, baseline...)
	if c == nil {
		return ""
	}
	if tries := quickTries(newFailure(c)); tries != nil {
		return tries[0].Op
	}
	return ""
}

// quickTries returns the failed tries of a lost write, if a client of Kafka or Redis may have made them all in one call.
func quickTries(c *failure) trace.Steps {
	l, failed := lossAfterErrors(c)
	if l == nil || l.relayed {
		return nil
	}
	last := failed.Last()
	clientRetries := (last.Op == "Produce" || last.Server() == model.Redis) && !lasts(last)
	tries := failed.Like(last)
	if !clientRetries || len(tries) < 2 || last.At-tries[0].At >= time.Second {
		return nil
	}
	return tries
}

// onlyClientRetries finds an experiment in which the same write fails once, and its record is lost without another try.
func onlyClientRetries(c *failure) *evidence {
	tries := quickTries(c)
	if tries == nil {
		return nil
	}
	for _, run := range c.Experiments {
		lostAfterOneTry := func(one *trace.Record) bool {
			own := one.Steps.Like(tries[0])
			return len(own) == 1 && own[0].Failed() && fateOf(run, one).Lost
		}
		if slices.ContainsFunc(run.Records, lostAfterOneTry) {
			return shownBy(nil, "Its %d tries may be the client's own: in another run, the program does not retry a non-retriable error.",
				len(tries))
		}
	}
	return nil
}
