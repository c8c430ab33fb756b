// Package staging has the messages between `live run ./pkg` and the binary of the test, beyond a sim.HopDescription.
// The two may be of different releases, so only add fields.
//
// This package is not for users of Hopcheck.
package staging

import (
	"time"

	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// Env is the variable that tells the test its task. Releases of `live` that cannot check rules do not set it.
const Env = "HOPCHECK_TASK"

// FirstEnv is set by the releases of `live` that read [Description].First.
const FirstEnv = "HOPCHECK_FIRST"

// The values of [Env].
const (
	// Describe adds a [Description] to the sim.HopDescription, as the field "Staging".
	Describe = "describe"
	// Serve reads each [Request] from descriptor 3 and writes its [Response] to descriptor 4, until the first is closed. Both
	// are in the format of package gob, because JSON would damage binary keys.
	Serve = "serve"
	// Relay runs Hop.Relay in the place of Hop.Run.
	Relay = "relay"
)

// Description is what a test states beyond a sim.HopDescription.
type Description struct {
	// Refused names what cannot work on real servers, or is wrong. If it is set, nothing else is.
	Refused string
	// HasRelay and Changes are from the Hop.
	HasRelay bool
	Changes  []string
	// First has the objects of Hop.Objects, or is nil.
	First *engine.First `json:",omitempty"`
	// Pause is the longest time before a write in a simulation without faults, if the program writes after its last commit.
	Pause time.Duration
	// Input says which situations the test can have. It is nil if the test has an earlier release.
	Input *policy.InputProfile `json:",omitempty"`

	// Samples are the values that `live run` must hide.
	Samples []string `json:",omitempty"`

	// The options of CheckHop. Seed is 1 if the test names none.
	Seed               uint64
	Schedules, Workers int
	For                time.Duration
	KeepGoing          bool
}

// Request asks for the results of the rules if it has Run. Otherwise it asks for a simulated run without faults.
type Request struct {
	Run *rule.Run
	// Inputs are the records for that run, a []sim.Input as JSON. Order is as in sim.Ordered.
	Inputs []byte
	Order  []int
}

// Response has a history as JSON lines, or an error.
type Response struct {
	History []byte
	Err     string
}
