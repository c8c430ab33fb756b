package campaign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/collection"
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

// describeAnswers adds the answers and the notes of a campaign in which no claim broke to its result.
func describeAnswers(t *claims.Tally, result *report.Result, w scenario.World, r *Report) {
	var claimed []string
	result.Unclaimed = []string{fmt.Sprintf("%s: %d schedules, %d kills, %d records", t.Behaviour, r.Schedules, collection.SumCounts(r.Kills), r.Evidence[scenario.RecordsJudged])}
	for _, a := range r.Conclusion.Answers {
		switch line := fmt.Sprintf("  %-13s  %s%s", a.Claim, a.Verdict, a.More); {
		case a.Claimed:
			claimed = append(claimed, line)
		case !a.Moot:
			result.Unclaimed = append(result.Unclaimed, line)
		default:
			result.Logged = append(result.Logged, line)
		}
	}
	result.Verdict = strings.Join(claimed, "\n")
	for _, name := range w.Procs() {
		if r.Evidence[name] == 0 && t.Behaviour.Rest == 0 {
			result.Notes = append(result.Notes, name+" never owned a partition")
		}
	}
	for _, note := range t.Behaviour.InputNotes() {
		result.Notes = append(result.Notes, note.InGo)
	}
	for i := len(t.Behaviour.Holdings); i < len(result.Sinks); i++ {
		result.Sinks[i] += "; only after a fault"
		if len(t.Behaviour.With) > 0 { // the first runs have none of these
			result.Sinks[i] += " or an unusual record"
		}
	}
}

// GoTestResult is [Report.Result] with the verdict in the words of a Go test. Its caller adds the name of the test, and the commands and
// files of a failure.
func (c Campaign) GoTestResult(r *Report, replay func(file string) string) report.Result {
	result := r.Result(c.World, ShownColumns, replay)
	result.Open = r.Interrupted.Lines() + claims.QuestionLines(r.Conclusion.Questions, nil)
	if f := r.Failure; f != nil {
		shown := result.Failure
		shown.Seen = f.seen()
		shown.Schedule = f.scheduleText()
		shown.Excerpt = f.excerpt(ShownColumns, shownHistory)
		shown.Offers = f.offer() + f.Advice(nil)
		shown.Others = f.OthersText(ShownColumns, keepGoingInGo)
		result.Verdict = strings.TrimSpace(f.verdict())
		return result
	}
	summary := fmt.Sprintf("%s %s: %d schedules, %d kills, %d faults", c.World.Name, r.Conclusion.Status, r.Schedules, collection.SumCounts(r.Kills), r.Faults)
	result.Verdict = summary
	if len(r.Conclusion.Answers) > 0 && c.Tally != nil {
		describeAnswers(c.Tally, &result, c.World, r)
	}
	if c.EveryFault {
		result.Notes = append(result.Notes, fmt.Sprintf("single faults: %d of %d were tried", r.Singles, r.SinglesOf))
	}
	if r.Conclusion.Status == verdict.NotTested {
		if len(r.Conclusion.Answers) > 0 {
			result.Unclaimed = append(result.Unclaimed, result.Verdict)
		}
		result.Verdict = fmt.Sprintf("%s: %s", verdict.NotTested, r.Conclusion.Reason)
	}
	return result
}

func isInDoubt(a claims.Answer) bool { return a.Claimed && a.Verdict == claims.AnswerUnknown }
