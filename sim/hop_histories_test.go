package sim_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	. "github.com/hopcheck/hopcheck/sim/internal/parcels"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// TestHistoriesForProps runs the programs whose histories TestSavedHistories of package props judges again. With
// -update, it writes these files.
func TestHistoriesForProps(t *testing.T) {
	for name, c := range map[string]struct {
		hop            sim.Hop
		faults, breaks string
	}{
		"held":      {sim.Hop{Claims: exactlyOnce, Run: EachParcel(addUp(true))}, beforeCommit, ""},
		"lost":      {sim.Hop{Run: commitFirst((*Job).Label)}, afterCommit, "lost/orders"},
		"duplicate": {sim.Hop{Claims: exactlyOnce, Run: EachParcel((*Job).Label)}, beforeCommit, "duplicate/orders"},
		"wrong-sum": {sim.Hop{Run: EachParcel(addUp(false))}, beforeCommit, "totals/orders"},
		"stuck": {sim.Hop{Run: EachParcel(func(j *Job, p Parcel) {
			if sim.EnvOf(j.Ctx).Life > 1 {
				<-j.Ctx.Done()
			}
			j.Label(p)
		})}, afterCommit, "stuck/orders"},
		"reordered": {sim.Hop{Claims: []sim.Claim{sim.InOrder}, Run: Polling(func(j *Job) {
			if sim.EnvOf(j.Ctx).Life > 1 {
				slices.Reverse(j.Parcels)
			}
			for _, p := range j.Parcels {
				j.Label(p)
			}
		})}, afterCommit, "reordered/orders"},
	} {
		t.Run(name, func(t *testing.T) {
			c.hop.Records, c.hop.Partitions = 6, 1
			_, _, res := runUnder(t, c.hop, c.faults)
			if broken := strings.Join(sim.Verdict(res.Broken), " "); broken != c.breaks {
				t.Fatalf("it breaks %q, want %q", broken, c.breaks)
			}
			if !*update {
				return
			}
			path := filepath.Join("..", "props", "testdata", name+schedule.HistoryEnding)
			if err := schedule.WriteFile(path, res.History.WriteJSONL); err != nil {
				t.Fatal(err)
			}
		})
	}
}
