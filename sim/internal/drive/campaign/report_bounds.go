package campaign

import (
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/facts/expiry"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file collects the numbers that limit a verdict "held", for Report.Bounds: after how long data in a sink expires, how many
// copies one fault has made of a record, the longest quiet time, and the largest flood.

// addRunToReportedBounds adds to the bounds of a hop what a run shows of the program.
func (r *reportBuilder) addRunToReportedBounds(s schedule.Schedule, h *model.History) {
	b := &r.report.Bounds
	if !slices.Contains(r.world.Without, scenario.Downtime) {
		b.Join(cover.Bounds{Expiries: sinkTTLsIn(h, r.runner)})
	}
	if fault, ok := soleFaultThatStruck(h); ok {
		for _, copies := range duplicatesIn(r.tally.Behaviour.CachedReview(h).Records, fault) {
			b.Join(cover.Bounds{MostCopies: copies})
		}
	}
	if r.runner.canDetectLossForInput(s.Input) {
		b.QuietS = max(b.QuietS, s.Idle().Seconds())
		if schedule.Floods(s.Input) {
			b.Backlog = max(b.Backlog, claims.CountInput(h, r.tally.Behaviour.Topics()...))
		}
	}
}

// sinkTTLsIn returns for how long the program keeps data.
func sinkTTLsIn(h *model.History, runner *Runner) (all []cover.Expiry) {
	for sink, seconds := range expiry.In(h) {
		all = append(all, cover.Expiry{Sink: sink, AfterS: seconds, TryWith: outageSettingToOutlastTTL(seconds, runner)})
	}
	return all
}

// outageSettingToOutlastTTL returns the setting for a downtime that outlasts an expiry: "--outage 61m" for 3,600 seconds. It returns "" for an
// expiry above 24 hours, because no downtime can be that long.
func outageSettingToOutlastTTL(seconds float64, runner *Runner) string {
	minutes := min(int(seconds/60)+1, int(scenario.LongestOutage/time.Minute))
	switch hasFlags := runner.With != ""; { // a command has flags, and a Go test has fields
	case seconds > scenario.LongestOutage.Seconds():
		return ""
	case !hasFlags:
		return fmt.Sprintf("%s: %d * time.Minute", message.OutageField.InGo, minutes)
	case runner.onRealClock():
		return fmt.Sprintf("%s %s %s %dm", runner.With, scenario.Downtime, message.OutageField.InExec, minutes)
	}
	return fmt.Sprintf("%s %dm", message.OutageField.InExec, minutes)
}

// soleFaultThatStruck returns the fault of a run as a line of its schedule, if exactly one has struck.
func soleFaultThatStruck(h *model.History) (line string, ok bool) {
	strikes := schedule.Strikes(h)
	if len(strikes) == 0 {
		return "", false
	}
	line = strikes[0].Note.Note // the text of the event that notes the fault
	return line, !slices.ContainsFunc(strikes, func(s schedule.Strike) bool { return s.Note.Note != line })
}

// duplicatesIn returns how many copies a fault has made of each record, in each sink.
func duplicatesIn(records []props.Fate, fault string) (copies []cover.Copies) {
	for _, f := range records {
		for sink, extra := range rowsBySink(f.Extra) {
			all := rowsBySink(f.Effects)[sink]
			if rowsPerCopy := all - extra; rowsPerCopy > 0 {
				count := (all + rowsPerCopy - 1) / rowsPerCopy // rounded up, because the last copy may lack some rows
				copies = append(copies, cover.Copies{Count: count, Sink: sink, Fault: fault})
			}
		}
	}
	return copies
}

// rowsBySink counts the rows that no later write has replaced.
func rowsBySink(effects []props.Effect) map[string]int {
	rows := make(map[string]int)
	for _, e := range effects {
		if !e.Replaced {
			rows[e.Target]++
		}
	}
	return rows
}
