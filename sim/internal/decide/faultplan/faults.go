package faultplan

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/facts/replication"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/internal/servers/tables"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// target is a request in a run.
type target struct {
	*step
	plan *Plan
	*run
}

// faults returns the faults of a recipe, or nil if they are not possible here.
func (t target) faults(r *recipe, long bool) []schedule.Fault {
	all := t.faultsIn(t.plan.text(r, long))
	// The quick form only saves time. Without it, the usual one must do, unless its time is shortened too.
	if all == nil && r.quick != "" && r.lasts == 0 {
		return t.faultsIn(r.faults)
	}
	return all
}

// faultsIn returns the faults of some lines with placeholders, or nil if one of them is not possible here.
func (t target) faultsIn(text string) (all []schedule.Fault) {
	possible := true
	text = os.Expand(text, func(name string) string {
		value, ok := t.fill(name, strings.Contains(text, "$answer"))
		possible = possible && ok
		return value
	})
	if !possible {
		return nil
	}
	for line := range strings.SplitSeq(text, ";") {
		f, err := schedule.ParseFault(line) // it refuses a mode that a request does not have
		if err != nil || !t.plan.Allows(f) || f.Rejects() && t.acceptedBefore() {
			return nil
		}
		all = append(all, f)
	}
	return all
}

// acceptedBefore reports whether the request repeats one that has reached the server. A server does not reject the
// second copy for its content.
func (t target) acceptedBefore() bool {
	return t.path == retry && t.cause.Of > 0 && t.events[t.cause.Of-1].Outcome != model.NotDone
}

// firstWrite reports whether the request writes to a database, and its transaction has not written before. A server does
// not become a replica during a transaction.
func (t target) firstWrite() bool {
	if model.DatabaseOf(t.Op) != model.SQL {
		return model.DatabaseOf(t.Op) != ""
	}
	_, hasWritten := t.transaction()
	return !hasWritten
}

// transaction reports whether an SQL statement is part of a transaction, and whether that has written before.
func (t target) transaction() (isOpen, hasWritten bool) {
	if slices.Contains(t.Counts, tables.Opening) {
		return true, false
	}
	for i := t.Seq - 2; i >= 0; i-- {
		switch e := &t.events[i]; {
		case e.Kind != model.Call || e.Incarnation() != t.Incarnation() || model.DatabaseOf(e.Op) != model.SQL:
		case e.Op == model.SQL+"begin" || slices.Contains(e.Counts, tables.Opening):
			return true, hasWritten || classOf(e) == writes
		case e.Op == model.SQL+"commit":
			return false, false
		case classOf(e) == writes:
			hasWritten = true
		}
	}
	return false, false
}

// takesEffect reports whether the request is for the input, and makes a result visible by itself: the end of a transaction, the commit of a
// table, or a call outside of these. A Kafka client repeats a Produce or an OffsetCommit before the program hears of a timeout.
func (t target) takesEffect() bool {
	switch {
	case !t.isForInput():
		return false
	case t.Kind == model.Request:
		return t.Op == "EndTxn"
	case t.Lake != nil:
		return t.CommitsTable()
	case model.DatabaseOf(t.Op) == model.SQL:
		inTransaction, _ := t.transaction()
		return t.Op == model.SQL+"commit" || !inTransaction
	}
	return t.class == writes
}

// races reports whether the request is about the input, and its program has several replicas or makes several calls at once.
func (t target) races() bool {
	return t.stake >= withInput && (len(t.plan.Replicas(t.Proc)) > 1 ||
		slices.ContainsFunc(t.steps, func(s *step) bool { return s.crowded && s.Proc == t.Proc }))
}

// firstAtServer reports whether the request is of the first kind that its program writes to its server for the input.
func (t target) firstAtServer() bool {
	i := slices.IndexFunc(t.steps, func(s *step) bool {
		return s.class == writes && s.stake >= withInput && program(s.Proc) == program(t.Proc) && serverOf(s.Event) == serverOf(t.Event)
	})
	return i >= 0 && t.steps[i].kind == t.kind
}

// firstOfProgram reports whether the request is the first write or commit of its program after a delivery.
func (t target) firstOfProgram() bool {
	i := slices.IndexFunc(t.steps, func(s *step) bool {
		return s.class != reads && s.cause != nil && s.cause.Delivers() && program(s.Proc) == program(t.Proc)
	})
	return i >= 0 && t.steps[i] == t.step
}

