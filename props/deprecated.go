package props

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Drains requires that the group has committed past the last record of each partition at the end. Control records
// and aborted records do not count. It concludes nothing about partitions and offsets that could not be read.
// A commit that arrives after the client gave up on it does not undo a later one: no program can prevent that.
//
// Deprecated: Use [Stuck], with a World.Drained that waits for the commits.
func Drains(topic, group string) Property {
	return Property{
		Name: "drains/" + topic,
		Says: "In the end " + group + " has committed past the last record of every partition of " +
			topic + ".",
		Topics: []string{topic},
		Groups: []string{group},
		Check: func(h *model.History) []Broken {
			var f Findings
			audit := model.Audit(h)
			if audit.GroupUnread(group) {
				return nil
			}
			for _, log := range audit.Topic(topic) {
				last := int64(-1)
				for _, r := range log.Records {
					if r.Kind == model.Data && r.Offset >= log.Start {
						last = r.Offset
					}
				}
				commit := audit.Committed(group, topic, log.Partition)
				if last >= 0 && commit.Offset <= last && !setBack(h, commit, last) {
					f.Add(fmt.Sprintf("the last record of %s/%d is at %d, and %s has %s", topic, log.Partition, last, group, committed(commit)), log.Seq, commit.Seq)
				}
			}
			return f
		},
	}.withExamples("TOPIC", topic, "GROUP", group)
}

// setBack reports whether the group had committed past last, and has the offset end only because of a late request.
func setBack(h *model.History, end model.GroupOffset, last int64) bool {
	passed, late := false, false
	for _, c := range commitsOf(h, end.Group) {
		if c.Topic == end.Topic && c.Partition == end.Partition {
			passed, late = c.Offset > last || passed && c.Request.Late(), c.Request.Late() && c.Offset == end.Offset
		}
	}
	return passed && late
}

// AllAnswered requires that each request of an application gets the answer [model.Done] in the end.
//
// Deprecated: Every world requires this: a run with an unanswered request does not drain.
func AllAnswered() Property {
	return Property{
		Name: "all-answered/asks",
		Says: "Every id that an application asked for got a done answer in the end.",
		Check: func(h *model.History) []Broken {
			var f Findings
			done := make(map[string]bool)
			for n := range model.Notes(h, "answer") {
				if n.Event.Outcome == model.Done {
					done[n.Record.ID] = true
				}
			}
			for n := range model.Notes(h, "ask") {
				if !done[n.Record.ID] {
					done[n.Record.ID] = true // once is enough
					f.Add(fmt.Sprintf("id %s was asked for and never answered done", n.Record.ID),
						n.Event.Seq)
				}
			}
			return f
		},
	}.withExamples()
}

// AckedOffsetsUnique requires that no two sends are acknowledged with the same partition and offset. One send may be
// acknowledged twice.
//
// Deprecated: Use [AckedIsStored].
func AckedOffsetsUnique(topic string) Property {
	return Property{
		Name:   "acked-offsets-unique/" + topic,
		Says:   "No two sends to " + topic + " are acked with the same partition and offset.",
		Topics: []string{topic},
		Check: func(h *model.History) []Broken {
			var f Findings
			type sender struct {
				model.Incarnation
				id string
			}
			of := func(n model.Entry) sender { return sender{n.Event.Incarnation(), n.Record.ID} }
			unacked := make(map[sender]int)
			for n := range model.Notes(h, "send") {
				if n.Topic == topic {
					unacked[of(n)]++
				}
			}
			first := make(map[string]model.Entry)
			for n := range model.Notes(h, "ack") {
				if n.Topic != topic || n.Event.Outcome != model.Done || n.Record.Offset < 0 {
					continue
				}
				unacked[of(n)]--
				at := place(topic, n.Partition, n.Record.Offset)
				if other, taken := first[at]; !taken {
					first[at] = n
				} else if of(other) != of(n) || unacked[of(n)] >= 0 {
					f.Add(fmt.Sprintf("%s was acked for id %s and again for id %s", at, other.Record.ID, n.Record.ID),
						other.Event.Seq, n.Event.Seq)
				}
			}
			return f
		},
	}.withExamples("TOPIC", topic)
}

// OneOwner requires that only the process which last got the producer ID of a transactional ID commits its
// transactions. It does not judge aborts.
//
// Deprecated: Use [FencedStops] and [ExactlyOnce].
func OneOwner() Property {
	return Property{
		Name: "one-owner/transactional-ids",
		Says: "Only the life that was last given the producer id of a transactional id " +
			"commits its transactions.",
		Check: func(h *model.History) []Broken {
			var f Findings
			owners := make(map[string]*model.Event) // the answers that made them
			for _, s := range model.Applied(model.Requests(h, "InitProducerID", "EndTxn")) {
				e := s.Response
				owner := owners[e.TxnID]
				switch {
				case e.TxnID == "":
				case e.Op == "InitProducerID":
					owners[e.TxnID] = e
				case owner == nil || e.Note != "commit":
				case owner.Incarnation() != e.Incarnation() || owner.Producer != e.Producer || e.Epoch < owner.Epoch:
					f.Add(fmt.Sprintf("%s life %d committed a transaction of %s as producer %d epoch %d "+
						"after %s life %d had been given producer %d epoch %d", e.Proc, e.Life, e.TxnID,
						e.Producer, e.Epoch, owner.Proc, owner.Life, owner.Producer, owner.Epoch),
						owner.Seq, s.Request.Seq, e.Seq)
				}
			}
			return f
		},
	}.withExamples()
}

