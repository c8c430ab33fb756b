package props

import (
	"maps"
	"math/big"
	"slices"
	"strconv"
)

// running reports whether the records of a topic are running totals: some number ends the same in all runs, and depends on
// earlier records of its key. A number that only grows need not: it may be an offset, or a time from the input.
func (s *study) running(sink string, states []state) bool {
	l := s.runs[0]
	grows, last, all := make(map[string]bool), make(map[[2]string]*big.Rat), []fields(nil)
	for _, r := range l.bySink[sink] {
		if r.style != topic || r.cell == "" || len(r.of) > 0 {
			return false
		}
		for name, value := range r.Fields {
			at, n := [2]string{r.cell, name}, number(value)
			if was, seen := grows[name]; last[at] != nil {
				grows[name] = (was || !seen) && n != nil && n.Cmp(last[at]) > 0
			}
			last[at] = n
		}
		all = append(all, r.Fields)
	}
	for _, name := range slices.Sorted(maps.Keys(grows)) {
		ends := s.agreed(sink, lastOf+" "+name, states)
		if ends != nil && !l.copies(column(all, name)) && (s.tail == nil && grows[name] || s.carries(sink, name, ends)) {
			return true
		}
	}
	return false
}

// copies reports whether the values of a field are those of the input: its offsets, or one of its fields.
func (l *ledger) copies(values []string) bool {
	var input []fields
	for _, s := range l.sources {
		f := fields{"@offset": strconv.FormatInt(s.Offset, 10), "@next": strconv.FormatInt(s.Offset+1, 10)}
		maps.Copy(f, l.fieldsOf(s))
		input = append(input, f)
	}
	if l.oneKeyInEachPartition() { // a count would be the same as the next offset
		for _, f := range input {
			delete(f, "@offset")
			delete(f, "@next")
		}
	}
	return slices.ContainsFunc(fieldNames(input), func(name string) bool { return slices.Equal(column(input, name), values) })
}

func (l *ledger) oneKeyInEachPartition() bool {
	partitions := make(map[int32]bool)
	for at := range l.byKey {
		partitions[at.partition] = true
	}
	return len(partitions) == len(l.byKey)
}
