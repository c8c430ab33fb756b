package crashes

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/facts/replication"
)

// effects says what takes effect at each event, by its Seq. A request does so when it arrives, or with the commit of its transaction.
// So a request without a response is no state of its own: a crash leaves the state before it, or the one after it.
type effects struct {
	changes map[int64][]props.Change
	commits map[int64][]model.Part
	ends    map[int64]end     // of each write in a transaction
	linked  map[string]string // the IDs of records between the programs of a pipeline, by position
	// dataFiles are the calls that have stored a data file of a table in the object store.
	dataFiles map[int64]bool

	incomplete bool
}

func (r *Reader) effectsOf(h *model.History) *effects {
	if r.statements == nil {
		r.statements = new(learnStatements(h))
	}
	ends, _ := transactions(h, *r.statements)
	fx := &effects{
		changes: map[int64][]props.Change{}, commits: map[int64][]model.Part{}, ends: ends,
		linked: map[string]string{}, dataFiles: map[int64]bool{},
	}
	unanswered := unansweredWrites(h)
	for _, c := range r.Delivery.Changes(h) {
		switch {
		case h.Events()[c.Seq-1].Kind == model.Observe:
			fx.incomplete = fx.incomplete || c.Role == props.Results && c.IDs != nil
			// Only a response says which call wrote a row. Without that row, the record would seem to be in states that no kill can meet.
			writer := slices.IndexFunc(unanswered, func(call *model.Event) bool { return mayHaveMade(call, c) })
			if writer < 0 {
				continue
			}
			c.Seq = unanswered[writer].Seq
		case fx.ends[c.Seq].commits:
			c.Seq = fx.ends[c.Seq].seq
		}
		if fx.changes[c.Seq] = append(fx.changes[c.Seq], c); r.Delivery.Pipeline != nil && len(c.IDs) == 1 {
			fx.linked[c.Place] = c.IDs[0]
		}
	}
	fx.incomplete = fx.incomplete || len(fx.changes) == 0
	for i := range h.Events() {
		e := &h.Events()[i]
		if fx.incomplete = fx.incomplete || e.Op == replication.Confirm; e.Kind == model.Reply && e.Err == "" {
			fx.addReply(e, r.Delivery.Reads)
		}
		if e.Kind == model.Return && e.Err == "" && e.PutsDataFile() {
			fx.dataFiles[e.Took()] = true
		}
	}
	return fx
}

// unansweredWrites returns the calls that may have written something, and whose response the history lacks, as after a kill.
func unansweredWrites(h *model.History) (calls []*model.Event) {
	answered := make(map[int64]bool)
	for i := range h.Events() {
		switch e := &h.Events()[i]; {
		case e.Kind == model.Return:
			answered[e.Of] = true
		case e.Kind == model.Call && e.Outcome != model.NotDone && e.Meaning().Does != model.Reads:
			calls = append(calls, e)
		}
	}
	return slices.DeleteFunc(calls, func(call *model.Event) bool { return answered[call.Seq] })
}

func mayHaveMade(call *model.Event, c props.Change) bool {
	return len(c.IDs) > 0 && call.Meaning().Sink == c.Sink && slices.Contains(idsIn(call.Parts), c.IDs[0])
}

// addReply adds commits, and records for the program's own topics. These put the work off, as a dead letter does.
func (fx *effects) addReply(e *model.Event, own []string) {
	tx, inTx := fx.ends[e.Took()]
	at := cmp.Or(tx.seq, e.Took())
	for i, p := range e.Parts {
		switch {
		case p.Err != "" || inTx && !tx.commits:
		case e.CommitsOffsets():
			fx.commits[at] = append(fx.commits[at], p)
		case e.Op == "Produce" && slices.Contains(own, p.Topic):
			fx.changes[at] = append(fx.changes[at], props.Change{Sink: "topic " + p.Topic, Role: props.DeadLetters, IDs: idsIn(e.Parts[i : i+1]), Rows: 1})
		}
	}
}

func idsIn(parts []model.Part) (ids []string) {
	for _, id := range (&model.Event{Parts: parts}).RecordIDs() {
		ids = slices.AppendSeq(ids, strings.SplitSeq(id, props.And))
	}
	return ids
}
