package cause

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show programs that do not finish.

// StuckFirst returns the witnesses of a failure with that partition first in which the program is stuck, because its story is
// about a record there. The other partitions may only wait for it.
func StuckFirst(h *model.History, all []props.Broken) []props.Broken {
	if len(all) < 2 || all[0].Kind() != props.KindStuck {
		return all
	}
	c := trace.Open(h, all[0])
	for i := 0; c != nil && i < len(all); i++ {
		if c.SetBroken(all[i]); c.NamesPartitionOf(c.Record) {
			return slices.Concat(all[i:i+1], all[:i], all[i+1:])
		}
	}
	return all
}

// often is how many times a record must fail to show that it always does.
const often = 3

// ofData are the errors with which servers refuse the data itself. In PostgreSQL, these are the class 22, and the
// constraints NOT NULL and CHECK. The second line is for MySQL and MongoDB.
var ofData = []string{
	"22", "23502", "23514", "400 ", "413 ", "422 ", "MESSAGE_TOO_LARGE", "INVALID_RECORD", "RECORD_LIST_TOO_LARGE",
	"1048 ", "1264 ", "1292 ", "1366 ", "1406 ", "3140 ", "3819 ", "4025 ", "121 ",
}

func passesWithoutFaults(c *failure) *evidence { return holdsIf(c.Same && c.Usual.Done() != nil) }

func dataRefusedEachTime(c *failure) *evidence {
	refused := c.Unresolved().Where(func(s *trace.Step) bool { return s.Outcome != model.NotDone && hasCode(s, ofData...) })
	if len(refused) < often {
		return nil
	}
	return shownBy(refused[:1], "The server refuses the data of %s each time, and the records behind it wait.", refused[0].Name())
}

func neverGivenUp(c *failure) *evidence {
	refused := c.Steps.In(trace.Write).Where((*trace.Step).Failed)
	if len(refused) == 0 {
		return nil
	}
	return shownBy(refused[:1], "The server refuses the data of %s each time, and the program never gives the record up.", refused[0].Name())
}

func exitsAtRecordEachTime(c *failure) *evidence {
	var exits trace.Steps
	for _, delivery := range c.Steps.In(trace.Delivery) {
		exits = append(exits, c.Upsets(delivery).Where(func(s *trace.Step) bool { return s.Kind == model.Exit && s.Err != "" })...)
	}
	exits = slices.Compact(exits)
	othersPass := !c.Run.Faulty && c.Usual.Done() != nil
	standsOut := c.Class != "" || othersPass
	requestFails := len(c.Unresolved()) > 0 || len(c.Steps.In(trace.Commit)) >= often
	if len(exits) < often || requestFails || !standsOut {
		return nil
	}
	return shownBy(exits[:1], "The program exits each time that it gets this record, and the records behind it wait.")
}

// silence is how long a consumer must have done nothing.
const silence = 15 * time.Second

func stops(c *failure) *evidence {
	idle := findIdleConsumer(c)
	if idle == nil {
		return nil
	}
	absence := c.Run.Unfinished.At - idle.lastAsMember.At
	if absence < silence+unrecordedHeartbeats(c.Run, idle.lastAsMember) {
		return nil
	}
	return shownBy(idle.steps, "The process lives, but its consumer has not been in its group for the last %v.", absence.Round(time.Second))
}

// leavesAtEnd finds a client that leaves by itself after max.poll.interval.ms. With the default of 5 minutes, the run ends at about
// the same time.
func leavesAtEnd(c *failure) *evidence {
	idle := findIdleConsumer(c)
	if idle == nil || idle.leaves == nil || idle.leaves.Seq < idle.lastAsMember.Seq {
		return nil
	}
	return shownBy(idle.steps, "The process lives, but its consumer has done nothing for %v, and has left its group.",
		(c.Run.Unfinished.At - idle.lastWork.At).Round(time.Second))
}

// idleConsumer is a process that lives at the end of a run, and has done no work for longer than a record takes.
type idleConsumer struct {
	lastAsMember     *model.Event // its last heartbeat or JoinGroup
	lastWork, leaves *trace.Step  // leaves may be nil
	steps            trace.Steps  // that show it
}

