// Package excuse is stage 4 of the judge. It decides for each difference whether it breaks a property, is excused, or is a
// [Question] because only a guess would excuse it. For records, the one ordered table in rules.go does that.
//
// Change it if a difference is found rightly, but a correct program is accused for it or a wrong one excused.
package excuse

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

type (
	row  = observe.Row
	sink = baseline.Sink
)

// The kinds of property that a question can leave open: see props.Kind.
const (
	Lost      = "lost"
	Duplicate = "duplicate"
	Partial   = "partial"
	Stale     = "stale"
	Totals    = "totals"
	Values    = "values"
)

// Reason is why a difference is in doubt. Package explain has the words and the answers for each.
type Reason int

// The reasons. Most are about [Question].Sink.
const (
	Unread   Reason = iota // it has data that could not be read. The user cannot answer this, or the next one
	Stopping               // see baseline.Stopping

	Log         // it has the name of a log
	DeadLetters // it may have dead letters
	Parked      // it is an unusual state of the row of a record that a server has refused
	Memory      // see baseline.Memory
	Uneven      // see baseline.Uneven
	Markers     // it may have only markers
	Overtaken   // a later event has overwritten the field there
	Staging     // the record is still there, and it is empty without faults
	Elsewhere   // it has a result that the record does not have without faults
	Fallback    // it has the data of the missing row
	Moved       // the program has moved results there, which it does only under faults
	Filtered    // runs without faults disagree on whether the record is skipped
	Skipped     // the record has no effect without faults either
	Latest      // the same, and it was overwritten there
	Expired     // rows were deleted there
	Decided     // the order of records decides a value there
	Branch      // the record has taken another branch of a saga
	Shared      // two programs may share the work of a group
	Leftover    // it has rows at the end, and none without faults
	Orphan      // it has rows whose made-up ID belongs to no record
	Differs     // it has another value
	Unlinked    // the same, but its rows may belong to records
	Fixed       // the same, but that value may not depend on the input
	Diverted    // the same, and it is not known whether dead letters or fallbacks explain that
	Unwritten   // it is a whole database without a committed write

	Reasons // is their number
)

// Question is a difference that only the user can decide. About and Blocks are as in props.Question.
type Question struct {
	Reason Reason
	Sink   *sink
	About  []string
	Blocks bool

	Diff     *diff.Diff  // if it is about a record
	Value    *diff.Value // if it is about a value
	Row      *row
	Decision baseline.Decision // of Branch
	Replaces *Question         // of Branch

	Shortfall *diff.Shortfall // if it is about records without an ID
}

// Verdict is what became of one record.
type Verdict struct {
	diff.Outcome
	Lost, Partial bool
	Unknown       bool   // a loss or a duplicate cannot be concluded, even if there is no question
	Filtered      bool   // the program skips it on purpose
	Waits         string // the topic for retries in which it waits
	Questions     []*Question

	Lacks    *diff.Diff   // what it lacks without an excuse, even if that is no loss yet. It may be nil
	Short    []*diff.Diff // its Missing and Unchanged
	Repeats  []*diff.Diff // its Extra and Both
	UnderWay []*diff.Diff // its Extra on the way to another program
	Withheld []*diff.Diff

	complete bool // it has all the rows that it must have
	*runFacts
}

// Records judges each record. It returns nil if the sinks were not read at the end, or if none has IDs.
func Records(run *baseline.Run) []*Verdict {
	if !run.Audit.Ran() || !run.Plain && run.Results == nil {
		return nil
	}
	facts, shares := factsOf(run), diff.Shares(run)
	return list.Map(run.Records, func(rec *observe.Record) *Verdict {
		v := &Verdict{Outcome: diff.Of(run, rec), runFacts: facts}
		optional := run.Filters || rec.Class == model.InputUnstorable && run.Has(rec.Class)
		v.Filtered = optional && run.Exact() && v.Want.Rows == nil
		v.Unknown = list.Any(run.Sinks, func(k *sink) bool {
			return (k.Role == baseline.Results || k.Role == baseline.DeadLetters) && !k.Counted() && k.OwnCount(rec) > 0
		})
		v.judge(append(v.InSinks(), shares[rec]...))
		return v
	})
}

