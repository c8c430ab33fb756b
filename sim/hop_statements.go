package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/spelling"
)

// unmatched returns a warning for each statement whose sink no run has had. That is no failure: dead letters may never come.
func unmatched(statements []Sink, seen []props.Holding) (warnings []string) {
	for _, s := range statements {
		if len(seen) == 0 || slices.ContainsFunc(seen, func(h props.Holding) bool { return s.Names(h.Name) || s.Name == h.Stated }) {
			continue
		}
		name, _, _ := strings.Cut(s.Name, " where ")
		distance := func(h props.Holding) int {
			_, short := props.SplitSink(h.Name)
			return min(spelling.Distance(name, h.Name), spelling.Distance(name, short))
		}
		nearest := slices.MinFunc(seen, func(a, b props.Holding) int { return cmp.Compare(distance(a), distance(b)) })
		warnings = including(warnings, fmt.Sprintf("the statement about %q has matched no row in any run. The nearest sink is %q", s.Name, nearest.Name))
	}
	return warnings
}
