package story

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// entity returns the lines of [Story].Entity.
func (t teller) entity() (lines []string) {
	const mostFields, mostWrites = 3, 12
	for i, event := range t.Entity {
		own := event.OwnFields()
		lines = append(lines, shown(fmt.Sprintf("event %d: %s %s", i+1, event.Position, strings.Join(own[:min(len(own), mostFields)], " "))))
	}
	writes := t.Run.Steps.In(trace.Write).Where(func(s *trace.Step) bool { return slices.ContainsFunc(t.Entity, s.Concerns) })
	for i, s := range writes[:min(len(writes), mostWrites)] {
		line := fmt.Sprintf("write %d: %s", i+1, s.Name())
		if i := slices.IndexFunc(t.Entity, s.Concerns); !t.Entity[i].Guessed {
			line += fmt.Sprintf(" for event %d", i+1)
		}
		if result := s.Result(); result != "" {
			line += ": " + result
		}
		lines = append(lines, t.short(line))
	}
	if len(writes) > mostWrites {
		lines = append(lines, "and "+trace.Count(len(writes)-mostWrites, "more write"))
	}
	return lines
}
