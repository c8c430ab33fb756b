package sim

import (
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
)

// Tests that use package testprograms are in package sim_test, because it imports sim. They need these.

const InputGap = inputGap

var (
	AddLines     = addLines
	HoldingLines = props.HoldingLines
	Leading      = leading
)

// ShapesOf returns the shapes of input that a world has, and why it has no flood.
func ShapesOf(w World) (inputs []string, noFlood string) { return w.hop.inputs, w.hop.shapes.noFlood }

// TallyOf returns a new tally for the world of a hop.
func TallyOf(w World) *claims.Tally { return w.hop.referee.NewTally() }

// FirstTally returns the tally of a hop after its runs without faults.
func FirstTally(t *testing.T, h Hop) (*claims.Tally, error) {
	_, b, err := h.find(t)
	if err != nil {
		return nil, err
	}
	return b.NewTally(), nil
}

// DeliveryOf returns what is known of the hop in a world.
func DeliveryOf(w World) props.Delivery { return w.hop.referee.Delivery }
