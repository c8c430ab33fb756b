package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

func skipsCommit(c *failure) *evidence {
	again, end := c.Steps.In(trace.Delivery).Last(), c.Run.Unfinished
	if end == nil || again == nil || !allWritten(c) {
		return nil
	}
	since := c.Steps.Where(again.With).After(again)
	if slices.ContainsFunc(since, func(s *trace.Step) bool { return s.Effective() || s.Failed() && !known(s) || s.Role == trace.Commit }) ||
		len(c.Upsets(again)) > 0 || len(since.Where(known)) >= often {
		return nil
	}
	// A client also fetches for a program that has stopped. So the program must have looked the record up, or logged it.
	logged := c.Run.LastEvent(func(e *model.Event) bool {
		return e.Op == model.Print && e.Seq > again.Seq && e.Incarnation() == again.Incarnation() && trace.Mention(e.Note, c.OwnID()) >= 0
	})
	finds := since.Where(func(s *trace.Step) bool { return s.Role == trace.Read || s.Role == trace.Write }).Last()
	if finds == nil && logged == nil {
		return nil
	}
	return shownBy(trace.Steps{finds, again}, "The record is written, comes again, and is skipped without a commit. Nothing is lost, "+
		"but the group has a lag until a new record of that partition is committed.")
}

// allWritten reports whether the record has all its writes, and each later one of its partition has some.
func allWritten(c *failure) bool {
	return len(c.Steps.Where((*trace.Step).Effective)) >= len(c.Usual.Steps.Where((*trace.Step).Effective)) &&
		!slices.ContainsFunc(c.Run.Records, func(one *trace.Record) bool {
			return c.SharesPartition(one) && one.Offset >= c.Offset && !slices.ContainsFunc(one.Steps, (*trace.Step).Effective)
		})
}
