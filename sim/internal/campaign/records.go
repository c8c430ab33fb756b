package campaign

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/variety"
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
func (c *refusalRecordChooser) chooseRecords(w scenario.World, s schedule.Schedule, exact bool) faultplan.Records {
	if w.Hop.Input == nil || slices.Contains(w.Without, scenario.EachRecordRisk) {
		return faultplan.Records{}
	}
	shapes := w.Hop.Input
	d := w.Hop.Judge
	values := shapes.Values(s)
	distinct := distinctValues(values, shapes.FromSamples)
	differ := len(distinct) > 1
	first := c.wantedRefusalCount == 0
	newValues := differ && (first || !shapes.FromSamples)
	if !newValues && !(first && exact) {
		return faultplan.Records{}
	}
	sent, _ := slices.BinarySearch(distinct, shapes.Records)
	var numbers []int
	for _, n := range variety.Order(values[:min(len(values), shapes.Records)], 0, mostRefused) {
		if exact || slices.Contains(distinct, n) {
			numbers = append(numbers, n)
		}
	}
	c.hasSamplesOutsideUsualInput = sent < len(distinct)
	c.wantedRefusalCount += len(distinct)
	if exact {
		c.wantedRefusalCount += shapes.Records - sent
		for n := len(values); n < shapes.Records && len(numbers) < mostRefused; n++ { // the samples begin again
			numbers = append(numbers, n)
		}
	}
	c.plannedRefusalCount += len(numbers)
	return faultplan.Records{Numbers: numbers, Differ: differ, Timed: d == nil || d.Rest > 0 || d.ComparesValues()}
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
