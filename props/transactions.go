package props

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// NoExternalCallInTransaction requires that a process calls no store and no database during a Kafka
// transaction: from its first request until the response to EndTxn. Such a call is not undone if the
// transaction is aborted.
//
// It looks only at the order of events. So it also reports a call that just runs at the same time as the
// transaction.
func NoExternalCallInTransaction() Property {
	return Property{
		Name: "no-external-call-in-transaction/lives",
		Says: "No process calls a store or a database between the first request of a transaction " +
			"and the response to its end.",
		Check: func(h *model.History) []Broken { return checkCalls(h) },
	}.withExamples()
}

func checkCalls(h *model.History) (f Findings) {
	open := make(opened)
	told := make(map[*model.Event]bool)
	for e := range events(h) {
		open.take(e)
		if e.Kind != model.Call {
			continue
		}
		for _, first := range open[e.Incarnation()] {
			if !told[first] {
				told[first] = true
				f.Add(fmt.Sprintf("%s called %s of %q in a transaction of %s",
					e.Incarnation(), e.Op, e.Key, first.TxnID), first.Seq, e.Seq)
			}
		}
	}
	return f
}

// OffsetsOnlyInTransactions requires that the offsets of the group are committed in transactions only. It
// finds an OffsetCommit before or after the transaction.
//
// It cannot distinguish the program from an operator who resets the group.
func OffsetsOnlyInTransactions(group string) Property {
	return Property{
		Name:   "offsets-only-in-transactions/" + group,
		Says:   "No offset of " + group + " is committed outside a transaction.",
		Groups: []string{group},
		Check: func(h *model.History) []Broken {
			var f Findings
			for _, c := range commitsOf(h, group) {
				f.Add(fmt.Sprintf("%s committed %s without a transaction", c.Request.Incarnation(), c.Position), c.Request.Seq, c.Response.Seq)
			}
			return f
		},
	}.withExamples("GROUP", group)
}

// FencedStops requires that a process gives up when it is fenced. After PRODUCER_FENCED,
// INVALID_PRODUCER_EPOCH or FENCED_INSTANCE_ID it does not ask for a producer ID for any transactional ID,
// until it is restarted.
//
// A response that was lost does not count, because the process did not see it. Nor does that to a TxnOffsetCommit
// until the abort after it has succeeded: if that fails too, franz-go returns only the error of the abort.
func FencedStops() Property {
	return Property{
		Name: "fenced-stops/lives",
		Says: "A process that was told that it is fenced sends no InitProducerID " +
			"for a transactional id until it is restarted.",
		Check: func(h *model.History) []Broken { return checkFenced(h) },
	}.withExamples()
}

func checkFenced(h *model.History) (f Findings) {
	fenced := make(map[model.Incarnation]*model.Event)
	hidden := make(map[model.Incarnation]*model.Event) // by an abort
	for e := range events(h) {
		of := e.Incarnation()
		switch {
		case e.Kind == model.Request && e.Op == "InitProducerID" && e.TxnID != "":
			if by := fenced[of]; by != nil {
				f.Add(fmt.Sprintf("%s asked for a producer id of %s after %s had been "+
					"answered %s", of, e.TxnID, by.Op, fence(by)), by.Seq, e.Seq)
			}
		case e.Kind == model.Reply && e.Outcome != model.Unknown && fence(e) != "":
			if fenced[of] == nil {
				fenced[of] = e
			}
		case e.Op != "EndTxn" || e.Note != "abort":
		case e.Kind == model.Request && fenced[of] != nil && fenced[of].Op == model.TxnOffsetCommit:
			hidden[of], fenced[of] = fenced[of], nil
		case e.Outcome == model.Done && fenced[of] == nil:
			fenced[of] = hidden[of]
		}
	}
	return f
}

// EpochsBounded requires that two producers do not fence each other again and again. Within any period of length
// per, InitProducerID returns at most limit new producer IDs or epochs for each transactional ID. Time is virtual
// in a simulation.
//
// It also finds a process that restarts again and again. It cannot say which process is to blame. It reports only
// the first case for each transactional ID.
func EpochsBounded(limit int, per time.Duration) Property {
	return Property{
		Name: "epochs-bounded/transactional-ids",
		Says: fmt.Sprintf("No transactional id is given more than %d epochs by InitProducerID "+
			"within %s.", limit, per),
		Check:  func(h *model.History) []Broken { return checkEpochs(h, limit, per) },
		Holds:  epochs(limit),
		Breaks: epochs(limit + 1),
	}
}

// epochs returns a history in which one transactional ID gets n epochs at the same time.
func epochs(n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, "%d 1s validated/%d life %d reply InitProducerID 1 done producer=1 "+
			"epoch=%d txn=v-0\n", i+1, i%2, i/2+1, i)
	}
	return b.String()
}

func checkEpochs(h *model.History, limit int, per time.Duration) (f Findings) {
	given := make(map[string][]model.Exchange) // by ID: those within per of the last one
	told := make(map[string]bool)
	for _, s := range model.Applied(model.Requests(h, "InitProducerID")) {
		id := s.Response.TxnID
		if id == "" || told[id] {
			continue
		}
		window := append(given[id], s)
		for s.Request.At-window[0].Request.At >= per {
			window = window[1:]
		}
		given[id] = window
		if len(window) > limit {
			told[id] = true
			first := window[0]
			f.Add(fmt.Sprintf("%s was given %d epochs within %s, from epoch %d of %s "+
				"to epoch %d of %s", id, len(window), s.Request.At-first.Request.At,
				first.Response.Epoch, first.Request.Incarnation(),
				s.Response.Epoch, s.Request.Incarnation()), first.Response.Seq, s.Response.Seq)
		}
	}
	return f
}

// opened has the open transactions of each process: for each, the request that opened it.
type opened map[model.Incarnation][]*model.Event

// take updates o with the next event.
func (o opened) take(e *model.Event) {
	if e.TxnID == "" {
		return
	}
	of := e.Incarnation()
	at := slices.IndexFunc(o[of], func(first *model.Event) bool { return first.TxnID == e.TxnID })
	switch {
	case e.Kind == model.Request && at < 0:
		switch e.Op {
		case "AddPartitionsToTxn", "AddOffsetsToTxn", "Produce", model.TxnOffsetCommit:
			o[of] = append(o[of], e)
		}
	case e.Kind == model.Reply && at >= 0:
		if e.Op == "EndTxn" || e.Op == "InitProducerID" && e.Err == "" {
			o[of] = slices.Delete(o[of], at, at+1)
		}
	}
}

// anyError returns the first of errs that a response has, for the whole request or for one partition, or "".
func anyError(e *model.Event, errs ...string) string {
	if slices.Contains(errs, e.Err) {
		return e.Err
	}
	return list.Find(e.Parts, func(p model.Part) bool { return slices.Contains(errs, p.Err) }).Err
}

// fence returns the error by which a response says that the process is fenced, or "". A producer without a
// transactional ID cannot be fenced, so only FENCED_INSTANCE_ID counts for it.
func fence(e *model.Event) string {
	if e.Kind != model.Reply {
		return ""
	}
	if e.TxnID == "" {
		return anyError(e, "FENCED_INSTANCE_ID")
	}
	return anyError(e, "PRODUCER_FENCED", "INVALID_PRODUCER_EPOCH", "FENCED_INSTANCE_ID")
}
