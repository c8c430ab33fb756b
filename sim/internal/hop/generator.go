package hop

import (
	"math/rand/v2"

	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// makesRecords reports whether a function makes the records of the input. Otherwise samples do.
func (h Hop) makesRecords() bool { return h.Record != nil || h.Generator != nil }

// makeRecord returns the next record from Generator or Record.
func (h Hop) makeRecord(id string, rng *rand.Rand) scenario.Input {
	if h.Generator == nil {
		return h.Record(id, rng)
	}
	return rapidcheck.Example(h.Generator(id), scenario.NextRecordSeed(rng))
}

// recordsMade returns how many records are made for a run, with those for Hop.With.
func (h Hop) recordsMade(s schedule.Schedule) int {
	return h.recordsOf(s) + input.ExtraIDs(h.With)
}
