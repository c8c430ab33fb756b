package faultplan

import (
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// clusterRecipes let a part of Kafka fail, or give the test another shape. No other trial builds on theirs. Requests have other numbers with
// three brokers or other input, so most aim at the first one with a record.
var clusterRecipes = ofCluster([]recipe{
	// A program may check only one result of a batch.
	{column: refused, level: single, of: writes, faults: "reject $me at $event first", fits: target.hasSeveralPartitions, anyInput: true},
	{column: refused, level: single, of: writes, faults: "reject $me at $event last", fits: target.hasSeveralPartitions, anyInput: true},
	// One part of a batch is stored, and the retry of the other goes to a new leader.
	{
		column: broker, level: single, of: writes, faults: "broker $me at $event for $time stops",
		lasts: brokerRestart, short: shortOutage, fits: target.spansBrokers, anyInput: true,
	},

	{column: broker, level: single, of: writes, faults: "broker $me at $event for $time crashes", lasts: brokerRestart, short: shortOutage, trickles: true},
	{column: broker, level: extra, of: writes, faults: "broker $me at $answer for $time crashes", lasts: brokerRestart, trickles: true},
	{column: broker, level: extra, of: writes, faults: "broker $me at $event for $time stops", lasts: brokerRestart, trickles: true},
	{column: broker, level: extra, of: writes | commits, faults: "broker $me at $event for $time freezes", lasts: brokerFreeze, trickles: true},
	{column: broker, level: extra, of: commits, faults: "broker $me at $event for $time crashes", lasts: brokerRestart, trickles: true},
	{
		column: broker, level: single, of: commits, faults: "broker $me at $event for $time rolls",
		lasts: 2 * brokerRestart, trickles: true,
	},
	{
		column: broker, level: single, of: writes | commits, faults: "broker $me at $delivery for $time freezes",
		lasts: brokerFreeze, short: shortOutage, trickles: true, fits: target.firstAtKafka,
	},

	// Some clients spin while a partition has no leader, so that the clock of a real process cannot jump.
	{column: down, level: single, of: writes, faults: leaderless, lasts: 15 * time.Second, trickles: true, fits: target.produces, at: afterSomeKeys},
	{
		column: down, level: extra, of: writes, faults: leaderless,
		lasts: engine.UsualOutage, settable: true, trickles: true, fits: target.produces, at: afterSomeKeys,
	},
	// One process has all partitions, so some of them fall minutes behind the others. Its next poll has both records and an error.
	{
		column: down, level: single, of: writes | commits, faults: "$alone down $me at $delivery for $half partial-topic $heldBack",
		lasts: 2 * partitionLag, trickles: true, alone: true, fits: target.firstOfProgram,
	},
	{
		column: down, level: single, of: starts, faults: "down $me at $event for $time partial-topic",
		lasts: engine.UsualOutage, short: shortOutage, settable: true, fits: target.readsBesideGroup,
	},
	{
		column: down, level: single, of: writes | commits, faults: "outage $me at $answer for $time",
		lasts: engine.UsualOutage, settable: true, trickles: true, fits: target.firstAtKafka,
	},

	// Credentials or rights are changed, and a mistake in that is mended a minute later.
	{column: refused, level: single, of: writes | commits, faults: "down $me at $delivery for $time denied", lasts: time.Minute, trickles: true, fits: target.firstOfProgram},
	{column: refused, level: extra, of: writes, faults: "down $me at $event for $time denied", lasts: time.Minute, fits: target.produces},
	{
		column: refused, level: single, of: writes | commits, faults: "down $me at $answer for $time unauthorized; outage $me at $answer for 1s",
		lasts: time.Minute, trickles: true, fits: target.logsIn,
	},

	// A transaction that has timed out gets another error than one whose producer was replaced.
	{column: refused, level: extra, of: commits, faults: "error $me $event $forbidden", fits: func(t target) bool { return t.Op == "EndTxn" }},

	// Another replica takes over, and reads what its predecessor has left in each partition.
	{column: killed, level: single, of: writes, faults: killedAfter, input: schedule.Wide, fits: target.firstOfAll},
})

const leaderless = "down $me at $event for $time " + schedule.Leaderless

const (
	// brokerRestart outlasts the 9 s after which other brokers take over. brokerFreeze also outlasts usual timeouts of a request or a session.
	brokerRestart, brokerFreeze = 30 * time.Second, 70 * time.Second
	// partitionLag is above the minute for which many programs wait for late records.
	partitionLag = 2 * time.Minute
)

func ofCluster(all []recipe) []recipe {
	for i := range all {
		all[i].cluster = true
		if !all[i].anyInput && all[i].at == nil {
			all[i].at = firstWithInput
		}
	}
	return all
}

func (t target) produces() bool { return t.Op == "Produce" }

// hasSeveralPartitions reports whether one partition of the request can be refused while another is written.
func (t target) hasSeveralPartitions() bool { return t.produces() && len(t.Parts) > 1 }

// spansBrokers reports whether three brokers would get the parts of a real process's first write. A simulation has time for the
// extra recipes and for random runs, which stop brokers too.
func (t target) spansBrokers() bool {
	return t.plan.RealTime && t.hasSeveralPartitions() && t.firstAtKafka()
}

// needsLeaderFault reports whether the fault leader shows something at a Produce that the fault broker does not.
func (t target) needsLeaderFault() bool {
	return t.produces() && (t.Acks() != "all" || t.path != "" || len(t.strikes) > 0 || !slices.Contains(t.plan.Verbs, "broker"))
}

// firstAtKafka reports whether the request is of the first kind of write or commit that its program sends to Kafka.
func (t target) firstAtKafka() bool {
	i := slices.IndexFunc(t.steps, func(s *step) bool {
		return s.Kind == model.Request && s.isForInput() && program(s.Proc) == program(t.Proc)
	})
	return i >= 0 && t.steps[i].kind == t.kind
}

// logsIn is firstAtKafka for a program that uses SASL.
func (t target) logsIn() bool {
	return t.firstAtKafka() && slices.ContainsFunc(t.events, func(e model.Event) bool {
		return e.Proc == t.Proc && (e.Op == "SASLAuthenticate" || e.Op == engine.LogsIn)
	})
}

// readsBesideGroup reports whether the request goes to Kafka, and its process may read a topic up to its end. A real process is
// worth that start only if it fetches more than its input, or is in no group.
func (t target) readsBesideGroup() bool {
	readsOther := func(e model.Event) bool {
		return e.Proc == t.Proc && e.Op == "Fetch" && slices.ContainsFunc(e.Parts, func(p model.Part) bool {
			return !t.plan.namer.delivery.Judges(p.Topic) || !t.plan.members[t.Proc]
		})
	}
	return t.atKafka() && (!t.plan.RealTime || slices.ContainsFunc(t.events, readsOther))
}

// alone pauses the other replicas before they join their group, until a lag of partitions is over.
func (t target) alone() (lines string) {
	for _, proc := range t.plan.Replicas(t.Proc) {
		i := slices.IndexFunc(t.events, func(e model.Event) bool { return e.Proc == proc && slices.Contains(joins, e.Op) })
		if proc != t.Proc && i >= 0 && slices.Contains(t.plan.Verbs, "pause") {
			lines += fmt.Sprintf("pause %s at %s for %v;", who(&t.events[i]), eventAt(schedule.PointOf(&t.events[i])), t.plan.atMost(2*partitionLag))
		}
	}
	return lines
}

// heldBack delays the delivery, so that more records wait for the next one.
func (t target) heldBack() string {
	if t.cause == nil || !slices.Contains(t.plan.Verbs, "delay") {
		return ""
	}
	return fmt.Sprintf(";delay %s by %v", t.delivery(), t.plan.atMost(2*time.Second))
}

// afterSomeKeys returns the fourth request with a record, or the last one. Some keys have had their partition by then.
func afterSomeKeys(alike []*step) *step {
	return alike[min(slices.Index(alike, firstWithInput(alike))+3, len(alike)-1)]
}
