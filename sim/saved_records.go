package sim

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// checkRecords returns an error if w cannot use the records of a schedule.
func (w World) checkRecords(s schedule.Schedule) error {
	for _, r := range s.Records {
		if w.hop.shapes == nil || w.hop.shapes.FromSamples {
			return fmt.Errorf("world %q has no Hop.Generator, whose records the schedule replaces. Remove the lines \"record\"", w.Name)
		}
		if made := w.hop.shapes.RecordsMade(s); r.Number >= made {
			return fmt.Errorf("world %q has no record %d: a run has %d, counted from 0", w.Name, r.Number, made)
		}
		if _, err := recordAsInput(r); err != nil {
			return err
		}
	}
	return nil
}

// savedOr returns record n of a schedule that checkRecords has accepted, or else the one that was drawn.
func savedOr(s schedule.Schedule, n int, drawn Input) Input {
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
		in.Headers = append(in.Headers, Header(h))
	}
	if r.Related != nil {
		if err := json.Unmarshal(r.Related, &in.Related); err != nil {
			return in, fmt.Errorf("record %d of the schedule: reading its related records: %w", r.Number, err)
		}
	}
	return in, nil
}

// inputAsRecord keeps those fields of record n that a hop uses.
func inputAsRecord(n int, in Input) schedule.Record {
	r := schedule.Record{Number: n, Key: in.Key, Value: in.Value}
	for _, h := range in.Headers {
		r.Headers = append(r.Headers, schedule.Header(h))
	}
	if len(in.Related) > 0 {
		r.Related, _ = json.Marshal(in.Related) // only a year above 9999 fails, and then another record is tried
	}
	return r
}

// nextRecordSeed returns the seed for one generated record. Each has its own, so that it can shrink alone.
func nextRecordSeed(rng *rand.Rand) int { return 1 + rng.IntN(math.MaxInt32-1) }
