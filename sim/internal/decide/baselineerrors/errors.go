// Package baselineerrors finds what goes wrong for a program in runs without faults. These runs are the reference, so a write
// that always fails there would be missed in no other run. It reads only histories.
//
// # Reading order
//
// errors.go: all errors, for people. sinks.go: a sink that refuses every write. topics.go: a topic that does not exist.
// lookups.go: a table or a bucket that lacks the data of the records.
package baselineerrors

import (
	"cmp"
	"fmt"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/logline"
)

// Errors returns a line for each of the most frequent errors in some runs: first those of servers, then those in the log.
func Errors(runs ...*model.History) []string {
	return append(grouped(runs, refusal), grouped(runs, logged)...)
}

// grouped counts the texts that differ only in numbers and IDs. A count is that of the run with the most.
func grouped(runs []*model.History, textOf func(*model.Event) string) (lines []string) {
	const shown = 3
	var patterns []string
	first, most := make(map[string]string), make(map[string]int)
	for _, h := range runs {
		times := make(map[string]int)
		for e := range ofProgram(h) {
			text := textOf(e)
			if text == "" {
				continue
			}
			p := logline.Pattern(text)
			if times[p]++; first[p] == "" {
				patterns, first[p] = append(patterns, p), text
			}
			most[p] = max(most[p], times[p])
		}
	}
	slices.SortStableFunc(patterns, func(a, b string) int { return most[b] - most[a] })
	for i, p := range patterns {
		switch {
		case i == shown:
			return append(lines, fmt.Sprintf("and %d more", len(patterns)-i))
		case most[p] == 1:
			lines = append(lines, short(first[p]))
		default:
			lines = append(lines, fmt.Sprintf("%s (%d times)", short(first[p]), most[p]))
		}
	}
	return lines
}

func ofProgram(h *model.History) iter.Seq[*model.Event] {
	return func(yield func(*model.Event) bool) {
		for i := range h.Events() {
			if e := &h.Events()[i]; e.Proc != "" && e.Proc != engine.Feeder && !yield(e) {
				return
			}
		}
	}
}

// short returns a text as a report may show it.
func short(text string) string {
	const most = 200
	return fit.Cut(model.Printable(text), most)
}

// routine are the errors and the commands by which clients find their way. They handle these themselves.
var routine = regexp.MustCompile(`^(NOSCRIPT|CONCURRENT_TRANSACTIONS|REBALANCE_IN_PROGRESS|NOT_LEADER\w+|LEADER_NOT\w+|\w*COORDINATOR\w*|` +
	model.Redis + `(hello|client|info|config|command))$`)

// errorOf returns the error with which a server has answered a call, or "".
func errorOf(e *model.Event) string {
	switch {
	case e.Kind != model.Return, routine.MatchString(e.Err), routine.MatchString(e.Op):
		return ""
	case e.Op == model.HTTP && (strings.HasPrefix(e.Note, "4") || strings.HasPrefix(e.Note, "5")):
		return "status " + strings.Fields(e.Note)[0]
	case e.CommitsTable() && e.Lake.Version == 0: // "create if not exists" tries, and then loads the table
		return ""
	case e.Outcome == model.Done: // such as an object that is not there
		return ""
	}
	return e.Err
}

// createdBefore are the errors for a replication slot and for a group of Redis that exist. Their commands have no IF NOT EXISTS, so
// a correct program tries them at each start.
var createdBefore = regexp.MustCompile(`^(42710 replication slot |BUSYGROUP$)`)

// refusal describes a call, a write or a commit that has failed, or returns "".
func refusal(e *model.Event) string {
	if err := errorOf(e); err != "" && !createdBefore.MatchString(err) {
		return cmp.Or(e.Command(), sinkOf(e)) + ": " + err
	}
	if e.Kind != model.Reply || e.Op != "Produce" && !e.CommitsOffsets() && !strings.Contains(e.Op, "Txn") {
		return ""
	}
	for _, p := range append(slices.Clip(e.Parts), model.Part{Err: e.Err}) {
		if p.Err != "" && !routine.MatchString(p.Err) {
			return strings.TrimSpace(e.Op+" "+p.Topic) + ": " + p.Err
		}
	}
	return ""
}

// logged returns a line of the log that reports an error, or the error with which a process has ended, or "".
func logged(e *model.Event) string {
	if e.Kind == model.Exit && e.Err != "" && !engine.Succeeded(e) {
		return "exit: " + e.Err
	}
	if e.Op != model.Print {
		return ""
	}
	if text := logline.Message(e.Note); logline.IsError(text) || missing.MatchString(text) && !logline.IsRoutine(text) {
		return "log: " + text
	}
	return ""
}
