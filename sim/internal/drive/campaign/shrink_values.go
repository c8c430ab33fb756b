package campaign

import (
	"bytes"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/decide/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/decide/shrink"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// This file shrinks the contents of records that a rapid generator has made, as rapid would: a failure that needs a negative amount
// ends with -1. The shrunk records go into the schedule, because its seed no longer gives them.

// shrinkValues shrinks the records of Hop.Generator that a failure needs, and puts them into its schedule.
func shrinkValues(shrinker shrink.Shrinker, w scenario.World, s schedule.Schedule) (schedule.Schedule, error) {
	alreadyShrunk := len(s.Records) > 0
	if !w.HasGenerator() || alreadyShrunk {
		return s, nil
	}
	s, err := shrinker.TrySingleRecord(s, w.Procs())
	if err != nil {
		return s, err
	}
	records, err := generatedRecordsIn(w, s)
	if err != nil {
		return s, err
	}
	return shrink.MinimizeRecordValues(shrinker, s, records)
}

// generatedRecordsIn returns the generator and the seed of each record that the input of a schedule still has. It makes all records
// again, in the order in which a run does, and finds those of the input by their IDs, or by their content if they have none.
func generatedRecordsIn(w scenario.World, s schedule.Schedule) (selected []shrink.GeneratedRecord[engine.Input], _ error) {
	traffic, err := w.Draw(s)
	if err != nil {
		return nil, err
	}
	ids := make(map[string]bool) // has "" if some record has no ID
	for _, in := range traffic.Inputs {
		id, _ := w.Identify(tap.Raw{Topic: in.Topic, Key: in.Key, Value: in.Value, Headers: in.Headers})
		ids[id] = true
	}
	input := w.Hop.Input
	rng := scenario.TrafficRand(s.Seed)
	for n := 0; n < input.RecordsMade(s); n += w.Hop.Source.Turns() { // the others are samples of further topics
		generator := input.Generator(rows.ID(n))
		seed := scenario.NextRecordSeed(rng)
		drawn := rapidcheck.Example(generator, seed)
		same := func(in engine.Input) bool {
			return bytes.Equal(in.Key, drawn.Key) && bytes.Equal(in.Value, drawn.Value)
		}
		selectedWithoutID := ids[""] && slices.ContainsFunc(traffic.Inputs, same)
		if ids[rows.ID(n)] || selectedWithoutID {
			selected = append(selected, shrink.GeneratedRecord[engine.Input]{
				ValueShrinker: rapidcheck.Shrinker[engine.Input]{Generator: generator, Seed: seed},
				ToRecord:      func(in engine.Input) schedule.Record { return scenario.InputAsRecord(n, in) },
			})
		}
	}
	return selected, nil
}
