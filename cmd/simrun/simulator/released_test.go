package main

import (
	"testing"

	"github.com/hopcheck/hopcheck/cmd/simrun/cli"
	"github.com/hopcheck/hopcheck/cmd/simrun/releasetest"
)

// TestReleased checks that scripts written for a release keep working.
func TestReleased(t *testing.T) {
	releasetest.Guard{
		Run: func(args ...string) (string, int) {
			if args[len(args)-1] == "--help" {
				out, _, status := runHere(args...)
				return out, status
			}
			cmd := command(t, args...)
			cmd.Dir = ""
			return releasetest.Output(t, cmd)
		},
		Lines: map[string][]any{
			"world": {cli.WorldResult{}}, "mutant": {cli.MutantResult{}}, "replay": {cli.ReplayResult{}},
			"spec": {checked{}},
		},
	}.Check(t)
}
