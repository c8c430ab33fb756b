// Package staging has the messages between `live run ./pkg` and the binary of the test, beyond a hop.Description.
package staging

import (
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/rule"
)

// Env is the variable that tells the test its task, and ReleaseEnv the one with the release of `live`.
const Env, ReleaseEnv = "HOPCHECK_TASK", "HOPCHECK_RELEASE"

// The values of [Env].
const (
	// Describe adds a [Description] to the hop.Description, as the field "Staging".
	Describe = "describe"
	// Serve reads each [Request] from descriptor 3 and writes its [Response] to descriptor 4, until the first is closed. Both
	// are in the format of package gob, because JSON would damage binary keys.
	Serve = "serve"
	// Relay runs Hop.Relay in the place of Hop.Run.
	Relay = "relay"
)

// Description is what a test states beyond a hop.Description.
type Description struct {
	// Release is that of the test.
	Release string
	// Refused names what cannot work on real servers, or is wrong. If it is set, only Release is set too.
	Refused string
	// HasRelay and Changes are from the Hop.
	HasRelay bool
	Changes  []string
	// First has the objects of Hop.Objects, or is nil.
	First *engine.First `json:",omitempty"`
	// Pause is the longest time before a write in a simulation without faults, if the program writes after its last commit.
	Pause time.Duration
	// StartsAtBeginning says that in a simulation, a group without offsets has read its topic from the beginning.
	StartsAtBeginning bool
	// Input says which situations the test can have.
	Input policy.InputProfile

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
	// Inputs are the records for that run, a []sim.Input as JSON. Order is as in simulate.Ordered.
	Inputs []byte
	Order  []int
}

// Response has a history as JSON lines, or an error.
type Response struct {
	History []byte
	Err     string
}
