package excuse

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// rule is one way in which some kinds of difference may be no mistake. It settles one if it excuses it, or asks about it.
type rule struct {
	on      diff.Kind
	settles func(*Verdict, *diff.Diff) bool
}

const (
	short = diff.Missing | diff.Unchanged
	twice = diff.Extra | diff.Both
	whole = diff.Lacks | diff.Partial
)

// rules are tried in this order. The first one that settles a difference wins.
var rules = []rule{
	// Too many rows.
	{diff.Extra, readersSeeLatest},
	{diff.Extra, onItsWay},
	{twice, repeatedByGuess},
	// Too few in one sink. What is not settled here adds up to what the record lacks in all.
	{diff.Missing, notRequired},
	{diff.Missing, missingInLog},
	{diff.Unchanged, overtaken},
	// Nothing is left to do for the record.
	{whole, finishing(deadLetter)},
	{whole, finishing(asStated)},
	{diff.Lacks, finishing(onlyLogs)},
	// It lacks something, but that is no loss, or not yet.
	{whole, notDue},
	{diff.Lacks, removedFromInput},
	{diff.Lacks, waitsForRetry},
	{diff.Lacks, onlyInRuled},
	// Its loss is in doubt.
	{whole, unread},
	{whole, staging},
	{whole, elsewhere},
	{whole, mayBeFiltered},
	{whole, mayBeFallback},
	{diff.Partial, partialInLog},
	{diff.Lacks, alsoWithoutFaults},
	{diff.Lacks, setAside},
	{diff.Withheld, sharedWork},
	// These never accuse.
	{diff.Unusual, only(unusual)},
	{diff.Uneven, only(uneven)},
	{diff.Deleted, only(expired)},
	{diff.Unmarked, only(func(v *Verdict, d *diff.Diff) { v.ask(v.complete, Markers, d.Sink, d) })},
	{diff.SetAside, only(func(v *Verdict, d *diff.Diff) { v.ask(true, DeadLetters, d.Sink, d) })},
	{diff.Rewritten, only(func(v *Verdict, d *diff.Diff) { v.ask(true, Decided, d.Sink, d) })},
}

// only makes a rule that settles each difference, with a question or without.
func only(mayAsk func(*Verdict, *diff.Diff)) func(*Verdict, *diff.Diff) bool {
	return func(v *Verdict, d *diff.Diff) bool { mayAsk(v, d); return true }
}

// finishing makes a rule after which the record lacks nothing, so that the program is not stuck on it either.
func finishing(settles func(*Verdict, *diff.Diff) bool) func(*Verdict, *diff.Diff) bool {
	return func(v *Verdict, d *diff.Diff) bool {
		if settles(v, d) {
			v.Lacks = nil
		}
		return v.Lacks == nil
	}
}

// readersSeeLatest: the user says that only the last of the added rows counts.
func readersSeeLatest(_ *Verdict, d *diff.Diff) bool {
	return d.Sink.Stated.Latest && (d.Rows[0].Style == observe.Topic || d.Rows[0].Style == observe.Appended)
}

// onItsWay: the next program of a pipeline may still absorb the duplicate.
func onItsWay(v *Verdict, d *diff.Diff) bool {
	if d.Sink.LeadsOn() {
		v.UnderWay = append(v.UnderWay, d)
	}
	return d.Sink.LeadsOn()
}

// repeatedByGuess: one of the sinks may have no results and no dead letters.
func repeatedByGuess(v *Verdict, d *diff.Diff) bool {
	return list.Any([]*sink{d.Sink, v.Run.Of(d.Rows[0])}, func(k *sink) bool {
		return v.ask(k.Guessed(baseline.DeadLetters), v.deadIn(k), k, d) || v.ask(isLog(k), Log, k, d)
	})
}

func isLog(k *sink) bool { return k.MayBeLog && k.IDs }

// notRequired: a request to the next program may have done its work without a response. And a record that is a dead letter
// without faults may succeed.
func notRequired(v *Verdict, d *diff.Diff) bool {
	return d.Sink.LeadsOn() && !d.Sink.Is("topic") || d.Sink.Role == baseline.DeadLetters && v.Elsewhere() != nil
}

