package sim

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/cause"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/fit"
)

// postpone keeps the first loss by acks=1 or acks=0, and says that the campaign goes on.
func (r *hunt) postpone(res *Result, s schedule.Schedule) {
	if r.postponed != nil {
		return
	}
	r.postponed = &Failure{Found: s, Result: res, Nth: r.report.Schedules}
	r.announce("the test will fail: " + r.weakLoss() + " It goes on, to find other problems")
}

// weakLoss describes the postponed loss.
func (r *hunt) weakLoss() string {
	return "the producer has " + weakAcks(r.postponed.Result.History) + ", and a write was lost when its leader failed. Set acks=all."
}

// announce tells the user something while the campaign goes on.
func (r *hunt) announce(text string) {
	if r.runner.Announce != nil {
		r.runner.Announce(text)
	} else {
		r.logf("%s", text)
	}
}

// others returns the problems beside a failure: those that other runs have shown, and those that the program's settings make likely.
func (r *hunt) others(f *Failure) (all []string) {
	if r.plan == nil || r.KeepGoing || r.tally == nil || !r.tally.d.claims(AtLeastOnce, ExactlyOnce) {
		return nil
	}
	is := func(causes ...string) bool {
		return f.Story != nil && f.Story.Cause != nil && slices.Contains(causes, f.Story.Cause.Name)
	}
	weak := slices.IndexFunc(r.settings.Acks, func(acks string) bool { return acks != "all" })
	switch {
	case f.Postponed() || is(cause.WeakAcks):
	case r.postponed != nil:
		all = append(all, "seen: "+r.weakLoss())
	case weak >= 0 && r.can(leaderFailure) && !r.leaderHeld:
		all = append(all, "likely: the producer has acks="+r.settings.Acks[weak]+", so a write is lost if its leader fails. Set acks=all.")
	}
	if row := r.plan.CommittedFirst(); row != "" && !is(cause.CommitsFirst, cause.NoWait, cause.NoFlush, cause.TooHigh) {
		all = append(all, "likely: even without faults, a record is committed before "+row+", so a kill can lose it. Commit after the write.")
	}
	if slices.Contains(r.settings.Start, "end") && !is(cause.StartsAtEnd, cause.NewGroup) {
		all = append(all, "likely: a group without offsets starts at the end, so a kill before its first commit loses records. "+
			"Set auto.offset.reset=earliest.")
	}
	return all
}

// OthersText lists f.Others in lines of so many columns, 0 for 118. If the table is not complete, it also names the flag that
// fills it. Each line ends with a newline.
//
// For Hopcheck's commands.
func (f *Failure) OthersText(columns int, keepGoing string) (text string) {
	for _, other := range f.Others {
		text += "  " + strings.Join(fit.Wrap(model.Printable(other), cmp.Or(columns, shownColumns)-4), "\n    ") + "\n"
	}
	if text != "" {
		text = "other problems:\n" + text
	}
	if f.Table != nil && f.Table.Left > 0 && len(f.Found.Faults) > 0 && !f.KeptGoing {
		text += "The test stopped at its first failure. To list all problems, add " + keepGoing + "\n"
	}
	return text
}
