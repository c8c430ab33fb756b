// Package diff is stage 3 of the judge. It compares a run with its baseline, and returns what differs: missing and extra rows,
// other values, and another order. It does not decide whether a difference is a mistake, and has no words for it.
//
// Change it if a run differs from its baseline in a way that is not noticed at all.
package diff

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

type (
	row    = observe.Row
	record = observe.Record
	sink   = baseline.Sink
)

// Kind is a way in which a record differs. Kinds are bits, so that one rule can be about several.
type Kind int

// The kinds. Those before Lacks decide what the record lacks in all, and those after it are judged last.
const (
	Missing   Kind = 1 << iota // Sink has fewer rows than it must
	Extra                      // Sink has more than it may
	Unusual                    // Sink is within its bounds, but has fewer or more rows than usual
	Unchanged                  // the row of an entity in Sink has never had the change of some event
	Both                       // Rows are in two sinks, and only one of them is right

	Lacks   // the record lacks rows in Sinks
	Partial // a failed request has written to Having, and not to Sinks

	Unmarked  // Sink has markers, but none of the record
	Uneven    // as Unusual, where runs without faults disagree
	Deleted   // as Missing, but the rows were there, and were deleted
	SetAside  // beside its result, the record has an unexpected row in Sink, which is named like "parked"
	Rewritten // the record has written its row in Sink again, with a value that the order of records decides
	Withheld  // another program of a shared group has got the record
)

// Diff is one way in which a record differs from its baseline. Its kind says which fields are set.
type Diff struct {
	Kind   Kind
	Record *record
	Sink   *sink

	baseline.Bounds
	Has, Missing int
	Rows, Extra  []*row               // those that the record has, and those among them that are too many
	Change       *baseline.Comparison // of Unchanged
	Share        *Share               // of Withheld

	Sinks, Having []*sink
	First         *Diff // of Lacks: the first Missing or Unchanged, or nil
	Nothing       bool  // of Lacks: it has no result at all
	NoLetter      bool  // of Lacks: its dead letters carry other records with its ID
	Removed       *row  // of Lacks: a row that it lacks was overwritten or removed
}

// Outcome is what one record has at the end of a run.
type Outcome struct {
	*observe.Record
	Run           *baseline.Run
	Want          baseline.Expected
	Results, Dead []*row
}

// Of returns the outcome of a record.
func Of(run *baseline.Run, rec *record) Outcome {
	// A sink that whole sequences do not write may have rows of those that end early, such as the cancellation of an order that is
	// not paid in time. That is no dead letter.
	dead := slices.DeleteFunc(run.Effects(rec, baseline.DeadLetters), func(r *row) bool {
		k := run.Of(r)
		if k.IsState() { // nor is a good record that an outage has parked
			return !rec.Rejected() && run.Faulty() && k.Wanted(rec) == nil && (run.Exact() || !k.Known)
		}
		return run.Staged(rec) && rec.Failed() && k.Guessed(k.Role) && k.Stage(rec.Accepted).Most+k.Stage(rec.Accepted+1).Most > 0
	})
	return Outcome{rec, run, run.Expected(rec), run.Effects(rec, baseline.Results), dead}
}

// InSinks compares the record with its bounds in each sink.
func (o Outcome) InSinks() (all []*Diff) {
	for _, k := range o.Run.Sinks {
		if k.Role == baseline.Results || k.Role == baseline.DeadLetters {
			all = append(all, o.rowsIn(k)...)
			all = append(all, o.unchanged(k)...)
		} else if must, _ := k.Once(o.Record); k.Guess == baseline.OnlyMarkers && !k.Emptied && must > 0 && k.Count(o.Record) == 0 {
			all = append(all, &Diff{Kind: Unmarked, Record: o.Record, Sink: k})
		}
		if k.Role == baseline.Results && len(k.Decided) > 0 && k.Rewritten(o.Record) > k.Rewrites {
			all = append(all, &Diff{Kind: Rewritten, Record: o.Record, Sink: k})
		}
	}
	if k := o.Aside(); k != nil && list.Any(o.Results, func(r *row) bool { return r.Sink != k.Name }) {
		all = append(all, &Diff{Kind: SetAside, Record: o.Record, Sink: k})
	}
	return all
}

