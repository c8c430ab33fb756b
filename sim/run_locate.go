package sim

import (
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// calmer returns s without its faults, or if it has none, with the usual input.
func calmer(s schedule.Schedule) (_ schedule.Schedule, differs bool) {
	if differs = len(s.Faults) > 0 || s.Input != ""; len(s.Faults) == 0 {
		s.Input = ""
	}
	s.Faults, s.Digest = nil, ""
	return s, differs
}

// addLines runs a schedule once more, and looks at the program's stacks. If the execution is that of h, h gets the lines.
func addLines(t *testing.T, w World, s schedule.Schedule, h *model.History) {
	w.hop.locates = true
	res, err := Run(t, w, s)
	if err != nil || res.History.Digest() != h.Digest() {
		return
	}
	for _, e := range res.History.Events() {
		if e.Source != "" {
			h.Locate(e.Seq, e.Source)
		}
	}
}
