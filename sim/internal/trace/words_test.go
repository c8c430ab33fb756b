package trace

import (
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// TestResultAfterAWrite wants a story to say what the program has got. Only MongoDB has an error for a write that is done.
func TestResultAfterAWrite(t *testing.T) {
	for _, c := range []struct{ op, fault, want string }{
		{"mongo-commit", "error program/0 life 1 return mongo-commit 1 internal", "done, but the response has an error"},
		{"mongo-commit", "lose program/0 life 1 return mongo-commit 1", "done, but the response is lost"},
		{"sql-commit", "error program/0 life 1 return sql-commit 1 internal", "done, but the response is lost"},
	} {
		h := new(model.History)
		call := h.Append(model.Event{Proc: "program/0", Life: 1, Kind: model.Call, Op: c.op, Nth: 1, Does: model.Adds})
		h.Append(model.Event{Proc: "program/0", Life: 1, Kind: model.Fault, Note: c.fault})
		h.Append(model.Event{Proc: "program/0", Life: 1, Kind: model.Return, Op: c.op, Nth: 1, Of: call.Seq, Outcome: model.Unknown})
		if got := Of(h, props.Delivery{}).Steps[0].Result(); got != c.want {
			t.Errorf("%s: %q", c.fault, got)
		}
	}
}
