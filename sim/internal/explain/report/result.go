package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/explain/branches"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/explain/draw"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/story"
)

// How many lines of the screen a test takes, if it passes and if not.
const (
	PassLines    = 20
	FailureLines = 40
)

// Kind is how a test has ended.
type Kind string

// The kinds. Unknown also stands for a test that could not be judged.
const (
	Held    Kind = "held"
	Broken  Kind = "broken"
	Unknown Kind = "unknown"
)

// Result is the end of a test. Its texts are for people, and have no credentials. Any field may be empty.
type Result struct {
	Title string
	Kind  Kind
	// Verdict has the last lines of the screen. Unclaimed are the answers for other guarantees.
	Verdict   string
	Unclaimed []string
	// Topics has a line for each, if several are judged.
	Topics []string
	// UnclaimedSummary is one line that replaces these on the screen.
	UnclaimedSummary string

	Table *cover.Table
	// Bounds say how far a test has gone in which nothing broke. Notes are further lines of that kind.
	Bounds *cover.Bounds
	Notes  []string
	// NeverRan are branches of the user's code, if the test has held. The screen names a few.
	NeverRan branches.List
	// Saved has a line for each saved schedule that has held.
	Saved []string
	// Sinks has a line for each, with what was inferred about it. Errors are those of runs without faults.
	Sinks, Errors, Warnings []string
	// Open is what the user must read or answer: questions, the runs that an interruption has left, or why a start has failed.
	Open string

	// Failure is the one that is told in detail. Problems are all, with their pictures.
	Failure  *Failure
	Problems []Problem

	// Replay is the command that repeats the failure by its file, and BySeed the one that finds it again.
	Replay, BySeed string
	// Page is the path of the page.
	Page string
	// Logged are lines that only the log has.
	Logged []string
}

// Failure has the parts of a failure, in the order of the screen.
type Failure struct {
	// List names all problems, if the test has kept going. It has several forms, the longest first.
	List []string
	// Seen says what broke, and by which faults.
	Seen string
	// Schedule, Story and Excerpt show it. An Excerpt of the history is for a failure without a Story.
	Schedule string
	Story    *story.Story
	Excerpt  string
	// Offers say which setting would accept the failure. Others name further problems.
	Offers, Others string
}

// Problem is one mistake of a program, with the run that shows it best.
type Problem struct {
	Title, Seen, Replay string
	Picture             draw.Page
}

// What gets room first on the screen.
const (
	worthErrors = iota
	worthSinks
	worthSchedule
	worthCrashes
	worthSaved
	worthUnclaimed
	worthTable
	worthNeverRan
	worthOthers
	worthWarnings
	worthStory
	worthList
)

// Screen returns the result in lines of so many columns. Together with the lines that the test has printed before, they are at
// most [PassLines] or [FailureLines], unless the verdict, its bounds, the cause and the questions alone need more. paint may colour the verdict.
func (r Result) Screen(columns, printed int, paint func(string) string) string {
	most := FailureLines
	if r.Kind == Held {
		most = PassLines
	}
	parts := r.parts(columns)
	if paint != nil {
		verdict := &parts[len(parts)-1]
		verdict.forms = []string{paint(verdict.forms[0])}
	}
	return fitted(parts, most-printed)
}

// Whole returns all of the result for a log, without its table.
func (r Result) Whole() string {
	const columns = 118
	var texts []string
	for _, p := range r.parts(columns) {
		texts = append(texts, p.whole)
	}
	return joined(texts)
}

// Log is [Result.Whole] after the whole table.
func (r Result) Log() string { return r.Table.String() + r.Whole() }

