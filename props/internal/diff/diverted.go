package diff

import (
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// A record is diverted if a fault has sent it to a dead letter or a fallback. A sum may lack it, and no other record. So the sum must
// lie between that of the baseline, and that of a run without faults that lacks the diverted records: see [baseline.Without].

// Diverted returns these records in the order of their ranks, or nil if a dead letter does not say whose it is.
func Diverted(run *baseline.Run) []*record {
	detours := Detours(run)
	if list.Any(detours, func(r *row) bool { return r.Of == nil }) {
		return nil
	}
	diverted := observe.Owners(detours)
	slices.SortFunc(diverted, func(a, b *record) int { return a.Rank - b.Rank })
	return slices.Compact(diverted)
}

// AfterDetours returns the values in a sink that the diverted records of its run do not explain. If each record has rows of its own
// there, these show a loss, and no value is compared.
func AfterDetours(k *sink) []Value {
	if !hasValues(k) || k.IDs && !k.Latest {
		return nil
	}
	got, want := k.State(), baseline.State{}
	maps.Copy(got, k.Filled())
	for name, whole := range k.Run.Ref.States[k.Name] {
		if isImplied(name, k.Run.Ref.States[k.Name]) {
			continue
		}
		lacking := whole
		if without := k.Run.Ref.Without; without != nil {
			lacking = without.States[k.Name][name]
		}
		want[name] = make(map[string]string)
		for _, cell := range list.Keys(whole, lacking, got[name]) {
			should := got[name][cell]
			if isOfOneRecord := strings.Contains(cell, "{id "); !isOfOneRecord {
				should = nearest(should, lacking[cell], whole[cell])
			}
			if should != "" {
				want[name][cell] = should
			}
		}
	}
	if list.All(list.Keys(want), func(name string) bool { return maps.Equal(want[name], got[name]) }) {
		return nil
	}
	return Measures(k, want)
}

// isImplied reports whether a measure lists the values of a field that also has a sum or a last value. Only these have a range.
func isImplied(name string, all baseline.State) bool {
	_, field, _ := strings.Cut(name, " ")
	listsValues := name == baseline.TimesOf+field || name == baseline.AnyOf+field
	return listsValues && (all[baseline.LastOf+field] != nil || all[baseline.SumOf+field] != nil)
}

// nearest returns a value if it is one of two others or lies between them, and otherwise the one that it has passed.
func nearest(is, lacking, whole string) string {
	toWhole, isNumber := baseline.CompareNumbers(is, whole)
	toLacking, alsoNumber := baseline.CompareNumbers(is, lacking)
	direction, _ := baseline.CompareNumbers(whole, lacking)
	switch {
	case is == whole, isNumber && alsoNumber && toWhole != toLacking:
		return is
	case isNumber && toWhole == direction:
		return whole
	}
	return lacking
}
