package campaign

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
)

// record is a [sim.Hop].Record, by which the hop checks that its kinds of input can be made.
func (t *Program) record(id string, _ *rand.Rand) sim.Input {
	key, value := t.recordOf(0, id)
	return sim.Input{Key: key, Value: value}
}

func (t *Program) recordOf(n int, id string) (key, value []byte) {
	return fmt.Appendf(nil, "key-%d", n%keys), []byte(strings.ReplaceAll(t.Values[n%len(t.Values)], IDMark, id))
}

// addKinds repeats the runs without faults with the records of Hop.With. Those of [Program.Find] have none.
func (t *Program) addKinds(ctx context.Context) error {
	if len(t.Found.Delivery.With) == 0 {
		return nil
	}
	t.first.forget()
	a, err := t.play(ctx, t.Found.World, sim.UsualPace, noFaults)
	t.first = a
	stuck := func(b props.Broken) bool { return t.Found.Claims[b.Property] == "" }
	if err == nil && !slices.ContainsFunc(a.Broken, stuck) {
		err = t.referAgain(ctx)
	}
	if err != nil {
		a.forget()
	}
	return err
}
