// Package worlds forwards to cmd/live/internal/run/worlds.
//
// This package is not for users of Hopcheck.
//
// Deprecated: Use the command live, or cli.Main of package cmd/live/cli.
package worlds

import (
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/worlds"
	"github.com/hopcheck/hopcheck/sim"
)

// The types of package cmd/live/internal/run/worlds.
type (
	// Choice is [worlds.Choice].
	Choice = worlds.Choice
	// Names is [worlds.Names].
	Names = worlds.Names
)

// Stem is [worlds.Stem].
const Stem = worlds.Stem

// Add calls [worlds.Add].
func Add(w sim.World) error { return worlds.Add(w) }

// CheckID calls [worlds.CheckID].
func CheckID(id string) error { return worlds.CheckID(id) }

// List calls [worlds.List].
func List() []string { return worlds.List() }
