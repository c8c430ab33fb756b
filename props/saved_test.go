package props_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// TestSavedHistories judges histories that the simulator wrote. To write them again, run
//
//	go test ./sim -run HistoriesForProps -update
func TestSavedHistories(t *testing.T) {
	for name, want := range map[string][]string{
		"held": nil, "lost": {"lost/orders"}, "duplicate": {"duplicate/orders"},
		"wrong-sum": {"totals/orders"}, "stuck": {"stuck/orders"}, "reordered": {"reordered/orders"},
	} {
		t.Run(name, func(t *testing.T) {
			f, err := os.Open(filepath.Join("testdata", name+".history.jsonl"))
			if err != nil {
				t.Fatal(err)
			}
			defer f.Close()
			h, err := model.Read(f)
			if err != nil {
				t.Fatal(err)
			}
			d, ok := props.DeliveryIn(h)
			if !ok {
				t.Fatal("the history does not describe its hop")
			}
			var broken []string
			for _, p := range []props.Property{props.Lost(d), props.Duplicate(d), props.SameTotals(d), props.Stuck(d), props.Reordered(d)} {
				if len(p.Check(h)) > 0 {
					broken = append(broken, p.Name)
				}
			}
			if !slices.Equal(broken, want) {
				t.Errorf("it breaks %v, want %v", broken, want)
			}
		})
	}
}
