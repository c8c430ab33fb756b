package hop

import (
	"errors"
	"fmt"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
)

// ErrShareGroup is the [verdict.ErrNotTested] of a program that reads in a share group (KIP-932).
var ErrShareGroup = fmt.Errorf("%w: the program uses a share group, and only consumer groups can be tested", verdict.ErrNotTested)

var errReadsNothing = errors.New("the program reads no topic")

// explained adds to the reason why a program cannot be tested what it did in its last simulated run. Live mode adds
// its own account, which also has ports and processes.
func explained(err error, h *model.History) error {
	if h == nil || h.RealTime() || errors.Is(err, simulate.ErrKeepsState) {
		return err
	}
	if kept := startsOnce(h, h); kept != nil { // another test has started it
		return kept
	}
	var conduct engine.Conduct
	var printed []string
	for i := range h.Events() {
		e := &h.Events()[i]
		conduct.Apply(e)
		if e.Op == model.Print && e.Life == 1 {
			printed = append(printed, e.Note)
		}
	}
	text := conduct.Text(printed)
	if errors.Is(err, errReadsNothing) && ending(h).InGo == "" {
		text += "\nIf it produces from HTTP requests, set Hop.Request, such as \"POST /orders\""
	}
	if limits := engine.NotServedIn(h); len(limits) > 0 {
		return fmt.Errorf("%w: %s%w%s", verdict.ErrNotTested, limits.Excuse(), err, text)
	}
	return fmt.Errorf("%w%s", err, text)
}

// registries are package variables of libraries that take a name only once, with the way out.
var registries = []struct{ says, wayOut string }{
	{"duplicate metrics collector", "Begin Run with `prometheus.DefaultRegisterer = prometheus.NewRegistry()`"},
	{"flag redefined", "With pflag, begin Run with `pflag.CommandLine = pflag.NewFlagSet(\"\", pflag.ExitOnError)`"},
	{"Register called twice", "Move that call to an init function"},
}

// startsOnce returns [simulate.ErrKeepsState] if a process of a simulated run has failed because an earlier one has left something
// in a package variable: it names one of the registries, or it panics before it reads, though it ran in the run before.
func startsOnce(before, h *model.History) error {
	if h.RealTime() {
		return nil
	}
	fed := false
	printed := ""
	for _, e := range h.Events() {
		fed = fed || e.Op == "Fetch" || e.Kind == model.Call
		if e.Op == model.Print {
			printed = e.Note
		}
		if e.Kind != model.Exit || e.Err == "" {
			continue
		}
		what := model.Printable(e.Err) + "\n  " + model.Printable(printed)
		if panics(e) {
			what = model.Printable(e.Err) + "\n    at " + strings.ReplaceAll(e.Note, " < ", "\n    at ")
		}
		wayOut := ""
		if panics(e) && !fed && survived(before) > survived(h) {
			wayOut = "Reset the variable at the beginning of Run"
		}
		for _, r := range registries {
			if strings.Contains(what, r.says) {
				wayOut = r.wayOut
			}
		}
		if wayOut == "" {
			return nil // later exits may only follow from this one
		}
		return fmt.Errorf("%w\n  %s\n%s, or test the program by `live exec`, which starts real processes", simulate.ErrKeepsState, what, wayOut)
	}
	return nil
}

func panics(e model.Event) bool { return e.Kind == model.Exit && strings.HasPrefix(e.Err, "panic: ") }

// survived counts the processes of a run that did not panic.
func survived(h *model.History) (n int) {
	for _, e := range h.Events() {
		if e.Kind == model.Start && e.Proc != engine.Feeder {
			n++
		} else if panics(e) {
			n--
		}
	}
	return n
}

// ending says why a program did nothing: its error, or a server or a topic that it did not find.
func ending(h *model.History) message.Words {
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Err != "" && (e.Kind == model.Exit || e.Op == "no-server") {
			return message.Wordsf(": %s%s", model.Printable(strings.TrimSpace(e.Key+" "+e.Err)), topicAdvice(h))
		}
	}
	return topicAdvice(h)
}
