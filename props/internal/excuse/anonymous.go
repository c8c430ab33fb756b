package excuse

import (
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Anonymous decides about the missing dead letters of records without an ID. A program may skip such a record. But if it writes
// a dead letter without faults, it must do so under faults too.
func Anonymous(run *baseline.Run) (lost []*diff.Shortfall, questions []*Question) {
	if !finished(run) || len(run.Audit.Failed) > 0 {
		return nil, nil
	}
	for _, s := range diff.Shortfalls(run) {
		ask := func(k *sink) {
			questions = append(questions, &Question{Reason: DeadLetters, Sink: k, Shortfall: s, About: []string{Lost}})
		}
		instead := list.Map(s.Instead, func(r *row) *sink { return run.AnonymousIn(r.Sink) })
		switch standIn := list.Find(instead, mayStandIn); {
		case s.Has+len(list.Filter(instead, keepsRecords)) >= s.Want, hasOtherDeadLetters(run, s):
		case mayHaveDeadLetters(s.Sink):
			ask(s.Sink)
		case !s.Sink.HasDeadLetters():
		case standIn != nil:
			ask(standIn)
		default:
			lost = append(lost, s)
		}
	}
	return lost, questions
}

func mayHaveDeadLetters(k *sink) bool {
	return k.Guessed(baseline.DeadLetters) || k.Guessed(baseline.Ignored) && baseline.FailuresName.MatchString(k.Name)
}

func keepsRecords(k *sink) bool { return k.HasDeadLetters() || k.Stated.Results() }

func mayStandIn(k *sink) bool {
	return mayHaveDeadLetters(k) || k.Guessed(baseline.Ignored) && !baseline.ReportName.MatchString(k.Name)
}

// hasOtherDeadLetters reports whether another sink has one for each record, or one dead letter has a whole batch.
func hasOtherDeadLetters(run *baseline.Run, s *diff.Shortfall) bool {
	hasEach := func(name string) bool {
		return run.Sink(name).HasDeadLetters() && len(run.AnonymousRows[name]) >= len(s.Records)
	}
	hasBatch := func(r *row) bool { return !r.Request && len(r.Of) > 1 && run.Of(r).HasDeadLetters() }
	return list.Any(list.Keys(run.AnonymousRows), hasEach) || list.Any(diff.Detours(run), hasBatch)
}
