package props_test

import (
	"testing"

	"github.com/hopcheck/hopcheck/props"
)

// TestLossInFloodBesideBinaryData has a program that also writes a hash of each record. The baseline does not list the records of a
// flood. Still a record that is missing in a topic cannot hide among the hashes.
func TestLossInFloodBesideBinaryData(t *testing.T) {
	for script, want := range map[string]int{"send a; garbled x/$N | 15: garbled x/$N": 1, "send a; garbled x/$N": 0} {
		m := made{Delivery: props.Delivery{Topic: "orders", Group: "g"}, handle: scripted(script)}
		d, _ := m.test(false)
		if lost := props.Lost(d).Check(m.history(turn{judged: true}, 0, 20)); len(lost) != want {
			t.Errorf("%s: lost %v", script, lost)
		}
	}
}
