package model_test

import (
	"testing"

	"github.com/hopcheck/hopcheck/model"
)

func TestSentenceOfAnAck(t *testing.T) {
	for proc, want := range map[string]string{
		"world/0":   "the input producer gets the ack for orders/0@3",
		"billing/0": "billing/0 gets the ack for orders/0@3",
	} {
		e := model.Event{Kind: model.Reply, Proc: proc, Op: "Produce", Outcome: model.Done, Parts: []model.Part{{Topic: "orders", Offset: 3}}}
		if got := e.Sentence(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSentenceHasHTTPStatus(t *testing.T) {
	e := model.Event{Kind: model.Return, Proc: "billing/0", Op: model.HTTP, Key: "POST pay/", Outcome: model.Done, Note: "503 Service Unavailable"}
	if got, want := e.Sentence(), "http POST pay/ of billing/0 gets 503 Service Unavailable"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	e.Outcome = model.Unknown
	if got, want := e.Sentence(), "http POST pay/ of billing/0, but gets no response"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
