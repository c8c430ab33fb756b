package confirm

import (
	"slices"

	"github.com/hopcheck/hopcheck/props"
)

// Check is the name of a row of the table.
type Check string

// The checks.
const (
	WithoutShortcuts   Check = "without shortcuts"
	WithoutDeadLetters Check = "without dead letters"
	FullBaseline       Check = "full baseline"
	SameOrder          Check = "same order"
	FullRest           Check = "full rest"
	WholeRun           Check = "whole run"
	Alone              Check = "alone"
	EarlierRounds      Check = "earlier rounds"
	NewBaseline        Check = "new baseline"
	LongWait           Check = "long wait"
	// WithShortcuts has no row. It is the control of [WithoutShortcuts].
	WithShortcuts Check = "with shortcuts"
)

// row is one check.
type row struct {
	Check
	// needed reports whether the check can change what a run shows.
	needed func(Facts) bool
	// keepsNew reports whether the new result replaces the old one.
	keepsNew func(old, new Facts) bool
	// tries is for a check that plays the schedule again, because a failure may need a race. With 2, it counts if one of two
	// replays shows it. The first replay that fails or gets a late write is the last. If none does, the doubt remains.
	tries int
	// control plays the schedule as the first time. If that fails in all tries, it was no race, and no doubt remains.
	control Check
}

// table has the checks in their order. A run gets a check if two things hold: its mode says in [Facts].Open that the first
// sentence of the row's comment is true of it, and needed says that the check can change its findings. A new result gets the
// checks above its row, and then those below.
//
// Those that need no quiet machine are before [Alone], for which all other runs must end. A new way to speed up runs needs no
// row: it is one more shortcut. Any other new doubt is a row here, and in package policy an entry of Facts.Open and one of
// [Mode].Do. Without the first the check is never done, and without the second the table stops at it.
//
// A question is a missing or changed result that only the user can excuse, such as a record that may be in a dead-letter topic.
var table = []row{
	// The run had a shortcut: the test has skipped a wait, or aborted the transaction of a dead process. Play it without any.
	// The shortcut explains a failure only if it fails again each time with it.
	{Check: WithoutShortcuts, needed: Facts.suspect, keepsNew: always, tries: 2, control: WithShortcuts},
	// A sum differs, and some records have a dead letter or a fallback. Compare it with a run without faults that lacks these records.
	{Check: WithoutDeadLetters, needed: anyRun, keepsNew: always},
	// The baseline has fewer runs without faults than there are for this input. Judge the run by all of them.
	{Check: FullBaseline, needed: finds(UsesBaseline), keepsNew: always},
	// The result may depend on the order of the records. Judge the run by runs without faults that have its order.
	{Check: SameOrder, needed: finds(UsesBaseline), keepsNew: changesFindings},
	// No commit says when the program is done, and the run ended after a short time without writes. Play it with the long time.
	{Check: FullRest, needed: anyRun, keepsNew: always, tries: 2},
	// The run was ended at a loss, which it does not show any more. Play it to its end.
	{Check: WholeRun, needed: func(f Facts) bool { return !f.breaks(props.KindLost) }, keepsNew: always},
	// Other runs may have disturbed it: it has not finished on a busy machine, or they share files or a server outside the test.
	// Play it while no other one goes on.
	{Check: Alone, needed: Facts.suspect, keepsNew: always, tries: 2},
	// The run was stuck as a later round, and has held in a new process. Play all its rounds again, alone and without shortcuts: if
	// each of 5 earlier errors has leaked a connection, a pool of 5 is empty only in the sixth round.
	{Check: EarlierRounds, needed: Facts.holdsUnexplained, keepsNew: newFails},
	// The clock is real, so a timestamp in minutes may have looked constant in the whole baseline. Add a run to that.
	{Check: NewBaseline, needed: finds(OfState), keepsNew: noNewFailure},
	// The run has not waited after its last commit, and an outbox relay may still write. Play it again, and wait for what is missing.
	{Check: LongWait, needed: finds(WaitingMends), keepsNew: unlessLuck, tries: 2},
}

// finds returns whether a run has a finding of some kinds. Each check may answer a question.
func finds(such func(props.Kind) bool) func(Facts) bool {
	return func(f Facts) bool {
		return f.asks() || slices.ContainsFunc(f.Broken, func(b props.Broken) bool { return such(b.Kind()) })
	}
}

func anyRun(Facts) bool          { return true }
func always(_, _ Facts) bool     { return true }
func newFails(_, new Facts) bool { return new.fails() }

// noNewFailure keeps a question from becoming a failure: after a long wait, a program may have removed old rows on purpose.
func noNewFailure(old, new Facts) bool { return len(old.Broken) > 0 || len(new.Broken) == 0 }

// changesFindings leaves the old result if the check has shown nothing new, because that one is easier to read.
func changesFindings(old, new Facts) bool {
	same := func(a, b props.Broken) bool { return a.Kind() == b.Kind() && a.Witness == b.Witness }
	unchanged := slices.EqualFunc(old.Broken, new.Broken, same) && (len(old.Broken) > 0 || slices.Equal(old.Questions, new.Questions))
	return !unchanged && noNewFailure(old, new)
}

// unlessLuck also leaves a question if the new run has none, without any late write. That run only had more luck.
//
// If a fault strikes only during the wait, only the new run shows the failure. In the old one, the write was just not due yet.
func unlessLuck(old, new Facts) bool {
	if len(old.Broken) > 0 && new.Struck > old.Struck {
		return true
	}
	return changesFindings(old, new) && (new.Late || len(old.Broken) > 0)
}

// Violations returns the findings that a busy machine cannot cause by itself: all but those that say that a program is stuck.
func Violations(broken []props.Broken) []props.Broken {
	return slices.DeleteFunc(slices.Clone(broken), func(b props.Broken) bool {
		return slices.Contains([]props.Kind{props.KindStuck, props.KindDrains, props.KindCrashLoop}, b.Kind())
	})
}

// IsOnlyStuck reports whether there are findings, and each says that the program has not finished.
func IsOnlyStuck(broken []props.Broken) bool { return len(broken) > 0 && len(Violations(broken)) == 0 }

// OfState reports whether a kind of property compares values with the baseline.
func OfState(kind props.Kind) bool { return kind == props.KindTotals || kind == props.KindValues }

// UsesBaseline reports whether a kind of property depends on the runs without faults.
func UsesBaseline(kind props.Kind) bool {
	ofRecords := []props.Kind{props.KindLost, props.KindDuplicate, props.KindNeedless, props.KindResent, props.KindPartial, props.KindStale}
	return OfState(kind) || slices.Contains(ofRecords, kind)
}

// WaitingMends reports whether a later write may mend a kind of property.
func WaitingMends(kind props.Kind) bool {
	return OfState(kind) || slices.Contains([]props.Kind{props.KindLost, props.KindStale, props.KindLeft, props.KindRule, props.KindBrokenTable}, kind)
}
