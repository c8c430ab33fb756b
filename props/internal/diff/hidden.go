package diff

import (
	"maps"
	"slices"
	"strconv"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// hiddenByDuplicates finds a missing row in a sink without IDs whose sums only show duplicates. If a payment of 118 is lost and one
// of 541 is repeated, the sum is too high, but no row has 118. That says something only if each row is the effect of one record:
// a duplicate alone can turn a total of 118 into 659.
func hiddenByDuplicates(k *sink, got, want baseline.State) []Value {
	hasNewValue := func(name string) bool { return len(list.Keys(got[name], want[name])) > len(want[name]) }
	if k.IDs || k.Gathers || !list.All(k.Rows, onlyAdded) || list.Any(want.Of(baseline.TimesOf), hasNewValue) {
		return nil
	}
	inInput := recordsByValue(k.Run)
	for _, name := range want.Of(baseline.TimesOf) {
		values := list.Keys(want[name])
		copied := list.All(values, func(value string) bool { return times(want[name], value) <= inInput[value] })
		rarer := list.Filter(values, func(value string) bool { return times(got[name], value) < times(want[name], value) })
		if copied && rarer != nil {
			return []Value{{
				Sink: k, Measure: baseline.TimesOf, Field: name[len(baseline.TimesOf):], Cell: rarer[0],
				Is: got[name][rarer[0]], Should: []string{want[name][rarer[0]]}, OfRows: true, Hidden: true,
			}}
		}
	}
	return nil
}

// onlyAdded reports whether a row has neither replaced another one nor been changed.
func onlyAdded(r *row) bool {
	inserted := r.Stored && r.Held() && len(r.Versions) == 1
	return inserted || r.Style == observe.Appended || r.Style == observe.Topic
}

// times reads a measure of the kind [baseline.TimesOf].
func times(measure map[string]string, value string) int {
	n, _ := strconv.Atoi(measure[value])
	return n
}

// recordsByValue counts the input records that have each value in some field.
func recordsByValue(run *baseline.Run) map[string]int {
	counts := make(map[string]int)
	for _, rec := range run.Records {
		for _, value := range list.Set(slices.Collect(maps.Values(rec.Fields()))) {
			counts[value]++
		}
	}
	return counts
}
