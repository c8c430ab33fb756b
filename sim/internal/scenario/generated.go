package scenario

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// After shrinking, a schedule has records of its own, which replace those of Hop.Generator. This file converts and checks them.

// checkRecords returns an error if w cannot use the records of a schedule.
func (w World) checkRecords(s schedule.Schedule) error {
	for _, r := range s.Records {
		if w.Hop.Input == nil || w.Hop.Input.FromSamples {
			return fmt.Errorf("world %q has no Hop.Generator, whose records the schedule replaces. Remove the lines \"record\"", w.Name)
		}
		if made := w.Hop.Input.RecordsMade(s); r.Number >= made {
			return fmt.Errorf("world %q has no record %d: a run has %d, counted from 0", w.Name, r.Number, made)
		}
		if _, err := recordAsInput(r); err != nil {
			return err
		}
	}
	return nil
}

// SavedOr returns record n of a schedule that checkRecords has accepted, or else the one that was drawn.
func SavedOr(s schedule.Schedule, n int, drawn Input) Input {
	i := slices.IndexFunc(s.Records, func(r schedule.Record) bool { return r.Number == n })
	if i < 0 {
		return drawn
	}
	saved, _ := recordAsInput(s.Records[i])
	return saved
}

func recordAsInput(r schedule.Record) (Input, error) {
	in := Input{Key: r.Key, Value: r.Value}
	for _, h := range r.Headers {
		in.Headers = append(in.Headers, tap.Header(h))
	}
	if r.Related != nil {
		if err := json.Unmarshal(r.Related, &in.Related); err != nil {
			return in, fmt.Errorf("record %d of the schedule: reading its related records: %w", r.Number, err)
		}
	}
	return in, nil
}

// InputAsRecord keeps those fields of record n that a hop uses.
func InputAsRecord(n int, in Input) schedule.Record {
	r := schedule.Record{Number: n, Key: in.Key, Value: in.Value}
	for _, h := range in.Headers {
		r.Headers = append(r.Headers, schedule.Header(h))
	}
	if len(in.Related) > 0 {
		r.Related, _ = json.Marshal(in.Related) // only a year above 9999 fails, and then another record is tried
	}
	return r
}

// NextRecordSeed returns the seed for one generated record. Each has its own, so that it can shrink alone.
func NextRecordSeed(rng *rand.Rand) int { return 1 + rng.IntN(math.MaxInt32-1) }
