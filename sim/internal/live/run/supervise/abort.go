package supervise

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/hopcheck/hopcheck/model"
)

// abort ends the transactions that a dead process has left open, as the broker would after their timeout. It uses the
// epoch of that process, so it cannot end the transaction of a successor.
func (r *run) abort(events []model.Event) {
	open := make(map[string]*model.Event)
	for i := range events {
		switch e := &events[i]; {
		case e.Kind != model.Request || e.TxnID == "" || e.Outcome == model.NotDone:
		case e.Op == "EndTxn":
			delete(open, e.TxnID)
		case e.Op == "Produce" || e.Op == model.TxnOffsetCommit:
			open[e.TxnID] = e
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), leaveIn)
	defer cancel()
	for id, e := range open {
		r.Aborts()
		req := kmsg.NewPtrEndTxnRequest()
		req.TransactionalID, req.ProducerID, req.ProducerEpoch = r.names().Of(id), e.Producer-1, e.Epoch // 0 stands for none
		_, _ = req.RequestWith(ctx, r.reader.Client)                                                     // else it times out
	}
}