// SeenOnce requires that processes whose name begins with proc see no two committed records of output that were made
// from the same input. It does not check whether they see all records.
//
// Deprecated: Use [ExactlyOnce] and [NoAbortedVisible].
func SeenOnce(output, proc string) Property {
	return Property{
		Name: "seen-once/" + output,
		Says: "Each record from which " + output + " was made is seen by " + proc +
			" at one committed offset at most.",
		Topics: []string{output},
		Check: func(h *model.History) []Broken {
			var f Findings
			audit := model.Audit(h)
			first := make(map[model.Position]model.Entry)
			for n := range model.Notes(h, "seen") {
				from := n.Record.From
				if n.Topic != output || !strings.HasPrefix(n.Event.Proc, proc) || from == (model.Position{}) {
					continue
				}
				if log := audit.Log(output, n.Partition); log != nil {
					if r := log.At(n.Record.Offset); r != nil && (r.Kind != model.Data || log.IsOpen(r)) {
						continue
					}
				}
				was, ok := first[from]
				switch {
				case !ok:
					first[from] = n
				case was.Partition != n.Partition || was.Record.Offset != n.Record.Offset:
					f.Add(fmt.Sprintf("%s (id %s) was seen at %s by %s and at %s by %s",
						place(from.Topic, from.Partition, from.Offset), n.Record.ID,
						place(output, was.Partition, was.Record.Offset), was.Event.Proc,
						place(output, n.Partition, n.Record.Offset), n.Event.Proc),
						was.Event.Seq, n.Event.Seq)
				}
			}
			return f
		},
	}.withExamples("OUTPUT", output, "READER", proc+"/0")
}

// SometimesPaused requires that a process is paused.
//
// Deprecated: Write a [Sometimes] of your own.
func SometimesPaused() Sometimes {
	return someEvent("paused/any", "A process was paused.", func(_ *model.History, e *model.Event) bool { return e.Kind == model.Pause })
}

// SometimesLostReply requires that the response to a request that took effect is lost.
//
// Deprecated: Write a [Sometimes] of your own.
func SometimesLostReply() Sometimes {
	return someEvent("lost-reply/any", "The answer to something that was done got lost.", func(_ *model.History, e *model.Event) bool {
		answer := e.Kind == model.Reply || e.Kind == model.Return
		return answer && e.Outcome == model.Unknown && e.Err == "" &&
			!slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Err != "" })
	})
}

// SometimesServerCrash requires that the fault "database" strikes.
//
// Deprecated: Write a [Sometimes] of your own.
func SometimesServerCrash() Sometimes {
	return someEvent("server-crash/database", "The database's server crashed and recovered.", func(_ *model.History, e *model.Event) bool {
		return e.Kind == model.Fault && strings.HasPrefix(e.Note, "database ")
	})
}

// SometimesStaleGeneration requires that a broker refuses a commit because of its generation or member.
//
// Deprecated: Write a [Sometimes] of your own.
func SometimesStaleGeneration() Sometimes {
	return someEvent("stale-generation/any", "A commit of a member that the group had gone on without was refused.", func(h *model.History, e *model.Event) bool {
		commit := e.Op == "TxnOffsetCommit" || e.Op == "OffsetCommit"
		return e.Kind == model.Reply && commit && !madeUp(h, e) &&
			anyError(e, "ILLEGAL_GENERATION", "STALE_MEMBER_EPOCH", "UNKNOWN_MEMBER_ID",
				"FENCED_MEMBER_EPOCH") != ""
	})
}

// SometimesRebalanceInTransaction requires that a member of the group is rebalanced while it has a transaction open.
//
// Deprecated: Write a [Sometimes] of your own.
func SometimesRebalanceInTransaction(group string) Sometimes {
	return Sometimes{
		Name: "rebalance-in-transaction/" + group,
		Says: "A member of " + group + " was rebalanced while it had a transaction open.",
		Seen: func(h *model.History) bool {
			open := make(opened)
			return anyEvent(h, func(e *model.Event) bool {
				open.take(e)
				return e.Group == group && e.Err == "" && len(open[e.Incarnation()]) > 0 &&
					(e.Op == "JoinGroup" ||
						e.Op == "ConsumerGroupHeartbeat" && e.Note == "assignment")
			})
		},
	}
}
