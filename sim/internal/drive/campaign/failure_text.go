package campaign

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
)

// This file words the parts of a failure. Failure.Message joins them, and test_verdict.go hands them to the screen of a Go test.
// A witness is the sentence with which a broken property says what it has seen, such as which record is lost.

// How much of a failure is shown: about one screen.
const (
	shownWitnesses = 3
	shownSchedule  = 10 // lines
	shownEvents    = 16
	shownHistory   = 22  // lines, also those for left-out events
	shownOutput    = 4   // lines that the program printed
	shownBefore    = 3   // events before each of the others
	shownRecord    = 300 // characters
	ShownColumns   = 118 // if Failure.Columns is 0
)

// Message describes the failure for people: what was seen, the broken property, the shrunk schedule, and the
// story or else the events that show it. Pass the command that runs the schedule again: it is the last line.
func (f *Failure) Message(replay string) string {
	columns := cmp.Or(f.Columns, ShownColumns)
	var b strings.Builder
	b.WriteString(f.seen() + f.verdict())
	writeSinks(&b, f.Result.History, f.Broken)
	if tableHasBegun := f.Table != nil && len(f.Found.Faults) > 0; tableHasBegun {
		b.WriteString("\n" + f.Table.Text(columns))
	}
	offer := f.offer()
	events := f.excerpt(columns, shownHistory-strings.Count(offer, "\n"))
	fmt.Fprintf(&b, "\n%s\n%s%s%s\n%sreplay: %s\n", f.scheduleText(), f.story().Text(columns), events, offer,
		f.OthersText(columns, keepGoingInGo), replay)
	return b.String()
}

// keepGoingInGo is the flag that makes a Go test list all problems.
const keepGoingInGo = "-hopcheck.keep-going (--keep-going for simrun run)"

// Each text of the following methods ends with a newline, or is "".

// seen returns the witnesses, and how long the fault must last.
func (f *Failure) seen() string {
	var b strings.Builder
	writeWitnesses(&b, f.Broken)
	writeRecords(&b, f.Schedule.Records)
	b.WriteString(f.boundLine())
	if !f.Repeats {
		b.WriteString("another run of this schedule gave another history: the program keeps something between " +
			"runs,\nor looks outside of them\n")
	}
	return b.String()
}

// verdict names the broken property, and others that the same run breaks.
func (f *Failure) verdict() string {
	word := "broken"
	if !f.Repeats {
		word = "unstable"
	}
	text := fmt.Sprintf("%s: %s. This must hold: %s\n", word, f.Property, model.Printable(f.Says))
	for _, name := range Verdict(f.Result.Broken) {
		if name != f.Property {
			text += "also broken: " + name + "\n"
		}
	}
	return text
}

func (f *Failure) scheduleText() string {
	name := "schedule"
	if f.Nth > 0 {
		name = fmt.Sprintf("schedule %d", f.Nth)
	}
	faults := fit.Count(len(f.Schedule.Faults), "fault")
	if n := len(f.Found.Faults); n > len(f.Schedule.Faults) {
		faults += fmt.Sprintf(", reduced from %d", n)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "%s (%s; with %s):\n", name, faults, versions())
	writeSchedule(&b, f.Schedule)
	return b.String()
}

// excerpt returns the events that show a failure without a story.
func (f *Failure) excerpt(columns, mostLines int) string {
	if f.story() != nil {
		return ""
	}
	var b strings.Builder
	b.WriteString("what happened (> marks the lines that show it):\n")
	writeExcerpt(&b, f.Result.History, f.Broken, columns, mostLines)
	return b.String()
}

// offer says how to accept the risk of the failure in Go.
func (f *Failure) offer() string {
	risk, text := f.RiskBesideCure()
	if risk == "" {
		return ""
	}
	text += fmt.Sprintf("To accept this risk, add to the Hop or the World:\n  Without: []string{%q},\n", risk)
	if risk == scenario.Downtime && f.Bound != nil {
		text += fmt.Sprintf("To test only what it survives, add instead:\n  Outage: %.0f * time.Second,\n", f.Bound.Outage().Seconds())
	}
	return text
}

// story returns the story that the campaign has found, or else what the history alone tells. It may be nil.
func (f *Failure) story() *story.Story {
	if f.Story == nil && len(f.Broken) > 0 {
		return story.Tell(f.Result.History, f.Broken[0])
	}
	return f.Story
}

// brief describes the failure without its history.
func (f *Failure) brief() string {
	var b strings.Builder
	writeWitnesses(&b, f.Broken)
	b.WriteString(f.boundLine())
	return fmt.Sprintf("%sbroken: %s, by this schedule:\n%s", &b, f.Property, f.Schedule)
}

func (f *Failure) boundLine() string {
	if f.Bound == nil {
		return ""
	}
	return f.Bound.Says + "\n"
}

func writeWitnesses(b *strings.Builder, broken []props.Broken) {
	for i, w := range broken {
		if i == shownWitnesses {
			fmt.Fprintf(b, "... and %d more\n", len(broken)-i)
			return
		}
		fmt.Fprintf(b, "%s\n", w.Witness)
	}
}

// writeRecords writes the shrunk values of Hop.Generator. The longest come first: values that do not matter have shrunk most.
func writeRecords(b *strings.Builder, records []schedule.Record) {
	records = slices.Clone(records)
	slices.SortStableFunc(records, func(a, b schedule.Record) int { return len(b.Content()) - len(a.Content()) })
	for i, r := range records {
		if i == shownWitnesses {
			fmt.Fprintf(b, "... and %d more, in the saved schedule\n", len(records)-i)
			return
		}
		fmt.Fprintf(b, "generated record: %s\n", fit.Cut(r.Content(), shownRecord))
	}
}

func writeSchedule(b *strings.Builder, s schedule.Schedule) {
	lines := strings.Split(strings.TrimSpace(s.String()), "\n")
	for i, line := range lines {
		if i == shownSchedule-1 && len(lines) > shownSchedule {
			fmt.Fprintf(b, "    ... and %d more\n", len(lines)-i)
			return
		}
		fmt.Fprintf(b, "    %s\n", fit.Cut(line, schedule.MaxLine))
	}
}

// writeSinks writes what the sinks of a hop hold after a failure, and the advice if it may rest on a guess.
func writeSinks(b *strings.Builder, h *model.History, broken []props.Broken) {
	d, ok := props.DeliveryIn(h)
	if !ok {
		return
	}
	fmt.Fprintf(b, "\nat the end, after %s:%s\n", fit.Count(claims.CountInput(h, d.Topics()...), "record"), props.HoldingLines(d.Account(h).Sinks))
	if len(broken) > 0 && claims.Advice(broken[0], nil) != "" {
		b.WriteString(claims.Advice(broken[0], nil) + "\n")
	}
}
