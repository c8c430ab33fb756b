package campaign

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/explain/report"
	"github.com/hopcheck/hopcheck/sim/story"
)

// This file turns a [Report] into a [report.Result], from which package report lays out the screen, the log and the page.

// Result returns what all commands show of a report of world w in the same words, in lines of so many columns. It is for the
// commands of this module, which add the verdict. replay returns the command that runs the schedule in a file.
func (r *Report) Result(w scenario.World, columns int, replay func(file string) string) report.Result {
	conclusion := r.Conclusion
	result := report.Result{Kind: report.Unknown, Table: r.Table, Errors: conclusion.Errors, Warnings: conclusion.Warnings}
	result.Logged = slices.Clone(conclusion.Remarks)
	for _, sink := range conclusion.Holdings {
		result.Sinks = append(result.Sinks, sink.String())
	}
	for _, topic := range conclusion.Topics {
		result.Topics = append(result.Topics, topic.String())
	}
	if conclusion.Status == verdict.Held {
		result.Bounds = &r.Bounds
		result.NeverRan = r.Branches.NeverRan()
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
	result.Problems = r.problemsForPage(w, result.Failure.Story, replay)
	return result
}

// problemsForPage returns the failure, whose story may be nil, and then each other problem of a campaign that has kept going.
func (r *Report) problemsForPage(w scenario.World, failureStory *story.Story, replay func(file string) string) []report.Problem {
	failure := report.Problem{Picture: FailurePage(r.Failure, w)}
	if failureStory != nil && failureStory.Cause != nil {
		failure.Title = failureStory.Cause.Name
	}
	all := []report.Problem{failure}
	for _, p := range r.Problems {
		if !p.isShownBy(r.Failure, failure.Title) {
			all = append(all, r.problemForPage(w, p, replay))
		}
	}
	return all
}

// isShownBy reports whether a failure, whose cause may be "", is this problem: it has the same cause, or else both have none and the
// same schedule has found them.
func (p Problem) isShownBy(f *Failure, causeOfFailure string) bool {
	if p.causeName() != causeOfFailure {
		return false
	}
	return causeOfFailure != "" || p.Schedule.String() == f.Found.String()
}

// causeName returns "" if the cause is not known.
func (p Problem) causeName() string {
	if p.Cause == nil {
		return ""
	}
	return p.Cause.Name
}

func (r *Report) problemForPage(w scenario.World, p Problem, replay func(file string) string) report.Problem {
	shown := report.Problem{Title: p.causeName(), Seen: p.Witness + "\n" + p.when(r.isOfPipeline())}
	if p.File != "" && replay != nil {
		shown.Replay = replay(p.File)
	}
	if p.History != nil {
		shown.Picture = PageOf(w, p.History, "")
		shown.Picture.Schedule = p.Schedule.String()
		// Told is the story above the picture. That of the problem knows more, because it was compared with runs without faults.
		shown.Picture.Told = cmp.Or(p.Story, shown.Picture.Told)
	}
	return shown
}