// missingInLog: a topic "alerts" may be a log, and may as well have results. For a failed request, partialInLog asks that.
func missingInLog(v *Verdict, d *diff.Diff) bool {
	log := isLog(d.Sink) && (!v.Failed() || v.Run.Staged(v.Record))
	v.ask(log && v.open(), Log, d.Sink, d)
	return log
}

func partialInLog(v *Verdict, d *diff.Diff) bool {
	return list.Any([]*sink{d.Sinks[0], d.Having[0]}, func(k *sink) bool { return v.ask(k.MayBeLog, Log, k, d) })
}

// overtaken: the program may have had a reason to leave a change out. Another last value gets its own question.
func overtaken(v *Verdict, d *diff.Diff) bool {
	if slices.Contains(diff.SinksOf(v.Short), d.Sink) { // the whole row is missing
		return true
	}
	reason := diff.HasOther(d.Sink, v.Record) || d.Change.Ends && v.MayBeOvertaken() || d.Sink.MayBeLog
	v.ask(reason && d.Change.Ends && v.open(), Overtaken, d.Sink, d)
	return reason
}

// deadLetter: it excuses the one record that it carries. If only a guess makes it one, that is a question.
func deadLetter(v *Verdict, d *diff.Diff) bool {
	if len(v.Dead) == 0 || d.NoLetter {
		return false
	}
	guessed := list.All(v.Dead, func(r *row) bool { return v.Run.Of(r).Guessed(baseline.DeadLetters) })
	v.ask(guessed && d.Kind == diff.Lacks && v.Run.Due(v.Record), v.deadIn(v.Run.Of(v.Dead[0])), v.Run.Of(v.Dead[0]), d)
	return true
}

// askAboutOtherEvents is for an entity with a dead letter. That leaves the doubt about another event, which may have been overtaken.
func (v *Verdict) askAboutOtherEvents() {
	if len(v.Dead) == 0 || v.Lost || !v.Run.Due(v.Record) || !v.MayBeOvertaken() {
		return
	}
	for _, k := range v.Run.Results {
		d := v.LeftOut(k)
		v.ask(d != nil && !k.Ruled(), Overtaken, k, d)
	}
}

// asStated: the user says that the program skips such records, or that their fallback holds results. And a failed request need not end.
func asStated(v *Verdict, _ *diff.Diff) bool {
	fallback := v.Fallback(diff.SinksOf(v.Short))
	return v.Filtered || fallback != nil && fallback.Role == baseline.Results || v.Failed() && !v.Run.Due(v.Record)
}

// onlyLogs: the record's ID is expected only in sinks that may be logs, about which missingInLog has asked. Its real result is then
// one without an ID, such as a sum or a delete.
func onlyLogs(v *Verdict, _ *diff.Diff) bool {
	wanted := list.Filter(v.Run.Results, func(k *sink) bool { return k.Wanted(v.Record) != nil || k.Stated.Results() })
	return v.Short == nil && v.open() && list.All(wanted, isLog) && list.Any(wanted, func(k *sink) bool { return len(k.Wanted(v.Record)) > 0 && !k.Uncounted })
}

func notDue(v *Verdict, d *diff.Diff) bool {
	return !v.Run.Due(v.Record) && !list.Any(d.Sinks, v.LacksCommittedEvent)
}

// removedFromInput: compaction has removed the record, or retention has and the program has raised an alert.
func removedFromInput(v *Verdict, _ *diff.Diff) bool {
	log := v.Run.Audit.Log(v.Topic, v.Partition)
	alert := func(e *model.Event) bool { return e.Kind == model.Alert && e.Proc != "" && e.Seq > v.Seq }
	return log != nil && (v.Run.Compacted && v.InLog() == nil || v.Offset < log.Start && v.Run.Saw(alert))
}

func waitsForRetry(v *Verdict, _ *diff.Diff) bool {
	v.Waits = v.waiting[v.ID]
	return v.Waits != "" && !v.Run.Rested()
}

