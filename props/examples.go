package props

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

//go:embed examples.txt
var examples string

// history returns one of the examples by its heading.
func history(name string) string {
	_, rest, _ := strings.Cut(examples, "== "+name+"\n")
	text, _, _ := strings.Cut(rest, "== ")
	return text
}

// withExamples gives a property the Holds and Breaks of its kind. pairs are as for [Fill].
func (p Property) withExamples(pairs ...string) Property {
	p.Holds, p.Breaks = Fill(history(string(p.Kind())+" holds"), pairs...), Fill(history(string(p.Kind())+" breaks"), pairs...)
	return p
}

func (d Delivery) fill(history string) string {
	return Fill(history, "TOPIC", d.Topic, "GROUP", d.Group)
}

const resentInput = `
1 1s world/0 life 1 reply Produce 1 done [TOPIC/0 @0 {@0 id=a} {@1 id=a}]
2 9s - observe log [sink/0 @0 `

const abortedInput = `
1 1s world/0 life 1 reply Produce 1 done txn=TOPIC` + model.AbortingID + ` [TOPIC/0 @0 {@0 id=a}]
2 2s world/0 life 1 reply Produce 2 done [TOPIC/0 @2 {@2 id=b}]
3 9s - observe log [sink/0 @0 end=1 `

// example returns a history as text, with the reference that a run without faults gives.
func (d Delivery) example(h, withoutFaults *model.History) string {
	d.Reference = d.Learn(withoutFaults)
	h.Append(d.Note(h))
	return asText(h)
}

func asText(h *model.History) string {
	var text strings.Builder
	_ = h.WriteText(&text) // a builder takes all
	return text.String()
}

// addRecords appends an event about partition 0 of a topic, with a record for each ID from an offset on.
func addRecords(h *model.History, e model.Event, topic string, offset int, ids ...string) {
	e.Parts = []model.Part{model.PartOf(topic, 0)}
	e.Parts[0].Offset = int64(offset)
	for i, id := range ids {
		e.Parts[0].Records = append(e.Parts[0].Records, model.Record{Offset: int64(offset + i), ID: id})
	}
	h.Append(e)
}

var produced, logged = model.Event{Proc: "world/0", Life: 1, Kind: model.Reply, Op: "Produce"}, model.Event{Kind: model.Observe, Op: "log"}

// restExample returns a history with the input "a", and a topic for each ID. Without faults, all topics have "a".
func (d Delivery) restExample(accepted bool, ids ...string) string {
	with := func(accepted bool, ids []string) *model.History {
		h := new(model.History)
		if d.Request == "" {
			addRecords(h, produced, d.Topic, 0, "a")
		} else if addRecords(h, model.Event{Proc: "p/0", Life: 1, Kind: model.Note, Op: "ask"}, d.Topic, 0, "a"); accepted {
			addRecords(h, model.Event{Proc: "p/0", Life: 1, Kind: model.Note, Op: "answer", Outcome: model.Done, Note: "200 OK"}, d.Topic, 0, "a")
		}
		for i, id := range ids {
			addRecords(h, logged, fmt.Sprint("sink-", i), 0, id)
		}
		return h
	}
	return Delivery{Topic: d.Topic, Request: d.Request, Rest: d.Rest}.example(with(accepted, ids), with(true, slices.Repeat([]string{"a"}, len(ids))))
}

// eventsExample returns a history in which a row has two states. Without faults, these are paid and shipped.
func (d Delivery) eventsExample(states ...string) string {
	with := func(states ...string) *model.History {
		h := new(model.History)
		for i, state := range states {
			addRecords(h, produced, d.Topic, i, "a")
			h.Append(model.Event{Kind: model.Observe, Op: model.RowVersion, Sink: "table orders", Place: "a",
				Rows: []model.SinkRow{{ID: "a", Fields: observe.Fields{"state": state}}}})
		}
		addRecords(h, logged, d.Topic, 0, "a", "a")
		addRecords(h, model.Event{Kind: model.Observe, Op: "commit", Group: d.Group}, d.Topic, 2)
		return h
	}
	return Delivery{Topic: d.Topic, Group: d.Group, Entities: true}.example(with(states...), with("paid", "shipped"))
}

// stateExample returns a history with a balance that is 827 without faults.
func (d Delivery) stateExample(id, balance string) string {
	with := func(balance string) *model.History {
		h := new(model.History)
		addRecords(h, produced, d.Topic, 0, "a")
		addRecords(h, logged, d.Topic, 0, "a")
		h.Append(model.Event{Kind: model.Observe, Op: model.Table, Sink: "table accounts", Rows: []model.SinkRow{{ID: id, Fields: observe.Fields{"balance": balance}}}})
		return h
	}
	return Delivery{Topic: d.Topic, Group: d.Group}.example(with(balance), with("827"))
}

func (d Delivery) leftExample(rows ...model.SinkRow) string {
	h, stated := new(model.History), list.Find(d.Sinks, func(s Sink) bool { return s.Role == Temporary })
	h.Append(model.Event{Kind: model.Observe, Op: model.Table, Sink: cmp.Or(stated.Name, "table outbox"), Rows: rows})
	return asText(h)
}
