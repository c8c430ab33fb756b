package sim

import (
	"testing"

	"github.com/hopcheck/hopcheck/model"
)

// TestInHandAfterTransaction kills a program of a pipeline after it has ended its transaction.
func TestInHandAfterTransaction(t *testing.T) {
	for end, want := range map[string]int{"commit": 0, "abort": 1} {
		h := new(model.History)
		for _, e := range []model.Event{
			{Kind: model.Reply, Op: "Fetch", Parts: []model.Part{{Records: make([]model.Record, 1)}}},
			{Kind: model.Reply, Op: "EndTxn", Outcome: model.Done, Note: end},
			{Kind: model.Crash},
		} {
			e.Proc, e.Life = "billing/0", 1
			h.Append(e)
		}
		var n InHand
		if n.addPipeline(h); n.Kills != want {
			t.Errorf("after %s: %+v", end, n)
		}
	}
}
