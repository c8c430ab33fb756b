package campaign

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/variety"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// This file chooses the input records whose writes the table refuses, one by one. A program may treat the error of a write
// differently for some values, so to refuse only the first write would not be enough. Samples are the example records that a user gives.

// maxRefusedRecords is how many records of one input get their own faults.
const maxRefusedRecords = 120

// refusalRecordChooser chooses the records whose writes a campaign refuses. The zero value is ready to use.
type refusalRecordChooser struct {
	// wantedRefusalCount is how many records should get a refusal, and plannedRefusalCount how many the plan has got.
	wantedRefusalCount, plannedRefusalCount int
	// hasSamplesOutsideUsualInput says that some samples are in no usual run.
	hasSamplesOutsideUsualInput bool
}

// chooseRecords returns the records for one run without faults. A simulation gets all records of its first input, and those of
// further inputs if their values are new. Real processes get one record for each sample.
// It also counts the records in c, so that the verdict can say how many were left out.
func (c *refusalRecordChooser) chooseRecords(w scenario.World, s schedule.Schedule, exact bool) faultplan.Records {
	if w.Hop.Input == nil || slices.Contains(w.Without, faultplan.EachRecordRisk) {
		return faultplan.Records{}
	}
	input := w.Hop.Input
	values := input.Values(s)
	distinct := distinctValues(values, input.FromSamples)
	valuesDiffer := len(distinct) > 1
	isFirstInput := c.wantedRefusalCount == 0
	hasNewValues := valuesDiffer && (isFirstInput || !input.FromSamples) // each input has the same samples
	takesAllRecords := isFirstInput && exact
	if !hasNewValues && !takesAllRecords {
		return faultplan.Records{}
	}
	numbers := recordNumbersToRefuse(values, distinct, input.Records, exact)

	distinctInRun, _ := slices.BinarySearch(distinct, input.Records) // a run has only the first input.Records values
	c.hasSamplesOutsideUsualInput = distinctInRun < len(distinct)
	c.wantedRefusalCount += len(distinct)
	if exact {
		c.wantedRefusalCount += input.Records - distinctInRun // the records that repeat a value
	}
	c.plannedRefusalCount += len(numbers)

	judge := w.Hop.Judge
	mayDependOnTime := judge == nil || judge.Rest > 0 || judge.ComparesValues()
	return faultplan.Records{Numbers: numbers, InOutage: valuesDiffer && isFirstInput, Timed: mayDependOnTime}
}

// recordNumbersToRefuse returns positions in an input of so many records, the most different record first. Unless runs are exact, it
// returns only those among distinct.
func recordNumbersToRefuse(values []tap.Raw, distinct []int, records int, exact bool) (numbers []int) {
	for _, n := range variety.Order(values[:min(len(values), records)], 0, maxRefusedRecords) {
		if exact || slices.Contains(distinct, n) {
			numbers = append(numbers, n)
		}
	}
	if exact {
		for n := len(values); n < records && len(numbers) < maxRefusedRecords; n++ { // the samples begin again
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// distinctValues returns the indexes of the records that differ from all earlier ones.
func distinctValues(all []tap.Raw, withKeys bool) (indexes []int) {
	known := make(map[string]bool)
	for i, r := range all {
		text := fmt.Sprintf("%s %q %q", r.Topic, r.Value, r.Headers)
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
