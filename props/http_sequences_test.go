package props_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

var checkout = []string{"POST /login", "POST /orders", "POST /pay", "POST /ship"}

// sequenceRun returns a run with one sequence, of which so many requests were sent and accepted. status is that of its row, or "",
// and events are its rows in the outbox.
func sequenceRun(sent, accepted int, status, events string) *model.History {
	h := new(model.History)
	for i, request := range checkout[:sent] {
		e := model.Event{Proc: "p/0", Life: 1, Kind: model.Note, Op: "ask", Note: request, Key: fmt.Sprintf("%d/%d", i+1, len(checkout))}
		e.Parts = []model.Part{{Topic: model.HTTPRequests, Records: []model.Record{{ID: "7"}}}}
		if h.Append(e); i < accepted {
			e.Op, e.Outcome, e.Note = "answer", model.Done, "200 OK"
			h.Append(e)
		}
	}
	for _, table := range [][2]string{{"table orders", status}, {"table outbox", events}} {
		e := model.Event{Kind: model.Observe, Op: model.Table, Sink: table[0]}
		for value := range strings.FieldsSeq(table[1]) {
			e.Rows = append(e.Rows, model.SinkRow{ID: "7", Fields: map[string]string{"status": value}})
		}
		h.Append(e)
	}
	h.Append(model.Event{Kind: model.Observe, Op: "log", Parts: []model.Part{{Topic: "unused"}}})
	return h
}

func TestFatesOfSequences(t *testing.T) {
	runs := []*model.History{
		sequenceRun(4, 4, "shipped", "created paid shipped"),
		sequenceRun(1, 1, "", ""), sequenceRun(2, 2, "created", "created"), sequenceRun(3, 3, "paid", "created paid"),
	}
	d := ofRequests
	d.Reference = d.Learn(runs[0])
	if _, unseen, ok := d.LearnStages(checkout, runs[:3]...); ok || unseen != 2 {
		t.Errorf("without a sequence that ends after the payment: %d, %t", unseen, ok)
	}
	if d.Stages, _, _ = d.LearnStages(checkout, runs...); !slices.Equal(d.Idle(), checkout[:1]) {
		t.Errorf("%q write nothing, want only the login", d.Idle())
	}
	for _, c := range []struct {
		accepted             int
		status, events, want string
	}{
		{0, "", "", ""},
		{1, "", "", ""},
		{1, "created", "created", ""},
		{1, "created", "", "partial: an effect in table orders and none in table outbox for POST /orders (2 of 4)"},
		{2, "created", "created", ""},
		{2, "paid", "created paid", ""},
		{2, "paid", "created", "partial: an effect in table orders and none in table outbox for POST /pay (3 of 4)"},
		{2, "created", "created paid", "partial: an effect in table outbox and none in table orders for POST /pay"},
		{2, "", "", "lost: no effect in table orders and table outbox for POST /orders (2 of 4)"},
		{2, "paid", "paid", "lost: too few effects in table outbox for POST /orders (2 of 4)"},
		{2, "created", "created created", "duplicate: the same row twice in table outbox"},
		{3, "created", "created paid", "lost: no effect in table orders for POST /pay (3 of 4)"},
		{3, "refunded", "created paid", ""},
		{4, "shipped", "created paid shipped", ""},
		{4, "paid", "created paid shipped", "lost: no effect in table orders for POST /ship (4 of 4)"},
		{4, "shipped", "created shipped", "lost: too few effects in table outbox for POST /pay (3 of 4)"},
	} {
		h := sequenceRun(min(c.accepted+1, len(checkout)), c.accepted, c.status, c.events)
		got := props.Judge(h, []props.Property{props.Lost(d), props.Partial(d), props.Duplicate(d)})
		kind, witness, wrong := strings.Cut(c.want, ": ")
		if wrong != (len(got) > 0) || wrong && (len(got) > 1 || string(got[0].Kind()) != kind || !strings.Contains(got[0].Witness, witness)) {
			t.Errorf("%+v: %v", c, got)
		}
	}
}
