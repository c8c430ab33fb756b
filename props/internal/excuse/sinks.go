package excuse

import (
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// This file decides about differences that belong to a sink, and to no single record.

// Compares reports whether the values of a run must be those of its baseline. After a dead letter or a fallback, that needs a run
// without its record. With several such records, any of them may have had its effect, so another value is only a question.
func Compares(run *baseline.Run) bool {
	if !processedAll(run) || run.Ref.Without == nil {
		return processedAll(run) && diff.Detours(run) == nil
	}
	diverted := diff.Diverted(run)
	return len(diverted) == 1 && len(diverted[0].Kin) <= 1 && diverted[0].Resent == nil
}

// DetoursExplainValues reports whether a run has dead letters or fallbacks, and no value that they do not explain.
func DetoursExplainValues(run *baseline.Run) bool {
	return processedAll(run) && diff.Detours(run) != nil && aboutValues(run) == nil
}

// NeedsWithout reports whether a run without the diverted records may explain the values of a run.
func NeedsWithout(run *baseline.Run) bool {
	return run.Ref.Without == nil && list.Any(aboutValues(run), func(q *Question) bool { return q.Reason == Diverted })
}

// processedAll reports whether a run has processed the same input as its baseline.
func processedAll(run *baseline.Run) bool {
	missed := func(rec *observe.Record) bool {
		return rec.Failed() || rec.Topic != model.HTTPRequests && rec.InLog() == nil && rec.Fetches() == nil
	}
	return run.Exact() && run.Audit.Ran() && len(run.Audit.Failed) == 0 && !list.Any(run.Records, missed) && !run.Saw(func(e *model.Event) bool {
		if e == run.Unfinished && e.Op == model.NotDrained && run.Rest == 0 { // it may be at rest all the same: see lastCommitFailed
			return Stuck(run) != nil
		}
		return e.Kind == model.Alert && e.Proc == "" || e.Kind == model.Fault && strings.HasSuffix(e.Note, "adds-partition")
	})
}

// stateKind returns the property that compares the values of a sink.
func stateKind(k *sink) string {
	if k.IDs || k.Aside || k.Guess == baseline.OnlyMarkers {
		return Values
	}
	return Totals
}

// WrongValues returns those of a sink that break [Totals] or [Values], in a run that [Compares].
func WrongValues(k *sink, kind string) []diff.Value {
	if stateKind(k) != kind || k.Role != baseline.Results || k.MayBeLog || k.Ruled() {
		return nil
	}
	return diff.Values(k)
}

// Left returns the rows in sinks that must be empty at the end.
func Left(run *baseline.Run) []*row {
	return list.Filter(run.Rows, func(r *row) bool {
		return finished(run) && r.Held() && !r.Request && run.Of(r).Stated.Role == baseline.Temporary
	})
}

func finished(run *baseline.Run) bool { return run.Audit.Ran() && run.Unfinished == nil }

// Questions returns all that the user can answer about a run, whose records have these verdicts.
func Questions(run *baseline.Run, records []*Verdict) (all []*Question) {
	broken := make(map[string]bool)
	for _, v := range records {
		all = append(all, list.Filter(v.Questions, func(q *Question) bool { return q.Reason > Stopping })...)
		broken[Lost], broken[Duplicate] = broken[Lost] || v.Lost, broken[Duplicate] || v.Repeats != nil
	}
	_, ofAnonymous := Anonymous(run)
	all = append(all, ofAnonymous...)
	for _, k := range run.Sinks {
		if k.Emptied && finished(run) && k.Left() != nil && k.Stated.Role == "" && !baseline.PositionName.MatchString(k.Name) {
			all = append(all, &Question{Reason: Leftover, Sink: k, Row: k.Left()[0], About: []string{Lost}})
		}
	}
	// The program may have sent an ID on and died before it stored it. So the row may be a duplicate, or part of a request that failed.
	for _, link := range run.Ref.Links {
		k, rows := run.Sink(link.Sink), diff.Orphans(run, link)
		if rows != nil && finished(run) && k.Role == baseline.Results && !k.Ruled() && !slices.Contains(k.Stated.Varying, link.Field) {
			all = append(all, &Question{Reason: Orphan, Sink: k, Row: rows[0], About: []string{Duplicate, Partial}})
		}
	}
	// If a record is lost, a question about a value could only show the same.
	return append(all, list.Filter(aboutValues(run), func(q *Question) bool { return len(q.About) > 1 || !broken[q.About[0]] })...)
}

// aboutValues asks about the values that differ. If only a guessed dead letter or fallback would excuse them, it asks about that.
func aboutValues(run *baseline.Run) (all []*Question) {
	detours := list.Map(diff.Detours(run), run.Of)
	if !processedAll(run) {
		return nil
	}
	if !list.All(detours, func(k *sink) bool { return k.Guessed(k.Role) }) {
		return afterDetours(run)
	}
	for _, k := range run.Sinks {
		if isCompared(k) {
			all = append(all, valuesIn(k)...)
		}
	}
	if detours == nil {
		return all
	}
	why := Fallback
	if detours[0].Role == baseline.DeadLetters {
		why = factsOf(run).deadIn(detours[0])
	}
	for i, q := range all {
		all[i] = &Question{Reason: why, Sink: detours[0], Value: q.Value, About: []string{q.About[0], Totals, Values}}
	}
	return all
}

// isCompared reports whether the values in a sink are final, and no rule says what they must be.
func isCompared(k *sink) bool { return !k.LeadsOn() && !k.Ruled() && !onlyLogsIn(k) }

// onlyLogsIn reports whether a sink has no results, but the same request from each of several processes. A restart rightly adds one.
func onlyLogsIn(k *sink) bool {
	if k.IDs || !k.Aside || len(k.Rows) < 2 {
		return false
	}
	senders := list.Set(list.Map(k.Rows, func(r *row) string { return k.Run.Event(r.Seq).Incarnation().String() }))
	return len(senders) == len(k.Rows) && list.All(k.Rows, func(r *row) bool { return maps.Equal(r.Fields, k.Rows[0].Fields) })
}

// afterDetours asks about the values that the dead letters and fallbacks of a run are not known to explain.
func afterDetours(run *baseline.Run) (all []*Question) {
	for _, k := range list.Filter(run.Sinks, isCompared) {
		switch found := diff.AfterDetours(k); {
		case found == nil:
		case Compares(run):
			all = append(all, valuesIn(k)...)
		default:
			for _, v := range found {
				about := map[bool]string{false: Lost, true: Duplicate}[v.Repeats]
				all = append(all, &Question{Reason: Diverted, Sink: k, Value: &v, About: []string{about, stateKind(k)}})
			}
		}
	}
	return all
}

func valuesIn(k *sink) []*Question {
	ask := func(found []diff.Value, why Reason, also ...string) []*Question {
		return list.Map(found, func(v diff.Value) *Question {
			about := map[bool]string{false: Lost, true: Duplicate}[v.Repeats && why != Expired]
			return &Question{Reason: why, Sink: k, Value: &v, About: append([]string{about}, also...)}
		})
	}
	switch found, others := diff.Values(k), k.Run.Results != nil; {
	case diff.Purged(k) && (k.Stated.Expires || others && expiresByItself(k)):
	case diff.Purged(k):
		return ask(diff.Measures(k, k.Run.Ref.States[k.Name]), Expired, Totals, Values)
	case k.Role != baseline.Results:
		return ask(found, Markers, Values)
	case found != nil && k.MayBeLog:
		return ask(found, Log, stateKind(k))
	case found != nil && k.MayLink():
		return ask(found, Unlinked)
	case found != nil:
		return ask(found, Differs)
	case k.Unreadable(false) == "" && !baseline.PositionName.MatchString(k.Name) && !(k.Values && k.KeyedByTime()):
		return ask(diff.Measures(k, k.Run.Ref.Fixed[k.Name]), Fixed, Values)
	}
	return nil
}

// UnwrittenDatabases asks about each database to which nothing is committed, unless a statement is about it. First keys
// are a reason to have a Redis.
func UnwrittenDatabases(run *baseline.Run) (all []*Question) {
	for _, db := range []struct{ key, kind string }{{model.SQL, "table"}, {model.Redis, observe.Keys}, {model.Mongo, "collection"}} {
		has := func(op string) bool {
			return run.Saw(func(e *model.Event) bool {
				return e.Kind == model.Observe && e.Op == op && e.Key == db.key && e.Note != model.FirstKeys
			})
		}
		known := list.Any(run.Sinks, func(k *sink) bool { return k.Stored && k.Is(db.kind) }) ||
			list.Any(run.Statements, func(s baseline.Statement) bool { return strings.HasPrefix(s.Name, db.kind+" ") })
		if !run.Plain && !known && has(model.Table) && !has(model.RowVersion) {
			all = append(all, &Question{Reason: Unwritten, Sink: run.Sink(db.kind + " *"), About: []string{Lost}})
		}
	}
	return all
}
