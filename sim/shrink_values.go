package sim

import (
	"bytes"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

const (
	valueShrinks = 1000 // runs, for all records together
	mostShrunk   = 20   // records. If a failure needs more, the seed repeats them as they were drawn
)

// generatedRecord is a record of Hop.Generator in a failure.
type generatedRecord struct {
	number   int
	value    Input
	shrinker rapidcheck.Shrinker[Input]
}

// smallerValues shrinks the generated records that the failure needs, and puts them into its schedule.
func (r *hunt) smallerValues() {
	alreadyShrunk := len(r.best.Records) > 0
	if r.err != nil || !r.w.hasGenerator() || alreadyShrunk {
		return
	}
	r.oneRecord()
	var needed []*generatedRecord
	if r.err == nil {
		needed, r.err = r.w.generatedIn(r.best)
	}
	if len(needed) > mostShrunk {
		return
	}
	budget := valueShrinks
	for _, g := range needed {
		g.shrinker.Fails = func(in Input) bool {
			s, fits := withRecord(r.best, g.number, in)
			return fits && r.fails(s, &budget) && r.needsFaults(s)
		}
		g.value = g.shrinker.Shrink()
		r.best, _ = withRecord(r.best, g.number, g.value)
	}
	for _, g := range needed {
		r.best, _ = withRecord(r.best, g.number, g.shrinker.Improve(g.value))
	}
}

// oneRecord tries whether one record is enough if the faults come at once. A refusal of the 12th write needs 11 earlier
// records only to reach the one with the rare value.
func (r *hunt) oneRecord() {
	if len(r.best.Only) == 1 || len(r.best.Faults) != 1 || r.best.Faults[0].At.ForRecord {
		return
	}
	budget := trafficShrinks
	for _, record := range slices.Backward(r.best.Only) {
		for _, f := range earliestLike(r.best.Faults[0], r.w.Procs()) {
			s := r.best
			s.Only, s.Faults = []int{record}, []schedule.Fault{f}
			if r.fails(s, &budget) && r.needsFaults(s) {
				r.best = s
				return
			}
		}
	}
}

// earliestLike moves a fault to the first three events of its kind, in each process: a record may have several writes, and
// go to another replica if it is alone.
func earliestLike(f schedule.Fault, procs []string) (all []schedule.Fault) {
	for n := range min(f.At.Nth, 3) {
		for _, proc := range procs {
			f.At.Nth, f.At.Proc = n+1, proc
			all = append(all, f)
		}
	}
	return all
}

// generatedIn returns the generated records that a schedule selects.
func (w World) generatedIn(s schedule.Schedule) (selected []*generatedRecord, _ error) {
	traffic, err := w.Draw(s)
	if err != nil {
		return nil, err
	}
	ids := make(map[string]bool)
	for _, in := range traffic.Inputs {
		id, _ := w.Identify(tap.Raw{Topic: in.Topic, Key: in.Key, Value: in.Value, Headers: in.Headers})
		ids[id] = true
	}
	hop, rng := w.hop.shapes.hop, trafficRand(s.Seed)
	for n := range hop.recordsMade(s) {
		generator, seed := hop.Generator(rows.ID(n)), nextRecordSeed(rng)
		drawn := generator.Example(seed)
		same := func(in Input) bool { return bytes.Equal(in.Key, drawn.Key) && bytes.Equal(in.Value, drawn.Value) }
		selectedWithoutID := ids[""] && slices.ContainsFunc(traffic.Inputs, same)
		if ids[rows.ID(n)] || selectedWithoutID {
			text := func(in Input) string { return inputAsRecord(n, in).Content() }
			shrinker := rapidcheck.Shrinker[Input]{Generator: generator, Seed: seed, Text: text}
			selected = append(selected, &generatedRecord{number: n, value: drawn, shrinker: shrinker})
		}
	}
	return selected, nil
}

// withRecord returns s with another record n. If that is too long for a file, it returns s and false.
func withRecord(s schedule.Schedule, n int, in Input) (_ schedule.Schedule, fits bool) {
	record := inputAsRecord(n, in)
	if len(record.String()+"\r\n") > schedule.MaxRecordLine {
		return s, false
	}
	s.Records = slices.Clone(s.Records)
	i, there := slices.BinarySearchFunc(s.Records, n, func(r schedule.Record, n int) int { return r.Number - n })
	if there {
		s.Records[i] = record
	} else {
		s.Records = slices.Insert(s.Records, i, record)
	}
	return s, true
}