func (r Result) parts(columns int) []part {
	prose := func(text string) part {
		return part{whole: trimmed(text), forms: []string{wrapped(trimmed(text), columns)}}
	}
	sinks := list(prefixed("  ", r.Sinks), "sink", columns, worthSinks).or("")
	errors := list(prefixed("error without faults: ", r.Errors), "error", columns, worthErrors)
	if errors.whole != "" {
		// A program that fails at its real work may hold for the rest, so only a failure leaves them out.
		if errors = errors.or(fit.Cut("error without faults: "+strings.Join(strings.Fields(r.Errors[0]), " "), columns)); r.Failure != nil {
			errors = errors.or("")
		}
		errors.whole = "errors in runs without faults:\n  " + strings.Join(r.Errors, "\n  ")
	}
	warnings := list(prefixed("warning: ", r.Warnings), "warning", columns, worthWarnings)
	notes := cuttableList(prefixed("  ", r.Notes), "note", columns, worthWarnings)
	saved := list(prefixed("  ", r.Saved), "saved schedule", columns, worthSaved).or("")
	open := []part{always(gap), {whole: trimmed(r.Open), forms: []string{wrappedProse(trimmed(r.Open), columns)}}, always(gap)}
	page := map[bool]string{true: "report: " + r.Page}[r.Page != ""]
	parts := []part{{forms: append(r.Table.Brief(columns), ""), worth: worthTable}, always(gap), logged(strings.Join(r.Logged, "\n"))}
	switch f := r.Failure; {
	case f != nil:
		seen := prose(f.Seen).or(wrapped(fit.Names(trimmed(f.Seen), story.LongestName), columns))
		seen.worth = worthOthers
		parts = append(parts, errors, warnings, always(gap), shrinking(worthList, f.List...), always(gap), seen, sinks, saved, notes)
		if parts = append(parts, f.parts(columns)...); r.Open != "" {
			parts = append(parts, open...)
		}
		if r.BySeed != "" {
			parts = append(parts, always("seed:   "+r.BySeed))
		}
		parts = append(parts, always(map[bool]string{true: "replay: " + r.Replay}[r.Replay != ""]), always(page))
	case r.Bounds == nil:
		parts = slices.Concat(parts, []part{sinks, saved, prose(r.Table.Unfinished()), notes, errors, warnings}, open, []part{always(page)})
	default:
		crashes := prose(r.Table.CrashLines())
		if crashes.worth = worthCrashes; height(crashes.whole) == 1 { // a further line names a limit
			crashes = crashes.or("")
		}
		parts = append(parts, sinks, saved, crashes, prose(r.Bounds.Lines()+r.Table.Unfinished()), r.neverRan(columns), notes)
		parts = append(parts, always(strings.TrimSuffix("  "+page, "  ")), errors, warnings)
		if r.Open != "" {
			parts = append(parts, open...)
		}
	}
	parts = append(parts, cuttableList(prefixed("  ", r.Topics), "topic", columns, worthWarnings))
	unclaimed := cuttableList(r.Unclaimed, "guarantee", columns, worthUnclaimed)
	if r.UnclaimedSummary != "" {
		unclaimed.forms = []string{wrapped(r.UnclaimedSummary, columns)}
	}
	return append(parts, always(gap), unclaimed, prose(r.Verdict))
}

// neverRan is the part that names branches. The log has all of them.
func (r Result) neverRan(columns int) part {
	var p part
	if len(r.NeverRan) > 0 {
		p.whole = "  branches that never ran, in code that ran:\n" + strings.Join(prefixed("    ", r.NeverRan.Lines()), "\n")
	}
	p.worth = worthNeverRan
	for shown := branches.MostShown; shown >= 0; shown-- {
		p.forms = append(p.forms, wrapped(r.NeverRan.Screen(shown, columns), columns))
	}
	return p
}

// wrappedProse is [wrapped], but leaves the lines whole that the user may paste.
func wrappedProse(text string, columns int) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if !strings.HasPrefix(line, "  ") || !strings.Contains(line, "--") && !strings.Contains(line, ": ") && !strings.HasPrefix(line, "    ") {
			lines[i] = wrapped(line, columns)
		}
	}
	return strings.Join(lines, "\n")
}

func shrinking(worth int, forms ...string) part {
	if len(forms) == 0 {
		return always("")
	}
	p := part{whole: trimmed(forms[0]), worth: worth}
	for _, form := range forms {
		p.forms = append(p.forms, trimmed(form))
	}
	return p
}

func (f *Failure) parts(columns int) []part {
	told := []string{f.Story.Text(columns)}
	for _, steps := range []int{20, 14, 10, 7, 4, 0} {
		told = append(told, f.Story.Brief(steps).Text(columns))
	}
	if f.Story == nil {
		told = []string{f.Excerpt}
		lines := strings.Split(trimmed(f.Excerpt), "\n")
		for shown := len(lines) - 2; shown > 2; shown -= 2 {
			told = append(told, fmt.Sprintf("%s\n    ... and %d more, in the report", strings.Join(lines[:shown], "\n"), len(lines)-shown))
		}
	}
	others := strings.Split(trimmed(f.Others), "\n")
	return []part{
		always(gap), shrinking(worthSchedule, f.Schedule, ""), always(gap), shrinking(worthStory, told...), always(gap),
		{whole: trimmed(f.Offers), forms: []string{wrappedProse(trimmed(f.Offers), columns)}},
		shrinking(worthOthers, f.Others, others[len(others)-1]),
	}
}
