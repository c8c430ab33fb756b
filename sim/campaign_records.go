package sim

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/variety"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// mostRefused is how many records of one input get their own faults.
const mostRefused = 120

// refusalRecordChooser chooses the records whose writes a campaign refuses. The zero value is ready to use.
type refusalRecordChooser struct {
	// wantedRefusalCount is how many records should get a refusal, and plannedRefusalCount how many the plan has got.
	wantedRefusalCount, plannedRefusalCount int
	// hasSamplesOutsideUsualInput says that some samples are in no usual run.
	hasSamplesOutsideUsualInput bool
}

// chooseRecords returns the records for one run without faults. A simulation gets all records of its first input, and those of
// further inputs if their values are new. Real processes get one record for each sample.
func (c *refusalRecordChooser) chooseRecords(w World, s schedule.Schedule, exact bool) faultplan.Records {
	if w.hop.shapes == nil || slices.Contains(w.Without, eachRecordRisk) {
		return faultplan.Records{}
	}
	hop, d := w.hop.shapes.hop, w.hop.referee
	values := hop.valuesIn(s)
	distinct := distinctValues(values, !hop.makesRecords())
	differ, first := len(distinct) > 1, c.wantedRefusalCount == 0
	newValues := differ && (first || hop.makesRecords())
	if !newValues && !(first && exact) {
		return faultplan.Records{}
	}
	sent, _ := slices.BinarySearch(distinct, hop.Records)
	var numbers []int
	for _, n := range variety.Order(values[:min(len(values), hop.Records)], 0, mostRefused) {
		if exact || slices.Contains(distinct, n) {
			numbers = append(numbers, n)
		}
	}
	c.hasSamplesOutsideUsualInput = sent < len(distinct)
	c.wantedRefusalCount += len(distinct)
	if exact {
		c.wantedRefusalCount += hop.Records - sent
		for n := len(values); n < hop.Records && len(numbers) < mostRefused; n++ { // the samples begin again
			numbers = append(numbers, n)
		}
	}
	c.plannedRefusalCount += len(numbers)
	return faultplan.Records{Numbers: numbers, Differ: differ, Timed: d == nil || d.Rest > 0 || d.comparesValues()}
}

// valuesIn returns the samples of a hop, or else the records of a run. They do not differ by their IDs.
func (h Hop) valuesIn(s schedule.Schedule) (all []tap.Raw) {
	if !h.makesRecords() {
		return h.source.Samples()
	}
	rng := trafficRand(s.Seed)
	for n := range h.Records {
		in := h.makeRecord(rows.ID(n), rng)
		r := tap.Raw{Key: withoutID(in.Key, rows.ID(n)), Value: withoutID(in.Value, rows.ID(n))}
		for _, header := range in.Headers {
			r.Headers = append(r.Headers, Header{Key: header.Key, Value: withoutID(header.Value, rows.ID(n))})
		}
		all = append(all, r)
	}
	return all
}

func withoutID(text []byte, id string) []byte {
	for _, form := range []string{rows.UUID(id), id, fmt.Sprint(rows.Int32(id))} {
		text = bytes.ReplaceAll(text, []byte(form), []byte("0"))
	}
	return text
}

// distinctValues returns the indexes of the records that differ from all earlier ones.
func distinctValues(all []tap.Raw, withKeys bool) (indexes []int) {
	known := make(map[string]bool)
	for i, r := range all {
		text := fmt.Sprintf("%q %q", r.Value, r.Headers)
		if withKeys {
			text += string(r.Key)
		}
		if !known[text] {
			known[text] = true
			indexes = append(indexes, i)
		}
	}
	return indexes
}
