package specs_test

import (
	"testing"

	"github.com/hopcheck/hopcheck/model/check"
	"github.com/hopcheck/hopcheck/model/specs"
)

// TestKnown: an exploration knows the steps that the engine counts.
func TestKnown(t *testing.T) {
	for _, e := range specs.All() {
		t.Run(e.Name, func(t *testing.T) {
			most := 200_000
			if specs.ShortForm {
				most = 30_000
			}
			known, err := e.Known(nil, most)
			if err != nil {
				t.Fatal(err)
			}
			if !known.Whole && known.States == most {
				t.Skip("too many states to know them all")
			}
			r, err := e.Check(e.Small(), "", check.Options{Actions: true})
			if err != nil {
				t.Fatal(err)
			}
			if int64(known.States) != r.States || !known.Whole {
				t.Fatalf("%d states, whole %t, want %d", known.States, known.Whole, r.States)
			}
			taken := make(map[string]int64)
			for _, a := range r.Actions {
				taken[a.Action] += a.Steps
			}
			for _, u := range e.Untold {
				delete(taken, u)
			}
			for _, a := range known.Actions {
				taken[a.Action] -= a.Steps
			}
			for action, n := range taken {
				if n != 0 {
					t.Errorf("%s: %d steps are missing", action, n)
				}
			}
		})
	}
	e, err := specs.Named("landing")
	if err != nil {
		t.Fatal(err)
	}
	few, err := e.Known(map[string]int{"members": 1}, 100)
	if err != nil || few.Whole || few.States != 100 {
		t.Errorf("100 states: %d, whole %t, %v", few.States, few.Whole, err)
	}
	if _, err := e.Known(map[string]int{"members": 9}, 100); err == nil {
		t.Error("nine members go through")
	}
}