// firstOfAll reports whether the request is of the first kind that any program writes for the input.
func (t target) firstOfAll() bool {
	i := slices.IndexFunc(t.steps, func(s *step) bool { return s.class == writes && s.stake >= withInput })
	return i >= 0 && t.steps[i].kind == t.kind
}

// mayViolateConstraint reports whether the request is an INSERT on the usual path, which no correct program takes for a duplicate if it
// violates a constraint. Drivers have one class of error for all constraints. So its table must have other ones than unique keys, or
// each INSERT of the run must have ON CONFLICT or ON DUPLICATE KEY.
func (t target) mayViolateConstraint() bool {
	if t.Op != model.SQL+"insert" || t.stake < withInput || len(t.strikes) > 0 {
		return false
	}
	isChecked := func(e model.Event) bool { return e.Op == model.RowVersion && e.Sink == t.Sink && tables.IsChecked(&e) }
	return slices.ContainsFunc(t.events, isChecked) || !t.rivals(func(s *step) bool {
		text := strings.ToLower(s.Key)
		return !strings.Contains(text, "on conflict") && !strings.Contains(text, "on duplicate key")
	})
}

// hasCredentials reports whether the request is one for the input to a web service, and says who sends it.
func (t target) hasCredentials() bool {
	return t.stake >= withInput && strings.HasPrefix(t.Setting, model.CredentialsSetting)
}

// mustNotRepeat reports whether the program claims that it repeats no record, and may lose some. It then commits first, so no kill shows a
// copy.
func (t target) mustNotRepeat() bool {
	return t.CommitsOffsetsAtOnce() && slices.Contains(t.plan.namer.delivery.Claims, props.AtMostOnceClaim)
}

// locks reports whether the request is a query that can wait for a lock.
func (t target) locks() bool { return tables.Locks(t.Event) }

// outlasts returns whether a request may have more writes after n that a database has applied for good.
func outlasts(n int) func(target) bool {
	return func(t target) bool { return tables.Outlasts(t.Event, n) }
}

// atMongo reports whether the request goes to MongoDB, which can have an error for a write that it has applied.
func (t target) atMongo() bool { return model.DatabaseOf(t.Op) == model.Mongo }

// hasInternalErrors reports whether a program may tell that error from others. A web service answers 500. MongoDB can accept the
// request and refuse its writes, which drivers report as another kind of error.
func (t target) hasInternalErrors() bool {
	return t.Op == model.HTTP || t.atMongo() && slices.Contains([]string{"insert", "update", "delete", "bulk"}, model.Verb(t.Op))
}

// commitsOverHTTP reports whether the request commits a table in S3 or at a REST catalog. A catalog in SQL gets the faults of its database.
func (t target) commitsOverHTTP() bool { return t.CommitsTable() && model.DatabaseOf(t.Op) == "" }

// commitsWithCondition reports whether such a commit gets the status 409 if another one is under way.
func (t target) commitsWithCondition() bool { return t.commitsOverHTTP() && t.Op != "put" }

// dials reports whether the request can have a connection. A call to a fake has no port that could be closed.
func (t target) dials() bool {
	return t.Op == model.HTTP || t.Op == serve.Sends || model.DatabaseOf(t.Op) != "" || t.Meaning().Sink == model.ObjectStore || t.Lake != nil
}

