package faultplan

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The names of faults in an omission. Users accept their risks by the same names.
const (
	StartRisk      = "start"
	EachRecordRisk = "each-record"
	MidnightRisk   = "midnight"
	RecoveryRisk   = "recovery"
)

// OmittedLongFaults returns an omission if some faults have not had their full time.
func (p *Plan) OmittedLongFaults() []cover.Omission {
	switch {
	case p.shortened == 0:
		return nil
	case p.Long:
		return []cover.Omission{{What: "some long faults", Kind: cover.Simplified, Why: "too few workers"}}
	}
	return []cover.Omission{{What: "long faults", Kind: cover.Simplified, Why: "on the real clock, only with --outage"}}
}

// OmittedHopFaults returns the faults that a hop should meet, and that the plan cannot aim at this program.
func (p *Plan) OmittedHopFaults() (all []cover.Omission) {
	seesWrites := slices.ContainsFunc(p.rows, func(r *row) bool { return r.class == writes })
	if !seesWrites {
		all = append(all, cover.Omission{
			What: "a crash between two writes", Kind: cover.Simplified, Why: "they are no requests, as with a file",
		})
	}
	if p.untriedAtStart != "" {
		all = append(all, cover.Omission{What: StartRisk, Kind: cover.NotPossible, Why: p.untriedAtStart})
	}
	if slices.ContainsFunc(p.queue, (*Trial).startsNewGroup) {
		all = append(all, cover.Omission{What: schedule.NewGroup, Kind: cover.OverBudget, Why: "it may start at the end of its topic, and lose records"})
	}
	return slices.Concat(all, p.omittedRecovery(), p.omittedRefusals())
}

// OmittedRecordFaults says how many records have met no refusal. total counts those that should, and planned those
// that Options.Records has returned. If some are in no run, settingForUnsent names the setting that sends more.
func (p *Plan) OmittedRecordFaults(total, planned int, settingForUnsent string) []cover.Omission {
	unrefused := total - planned + p.countRecordsMissingRefusal()
	if unrefused == 0 {
		return nil
	}
	unit := "records"
	if p.RealTime {
		unit = "samples"
	}
	why := fmt.Sprintf("no refusal for %d of %d %s", unrefused, total, unit)
	if settingForUnsent != "" {
		why += ", and a run has only some: " + settingForUnsent
	}
	return []cover.Omission{{What: EachRecordRisk, Kind: cover.OverBudget, Why: why}}
}
