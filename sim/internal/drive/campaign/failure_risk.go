package campaign

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file finds the risk of a failure: the name that a user can add to Without, if the program need not survive such a fault.
// The text of the failure then offers that.

// Risk returns one of [scenario.Risks] if the failure needs a fault that some programs accept on purpose, and sentences that
// explain it. Otherwise both are "". If several risks fit, it returns the first one below.
func (f *Failure) Risk() (name, why string) {
	if acks := weakAcks(f.Result.History); acks != "" {
		return scenario.LeaderRisk, "The producer has " + acks + ", so a write is lost if its leader fails before the followers have it. Set acks=all."
	}
	if f.Schedule.Input == schedule.PartialBatch {
		return schedule.PartialBatch, leavesLastRecords
	}
	if f.needsNewGroup() {
		return schedule.NewGroup, skipsFirstRecords
	}
	if f.Schedule.Midnight > 0 {
		return faultplan.MidnightRisk, "An hour and a day ended while the program was down. Take the date in a name from the record, and not from the clock."
	}
	if why := f.whyStuckOnReadOnly(); why != "" {
		return schedule.ReadOnly, why
	}
	if slices.ContainsFunc(f.Schedule.Faults, func(f schedule.Fault) bool { return f.At.AtStart() }) {
		return faultplan.StartRisk, "A server was away while the program started."
	}
	if !f.failsAtAnyDuration && hasDowntime(f.Schedule) {
		return scenario.Downtime, "The program stayed down. A marker, a lease or a transaction may have expired meanwhile."
	}
	// A final error may only have caused a restart, and then any restart loses the record.
	byError := f.mayBeCausedByErrorHandling()
	givesUp := f.Story != nil && f.Story.Cause != nil && f.Story.Cause.Name == cause.GivesUp // a long outage loses records too
	if byError && f.lostByRejection() && !f.losesOnTransientErrors && !givesUp {
		return scenario.RejectionRisk, "A request got a final error. Stop before the commit, or write a dead letter."
	}
	if byError && slices.ContainsFunc(f.Schedule.Faults, scenario.Fences) && props.KindOf(f.Property) == props.KindLost {
		return scenario.FencingRisk, "The broker has aborted the transaction, as it does after transaction.timeout.ms. Process its records again."
	}
	isDelay := func(f schedule.Fault) bool { return f.Action.Do == schedule.Delay }
	if f.Story != nil && f.Story.Cause != nil && f.Story.Cause.Name == cause.MovesBack && slices.ContainsFunc(f.Schedule.Faults, isDelay) {
		return "delay", "A commit reached its broker after the client had given it up."
	}
	if slices.ContainsFunc(f.Schedule.Faults, scenario.StrikesSuccessor) {
		return faultplan.RecoveryRisk, "A further fault struck the process that had restarted or taken over."
	}
	if slices.ContainsFunc(f.Schedule.Faults, scenario.DelaysResponse) {
		return scenario.LateResponseRisk, "The request succeeded, but its response came late. After a timeout, the outcome is unknown."
	}
	return "", ""
}

// needsNewGroup reports whether a record was skipped because its group had never committed. In a simulation, each run begins like that.
func (f *Failure) needsNewGroup() bool {
	startsAtEnd := f.Story != nil && f.Story.Cause != nil && f.Story.Cause.Name == cause.StartsAtEnd
	changesOffsets := slices.ContainsFunc(f.Schedule.Faults, func(f schedule.Fault) bool { return f.Action.Do == schedule.Change })
	if f.Schedule.Input == schedule.NewGroup {
		return startsAtEnd || knownCause(f.Schedule, f.Result.History) != ""
	}
	return startsAtEnd && !changesOffsets && !f.Result.History.RealTime()
}

// mayBeCausedByErrorHandling reports whether the cause is unknown, or is how the program treats the error of a write.
func (f *Failure) mayBeCausedByErrorHandling() bool {
	if f.Story == nil || f.Story.Cause == nil {
		return true
	}
	return slices.Contains([]string{cause.GoesOn, cause.GivesUp, cause.NoWait}, f.Story.Cause.Name)
}

// RiskBesideCure is [Failure.Risk] for the lines below a story. why ends with a newline, and is "" if the cure of the cause says as much.
func (f *Failure) RiskBesideCure() (name, why string) {
	name, why = f.Risk()
	noCureTellsIt := slices.Contains([]string{schedule.ReadOnly, schedule.PartialBatch, faultplan.MidnightRisk}, name)
	story := f.story()
	hasCure := story != nil && story.Cause != nil
	if name == "" || hasCure && !noCureTellsIt {
		return name, ""
	}
	return name, why + "\n"
}

// Advice is the function [claims.Advice] for the first witness. No wait helps a failure with a [knownCause].
func (f *Failure) Advice(paste func([]props.Correction) string) string {
	if knownCause(f.Schedule, f.Result.History) != "" {
		return ""
	}
	return claims.Advice(f.Broken[0], paste)
}

// lostByRejection reports whether a record was lost in a run with a final error, which no retry can mend.
func (f *Failure) lostByRejection() bool {
	return slices.ContainsFunc(f.Schedule.Faults, schedule.Fault.Rejects) && props.KindOf(f.Property) == props.KindLost
}

// whyStuckOnReadOnly explains a program that is stuck because it tries a read-only connection again and again, or returns "".
func (f *Failure) whyStuckOnReadOnly() (why string) {
	if props.KindOf(f.Property) != props.KindStuck {
		return ""
	}
	h := f.Result.History
	healed := false // the faults have ended
	failsAfterFaults := slices.ContainsFunc(h.Events(), func(e model.Event) bool {
		healed = healed || e.Kind == model.Heal
		return healed && e.Err == schedule.ReadOnly
	})
	if !failsAfterFaults {
		return ""
	}
	why = "The program keeps using the read-only connection. Close it at this error, or exit."
	if h.RealTime() {
		why += " If its pool replaces connections after a longer time than the test has waited, it stands still until then."
	}
	return why
}

func hasDowntime(s schedule.Schedule) bool {
	return slices.ContainsFunc(s.Faults, func(f schedule.Fault) bool { return f.Verb == scenario.Downtime })
}