// fill returns the value of a placeholder, and whether it has one. answer says that an error replaces the response.
func (t target) fill(name string, answer bool) (string, bool) {
	at, p := schedule.PointOf(t.Event), t.plan
	switch name {
	case "me":
		return who(t.Event), true
	case "running": // and not asked to stop yet
		return who(t.Event), t.path != atShutdown
	case "member": // of a group
		return who(t.Event), p.members[t.Proc]
	case "replaceable": // by another member
		return who(t.Event), p.members[t.Proc] && len(p.Replicas(t.Proc)) > 1
	case "restarted": // at its first request
		at := schedule.PointOf(t.firstRequest())
		at.Life++
		return fmt.Sprintf("%s life %d at %s", at.Proc, at.Life, eventAt(at)), true
	case "event":
		return eventAt(t.point()), true
	case "statement", "locking": // of a database
		text := eventAt(t.point())
		if model.DatabaseOf(t.Op) == model.Mongo { // it has no deadlocks
			return text, name == "statement"
		}
		return text, model.DatabaseOf(t.Op) == model.SQL && (name == "statement" || t.Op != model.SQL+"commit")
	case "answer":
		at, ok := t.answer()
		return eventAt(at), ok
	case "cause":
		if p.RealTime && t.cause != nil && t.cause.Delivers() {
			return eventAt(t.delivery()), true
		}
		return where(t.cause)
	case "delivery":
		if t.cause == nil || !t.cause.Delivers() {
			return "", false
		}
		return eventAt(t.delivery()), true
	case "alone":
		return t.alone(), true
	case "heldBack":
		return t.heldBack(), true
	case "meanwhile": // between the cause and the request
		if half := t.lead(); half > 0 {
			return fmt.Sprint("plus ", half), true
		}
		return "", true
	case "commit":
		return t.untilCommit().String(), true
	case "retriable":
		if answer {
			at.Kind = map[model.Kind]model.Kind{model.Request: model.Reply, model.Call: model.Return}[at.Kind]
		} else if t.Acks() != "all" { // min.insync.replicas does not apply
			return "NOT_LEADER_FOR_PARTITION", true
		}
		return schedule.Retriable(at), true
	case "final":
		return schedule.Finals(at)[0], !replication.Reads(t.Op) // a stream can only break
	case "refusal": // a final error, unless that risk is accepted
		final := schedule.Fault{Verb: "error", At: at, Action: schedule.Action{Do: schedule.Answer, Code: schedule.Finals(at)[0]}}
		if p.Allows(final) {
			return t.fill("final", answer)
		}
		return t.fill("retriable", answer)
	case "forbidden": // another final error
		return schedule.Finals(at)[1], true
	case "refusals":
		return t.refusals(schedule.Finals(at)[0]), t.path == retry
	case "repeats":
		code := t.firstError()
		return t.refusals(code), code != "" && code != schedule.Finals(at)[0]
	case "behind":
		return t.behind(), true
	case "rejoin":
		return t.rejoin()
	case "latecomer":
		return t.latecomer(t.At)
	case "newcomer":
		return t.latecomer(t.At - t.lead())
	}
	panic("aim: a recipe has the unknown placeholder " + name)
}

func who(e *model.Event) string { return fmt.Sprintf("%s life %d", e.Proc, e.Life) }

func where(e *model.Event) (string, bool) {
	if e == nil {
		return "", false
	}
	return eventAt(schedule.PointOf(e)), true
}

// next returns the first such event of the same incarnation after another, or nil.
func (t target) next(after *model.Event, such func(*model.Event) bool) *model.Event {
	for i := int(after.Seq); i < len(t.events); i++ {
		if e := &t.events[i]; e.Incarnation() == after.Incarnation() && such(e) {
			return e
		}
	}
	return nil
}

// firstRequest returns the first request or call of the same incarnation.
func (t target) firstRequest() *model.Event {
	i := slices.IndexFunc(t.events, func(e model.Event) bool { return e.Kind.Boundary() && e.Incarnation() == t.Incarnation() })
	return &t.events[i]
}

// lead returns half of the time between the cause and the request.
func (t target) lead() time.Duration { return t.halfWait().Truncate(t.plan.precision()) }

func (s *step) halfWait() time.Duration {
	if s.cause == nil {
		return 0
	}
	return ((s.At - s.cause.At) / 2).Truncate(time.Millisecond)
}

// precision returns by how much the time between two events may differ in the next run. In real time, SIGTERM after 7 ms and after 9 ms
// are the same fault.
func (o Options) precision() time.Duration {
	if o.RealTime {
		return 50 * time.Millisecond
	}
	return time.Millisecond
}

// commitMargin is how long a late request waits beyond the time of the commit.
const commitMargin = 1500 * time.Millisecond

