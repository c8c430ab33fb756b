package campaign

import (
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// TestInHandAfterTransaction kills a program of a pipeline after it has ended its transaction.
func TestInHandAfterTransaction(t *testing.T) {
	for end, want := range map[string]int{"commit": 0, "abort": 1} {
		h := new(model.History)
		for _, e := range []model.Event{
			{Kind: model.Reply, Op: "Fetch", Parts: []model.Part{{Records: make([]model.Record, 1)}}},
			{Kind: model.Request, Op: "TxnOffsetCommit", Parts: []model.Part{{Offset: 1}}},
			{Kind: model.Reply, Op: "TxnOffsetCommit", Of: 2, Outcome: model.Done, Parts: []model.Part{{Offset: 1}}},
			{Kind: model.Request, Op: "EndTxn", Note: end},
			{Kind: model.Reply, Op: "EndTxn", Of: 4, Outcome: model.Done, Note: end},
			{Kind: model.Crash},
		} {
			e.Proc, e.Life, e.TxnID = "billing/0", 1, "billing"
			h.Append(e)
		}
		var n InHand
		if n.add(h, &props.Delivery{Pipeline: new(props.Pipeline)}); n.Kills != want {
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
			{Kind: model.Reply, Op: "OffsetCommit", Of: 2, Outcome: model.Done, Parts: []model.Part{{Offset: committed}}},
			{Kind: model.Fault},
		} {
			e.Proc, e.Life = "billing/0", 1
			h.Append(e)
		}
		var n InHand
		if n.add(h, &props.Delivery{Pipeline: new(props.Pipeline)}); n.Faults != want {
			t.Errorf("after the commit of offset %d: %+v", committed, n)
		}
	}
}

// TestInHandWithoutFetch has a program of a pipeline that another one calls.
func TestInHandWithoutFetch(t *testing.T) {
	insert := model.Event{Kind: model.Call, Op: "sql-insert", Parts: []model.Part{{Records: []model.Record{{ID: "a"}}}}}
	for want, events := range [][]model.Event{{{Kind: model.Fault}, insert}, {insert, {Kind: model.Fault}}} {
		h := new(model.History)
		for _, e := range events {
			e.Proc, e.Life = "ledger/0", 1
			h.Append(e)
		}
		var n InHand
		if n.add(h, &props.Delivery{Pipeline: new(props.Pipeline)}); n.Faults != want {
			t.Errorf("%+v, want %d faults", n, want)
		}
	}
}

// TestInHandUntilLastSink has a consumer that stores a record in an outbox and commits. Later, its relay publishes the record, or a
// coordinator commits it to a table.
func TestInHandUntilLastSink(t *testing.T) {
	in := func(topic string) []model.Part {
		return []model.Part{{Topic: topic, Records: []model.Record{{ID: "a"}}}}
	}
	kill, publish := model.Event{Kind: model.Crash}, model.Event{Kind: model.Request, Op: "Produce", Parts: in("invoices")}
	commit := model.Event{Kind: model.Call, Op: "catalog-commit", Lake: &model.LakeCall{Table: "orders", Commit: true, IDs: []string{"a"}}}
	for name, c := range map[string]struct {
		end   []model.Event
		kills int
	}{
		"before the relay":    {[]model.Event{kill, publish}, 1},
		"after the relay":     {[]model.Event{publish, kill}, 0},
		"before a repetition": {[]model.Event{publish, kill, publish}, 0},
		"before the table":    {[]model.Event{kill, commit}, 1},
		"after the table":     {[]model.Event{commit, kill}, 0},
	} {
		offset := []model.Part{{Topic: "orders", Offset: 1}}
		h := new(model.History)
		for _, e := range append([]model.Event{
			{Kind: model.Reply, Op: "Fetch", Parts: in("orders")},
			{Kind: model.Call, Op: "sql-insert", Sink: "table outbox", Parts: in("")},
			{Kind: model.Request, Op: "OffsetCommit", Group: "billing", Parts: offset},
			{Kind: model.Reply, Op: "OffsetCommit", Group: "billing", Of: 3, Outcome: model.Done, Parts: offset},
		}, c.end...) {
			e.Proc, e.Life = "billing/0", 1
			h.Append(e)
		}
		var n InHand
		if n.add(h, &props.Delivery{Topic: "orders", Group: "billing"}); n.Kills != c.kills {
			t.Errorf("%s: %+v", name, n)
		}
	}
}

// TestInHandBeforeResponse kills a relay, which may get a record before the service has responded to its request.
func TestInHandBeforeResponse(t *testing.T) {
	of := func(proc string, kind model.Kind, op, topic string) model.Event {
		parts := []model.Part{{Topic: topic, Records: []model.Record{{ID: "a"}}}}
		return model.Event{Proc: proc, Life: 1, Kind: kind, Op: op, Outcome: model.Done, Parts: parts}
	}
	ask, answer := of("program/0", model.Note, "ask", model.HTTPRequests), of("program/0", model.Note, "answer", model.HTTPRequests)
	ask.Outcome = model.NoOutcome
	published, exit := of("relay/0", model.Reply, "Produce", "events"), model.Event{Proc: "program/0", Life: 1, Kind: model.Exit}
	for name, c := range map[string]struct {
		before []model.Event
		kills  int
	}{
		"before the request":          {nil, 0},
		"before the response":         {[]model.Event{ask}, 1},
		"before the record":           {[]model.Event{ask, answer}, 1},
		"after the record":            {[]model.Event{ask, answer, published}, 0},
		"after the service has ended": {[]model.Event{ask, exit}, 0},
	} {
		h := new(model.History)
		for _, e := range append(c.before, model.Event{Proc: "relay/0", Life: 1, Kind: model.Crash}) {
			h.Append(e)
		}
		var n InHand
		if n.add(h, &props.Delivery{Request: "POST /orders"}); n.Kills != c.kills {
			t.Errorf("%s: %+v", name, n)
		}
	}
}
