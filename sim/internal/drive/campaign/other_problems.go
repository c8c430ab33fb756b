package campaign

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// A campaign stops at its first failure. This file names further problems that are known by then without another run, such as
// acks=1, so that the user can mend them together. It leaves out the one that is the cause of the failure itself.

// problemsBesideFailure returns the problems beside a failure: those that other runs have shown, and those that the program's settings make
// likely. tally may be nil.
func problemsBesideFailure(f *Failure, table *faultTable, settings cover.Settings, tally *claims.Tally, allowed allowedFaults) (all []string) {
	claimsNoLoss := tally != nil && tally.Behaviour.ClaimsAny(claims.AtLeastOnce, claims.ExactlyOnce)
	if table.plan == nil || f.KeptGoing || !claimsNoLoss {
		return nil
	}
	hasCause := func(causes ...string) bool {
		return f.Story != nil && f.Story.Cause != nil && slices.Contains(causes, f.Story.Cause.Name)
	}
	weakIndex := slices.IndexFunc(settings.Acks, func(acks string) bool { return acks != "all" })
	switch {
	case weakAcks(f.Result.History) != "" || hasCause(cause.WeakAcks): // the failure itself shows it
	case table.weakAcksLoss != nil:
		all = append(all, "seen: "+describeWeakAcksLoss(table.weakAcksLoss.result))
	case weakIndex >= 0 && !allowed.isAcceptedRisk(scenario.LeaderRisk) && !table.survivedWeakAcksLostWrite:
		all = append(all, "likely: the producer has acks="+settings.Acks[weakIndex]+", so a write is lost if its leader fails. Set acks=all.")
	}
	for _, other := range table.inputFailures {
		if known := knownCause(other.schedule, other.result.History); known != knownCause(f.Schedule, f.Result.History) {
			all = append(all, "seen: "+known)
		}
	}
	if row := table.plan.CommittedFirst(); row != "" && !hasCause(cause.CommitsFirst, cause.NoWait, cause.NoFlush, cause.TooHigh) {
		all = append(all, "likely: even without faults, a record is committed before "+row+", so a kill can lose it. Commit after the write.")
	}
	isTold := table.hasFailedWith(schedule.NewGroup) || hasCause(cause.StartsAtEnd, cause.NewGroup)
	if slices.Contains(settings.Start, "end") && !allowed.isAcceptedRisk(schedule.NewGroup) && !isTold {
		all = append(all, "likely: "+skipsFirstRecords)
	}
	return all
}

// OthersText lists f.Others in lines of so many columns, 0 for 118. If the table is not complete, it also names the flag that
// fills it. Each line ends with a newline.
func (f *Failure) OthersText(columns int, keepGoing string) (text string) {
	for _, other := range f.Others {
		text += "  " + strings.Join(fit.Wrap(model.Printable(other), cmp.Or(columns, ShownColumns)-4), "\n    ") + "\n"
	}
	if text != "" {
		text = "other problems:\n" + text
	}
	stoppedInTable := f.Table != nil && f.Table.Left > 0 && len(f.Found.Faults) > 0
	if stoppedInTable && !f.KeptGoing {
		text += "The test stopped at its first failure. To list all problems, add " + keepGoing + "\n"
	}
	return text
}
