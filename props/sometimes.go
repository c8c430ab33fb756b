package props

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// SometimesRecords requires a record in the topic. Package sim adds it for each topic that a property judges.
func SometimesRecords(topic string) Sometimes {
	return Sometimes{
		Name: "records/" + topic,
		Says: "Topic " + topic + " has a record.",
		Seen: func(h *model.History) bool {
			for range model.Inputs(h, topic) {
				return true
			}
			return false
		},
	}
}

// SometimesCommits requires a committed offset of the group, which must be in World.Groups. Package sim adds it
// for each group that a property judges.
func SometimesCommits(group string) Sometimes {
	return someEvent("commits/"+group, "Group "+group+", which World.Groups names, has committed an offset.", func(_ *model.History, e *model.Event) bool {
		return e.Kind == model.Observe && e.Op == "commit" && e.Group == group && e.Parts[0].Offset >= 0
	})
}

// SometimesResend requires two records with the same ID in the topic.
func SometimesResend(topic string) Sometimes {
	return Sometimes{
		Name: "resend/" + topic,
		Says: "An id has two copies in the log of " + topic + ".",
		Seen: func(h *model.History) bool {
			ids := list.Without(idsIn(h, topic, model.Data), []string{""})
			return len(list.Set(ids)) < len(ids)
		},
	}
}

// SometimesRebalance requires a rebalance: a member of the group gets a later generation, or member epoch, than
// the first one.
func SometimesRebalance(group string) Sometimes {
	return Sometimes{
		Name: "rebalance/" + group,
		Says: "A member of " + group + " got a later generation than the first.",
		Seen: func(h *model.History) bool {
			first := int32(0)
			return anyEvent(h, func(e *model.Event) bool {
				if e.Kind != model.Reply || e.Group != group || e.Err != "" || e.Generation <= 0 ||
					e.Op != "JoinGroup" && e.Op != "ConsumerGroupHeartbeat" {
					return false
				}
				if first == 0 {
					first = e.Generation
				}
				return e.Generation > first
			})
		},
	}
}

// SometimesReturned requires that a process loses a partition in a rebalance of the group, and gets it back
// without a restart.
func SometimesReturned(group string) Sometimes {
	type place struct {
		model.Incarnation
		topic     string
		partition int32
	}
	return Sometimes{
		Name: "returned/" + group,
		Says: "A member of " + group + " lost a partition, and got it back.",
		Seen: func(h *model.History) bool {
			joined := make(map[model.Incarnation]int64) // last generation or member epoch
			read := make(map[place]int64)               // the generation at the last Fetch
			return anyEvent(h, func(e *model.Event) bool {
				who := e.Incarnation()
				if e.Kind == model.Reply && e.Group == group && e.Err == "" && e.Generation > 0 &&
					(e.Op == "JoinGroup" || e.Op == "ConsumerGroupHeartbeat") {
					joined[who] = int64(e.Generation)
				}
				for _, p := range e.Parts {
					at := place{who, p.Topic, p.Partition}
					switch before, ok := read[at]; {
					case e.Op == "Fetch" && e.Kind == model.Request:
						read[at] = joined[who]
					case e.Op == "OffsetFetch" && e.Kind == model.Reply && e.Group == group && ok && joined[who] > before:
						return true
					}
				}
				return false
			})
		},
	}
}

// SometimesCrash requires that a process is killed.
func SometimesCrash() Sometimes {
	return someEvent("crash/any", "A process was killed.", func(_ *model.History, e *model.Event) bool { return e.Kind == model.Crash })
}

// SometimesRejected requires a record in the dead-letter topic.
func SometimesRejected(dlq string) Sometimes {
	return Sometimes{
		Name: "rejected/" + dlq,
		Says: "A record was appended to " + dlq + ".",
		Seen: func(h *model.History) bool {
			for range model.Appends(h, dlq) {
				return true
			}
			return idsIn(h, dlq, model.Data) != nil
		},
	}
}

// idsIn returns the ID of each record of one kind that a topic has at the end.
func idsIn(h *model.History, topic string, kind model.RecordKind) (ids []string) {
	for _, r := range recordsIn(model.Audit(h), topic) {
		if r.Kind == kind {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// someEvent requires one event that fits.
func someEvent(name, says string, fits func(*model.History, *model.Event) bool) Sometimes {
	return Sometimes{name, says, func(h *model.History) bool { return anyEvent(h, func(e *model.Event) bool { return fits(h, e) }) }}
}

// SometimesAborted requires a record of an aborted transaction in the topic.
func SometimesAborted(topic string) Sometimes {
	return Sometimes{
		Name: "aborted/" + topic,
		Says: "A transaction that wrote to " + topic + " was aborted.",
		Seen: func(h *model.History) bool { return idsIn(h, topic, model.Aborted) != nil },
	}
}

// SometimesFenced requires that a process gets a response which says that it is fenced, such as PRODUCER_FENCED.
// An error that a fault of the schedule returned does not count.
func SometimesFenced() Sometimes {
	return someEvent("fenced/any", "A producer or a member was fenced and got to know.", func(h *model.History, e *model.Event) bool {
		return e.Outcome != model.Unknown && fence(e) != "" && !madeUp(h, e)
	})
}

// madeUp reports whether a fault made the response, so that no broker got the request.
func madeUp(h *model.History, answer *model.Event) bool {
	return answer.Of > 0 && answer.Of < answer.Seq &&
		h.Events()[answer.Of-1].Outcome == model.NotDone
}

// SometimesLostEnd requires that a broker ends a transaction, but the process never gets the response to EndTxn.
func SometimesLostEnd() Sometimes {
	return someEvent("lost-end/any", "The answer to an EndTxn that took effect got lost.", func(_ *model.History, e *model.Event) bool {
		return e.Kind == model.Reply && e.Op == "EndTxn" &&
			e.Outcome == model.Unknown && e.Err == ""
	})
}
