package cause

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
)

// On the wire, a program that commits and then waits for its Produce looks like one that leaves the Produce to a buffer and then
// commits. One more run tells them apart: if a response is late, only the second one goes on to commit new records.

// ResponseDelay is longer than the 5 s between automatic commits, and shorter than the 10 s after which some producers give up.
const ResponseDelay = 9 * time.Second

// ProduceToDelay returns whose Produce of which kind needs a late response to tell the two causes of a failure apart, or two empty strings.
func ProduceToDelay(h *model.History, broken props.Broken, baseline []*model.History) (proc, kind string) {
	c := trace.Open(h, broken, baseline...)
	if c == nil {
		return "", ""
	}
	f, write := Find(c), c.Missing().First()
	mayNotWait := f != nil && f.Or != "" && slices.Contains([]string{f.Name, f.Or}, NoWait)
	if !mayNotWait || write == nil || write.Op != "Produce" {
		return "", ""
	}
	if kind = "Produce " + write.Part.Topic; c.Run.Hop.Streams != nil { // the handlers of other topics may wait in another way
		kind += situation.ForTopic + c.Topic
	}
	return write.Proc, kind
}

// lateResponse is the missing write of a loss in such a run.
type lateResponse struct {
	run     *trace.Run
	produce *trace.Step
	// newRecords came to its partition after it was sent, and early enough for a commit before its response.
	newRecords []*trace.Record
}

// lateResponseOf returns nil if no experiment has one with new records.
func lateResponseOf(c *failure) *lateResponse {
	if c.loss == nil {
		return nil
	}
	for _, run := range c.Experiments {
		produce := run.Steps.Like(c.loss.write).Where(func(s *trace.Step) bool {
			isForSameTopic := len(s.Records) > 0 && s.Records[0].Topic == c.Topic
			return isForSameTopic && !s.Failed() && s.Response != nil && s.Response.At-s.At >= ResponseDelay
		}).First()
		if produce == nil {
			continue
		}
		late := &lateResponse{run: run, produce: produce}
		deadline := produce.Response.At - longestTimeToCommit(c.Calm) - time.Second
		for _, one := range run.Records {
			isNew := produce.At < run.AppendedAt(one) && run.AppendedAt(one) < deadline
			if isNew && one.SharesPartition(produce.Records[0]) {
				late.newRecords = append(late.newRecords, one)
			}
		}
		if late.newRecords != nil {
			return late
		}
	}
	return nil
}

func longestTimeToCommit(runs []*trace.Run) (longest time.Duration) {
	for _, run := range runs {
		for _, one := range run.Records {
			if delivery, done := one.Steps.In(trace.Delivery).Last(), one.Done(); delivery != nil && done != nil {
				longest = max(longest, done.At-delivery.At)
			}
		}
	}
	return longest
}

func (l *lateResponse) commitsNewRecord() bool {
	return slices.ContainsFunc(l.newRecords, func(one *trace.Record) bool {
		return one.Done() != nil && one.Done().Seq < l.produce.Ended()
	})
}

// writesNewRecord is for a client that holds back its next Produce until the response, while the program goes on to its other sinks.
func (l *lateResponse) writesNewRecord() bool {
	return slices.ContainsFunc(l.newRecords, func(one *trace.Record) bool {
		write := one.Steps.In(trace.Write).Where(l.produce.With).First()
		return write != nil && write.Seq < l.produce.Ended()
	})
}

func waitsForLateResponse(c *failure) *evidence {
	late := lateResponseOf(c)
	return holdsIf(late != nil && !late.commitsNewRecord())
}

// goesOnWithoutResponse also needs several records under way. Otherwise a reader may commit, while a worker waits for each response.
func goesOnWithoutResponse(c *failure) *evidence {
	late := lateResponseOf(c)
	if late == nil || !late.commitsNewRecord() || !sendsSeveralIn(late.run, late.produce) && !late.writesNewRecord() {
		return nil
	}
	if stackShowsWait := c.loss.waiter() != "" && !c.Run.History.RealTime(); stackShowsWait {
		return nil
	}
	return shownBy(nil, "In another run, the program commits further records while a response is %v late.", ResponseDelay)
}
