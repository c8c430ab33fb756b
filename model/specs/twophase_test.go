package specs_test

import (
	"flag"
	"testing"

	"github.com/hopcheck/hopcheck/model/check"
	"github.com/hopcheck/hopcheck/model/specs"
)

// twoPhaseStates is published for TLC, SPIN and Stateright alike.
var twoPhaseStates = []struct {
	managers int
	states   int64
}{{3, 288}, {5, 8832}, {7, 296_448}, {8, 1_745_408}, {9, 10_340_352}}

var managersFlag = flag.Int("specs.managers", map[bool]int{true: 7, false: 8}[specs.ShortForm],
	"of how many resource managers TestTwoPhaseCounts counts the states, at most")

func TestTwoPhaseCounts(t *testing.T) {
	for _, c := range twoPhaseStates {
		if c.managers > *managersFlag {
			continue
		}
		for i, engine := range []check.Engine{check.Fingerprint, check.Exact} {
			o := check.Options{Engine: engine, Workers: 1 + (i+c.managers)%2}
			got := check.Check(specs.TwoPhase(c.managers), o)
			if got.Verdict != check.Held || got.States != c.states {
				t.Errorf("%d managers, %s, %d workers: %s with %d states, want held with %d",
					c.managers, engine, o.Workers, got.Verdict, got.States, c.states)
			}
		}
	}
}

// TestTwoPhaseEarly breaks agreement in the fewest steps: all but one of three
// prepare and are heard, the decision is taken, the last gives up, one obeys.
func TestTwoPhaseEarly(t *testing.T) {
	e, err := specs.Named("twophase")
	if err != nil {
		t.Fatal(err)
	}
	for _, engine := range []check.Engine{check.Fingerprint, check.Exact} {
		got, err := e.Check(map[string]int{"managers": 3}, "early", check.Options{Engine: engine})
		if err != nil || got.Verdict != "broken" || got.Property != string(check.Always) {
			t.Fatalf("%s: %s, %v, want broken", engine, got.Verdict, err)
		}
		if len(got.Steps) != 7 {
			t.Errorf("%s: %d steps, want 7: %v", engine, len(got.Steps), got.Steps)
		}
	}
}
