package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show known bugs of clients, which a correct program cannot see.

var curesForOffsetsNeverSent = choices{
	{always, "After a broken connection, librdkafka 2.16 can wait for a coordinator that it has dropped: " +
		"github.com/confluentinc/librdkafka/issues/5511. Set metadata.recovery.strategy=none in the producer."},
}

// offsetsNeverSent finds a process with librdkafka that has added its group to a transaction, and then
// sends neither the offsets nor the end of that transaction, although it lives on.
func offsetsNeverSent(c *failure) *evidence {
	added := c.Run.LastEvent(func(e *model.Event) bool {
		return e.Kind == model.Reply && e.Op == "AddOffsetsToTxn" && e.Outcome == model.Done
	})
	end := c.Run.Unfinished
	if added == nil || end == nil || end.At-added.At < silence {
		return nil
	}
	if !usesLibrdkafka(c, added.Proc) {
		return nil
	}
	if sendsOrEndsAfter(c, added, model.TxnOffsetCommit, "EndTxn") {
		return nil
	}
	last := c.Steps.Where(func(s *trace.Step) bool { return s.Incarnation() == added.Incarnation() && s.Works() }).Last()
	return shownBy(trace.Steps{last}, "AddOffsetsToTxn succeeds, but the client never sends the offsets: send_offsets_to_transaction hangs.")
}

var curesForOffsetsNeverFetched = choices{
	{always, "If the coordinator moves just then, librdkafka 2.16 does not ask for the offsets again: " +
		"github.com/confluentinc/librdkafka/issues/5586. Only a restart or a rebalance helps, so let a health check watch the lag."},
}

// offsetsNeverFetched finds a process with librdkafka that has asked the wrong broker for its offsets, and does not ask again,
// although it lives on.
func offsetsNeverFetched(c *failure) *evidence {
	end := c.Run.Unfinished
	refused := c.Run.LastEvent(func(e *model.Event) bool {
		return e.Kind == model.Reply && e.Op == "OffsetFetch" && e.Err == "NOT_COORDINATOR"
	})
	if refused == nil || end == nil || end.At-refused.At < silence || !usesLibrdkafka(c, refused.Proc) {
		return nil
	}
	if sendsOrEndsAfter(c, refused, "OffsetFetch") {
		return nil
	}
	return shownBy(trace.Steps{c.Missing().First()}, "OffsetFetch fails with NOT_COORDINATOR, and the client never sends it again.")
}

// usesLibrdkafka looks in all runs. The history of a later round lacks the start of a process, at which a client names itself.
func usesLibrdkafka(c *failure, proc string) bool {
	return slices.ContainsFunc(c.runs(), func(run *trace.Run) bool { return run.History.ClientOf(proc) == model.Librdkafka })
}

// sendsOrEndsAfter reports whether the process of an event later sends one of these requests or ends, before the test gives up.
func sendsOrEndsAfter(c *failure, event *model.Event, ops ...string) bool {
	return c.Run.LastEvent(func(e *model.Event) bool {
		goesOn := slices.Contains(ops, e.Op) || e.Kind == model.Crash || e.Kind == model.Exit
		return goesOn && e.Incarnation() == event.Incarnation() && event.Seq < e.Seq && e.Seq < c.Run.Unfinished.Seq
	}) != nil
}
