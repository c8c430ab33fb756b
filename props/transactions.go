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
		Check:  func(h *model.History) []Broken { return checkCalls(h) },
		Holds:  Fill(callHolds),
		Breaks: Fill(callBreaks),
	}
}

const callHolds = `
1 1s validated/0 life 1 request Produce 1 producer=1 epoch=0 txn=v-0 [out/0 seq=0 {id=ev-1}]
2 1s landing/0 life 1 call put 1 key=a digest=d1
3 1s validated/0 life 1 reply Produce 1 done of=1 producer=1 epoch=0 txn=v-0 [out/0 @0 {@0 id=ev-1}]
4 2s validated/0 life 1 request EndTxn 1 producer=1 epoch=0 txn=v-0 note=commit
5 2s validated/0 life 1 reply EndTxn 1 done of=4 producer=1 epoch=0 txn=v-0 note=commit
6 3s validated/0 life 1 call put 1 key=a digest=d1
`

const callBreaks = `
1 1s validated/0 life 1 request Produce 1 producer=1 epoch=0 txn=v-0 [out/0 seq=0 {id=ev-1}]
2 1s validated/0 life 1 call put 1 key=a digest=d1
3 2s validated/0 life 1 request EndTxn 1 producer=1 epoch=0 txn=v-0 note=commit
4 2s validated/0 life 1 reply EndTxn 1 done of=3 producer=1 epoch=0 txn=v-0 note=commit
`

func checkCalls(h *model.History) (f Findings) {
	open := make(opened)
	told := make(map[*model.Event]bool)
	events := h.Events()
	for i := range events {
		e := &events[i]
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
			for _, s := range model.Applied(model.Requests(h, "OffsetCommit")) {
				for _, p := range s.Response.Parts {
					if s.Response.Group == group && p.Err == "" {
						f.Add(fmt.Sprintf("%s committed %s without a transaction", s.Request.Incarnation(),
							place(p.Topic, p.Partition, p.Offset)), s.Request.Seq, s.Response.Seq)
					}
				}
			}
			return f
		},
		Holds:  Fill(onlyHolds, "GROUP", group),
		Breaks: Fill(onlyBreaks, "GROUP", group),
	}
}

const onlyHolds = `
1 1s validated/0 life 1 request TxnOffsetCommit 1 producer=1 epoch=0 group=GROUP txn=v-0 [in/0 @4]
2 1s validated/0 life 1 reply TxnOffsetCommit 1 done of=1 producer=1 epoch=0 group=GROUP txn=v-0 [in/0 @4]
3 2s validated/0 life 1 request OffsetCommit 1 group=GROUP [in/0 @4]
4 2s validated/0 life 1 reply OffsetCommit 1 not-done of=3 group=GROUP [in/0 @4 err=ILLEGAL_GENERATION]
`

const onlyBreaks = `
1 2s validated/0 life 1 request OffsetCommit 1 group=GROUP [in/0 @4]
2 2s validated/0 life 1 reply OffsetCommit 1 done of=1 group=GROUP [in/0 @4]
`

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
		Check:  func(h *model.History) []Broken { return checkFenced(h) },
		Holds:  Fill(fencedHolds),
		Breaks: Fill(fencedBreaks),
	}
}

const fencedHolds = `
1 1s validated/0 life 1 reply Produce 1 not-done producer=1 epoch=0 txn=v-0 [out/0 err=INVALID_PRODUCER_EPOCH]
2 2s validated/0 life 1 exit - not-done err=fenced
3 3s validated/0 life 2 request InitProducerID 1 txn=v-0
`

const fencedBreaks = `
1 1s validated/0 life 1 reply EndTxn 1 not-done err=PRODUCER_FENCED producer=1 epoch=0 txn=v-0 note=commit
2 2s validated/0 life 1 request InitProducerID 2 txn=v-0
`

func checkFenced(h *model.History) (f Findings) {
	fenced := make(map[model.Incarnation]*model.Event)
	hidden := make(map[model.Incarnation]*model.Event) // by an abort
	events := h.Events()
	for i := range events {
		e := &events[i]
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
		case e.Kind == model.Request && fenced[of] != nil && fenced[of].Op == "TxnOffsetCommit":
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
		case "AddPartitionsToTxn", "AddOffsetsToTxn", "Produce", "TxnOffsetCommit":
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
