package campaign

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
			{Kind: model.Request, Op: "TxnOffsetCommit", Parts: []model.Part{{Offset: 1}}},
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

// TestInHandBetweenCommits has a program of a pipeline that fetches two records, and commits each by itself.
func TestInHandBetweenCommits(t *testing.T) {
	for committed, want := range map[int64]int{1: 1, 2: 0} {
		h := new(model.History)
		for _, e := range []model.Event{
			{Kind: model.Reply, Op: "Fetch", Parts: []model.Part{{Records: []model.Record{{Offset: 0}, {Offset: 1}}}}},
			{Kind: model.Request, Op: "OffsetCommit", Parts: []model.Part{{Offset: committed}}},
			{Kind: model.Reply, Op: "OffsetCommit", Outcome: model.Done},
			{Kind: model.Fault},
		} {
			e.Proc, e.Life = "billing/0", 1
			h.Append(e)
		}
		var n InHand
		if n.addPipeline(h); n.Faults != want {
			t.Errorf("after the commit of offset %d: %+v", committed, n)
		}
	}
}
