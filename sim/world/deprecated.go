// Package world has other names for the types that describe a test.
//
// This package is not for users of Hopcheck.
//
// Deprecated: Use package sim.
package world

import (
	"math/rand/v2"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// The types of package sim.
type (
	// Ask is [sim.Ask].
	Ask = sim.Ask
	// Env is [sim.Env].
	Env = sim.Env
	// Inbox is [sim.Inbox].
	Inbox = sim.Inbox
	// Input is [sim.Input].
	Input = sim.Input
	// Process is [sim.Process].
	Process = sim.Process
	// Topic is [sim.Topic].
	Topic = sim.Topic
	// Traffic is [sim.Traffic].
	Traffic = sim.Traffic
	// World is [sim.World].
	World = sim.World
)

// The constants of package engine.
const (
	Feeder     = engine.Feeder
	NotDrained = engine.NotDrained
)

// Replica calls [engine.Replica].
func Replica(process string, index int) string { return engine.Replica(process, index) }

// Rand calls [engine.Rand].
func Rand(seed uint64, replica string, life int) *rand.Rand { return engine.Rand(seed, replica, life) }

// AskNote returns the note "ask" or "answer" of a request, as a history has it.
func AskNote(op string, a Ask, o model.Outcome) model.Event { return engine.Ask(a).Note(op, o) }
