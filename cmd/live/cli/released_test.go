package cli

import (
	"testing"

	"github.com/hopcheck/hopcheck/cmd/simrun/releasetest"
)

// sparkTile is a folder that Spark wrote.
const sparkTile = "../../../hops/testdata/spark/tile"

// TestReleased checks that scripts written for a release keep working.
func TestReleased(t *testing.T) {
	newOrders(t, nil)
	releasetest.Guard{
		Run: func(args ...string) (string, int) {
			out, _, status := runHere(t, args...)
			return out, status
		},
		Folders: []string{sparkTile},
		Lines: map[string][]any{
			"run": {runLine{}}, "audit": {dataLine{}}, "exec": {execLine{}}, "clean": {cleanLine{}},
			"parity": {parityLine{}}, "summary": {paritySum{}}, "claim": {labLine{}},
			"environment": {environmentLine{}}, "server": {serverLine{}}, "down": {downLine{}},
			"tile": {tileLine{}}, "lab": {labSum{}},
		},
	}.Check(t)
}
