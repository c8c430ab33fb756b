// Package target forwards to cmd/live/internal/cluster/target.
//
// This package is not for users of Hopcheck.
//
// Deprecated: Use the command live, or cli.Main of package cmd/live/cli.
package target

import "github.com/hopcheck/hopcheck/cmd/live/internal/cluster/target"

// The types of package cmd/live/internal/cluster/target.
type (
	// Needs is [target.Needs].
	Needs = target.Needs
	// Target is [target.Target].
	Target = target.Target
)

// ErrElsewhere is [target.ErrElsewhere].
var ErrElsewhere = target.ErrElsewhere

// Find returns the result of [target.Find], and its Environment.
func Find(dir string) (Target, []string, error) {
	t, err := target.Find(dir)
	return t, t.Environment(), err
}