// untilCommit returns a delay that lasts beyond the commit of the request's record, or else beyond the next commit. In real time, a
// timer for commits may have only just started in the next run. So the delay is its whole period.
func (t target) untilCommit() time.Duration {
	commit, from := cmp.Or(t.next(t.Event, t.commitsRecord), t.Event), t.At
	if t.plan.RealTime && commit.At-t.At > byTimer {
		began := false
		for i := range t.events[:t.Seq] {
			if e := &t.events[i]; e.Incarnation() == t.Incarnation() && (classOf(e) == commits || !began && slices.Contains(joins, e.Op)) {
				from, began = max(e.At, t.At-max(usualCommits, t.plan.Timing.Period)), true
			}
		}
	}
	return (commit.At - from + commitMargin).Round(time.Second)
}

// usualCommits is the default of auto.commit.interval.ms.
const usualCommits = 5 * time.Second

// commitsRecord reports whether an event commits the record of the step, or any if that is not known.
func (s *step) commitsRecord(e *model.Event) bool {
	return classOf(e) == commits && (s.record == nil || slices.ContainsFunc(e.Parts, func(p model.Part) bool {
		return p.Topic == s.record.Topic && p.Partition == s.record.Partition && p.Offset > s.record.Offset
	}))
}

// tries is how many retries in a row are refused. Frameworks give up after up to ten.
const tries = 12

// refusals gives an error to the request and to its retries.
func (t target) refusals(code string) string {
	var lines []string
	for at := t.point(); len(lines) < tries; at.Nth++ {
		lines = append(lines, fmt.Sprintf("error %s %s", at, code))
	}
	return strings.Join(lines, ";")
}

// firstError returns the code of the fault that has made a program repeat a call, or "". A Kafka client has a timeout instead
// of a number of tries.
func (t target) firstError() string {
	if t.path != retry || t.Kind != model.Call || t.cause.Of == 0 {
		return ""
	}
	for _, s := range t.strikes {
		if s.Fault.Action.Do == schedule.Answer && s.At == schedule.PointOf(&t.events[t.cause.Of-1]) {
			return s.Fault.Action.Code
		}
	}
	return ""
}

// peer returns the first such request of another replica, or nil.
func (t target) peer(ops ...string) *model.Event {
	replicas := t.plan.Replicas(t.Proc)
	for i := range t.events {
		if e := &t.events[i]; e.Proc != t.Proc && e.Kind.Boundary() && slices.Contains(ops, e.Op) && slices.Contains(replicas, e.Proc) {
			return e
		}
	}
	return nil
}

// behind pauses another replica, so that the group has unread records.
func (t target) behind() string {
	e := t.peer(t.Op)
	if at, ok := where(e); ok && slices.Contains(t.plan.Verbs, "pause") {
		return fmt.Sprintf("pause %s at %s for %v;", who(e), at, t.plan.atMost(50*time.Second))
	}
	return ""
}

func isHeartbeat(e *model.Event) bool { return e.Kind == model.Request && situation.IsHeartbeat(e.Op) }

// rejoin starts a rebalance between the cause and the request. A member learns of one only by a heartbeat, so its
// records are held back until just before the next one.
func (t target) rejoin() (string, bool) {
	if t.cause == nil || t.path != "" {
		return "", false
	}
	beat := t.next(t.cause, isHeartbeat)
	if beat == nil {
		return "", false
	}
	text := fmt.Sprintf("error %s REBALANCE_IN_PROGRESS", schedule.PointOf(beat))
	if beat.Op == "ConsumerGroupHeartbeat" {
		text = fmt.Sprintf("revoke %s at %s", who(beat), eventAt(schedule.PointOf(beat)))
	}
	if t.plan.RealTime && t.class == writes { // a delay can miss its moment there, so only commits get one
		return text, true
	}
	if wait := (beat.At - t.cause.At - t.lead()).Truncate(time.Millisecond); beat.At > t.At && wait > 0 {
		text = fmt.Sprintf("delay %s by %v;", schedule.PointOf(t.cause), wait) + text
	}
	return text, true
}

// latecomer lets another replica join at some time of the run, so that partitions move.
func (t target) latecomer(when time.Duration) (string, bool) {
	join := t.peer(joins...)
	if join == nil || t.path != "" || !t.plan.members[t.Proc] {
		return "", false
	}
	at, _ := where(join)
	return fmt.Sprintf("pause %s at %s for %v", who(join), at, max(time.Second, (when-join.At).Round(time.Second))), true
}

var joins = []string{"JoinGroup", "ConsumerGroupHeartbeat"}
