package sim

import (
	"errors"
	"math/rand/v2"
	"os/exec"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/overlay"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// Simulates is true: a simulation needs no build tag.
//
// Deprecated: If a program cannot simulate, runs return [ErrPlainGo].
const Simulates = true

// ErrNeedsTag is the error of a program that cannot simulate.
//
// Deprecated: Use [ErrPlainGo].
var ErrNeedsTag = ErrPlainGo

// ErrStuck is never returned.
//
// Deprecated: A run does not wait for processes that do not end.
var ErrStuck = errors.New("processes did not return after their end")

// AllPromises returns the properties by which w is judged.
//
// Deprecated: Use [World.AllProperties].
func (w World) AllPromises() []props.Property { return w.AllProperties() }

// CheckAsks returns an error if a request is for a process that w does not have.
//
// Deprecated: [World.Draw] checks this.
func (w World) CheckAsks(asked []Ask) error {
	named := slices.DeleteFunc(slices.Clone(asked), func(a Ask) bool { return a.Process == "" })
	w.Input, w.Asks = nil, func(*rand.Rand) []Ask { return named }
	_, err := w.Draw(schedule.Schedule{})
	return err
}

// StartFresh starts cmd. It reports false, because it changes nothing in the new process.
//
// Deprecated: Use cmd.Start. A run repeats exactly in any process.
func StartFresh(cmd *exec.Cmd) (fixed bool, err error) { return false, cmd.Start() }

// Frame runs simulations in a program that is not a test.
//
// Deprecated: Use the *testing.T of [WithFrame].
type Frame struct{ t *testing.T }

// InFrame calls f, and ends the program with the status that f returns. If an unchanged Go has built the program,
// InFrame first builds and starts it again, so call it first in main.
//
// Deprecated: Use overlay.Relaunch and [WithFrame].
func InFrame(f func(Frame) (status int)) {
	if !overlay.Changed() {
		simulate.Relaunch()
	}
	WithFrame(func(t *testing.T) int { return f(Frame{t}) })
}

// Run calls [Run].
func (f Frame) Run(w World, s schedule.Schedule) (*Result, error) {
	return Run(f.t, w, s)
}

// Campaign calls [Campaign.Run].
func (f Frame) Campaign(c Campaign) (*Report, error) { return c.Run(f.t) }

// Explore calls [Exploration.RunParts].
func (f Frame) Explore(e Exploration, parts []Part) (*Explored, error) {
	return e.RunParts(f.t, parts)
}

// Replay calls [Replay].
func (f Frame) Replay(w World, s schedule.Schedule) (*Replayed, error) {
	return Replay(f.t, w, s)
}

// WaitingMends reports whether a later write may mend a property of this kind.
//
// Deprecated: [Run] and the commands confirm a failure by themselves.
func WaitingMends(kind props.Kind) bool { return confirm.WaitingMends(kind) }

// OrderMends returns a function that reports whether a run may keep a property of some kind by a reference in its own order
// of the records. uniform is as [props.Delivery.Uniform] says.
//
// Deprecated: [Run] and the commands confirm a failure by themselves.
func OrderMends(d props.Delivery, h *model.History, uniform bool) func(props.Kind) bool {
	return policy.ProgramProfile{Delivery: d, UniformResults: uniform}.OrderDependentPropertyKinds(h)
}

// LearnInOrder returns a reference for the run h from runs without faults that process its records in the same order. d has
// the reference of all paces for that input. play runs one replica on the input that [Ordered] makes of an order.
//
// Deprecated: [Run] and the commands confirm a failure by themselves.
func LearnInOrder(d props.Delivery, h *model.History, play func(order []int) (*model.History, error)) (*props.Reference, error) {
	return policy.ReferenceForSameOrder(d, h, play)
}
