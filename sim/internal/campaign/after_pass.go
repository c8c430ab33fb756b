package campaign

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
)

// RunAfterPass adds the runs that follow a campaign in which nothing broke.
func (c Campaign) RunAfterPass(t *testing.T, report *Report) error {
	if report.Interrupted != nil {
		return nil
	}
	if !report.Stopped && report.Failure == nil && c.facts(report).Gap() != "" && c.facts(report).Untestable == "" {
		// The table may have left no room for the random faults that show what World.Sometimes requires.
		c.Part = DrawsOnly
		c.EveryFault = false
		c.Saved = nil
		more, err := c.Run(t)
		if err != nil {
			return err
		}
		if more.Failure != nil || len(more.Seen) > 0 {
			report.Merge(more)
		}
	}
	if c.Tally != nil && report.Failure == nil {
		return confirmExamples(t, c.Tally, c.World, report)
	}
	return nil
}

// confirmExamples plays the simplest example of each guarantee that is not claimed and broke, with the checks that a failure gets. It
// does not shrink them: that would take a third of the runs of a test that passes.
func confirmExamples(t *testing.T, tally *claims.Tally, w scenario.World, r *Report) error {
	for _, p := range w.Measured {
		found, broke := r.Measured[p.Name]
		if !broke {
			continue
		}
		claimed := w
		claimed.Properties = []props.Property{p}
		again, err := Campaign{World: claimed}.newSimulatedPlayer(t).play(found.Schedule)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(again.Broken, func(b props.Broken) bool { return b.Property == p.Name })
		if i < 0 {
			r.Table.Doubt(p.Name)
			tally.MarkUnconfirmed(p.Name)
			continue
		}
		witness := again.Broken[i].Witness
		for _, fault := range found.Schedule.Faults {
			witness += fmt.Sprintf("\n%17s%s", "", fault)
		}
		tally.Confirm(p.Name, witness)
	}
	return nil
}