// onlyInRuled: it lacks no row in any other sink, so its result belongs where the user's rules would miss it.
func onlyInRuled(v *Verdict, _ *diff.Diff) bool { return len(v.Run.Ruled) > 0 && v.Short == nil }

// searched returns the sinks in which a row would end the lack.
func (v *Verdict) searched(d *diff.Diff) []*sink {
	if d.Nothing {
		return v.Run.Sinks
	}
	return d.Sinks
}

// unread: the row may be in data that could not be read. But a record that is found without faults does not hide in a sink that
// never shows IDs.
func unread(v *Verdict, d *diff.Diff) bool {
	// The baseline does not list the records of a flood, but it says in which sinks each one must be.
	found := v.Want.Rows != nil || !v.Run.Exact() && list.Any(d.Sinks, func(k *sink) bool { return k.IDs && k.LeastOf(v.Record) > 0 })
	return v.ask(len(v.Run.Audit.Failed) > 0, Unread, nil, d) || list.Any(v.Run.Sinks, func(k *sink) bool {
		trusted := k.Sealed && k.Unread == "" && k.Least > 0 && k.Named()
		result := k.Role == baseline.Results && slices.Contains(v.searched(d), k) && (k.IDs || !found)
		return v.ask((result && !trusted || k.Role == baseline.DeadLetters) && slices.Contains(v.unreadable(), k), Unread, k, d)
	})
}

// staging: the record is in a sink that is empty without faults. If that is a table at rest, no relay will take it any more.
// And if the user has said which of its rows are dead letters, the others excuse nothing. Nor does a temporary object, if the user has said
// that the record needs its result in another sink.
func staging(v *Verdict, d *diff.Diff) bool {
	r := list.Find(v.Run.Effects(v.Record, baseline.Temporary), (*row).Held)
	if r == nil || r.Removal() && !r.Stored || v.Run.Rested() && r.Stored || v.Run.Of(r).StatedStates() != nil {
		return false
	}
	lacksStated := !r.Stored && list.Any(v.searched(d), func(k *sink) bool { return k.Stated.Results() })
	return v.ask(v.Run.Of(r).Guessed(baseline.Temporary) && !lacksStated, Staging, v.Run.Of(r), d)
}

// elsewhere: it lacks only rows that not all records have, and has its result in another sink than without faults.
func elsewhere(v *Verdict, d *diff.Diff) bool {
	optional := list.All(d.Sinks, func(k *sink) bool { return k.LeastOf(v.Record) == 0 && k.Stated.Rows == 0 })
	return optional && v.Want.Rows != nil && v.Run.HasResult(v.Record) && (v.Elsewhere() != nil || v.Unmoved()) && v.askIfEnough(d)
}

// askIfEnough asks about that other sink. If the user has stated that it holds results, one of them is enough.
func (v *Verdict) askIfEnough(d *diff.Diff) bool {
	k := v.Run.Of(cmp.Or(v.Elsewhere(), v.Results[0]))
	v.ask(!k.Stated.Results(), Elsewhere, k, d)
	v.Unknown = true
	return true
}

func mayBeFiltered(v *Verdict, d *diff.Diff) bool {
	return v.ask(v.Run.Filters && (!v.Run.Exact() || v.Want.Silent) && !v.Run.HasResult(v.Record), Filtered, nil, d)
}

func mayBeFallback(v *Verdict, d *diff.Diff) bool {
	k := v.Fallback(diff.SinksOf(v.Short))
	return v.ask(k != nil, Fallback, k, d)
}

