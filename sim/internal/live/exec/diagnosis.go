package exec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/missing"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/options"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers/web"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
)

// StartupDiagnosis explains why [Program.Discover] has failed.
type StartupDiagnosis struct {
	env       *testEnv
	discovery *discoveryResult // each further start replaces it
}

// HasUnservedRequest reports whether the error has followed a request that the test does not serve.
func (d StartupDiagnosis) HasUnservedRequest() bool {
	return d.discovery.lastRun != nil && len(d.discovery.lastRun.diagnostics.unservedRequests) > 0
}

// Output returns all that the first process of the failed run has printed. Call it before the other methods.
func (d StartupDiagnosis) Output() string {
	if d.discovery.lastRun == nil {
		return ""
	}
	return strings.TrimSpace(strings.Join(d.discovery.lastRun.output, "\n"))
}

// Explain returns the text of the error, with what the user can do, and what the program did.
func (d StartupDiagnosis) Explain(err error) string {
	text := message.WithFlags(err)
	run := d.discovery.lastRun
	if run == nil {
		return text + guessLines(d.env.config.Guesses)
	}
	if silent, ok := errors.AsType[hop.NoEffect](err); ok {
		example := d.discovery.discovered.hop.World.Hop.Source.Example()
		if secret.Hide(example) != example {
			example += " (the program gets your values in the place of each #)"
		}
		text = fmt.Sprintf("the program reads %s, but writes no ID of its records to any server of the test. Each "+
			"record is such as %s%s", silent.Topic, example, noWritesAdvice(d.env.config, d.discovery.longestProbe))
		text = strings.Join(append([]string{text}, inExec(d.discovery.discovered.hop.NoEffectNotes())...), "\n")
	}
	if d.HasUnservedRequest() {
		text = fmt.Sprintf("%v: %s%s", verdict.ErrNotTested, run.diagnostics.unservedRequests.Excuse(), text)
	}
	if d.env.crossRun.sinkHasStaleRows.Load() {
		text += "\n" + staleRowsQuestion
	}
	text += run.advisor.describeRun(run.output, cmp.Or(run.advisor.httpInputAdvice(), run.slowStartAdvice()))
	run.output = run.advisor.errorLinesOrAllOutput(run.output) // so DiagnoseMissingSettings rests on the same lines
	return text + guessLines(d.env.config.Guesses)
}

// A program often names one missing setting at a time. So the test starts it again with a made-up value, up to these limits. Such a
// start only shows what else is missing: no verdict rests on it.
const (
	maxProgramStartsForDiagnosis = 30
	maxDiagnosisTime             = time.Minute
)

// DiagnoseMissingSettings returns lines for the end of the message, with all that the file of options was seen to lack. It
// returns "" if nothing is known. Afterwards, the program cannot be tested. tell gets what is being done.
func (d StartupDiagnosis) DiagnoseMissingSettings(ctx context.Context, err error, tell func(doing string)) string {
	all := d.settingsMissingInLastStart(err)
	began := clock.Real()
	tried := 0 // how many of these lines the last start has had
	for trial := 0; trial < maxProgramStartsForDiagnosis && err != nil && clock.RealSince(began) < maxDiagnosisTime; trial++ {
		hasNewValues := d.setPlaceholderSettings(all[tried:])
		if !hasNewValues {
			break
		}
		tell("starting it again with made-up values, to see what else it lacks")
		tried = len(all)
		err = d.discoverAgain(ctx)
		if ctx.Err() != nil {
			tried = 0
			break
		} else if err != nil {
			all = missing.With(all, d.settingsMissingInLastStart(err)...)
		}
	}
	if len(all) == 0 {
		return ""
	}
	text := "\n\nIt seems to need these lines in hopcheck.yaml:" + missing.Text(all)
	end := "Add those lines"
	switch {
	case tried > 0 && err == nil:
		end = "It works with those lines: check their values"
	case tried > 0:
		first, _, _ := strings.Cut(message.WithFlags(err), "\n")
		text = "\nWith made-up values for what it lacks, " + strings.TrimPrefix(first, string(verdict.NotTested)+": ") + d.quoteLastOutput() + text
	}
	return text + "\n\n" + string(verdict.NotTested) + ": the first start has failed. " + end + ", and run again"
}

func (d StartupDiagnosis) settingsMissingInLastStart(err error) []missing.Line {
	if d.discovery.lastRun == nil || err == nil {
		return nil
	}
	return d.discovery.lastRun.missingSettings(err)
}

func (d StartupDiagnosis) quoteLastOutput() string {
	if d.discovery.lastRun == nil {
		return ""
	}
	return waits.Quote(slices.DeleteFunc(slices.Clone(d.discovery.lastRun.output), func(line string) bool { return line == "" }))
}

// setPlaceholderSettings gives the program the values of some lines, and reports whether it has got any. That needs a program that
// reaches nothing outside the test: a made-up name must meet no real server.
func (d StartupDiagnosis) setPlaceholderSettings(lines []missing.Line) (some bool) {
	guard := &d.env.startOptions.Guard
	mayReachOutside := guard.Allow.HasServer() || len(guard.Outside()) > 0
	if d.env.startOptions.Isolation != sandbox.OwnNetwork || mayReachOutside || d.env.config.Brokers != nil {
		return false
	}
	for _, l := range lines {
		if l.Key == missing.Env && l.Value != options.Mark {
			some = os.Setenv(l.Name, l.Value) == nil || some
		} else if service, err := web.Parse(l.Value); l.Key == missing.Web && err == nil {
			d.env.config.addWebServices([]web.Service{service}, d.env.startOptions)
			some = true
		}
	}
	return some
}

// discoverAgain is [Program.Discover] after it has failed.
func (d StartupDiagnosis) discoverAgain(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	d.env.setLogAndStopCallbacks(d.env.console.log, d.env.console.log, stop)
	d.env.startOptions.Guard.Forget()
	d.env.config.hasPlaceholders = true
	result, err := discoverProgram(ctx, d.env, d.discovery.discovered, func() {})
	*d.discovery = result
	if err == nil {
		d.discovery.lastRun.Forget()
	}
	if refused := d.env.startOptions.Guard.Err(); refused != nil {
		return refused
	}
	return err
}
