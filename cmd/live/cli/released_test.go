package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/simrun/releasetest"
)

// writtenBySpark is a folder that Spark wrote.
const writtenBySpark = "../../../hops/testdata/spark/tile"

// TestReleased checks that scripts written for a release keep working.
func TestReleased(t *testing.T) {
	newOrders(t, nil)
	bin := t.TempDir()
	// A link would not do: live does not look for lines of code in its own executable.
	billing, err := os.ReadFile(consumerThat(t, "")[0])
	if err == nil {
		err = os.WriteFile(filepath.Join(bin, "billing"), billing, 0o700)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	releasetest.Guard{
		Run: func(args ...string) (string, int) {
			out, _, status := runHere(t, args...)
			return out, status
		},
		Folders: []string{writtenBySpark},
		Lines: map[string][]any{
			"run": {runLine{}}, "audit": {dataLine{}}, "exec": {execLine{}}, "clean": {cleanLine{}},
			"parity": {parityLine{}}, "summary": {paritySum{}}, "claim": {labLine{}},
			"environment": {environmentLine{}}, "server": {serverLine{}}, "down": {downLine{}},
			"tile": {tileLine{}}, "lab": {labSum{}}, "campaign": {reportLine{}}, "export": {exportLine{}}, "left": {cleanLine{}},
		},
	}.Check(t)
}
