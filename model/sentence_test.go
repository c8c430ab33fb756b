package model_test

import (
	"testing"

	"github.com/hopcheck/hopcheck/model"
)

func TestSentenceHasHTTPStatus(t *testing.T) {
	e := model.Event{Kind: model.Return, Proc: "billing/0", Op: model.HTTP, Key: "POST pay/", Outcome: model.Done, Note: "503 Service Unavailable"}
	if got, want := e.Sentence(), "http POST pay/ of billing/0 gets 503 Service Unavailable"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	e.Outcome = model.Unknown
	if got, want := e.Sentence(), "http POST pay/ of billing/0, and does not hear of it"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