// judge decides the differences in each sink, then what the record lacks in all, and then the rest.
func (v *Verdict) judge(all []*diff.Diff) {
	all = slices.DeleteFunc(all, v.leftToRules)
	rest := list.Filter(all, func(d *diff.Diff) bool { return d.Kind > diff.Lacks })
	v.decide(list.Without(all, rest)...)
	v.decide(v.InTwoSinks(v.Short == nil)...)
	if v.Lacks = v.InAll(v.Short, list.Any(rest, func(d *diff.Diff) bool { return d.Kind == diff.Deleted })); v.Lacks != nil {
		v.decide(v.Lacks)
	} else {
		v.complete = v.open() && !v.Filtered && !v.Failed()
	}
	slices.SortStableFunc(rest, func(a, b *diff.Diff) int { return cmp.Compare(a.Kind, b.Kind) })
	v.decide(rest...)
	v.askAboutOtherEvents()
	if v.Withheld != nil { // that loss is certain, whatever else is in doubt
		v.Questions = list.Filter(v.Questions, func(q *Question) bool { return q.About[0] != Lost })
	}
	v.Unknown = v.Unknown && v.Withheld == nil || v.Questions != nil
	v.askAboutBranches()
	v.askAboutOutdated()
}

// leftToRules reports whether only the user's rules judge a difference. They are not known to notice a duplicate, or half of a failed request.
func (v *Verdict) leftToRules(d *diff.Diff) bool {
	return d.Sink != nil && d.Sink.Ruled() && d.Kind != diff.Extra && !v.Failed()
}

// decide applies the rules to some differences. One that no rule settles breaks a property.
func (v *Verdict) decide(all ...*diff.Diff) {
	for _, d := range all {
		switch {
		case list.Any(rules, func(r rule) bool { return r.on&d.Kind != 0 && r.settles(v, d) }):
		case d.Kind&short != 0:
			v.Short = append(v.Short, d)
		case d.Kind&twice != 0:
			v.Repeats = append(v.Repeats, d)
		case d.Kind == diff.Partial:
			v.Partial = true
		case d.Kind == diff.Withheld:
			v.Lost, v.Lacks, v.Withheld = true, d, append(v.Withheld, d)
		default:
			v.Lost = true
		}
	}
}

// open reports whether a missing row matters now: the program is done with the record, and it has no dead letter.
func (v *Verdict) open() bool { return len(v.Dead) == 0 && v.Run.Due(v.Record) }

// Written reports whether the record has a result or a dead letter.
func (v *Verdict) Written() bool { return len(v.Results)+len(v.Dead) > 0 }

// ask adds a question about a difference if a condition holds, and returns that condition.
func (v *Verdict) ask(condition bool, why Reason, k *sink, d *diff.Diff) bool {
	if condition {
		q := &Question{Reason: why, Sink: k, Diff: d, About: []string{Lost}, Blocks: why == Skipped || why == Latest || why == Shared}
		if d.Extra != nil || d.Kind&(diff.SetAside|diff.Rewritten) != 0 {
			q.About[0] = Duplicate
		} else if d.Kind == diff.Partial && why == Log {
			q.About[0] = Partial
		}
		v.Questions = append(v.Questions, q)
	}
	return condition
}

// deadIn returns the reason for a question about a sink that has dead letters only by a guess.
func (f *runFacts) deadIn(k *sink) Reason {
	switch {
	case k.IsState():
		return Parked
	case slices.Contains(f.movedTo(), k):
		return Moved
	}
	return DeadLetters
}

// Doubt returns why the loss of the record cannot be concluded, or nil.
func (v *Verdict) Doubt() *Question {
	all := list.Filter(v.Questions, func(q *Question) bool { return q.About[0] == Lost })
	return cmp.Or(list.Find(all, func(q *Question) bool { return q.Diff != nil && q.Diff.Kind&whole != 0 }), cmp.Or(all...))
}

// askAboutBranches replaces the questions that a record raises about each sink of another branch. It asks about all decisions, because
// the record may have been lost at a later one. Only a rule of the user answers that, and that rule then does the checking.
func (v *Verdict) askAboutBranches() {
	if v.Run.Pipeline == nil {
		return
	}
	decisions := v.Run.Pipeline.Decisions
	replaced := list.Filter(v.Questions, func(q *Question) bool {
		k := q.Sink
		return slices.Contains([]Reason{Memory, Uneven, Markers, Elsewhere, Fallback}, q.Reason) && k.Count(v.Record) <= max(k.Most, 1) &&
			list.Any(decisions, func(d baseline.Decision) bool { return d.LeadsTo(k.Name) || k.LeadsOn() && k.IDs && k.Least == 0 })
	})
	v.Questions = list.Without(v.Questions, replaced)
	for _, d := range decisions {
		if replaced != nil && !slices.Contains(v.Run.Rules, d.Rule) {
			own := cmp.Or(list.Find(replaced, func(q *Question) bool { return d.LeadsTo(q.Sink.Name) }), replaced[0])
			v.Questions = append(v.Questions, &Question{Reason: Branch, About: []string{Lost}, Decision: d, Replaces: own})
		}
	}
}
