package schedule

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// The modes of the fault down. Only Slow applies a request or call.
const (
	Unavailable = "unavailable" // HTTP 503, or an error of Kafka after which clients try again
	Throttled   = "throttled"   // HTTP 429
	Refuses     = "refuses"     // each connection breaks at its next request
	Hangs       = "hangs"       // no response comes; the connection breaks when the time is over
	Slow        = "slow"        // each response comes some seconds late
)

// Two more modes, for calls. Random schedules do not have them.
const (
	ClosedPort  = "closed-port"  // as Refuses, and a new connection fails with ECONNREFUSED
	PartialBulk = "partial-bulk" // a bulk request in Elasticsearch's format gets 200, but some of its items get 429
)

// Poison is the mode in which a server refuses one record for what it contains: the first one of the request. Each request of the same
// kind that has this record gets a final error, and all others work. Random schedules do not have it.
const Poison = "poison"

// TooLong is the error of an SQL server for a value that does not fit its column. Unlike that of a constraint, no program can take it
// for a duplicate.
const TooLong = "too-long"

// PoisonError returns the error of the mode [Poison] for an operation, or "" if no server refuses that for one of its records. An
// UPDATE may be the very one by which a program marks its record as failed.
func PoisonError(op string) string {
	return map[string]string{
		"Produce": "INVALID_RECORD", model.HTTP: "invalid", model.SQL + "insert": TooLong, model.Mongo + "insert": "invalid",
	}[op]
}

// shorter returns the milder forms of a fault with a mode that random schedules do not have.
func (f Fault) shorter() (all []Fault) {
	for _, d := range downTimes {
		if f.word().undrawnMode && d < f.Action.For {
			all = append(all, Fault{f.Verb, f.At, Action{Do: Down, For: d, Code: f.Action.Code}})
		}
	}
	return all
}

// downTimes outlast more and more: a few quick retries, a usual timeout, a session, and delivery.timeout.ms.
var downTimes = []time.Duration{2 * time.Second, 10 * time.Second, time.Minute, 3 * time.Minute}

// Commits reports whether a Kafka request commits offsets or ends a transaction.
func Commits(op string) bool {
	return op == model.OffsetCommit || op == model.TxnOffsetCommit || op == "EndTxn"
}

// downModes returns the modes that are worth a try at p.
func downModes(p Point) []string {
	switch {
	case p.Kind == model.Request && p.AtStart(): // all brokers
		return []string{Refuses, Hangs}
	case p.produces(), p.Kind == model.Request && Commits(p.Op): // outage breaks connections to brokers
		return []string{Unavailable, Hangs, Slow}
	case p.Kind != model.Call:
		return nil
	case p.Op == model.HTTP, slices.Contains(objectOps, p.Op):
		return []string{Unavailable, Throttled, Refuses, Hangs, Slow}
	case p.Op == "send": // bytes of an unknown protocol, in which no error can be made up
		return []string{Refuses, Hangs, Slow}
	}
	return []string{Unavailable, Refuses, Hangs, Slow}
}

func downs(p Point, _ Options) (all []Action) {
	for _, d := range downTimes {
		for _, mode := range downModes(p) {
			all = append(all, Action{For: d, Code: mode})
		}
	}
	return all
}

func refuseDown(f Fault) string {
	switch {
	case isOfKafka(f.Action.Code):
		return refuseModeOfKafka(f)
	case downModes(f.At) == nil:
		return "a sink goes down at a call, or at a request Produce, OffsetCommit, TxnOffsetCommit or EndTxn"
	case f.At.Kind == model.Request && f.Action.Code == Throttled:
		return "Kafka throttles by late responses: use the mode slow"
	case f.At.Kind == model.Request && f.Action.Code == ClosedPort:
		return "the fault outage closes the ports of Kafka"
	case f.At.Kind == model.Request && f.At.AtStart() && !slices.Contains(downModes(f.At), f.Action.Code):
		return "at a start, Kafka has only the modes refuses and hangs"
	case f.Action.Code == Poison && PoisonError(f.At.Op) == "":
		return "a record is poison at a request Produce, or at a call http, sql-insert or mongo-insert"
	case f.At.Op != model.HTTP && f.Action.Code == PartialBulk:
		return "a bulk request is a call http"
	}
	return ""
}
