package model

import (
	"cmp"
	"slices"
)

// txnOffsets has the group offsets of one transactional id, in no order: responses of a transaction may come after
// those of the next.
type txnOffsets struct {
	offsets []txnOffset
	ends    []txnEnd // sorted by took
	asked   []ending // EndTxn requests without a response
}

// ending is an EndTxn without a response. The client may repeat it, and the second response may come before the
// first. The first request counts.
type ending struct {
	seq   int64
	epoch int16
}

type txnOffset struct {
	at     groupPartition
	offset int64
	took   int64
}

// txnEnd ends a transaction: by its EndTxn, or by the InitProducerID of a successor,
// which aborts what was left open.
type txnEnd struct {
	took   int64
	commit bool
}

// ending adds an EndTxn request, or removes one that failed.
func (v *View) ending(e *Event) {
	t := v.txn(e.TxnID)
	switch {
	case e.Kind == Request && e.Outcome != NotDone:
		t.asked = append(t.asked, ending{e.Seq, e.Epoch})
	case e.Kind == Reply:
		t.asked = slices.DeleteFunc(t.asked, func(a ending) bool { return a.seq == e.Of })
	}
}

// ended returns the Seq of the first request for the EndTxn of response e, and removes its requests.
func (t *txnOffsets) ended(e *Event) int64 {
	took := e.Took()
	t.asked = slices.DeleteFunc(t.asked, func(a ending) bool {
		mine := a.epoch == e.Epoch && a.seq <= e.Took()
		if mine {
			took = min(took, a.seq)
		}
		return mine
	})
	return took
}

func (v *View) txn(id string) *txnOffsets {
	t := v.txns[id]
	if t == nil {
		t = new(txnOffsets)
		v.txns[id] = t
	}
	return t
}

// transaction applies a response with a transactional id. Offsets count if the first end after them is a commit.
func (v *View) transaction(e *Event) {
	t := v.txn(e.TxnID)
	switch e.Op {
	case TxnOffsetCommit:
		for i := range e.Parts {
			if p := &e.Parts[i]; p.Err == "" {
				at := groupPartition{e.Group, p.Topic, p.Partition}
				t.offsets = append(t.offsets, txnOffset{at, p.Offset, e.Took()})
			}
		}
	case "EndTxn":
		t.end(txnEnd{t.ended(e), e.Note == "commit"})
	case "InitProducerID":
		t.end(txnEnd{e.Took(), false})
	default:
		return
	}
	for _, o := range t.offsets {
		if end := t.endOf(o); end.commit {
			v.commit(o.at, o.offset, end.took)
		}
	}
}

func (t *txnOffsets) end(end txnEnd) {
	at, _ := slices.BinarySearchFunc(t.ends, end, func(a, b txnEnd) int {
		return cmp.Compare(a.took, b.took)
	})
	t.ends = slices.Insert(t.ends, at, end)
}

// endOf returns the first known end after o, or the zero txnEnd.
func (t *txnOffsets) endOf(o txnOffset) txnEnd {
	for _, end := range t.ends {
		if end.took > o.took {
			return end
		}
	}
	return txnEnd{}
}
