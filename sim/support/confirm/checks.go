package confirm

import (
	"slices"

	"github.com/hopcheck/hopcheck/props"
)

// Check is the name of a row of the table.
type Check string

// The checks.
const (
	WithoutShortcuts Check = "without shortcuts"
	FullBaseline     Check = "full baseline"
	SameOrder        Check = "same order"
	FullRest         Check = "full rest"
	WholeRun         Check = "whole run"
	Alone            Check = "alone"
	NewBaseline      Check = "new baseline"
	LongWait         Check = "long wait"
)

// row is one check.
type row struct {
	Check
	// needed reports whether the check can change what a run shows.
	needed func(Facts) bool
	// keepsNew reports whether the new result replaces the old one.
	keepsNew func(old, new Facts) bool
	// tries is how often a failure is played again before it does not count, because it may need luck. 0: once.
	tries int
}

// table has the checks in their order. The cheap ones and those that other runs cannot disturb are before [Alone], for which
// all other runs must end.
var table = []row{
	// The run had a faster clock, or the test has aborted the transaction of a dead process. Play it without that.
	{Check: WithoutShortcuts, needed: Facts.suspect, keepsNew: always},
	// The baseline has fewer runs without faults than there are for this input. Judge the run by all of them.
	{Check: FullBaseline, needed: finds(UsesBaseline), keepsNew: always},
	// The result may depend on the order of the records. Judge the run by runs without faults that have its order.
	{Check: SameOrder, needed: finds(UsesBaseline), keepsNew: changesFindings},
	// No commit says when the program is done, and the run ended after a short rest. Play it with the long rest.
	{Check: FullRest, needed: anyRun, keepsNew: always, tries: 2},
	// The run was ended at a loss, which it does not show any more. Play it to its end.
	{Check: WholeRun, needed: func(f Facts) bool { return !f.breaks(props.KindLost) }, keepsNew: always},
	// Other runs may have disturbed it, by their load or by a shared port. Play it while no other one goes on.
	{Check: Alone, needed: Facts.suspect, keepsNew: always, tries: 2},
	// The clock is real, so a field with the minute may have been the same in the whole baseline. Add a run to that.
	{Check: NewBaseline, needed: finds(OfState), keepsNew: noNewFailure},
	// The run ended at its last commit, and a relay may still write. Play it again, and wait for what is missing.
	{Check: LongWait, needed: finds(WaitingMends), keepsNew: waitedToSomeEnd},
}

// finds returns whether a run has a finding of some kinds. Each check may answer a question.
func finds(such func(props.Kind) bool) func(Facts) bool {
	return func(f Facts) bool {
		return f.asks() || slices.ContainsFunc(f.Broken, func(b props.Broken) bool { return such(b.Kind()) })
	}
}

func anyRun(Facts) bool      { return true }
func always(_, _ Facts) bool { return true }

// noNewFailure keeps a question from becoming a failure: after a long wait, a program may have removed old rows on purpose.
func noNewFailure(old, new Facts) bool { return len(old.Broken) > 0 || len(new.Broken) == 0 }

// changesFindings leaves the old result if the check has shown nothing new, because that one is easier to read.
func changesFindings(old, new Facts) bool {
	same := func(a, b props.Broken) bool { return a.Kind() == b.Kind() && a.Witness == b.Witness }
	unchanged := slices.EqualFunc(old.Broken, new.Broken, same) && (len(old.Broken) > 0 || slices.Equal(old.Questions, new.Questions))
	return !unchanged && noNewFailure(old, new)
}

// waitedToSomeEnd also leaves the old result if the new run has held without any late write. That run only had more luck.
func waitedToSomeEnd(old, new Facts) bool {
	return changesFindings(old, new) && (new.Late || len(new.Broken) > 0)
}

// OfState reports whether a kind of property compares values with the baseline.
func OfState(kind props.Kind) bool { return kind == props.KindTotals || kind == props.KindValues }

// UsesBaseline reports whether a kind of property depends on the runs without faults.
func UsesBaseline(kind props.Kind) bool {
	return OfState(kind) || slices.Contains([]props.Kind{props.KindLost, props.KindDuplicate, props.KindResent, props.KindPartial}, kind)
}

// WaitingMends reports whether a later write may mend a kind of property.
func WaitingMends(kind props.Kind) bool {
	return OfState(kind) || slices.Contains([]props.Kind{props.KindLost, props.KindStale, props.KindLeft, props.KindRule}, kind)
}
