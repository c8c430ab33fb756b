package cause

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
	"github.com/hopcheck/hopcheck/sim/schedule"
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
	if !usesClient(c, added.Proc, model.Librdkafka) {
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
	if refused == nil || end == nil || end.At-refused.At < silence || !usesClient(c, refused.Proc, model.Librdkafka) {
		return nil
	}
	if sendsOrEndsAfter(c, refused, "OffsetFetch") {
		return nil
	}
	return shownBy(trace.Steps{c.Missing().First()}, "OffsetFetch fails with NOT_COORDINATOR, and the client never sends it again.")
}

var curesForProducerThatGivesUp = choices{
	{always, "After a final error, an idempotent producer of kafka-python 3.0 fails each later send. Exit the process or create a " +
		"new producer after such an error, or set enable_idempotence=False."},
}

// producerGivesUp finds an idempotent producer of kafka-python that sends nothing more after one record was refused, although its
// process lives on.
func producerGivesUp(c *failure) *evidence {
	refused := c.Run.LastEvent(func(e *model.Event) bool { return e.Kind == model.Reply && e.Op == "Produce" })
	if refused == nil || c.Run.Unfinished == nil || refused.Producer == 0 || refused.TxnID != "" {
		return nil
	}
	isFinal := func(p model.Part) bool { return slices.Contains(schedule.Finals(schedule.PointOf(refused)), p.Err) }
	if !slices.ContainsFunc(refused.Parts, isFinal) || !usesClient(c, refused.Proc, model.KafkaPython) {
		return nil
	}
	if sendsOrEndsAfter(c, refused, "Produce", "InitProducerID") {
		return nil
	}
	last := c.Steps.Where(func(s *trace.Step) bool { return s.Op == "Produce" }).Last()
	return shownBy(trace.Steps{last}, "The broker refuses one record, and the producer never sends another.")
}

var curesForRetryThatSkips = choices{
	{always, "If a leader moves, the retry of KafkaJS 2.2.4 can leave out a part of a batch, and send still succeeds. " +
		"Call send once for each message, or create the producer with retry: { retries: 0 } and repeat the whole send yourself."},
}

// retrySkips finds a send of KafkaJS that one broker has accepted and another has not, and that ends after a pause for a retry.
// A program that ignores an error goes on at once, or after all retries.
func retrySkips(c *failure) *evidence {
	const shortestPause, allRetries = 200 * time.Millisecond, 5 * time.Second
	l, failed := lossAfterErrors(c)
	if l == nil || failed.Last().Op != "Produce" || !usesClient(c, l.done.Proc, model.KafkaJS) {
		return nil
	}
	if l.done.At-failed.Last().At < shortestPause || l.done.At-failed.First().At > allRetries {
		return nil
	}
	isOtherPart := func(s *trace.Step) bool { return s.Op == "Produce" && s.Effective() && s.With(l.done) }
	if !slices.ContainsFunc(c.Run.Steps.After(l.last[0]).Before(l.done), isOtherPart) {
		return nil
	}
	return shownBy(trace.Steps{failed.Last(), l.done}, "%s fails for one partition. The client does not send that part again, and %s.",
		failed.Last().Name(), l.isDone())
}

// usesClient looks in all runs. The history of a later round lacks the start of a process, at which a client names itself.
func usesClient(c *failure, proc, client string) bool {
	return slices.ContainsFunc(c.runs(), func(run *trace.Run) bool { return run.History.ClientOf(proc) == client })
}

// sendsOrEndsAfter reports whether the process of an event later sends one of these requests or ends, before the test gives up.
func sendsOrEndsAfter(c *failure, event *model.Event, ops ...string) bool {
	return c.Run.LastEvent(func(e *model.Event) bool {
		goesOn := slices.Contains(ops, e.Op) || e.Kind == model.Crash || e.Kind == model.Exit
		return goesOn && e.Incarnation() == event.Incarnation() && event.Seq < e.Seq && e.Seq < c.Run.Unfinished.Seq
	}) != nil
}
