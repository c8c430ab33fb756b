package worlds

//lint:file-ignore SA1019 this tests deprecated names

import (
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
)

// TestWorldsAreSynced: users read the settings of these worlds under either name.
func TestWorldsAreSynced(t *testing.T) {
	all := []sim.World{
		Player(), Landing("landing", Setup{}), Tile("tile", TileSetup{}), Validated("validated", ValidatedSetup{}),
		Enrollment("enrollment", EnrollmentSetup{}), Bus(),
	}
	for _, e := range All() {
		all = append(all, e.World, WithoutConformance(e.World))
	}
	for _, w := range all {
		if w.Identify == nil || w.Naming.Identify == nil || len(w.Promises) != len(w.Properties) {
			t.Errorf("world %s: return the result of Synced", w.Name)
		}
	}
}

func TestLabReport(t *testing.T) {
	e, err := Named(LabWorld)
	if err != nil {
		t.Fatal(err)
	}
	res, err := sim.Run(t, e.World, IsolationLab())
	if err != nil {
		t.Fatal(err)
	}
	if lines := LabReport(res.History); !strings.Contains(lines[0], "aborted transaction") {
		t.Errorf("no aborted transaction in %q", lines)
	}
}
