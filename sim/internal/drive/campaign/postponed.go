package campaign

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file knows the failures that a campaign postpones: a write that is lost because the producer has acks=1 or acks=0, records
// that wait for ever in a batch that is not full, and records that a new group skips. The campaign goes on after them, and reports one
// only if it finds no other.

const leavesLastRecords = "The program flushes only by size, so it leaves its last records waiting. Flush by a timer too."

const skipsFirstRecords = "A group without offsets starts at the end, so a kill before its first commit loses records. Set auto.offset.reset=earliest."

// knownCause explains a failed run by its input, or returns "". A new group can also fail by any other mistake.
func knownCause(s schedule.Schedule, h *model.History) string {
	switch {
	case s.Input == schedule.PartialBatch:
		return leavesLastRecords
	case s.Input == schedule.NewGroup && slices.Contains(cover.StartOf(h), "end"):
		return skipsFirstRecords
	}
	return ""
}

// isPostponed reports whether the failure of a run counts only if there is no other. It has one known cause, and would hide further
// mistakes.
func isPostponed(s schedule.Schedule, h *model.History) bool {
	return knownCause(s, h) != "" || weakAcks(h) != ""
}

// weakAcks returns the setting of a write that a failing leader has acknowledged in a run: "acks=1", "acks=0" or "".
func weakAcks(h *model.History) string {
	for _, strike := range schedule.Strikes(h) {
		if strike.Fault.Verb != scenario.LeaderRisk {
			continue
		}
		for i := range h.Events() {
			if e := &h.Events()[i]; schedule.PointOf(e) == strike.At && e.Acks() != "all" {
				return "acks=" + e.Acks()
			}
		}
	}
	return ""
}

func describeWeakAcksLoss(res *simulate.Result) string {
	return "the producer has " + weakAcks(res.History) + ", and a write was lost when its leader failed. Set acks=all."
}
