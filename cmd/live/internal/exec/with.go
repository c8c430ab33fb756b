package exec

import (
	"context"
	"slices"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// addKinds repeats the runs without faults with the records of Hop.With. Those of [Program.Find] have none.
func (t *Program) addKinds(ctx context.Context) error {
	if len(t.Found().Delivery.With) == 0 {
		return nil
	}
	t.first.Forget()
	a := &attempt{spec: policy.RunSpec{Schedule: noFaults}}
	err := t.play(ctx, a, t.Found().World)
	t.first = a
	stuck := func(b props.Broken) bool { return t.Found().Claims[b.Property] == "" }
	if err == nil && !slices.ContainsFunc(a.Broken, stuck) {
		err = t.replaceRuns(ctx)
	}
	if err != nil {
		a.Forget()
	}
	return err
}
