package simulate

import (
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// BaselineOf returns s without its faults, or if it has none, with the usual input.
func BaselineOf(s schedule.Schedule) (_ schedule.Schedule, differs bool) {
	differs = len(s.Faults) > 0 || s.Input != ""
	if len(s.Faults) == 0 {
		s.Input = ""
	}
	s.Faults = nil
	s.Digest = ""
	return s, differs
}

// AddLines runs a schedule once more, and looks at the program's stacks. If the execution is that of h, h gets the lines.
func AddLines(t *testing.T, w scenario.World, s schedule.Schedule, h *model.History) {
	w.Hop.RecordsLines = true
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