// alsoWithoutFaults: nothing shows that the record should have an effect. No run without faults has one, the user has not named the
// sinks of results, the program has read it, and no server has refused or dropped it. If it was overwritten, it is enough that some
// record has no effect in any run, because it depends on their order which ones stay.
func alsoWithoutFaults(v *Verdict, d *diff.Diff) bool {
	run, k := v.Run, v.overwrittenIn(d)
	if !run.Exact() || run.StatedResultsOf(v.Record) != nil || v.Dropped || v.Class != "" {
		return false
	}
	never := v.Want.Rows == nil && !v.failedWrites()[v.ID] && (v.Response != nil || v.Fetches() != nil)
	if k == nil { // a database also gets an ID in a condition, or in an insert that it is meant to skip
		return v.ask(never && list.All(v.Requests, func(r *row) bool { return r.Stored }), Skipped, nil, d)
	}
	others := !run.Filters && run.SomeRecordHasNoEffect()
	return v.ask((never || others) && !k.ByOffset(), Latest, k, d)
}

// overwrittenIn returns the sink in which the row of the record was replaced or may have been, or nil. It sets d.Removed.
// The table of a fake shows no such row. It cannot have replaced one if each row has its ID in its key.
func (v *Verdict) overwrittenIn(d *diff.Diff) (in *sink) {
	for _, r := range v.Rows {
		if k := v.Run.Of(r); !v.Run.Plain && k.Role == baseline.Results && slices.Contains(v.searched(d), k) && !k.Counts(r, v.Record) {
			d.Removed, in = r, k
		}
	}
	shared := func(r *row) bool { return r.Style == observe.Table && (r.ID == "" || !strings.Contains(r.Key, r.ID)) }
	return cmp.Or(list.Find(v.Run.Results, func(k *sink) bool { return v.Requests != nil && !k.Stated.Latest && list.Any(k.Rows, shared) }), in)
}

func setAside(v *Verdict, d *diff.Diff) bool {
	k := cmp.Or(v.Aside(), v.UsuallyAside())
	return v.ask(k != nil, DeadLetters, k, d)
}

// sharedWork: two programs in one group that write the same sinks may share their work, as two versions of one program do.
func sharedWork(v *Verdict, d *diff.Diff) bool {
	needed := len(v.Dead) == 0 && !v.Filtered
	unstated := func(k *sink) bool { return k.IDs && k.Stated.Rows == 0 || !k.IDs && !k.Stated.Results() }
	v.ask(needed && d.Share.Own == nil && (d.Share.Idle || list.Any(d.Share.Common, unstated)), Shared, nil, d)
	return !needed || d.Share.Own == nil
}

func unusual(v *Verdict, d *diff.Diff) {
	if d.Doubt == baseline.Stopping {
		v.ask(d.Has >= d.Must.Size && v.Run.Due(v.Record), Stopping, d.Sink, d)
	} else {
		v.Unknown = true
		v.ask(d.Extra != nil || v.open(), Memory, d.Sink, d)
	}
}

// uneven: if the record has a result elsewhere, its order may decide to which sink it goes.
func uneven(v *Verdict, d *diff.Diff) {
	switch want := d.Sink.Wanted(v.Record); {
	case !v.complete:
	case d.Extra != nil, v.Elsewhere() == nil, d.Sink.Complete && !d.Sink.Counted():
		v.ask(true, Uneven, d.Sink, d)
	case len(want) > 0, want != nil && !v.Run.Ref.Ordered:
		v.askIfEnough(d)
	}
}

// expired: a program may delete old rows, as those of an inbox. Runs without faults are too short to show that, and a run with a long
// fault is not. No history says whether it was meant, so the user's statement decides.
func expired(v *Verdict, d *diff.Diff) {
	meant := d.Sink.Stated.Expires || v.Written() && expiresByItself(d.Sink)
	v.ask(!meant && v.open() && !v.Lost && (v.Written() || !v.Failed()), Expired, d.Sink, d)
}

// expiresByItself reports whether no call has deleted rows of a collection. Then a TTL index has, by which the program has said
// that they expire.
func expiresByItself(k *sink) bool {
	return k.Is("collection") && !list.Any(k.Rows, func(r *row) bool { return r.Deleted() && k.Run.Event(r.Until).Kind != model.Observe }) &&
		!k.Run.Saw(func(e *model.Event) bool {
			return e.Kind == model.Call && e.Sink == k.Name && strings.HasSuffix(e.Op, "delete")
		})
}
