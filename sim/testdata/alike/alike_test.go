package alike

import (
	"testing"

	"github.com/hopcheck/hopcheck/sim"
)

// TestPrograms fails for each program that loses records.
func TestPrograms(t *testing.T) {
	for name, p := range Programs {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir()) // for the files of a failure
			sim.CheckHop(t, sim.Hop{Run: p.Run})
		})
	}
}

// TestAccepted has a program that loses records only by the risk that it accepts.
func TestAccepted(t *testing.T) {
	sim.CheckHop(t, sim.Hop{Run: Programs["acks-one"].Run, Records: 10, Without: []string{"leader"}})
}
