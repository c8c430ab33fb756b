package props

import (
	"maps"
	"slices"
	"strconv"
)

// A field that varies, such as the time of a deletion, cannot be compared. Whether it is empty can.

// filled measures whether some fields are empty, in each row that belongs to one record or has a key.
func (l *ledger) filled(sink string, names []string) state {
	s, named := state{}, make(map[string][]*row)
	for _, r := range l.bySink[sink] {
		at := r.neutralCell()
		if len(r.of) == 1 && !l.learnt(sink).Latest {
			at = "record {id " + strconv.Itoa(r.of[0].rank) + "}"
		} else if r.style == topic {
			continue
		}
		if at != "" && !r.Replaced && !r.blank && r.Err == "" {
			named[at] = append(named[at], r)
		}
	}
	for at, rows := range named {
		for _, name := range names {
			if len(rows) == 1 {
				s.set(filledIn, name, at, map[bool]string{true: "empty", false: "set"}[rows[0].Fields[name] == ""])
			}
		}
	}
	return s
}

// findFilled returns these measures for the fields of a sink that vary, if all runs agree on them.
func (s *study) findFilled(sink string) state {
	known, stated := s.ref.Sinks[sink], s.runs[0].statement(sink)
	names := slices.DeleteFunc(slices.Clone(known.LeftOut), func(field string) bool {
		return stated.varies(field) || slices.Contains(known.Unstable, filledIn+" "+field)
	})
	if len(names) == 0 {
		return nil
	}
	stable := s.runs[0].filled(sink, names)
	for _, l := range s.runs[1:] {
		other := l.filled(sink, names)
		for _, name := range slices.Sorted(maps.Keys(stable)) {
			if !maps.Equal(stable[name], other[name]) {
				known.Unstable = append(slices.Clip(known.Unstable), name)
				delete(stable, name)
			}
		}
	}
	return stable
}
