package campaign

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/support/report"
)

// InDoubt reports whether a question or a doubt leaves a claim unknown. A test that is not strict then passes, but must not say "held".
func (r *Report) InDoubt() bool {
	return len(r.Doubts) > 0 || len(r.Conclusion.Questions) > 0 || slices.ContainsFunc(r.Conclusion.Answers, isInDoubt)
}

// Result returns what all commands show of a report of world w in the same words, in lines of so many columns. It is for the
// commands of this module, which add the verdict. replay returns the command that runs the schedule in a file.
func (r *Report) Result(w scenario.World, columns int, replay func(file string) string) report.Result {
	end := r.Conclusion
	result := report.Result{Kind: report.Unknown, Table: r.Table, Errors: end.Errors, Warnings: end.Warnings}
	for _, sink := range end.Holdings {
		result.Sinks = append(result.Sinks, sink.String())
	}
	if end.Status == verdict.Held {
		result.Bounds = &r.Bounds
	}
	if end.Status == verdict.Held && !r.InDoubt() {
		result.Kind = report.Held
	}
	f := r.Failure
	if f == nil {
		return result
	}
	result.Kind = report.Broken
	result.Failure = &report.Failure{Story: f.story(), List: r.problemLists(columns, replay)}
	if len(f.Found.Faults) == 0 { // the table has not begun
		result.Table = nil
	}
	told := report.Problem{Picture: FailurePage(f, w)}
	if s := result.Failure.Story; s != nil && s.Cause != nil {
		told.Title = s.Cause.Name
	}
	result.Problems = []report.Problem{told}
	for _, p := range r.Problems {
		one := report.Problem{Seen: p.Witness + "\n" + p.when(r.Table != nil && r.Table.Flow != nil)}
		if p.Cause != nil {
			one.Title = p.Cause.Name
		}
		if one.Title == told.Title && (one.Title != "" || p.Schedule.String() == f.Found.String()) {
			continue
		}
		if p.File != "" && replay != nil {
			one.Replay = replay(p.File)
		}
		if p.History != nil {
			one.Picture = PageOf(w, p.History, "")
			one.Picture.Schedule = p.Schedule.String()
			one.Picture.Told = cmp.Or(p.Story, one.Picture.Told)
		}
		result.Problems = append(result.Problems, one)
	}
	return result
}

func isInDoubt(a claims.Answer) bool { return a.Claimed && a.Verdict == claims.AnswerUnknown }