// rowsIn subtracts. Each lost or repeated row is found here.
func (o Outcome) rowsIn(k *sink) (all []*Diff) {
	b, held, has := k.Bounds(o.Record), k.Held(o.Record), k.OwnCount(o.Record)
	add := func(kind Kind, missing int, extra []*row) {
		if missing > 0 || len(extra) > 0 {
			all = append(all, &Diff{Kind: kind, Record: o.Record, Sink: k, Bounds: b, Rows: held, Has: has, Missing: missing, Extra: extra})
		}
	}
	missing, extra := b.Must.Missing(held, has), b.May.Extra(held)
	if kind := Unusual; b.Usual != nil {
		if b.Doubt == baseline.Uneven {
			kind = Uneven
		}
		if add(kind, b.Usual.Must.Missing(held, has)-missing, nil); len(extra) == 0 {
			add(kind, 0, b.Usual.May.Extra(held))
		}
	}
	if add(Extra, 0, extra); missing <= len(o.deleted(k)) {
		add(Deleted, missing, nil)
	} else {
		add(Missing, missing, nil)
	}
	return all
}

// deleted returns the rows of the record that may have expired. A request that has failed and deletes its own row has taken it back.
func (o Outcome) deleted(k *sink) []*row {
	return list.Filter(k.Gone(o.Record), func(r *row) bool {
		undone := o.Failed() && list.Any(o.Requests, func(call *row) bool { return call.Since == r.Until })
		return r.Deleted() && !undone && k.MayExpire()
	})
}

// SinksOf returns the sink of each difference.
func SinksOf(all []*Diff) []*sink {
	return slices.Compact(list.Map(all, func(d *Diff) *sink { return d.Sink }))
}

// InAll returns what the record lacks as a whole, or nil. short are its Missing and Unchanged that count. deleted says that it has
// had further rows.
func (o Outcome) InAll(short []*Diff, deleted bool) *Diff {
	d := &Diff{Kind: Lacks, Record: o.Record, Sinks: SinksOf(short), First: cmp.Or(short...)}
	switch uncovered := list.Filter(d.Sinks, o.uncovered); {
	case uncovered != nil:
		d.Sinks, d.NoLetter = uncovered, true
	case o.Failed() && (short == nil || !o.Run.Staged(o.Record)):
		return o.partial(d.Sinks)
	case !o.Failed() && !o.Run.HasResult(o.Record) && (!deleted || len(o.Dead) > 0):
		d.Nothing = true
	case short == nil:
		return nil
	}
	return d
}

// partial returns nil if a request without 2xx has all its rows, or none.
func (o Outcome) partial(lacking []*sink) *Diff {
	having := list.Map(o.Results, o.Run.Of)
	if o.Run.Staged(o.Record) {
		having, lacking = list.Filter(o.Run.Results, o.begun), list.Filter(o.Run.Results, o.unfinished)
	}
	judged := func(all []*sink) []*sink { // those that are surely no logs come first
		logs := list.Filter(all, func(k *sink) bool { return k.MayBeLog })
		return list.Filter(append(list.Without(all, logs), logs...), (*sink).AllOrNothing)
	}
	if having, lacking = judged(having), judged(lacking); having == nil || lacking == nil {
		return nil
	}
	return &Diff{Kind: Partial, Record: o.Record, Having: having, Sinks: lacking}
}

// begun reports whether the failed request of a sequence has an effect in a sink. A further row may also be a duplicate of an earlier one.
func (o Outcome) begun(k *sink) bool {
	if stages := k.Stages(o.Record); stages != nil {
		return list.Any(k.Held(o.Record), func(r *row) bool { return !stages[o.Accepted].Has(r) && stages[o.Accepted+1].Has(r) })
	}
	return k.Stage(o.Accepted).Most == 0 && k.Count(o.Record) > 0
}

// unfinished reports whether it lacks one there.
func (o Outcome) unfinished(k *sink) bool {
	if stages := k.Stages(o.Record); stages != nil {
		return stages[o.Accepted+1].Missing(k.Held(o.Record), k.Count(o.Record)) > 0
	}
	must, _ := k.Once(o.Record)
	return k.Count(o.Record) < min(must, k.Stage(o.Accepted+1).Least)
}