// findIdleConsumer returns nil if the consumer of the record is not idle.
func findIdleConsumer(c *failure) *idleConsumer {
	last, end := c.Steps.Last(), c.Run.Unfinished
	if end == nil || c.Topic == model.HTTPRequests {
		return nil
	}
	if last == nil { // the consumer has stopped before this record came
		last = c.Run.Steps.Where(func(s *trace.Step) bool { return len(s.Records) > 0 || s.Leaves() }).Last()
	}
	if last == nil || last.Works() && last.Response == nil { // it may wait for that response
		return nil
	}
	own := c.Run.Steps.Where(func(s *trace.Step) bool { return s.With(last) && s.Seq < end.Seq })
	if slices.ContainsFunc(own, func(s *trace.Step) bool { return s.Kind == model.Exit || s.Kind == model.Crash }) {
		return nil
	}
	member := c.Run.LastEvent(func(e *model.Event) bool {
		return e.Incarnation() == last.Incarnation() && e.Kind == model.Request && e.Seq < end.Seq &&
			(strings.HasSuffix(e.Op, "Heartbeat") || e.Op == "JoinGroup")
	})
	work := cmp.Or(own.Where(func(s *trace.Step) bool { return s.Role != trace.Delivery && len(s.Records) > 0 }).Last(), last)
	failed := own.Where(func(s *trace.Step) bool { return s.Refusal() != "" && !s.Leaves() || s.Failed() }).Last()
	failed = cmp.Or(c.Unresolved().Where(last.With).Last(), failed)
	if member == nil || end.At-work.At < max(silence, longestWork(c.Run)) { // it may be at work
		return nil
	}
	leaves := own.Where((*trace.Step).Leaves).Last()
	return &idleConsumer{lastAsMember: member, lastWork: work, leaves: leaves, steps: trace.Steps{failed, leaves, last}}
}

// longestWork returns the longest time that a process has taken from a delivery to the first write for it, without a fault.
func longestWork(r *trace.Run) (longest time.Duration) {
	for _, one := range r.Records {
		write := one.Steps.In(trace.Write).First()
		if write == nil {
			continue
		}
		got := one.Steps.In(trace.Delivery).Where(write.With).Before(write).Last()
		if got != nil && !slices.ContainsFunc(r.Steps.After(got).Before(write), func(s *trace.Step) bool { return s.Role == trace.Upset || s.Works() }) {
			longest = max(longest, write.At-got.At)
		}
	}
	return longest
}

// waitsForResponseForEver finds a call on a connection that hangs, if its process lives on and never tries again.
func waitsForResponseForEver(c *failure) *evidence {
	call, end := c.Steps.Where((*trace.Step).Works).Last(), c.Run.Unfinished
	if call == nil || end == nil || call.Kind != model.Call {
		return nil
	}
	own := c.Run.Steps.Where(call.With).Where(func(s *trace.Step) bool { return s.Seq < end.Seq })
	hasEnded := slices.ContainsFunc(own, func(s *trace.Step) bool { return s.Kind == model.Exit || s.Kind == model.Crash })
	isUnanswered := call.Ended() > end.Seq && slices.ContainsFunc(own, (*trace.Step).Hangs)
	// A program that has met a timeout logs that, or closes its consumer.
	reacts := c.Run.LastEvent(func(e *model.Event) bool {
		isSoonAfter := e.Seq > call.Seq && e.At-call.At < 2*time.Minute
		return isSoonAfter && e.Incarnation() == call.Incarnation() && (e.Op == model.Print || e.Op == "LeaveGroup")
	}) != nil
	if hasEnded || !isUnanswered || reacts {
		return nil
	}
	return shownBy(trace.Steps{call}, "%s gets no response. %v later, the program has neither tried again nor ended.",
		call.Name(), (end.At - call.At).Round(time.Second))
}

// stopsAtRebalance says that a consumer of sarama has met a rebalance, and no error of its work.
func stopsAtRebalance(c *failure) *evidence {
	last := c.Run.LastEvent(func(e *model.Event) bool { return e.Kind == model.Reply && e.Op == "Heartbeat" && e.Err != "" })
	isOfSarama := last != nil && c.Run.History.ClientOf(last.Proc) == model.Sarama
	return holdsIf(isOfSarama && !slices.ContainsFunc(c.Run.Steps, (*trace.Step).Failed))
}
