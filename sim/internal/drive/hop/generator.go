package hop

import (
	"bytes"
	"fmt"
	"math/rand/v2"

	"github.com/hopcheck/hopcheck/sim/internal/decide/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// The records of a hop come from one of three sources: the function Hop.Record, Hop.Generator, whose records can shrink, or the
// samples of Hop.Input. This file calls the first two. For samples, see samples.go.

// makesRecords reports whether a function makes the records of the input. Otherwise samples do.
func (h Hop) makesRecords() bool { return h.Record != nil || h.Generator != nil }

// makesRecord reports whether that function makes the record with a number. It makes only those of the first topic.
func (h Hop) makesRecord(n int) bool { return h.makesRecords() && n%h.source.Turns() == 0 }

// makeRecord returns the next record from Generator or Record.
func (h Hop) makeRecord(id string, rng *rand.Rand) engine.Input {
	if h.Generator == nil {
		return h.Record(id, rng)
	}
	return rapidcheck.Example(h.Generator(id), scenario.NextRecordSeed(rng))
}

// recordsMade returns how many records are made for a run, with those for Hop.With.
func (h Hop) recordsMade(s schedule.Schedule) int {
	return h.recordsOf(s) + h.extraIDs()
}

// valuesIn returns what the input of a run looks like apart from its IDs: the samples, or else its records with each ID replaced
// by 0.
func (h Hop) valuesIn(s schedule.Schedule) (all []tap.Raw) {
	if !h.makesRecords() {
		return h.source.Samples()
	}
	rng := scenario.TrafficRand(s.Seed)
	for n := range h.usualRecords() {
		if !h.makesRecord(n) {
			all = append(all, h.source.Sample(n))
			continue
		}
		in := h.makeRecord(rows.ID(n), rng)
		r := tap.Raw{Key: withoutID(in.Key, rows.ID(n)), Value: withoutID(in.Value, rows.ID(n))}
		for _, header := range in.Headers {
			r.Headers = append(r.Headers, tap.Header{Key: header.Key, Value: withoutID(header.Value, rows.ID(n))})
		}
		all = append(all, r)
	}
	return all
}

// withoutID replaces an ID by 0 in each of its forms: as a UUID, as it is, and as a 32-bit number.
func withoutID(text []byte, id string) []byte {
	for _, form := range []string{rows.UUID(id), id, fmt.Sprint(rows.Int32(id))} {
		text = bytes.ReplaceAll(text, []byte(form), []byte("0"))
	}
	return text
}
