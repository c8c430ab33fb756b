package props

import (
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// A program may note in Redis which records it has seen, or take a lock there. Such a marker says nothing about the
// work, and a missing one does no harm.

// findMarkers finds the sinks of markers: keys without data, which the program checks. If there is no other result, they
// are the result.
func (s *study) findMarkers() {
	l, notes := s.runs[0], make(map[string]string)
	for i := range l.h.Events() {
		if e := &l.h.Events()[i]; e.Op == model.RowVersion && e.Key == model.Redis && notes[e.Sink] != model.CheckedKey {
			notes[e.Sink] = e.Note
		}
	}
	byNote := make(map[string][]string)
	for sink, rows := range l.bySink {
		note, known := notes[rows[0].Sink+rows[0].path], s.ref.Sinks[sink]
		switch role, _ := l.roleAndReason(sink); {
		case role == Ignored && l.statement(sink).Role == Ignored && rows[0].stored && !withoutData(rows, known.IDs):
			byNote[""] = append(byNote[""], sink) // to ignore the results does not make results of markers
		case role != Results && role != Temporary:
		case note != "" && !l.statement(sink).results() && withoutData(rows, known.IDs):
			byNote[note] = append(byNote[note], sink)
		case role == Results:
			byNote[""] = append(byNote[""], sink)
		}
	}
	markers, sets, others := byNote[model.CheckedKey], byNote[model.SetMember], byNote[""]
	// The response to SADD is a check too, but the set may as well be an index. Beside results with IDs, it hides no loss.
	if len(others) > 0 && !slices.ContainsFunc(others, func(sink string) bool { return s.ref.Sinks[sink].IDs }) {
		markers = append(markers, sets...)
	}
	for _, sink := range markers {
		s.ref.Sinks[sink].Markers = len(others)+len(sets) > 0
	}
	for _, l := range s.ledgers() {
		clear(l.roles)
	}
}

// countMarkers notes how many markers without IDs all runs end with.
func (s *study) countMarkers(sink string) {
	const name = rowsIn + " "
	if known := s.ref.Sinks[sink]; known.Markers && !known.IDs && !positionName.MatchString(sink) {
		if m := s.agreed(sink, name, statesOf(s.runs, sink)); m != nil {
			s.expect(sink, state{name: m})
		}
	}
}

// withoutData reports whether rows are flags, times or tokens. With IDs, each record has a place of its own. Without IDs,
// they all have the same value, which a counter has not.
func withoutData(rows []*row, ids bool) bool {
	var first fields
	owners := make(map[string]string) // by place
	for _, r := range rows {
		f := maps.Clone(r.Fields)
		maps.DeleteFunc(f, func(name, _ string) bool { return !inner(name) })
		for name := range f {
			if name != "value" && !strings.HasPrefix(name, "word ") {
				return false
			}
		}
		if first == nil {
			first = f
		}
		if owner, taken := owners[r.Place]; taken && owner != r.ID || !ids && (r.changed || !maps.Equal(f, first)) {
			return false
		}
		owners[r.Place] = r.ID
	}
	return true
}
