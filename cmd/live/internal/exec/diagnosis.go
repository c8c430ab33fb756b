package exec

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/config/missing"
	"github.com/hopcheck/hopcheck/cmd/live/internal/config/options"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers/web"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// Diagnosis explains why [Program.Find] has failed.
type Diagnosis struct {
	env       *testEnv
	discovery *discoveryResult // each further start replaces it
}

// HasUnservedRequest reports whether the error has followed a request that the test does not serve.
func (d Diagnosis) HasUnservedRequest() bool {
	return d.discovery.lastRun != nil && len(d.discovery.lastRun.evidence.unservedRequests) > 0
}

// Explain returns the text of the error, with what the user can do, and what the program did.
func (d Diagnosis) Explain(err error) string {
	text := sim.WithFlags(err)
	run := d.discovery.lastRun
	if run == nil {
		return text + guessLines(d.env.config.Guesses)
	}
	if silent, ok := errors.AsType[sim.NoEffect](err); ok {
		text = fmt.Sprintf("the program reads %s, but writes no ID of its records to any server of the test. Each "+
			"record is such as %s%s", silent.Topic, d.discovery.known.hop.World.Source().Example(), noWritesAdvice(d.env.config))
		text = strings.Join(append([]string{text}, d.discovery.known.hop.FlagNotes...), "\n")
	}
	if d.HasUnservedRequest() {
		text = fmt.Sprintf("%v: %s%s", sim.ErrNotTested, run.evidence.unservedRequests.Excuse(), text)
	}
	if d.env.crossRun.sinkHasStaleRows.Load() {
		text += "\n" + staleRowsWarning
	}
	if !d.discovery.spoiledByOldState { // then the first run has nothing to do with it
		text += run.advisor.describeRun(run.output, run.advisor.requestAdvice())
		run.output = run.advisor.relevantOutput(run.output) // so MissingSettings rests on the same lines
	}
	if leak := d.env.stateFolders.leakWarning(d.discovery.spoiledByOldState); leak != "" {
		text += "\n" + leak
	}
	return text + guessLines(d.env.config.Guesses)
}

// A program often names one missing setting at a time. So the test starts it again with a made-up value, up to these limits. Such a
// start only shows what else is missing: no verdict rests on it.
const (
	maxTrialStarts = 30
	maxTrialTime   = time.Minute
)

// MissingSettings returns lines for the end of the message, with all that the file of options was seen to lack. It
// returns "" if nothing is known. Afterwards, the program cannot be tested. tell gets what is being done.
func (d Diagnosis) MissingSettings(ctx context.Context, err error, tell func(doing string)) string {
	all := d.missingInLastStart(err)
	began := clock.Real()
	tried := 0 // how many of these lines the last start has had
	for trial := 0; trial < maxTrialStarts && err != nil && clock.RealSince(began) < maxTrialTime; trial++ {
		hasNewValues := d.setMadeUpValues(all[tried:])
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
			all = missing.With(all, d.missingInLastStart(err)...)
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
		first, _, _ := strings.Cut(sim.WithFlags(err), "\n")
		text = "\nWith made-up values for that, " + strings.TrimPrefix(first, string(sim.NotTested)+": ") + d.quoteLastOutput() + text
	}
	return secret.Known(text + "\n\n" + string(sim.NotTested) + ": the first start has failed. " + end + ", and run again")
}

func (d Diagnosis) missingInLastStart(err error) []missing.Line {
	if d.discovery.lastRun == nil || err == nil || d.discovery.spoiledByOldState {
		return nil
	}
	return d.discovery.lastRun.missingSettings(err)
}

func (d Diagnosis) quoteLastOutput() string {
	if d.discovery.lastRun == nil {
		return ""
	}
	return waits.Quote(slices.DeleteFunc(slices.Clone(d.discovery.lastRun.output), func(line string) bool { return line == "" }))
}

// setMadeUpValues gives the program the values of some lines, and reports whether it has got any. That needs a program that
// reaches nothing outside the test: a made-up name must meet no real server.
func (d Diagnosis) setMadeUpValues(lines []missing.Line) (some bool) {
	guard := &d.env.start.Guard
	mayReachOutside := len(guard.Allow) > 0 || guard.OwnDatabase || len(guard.Outside()) > 0
	if d.env.start.Isolation != sandbox.OwnNetwork || mayReachOutside || d.env.config.Brokers != nil {
		return false
	}
	for _, l := range lines {
		if l.Key == missing.Env && l.Value != options.Mark {
			some = os.Setenv(l.Name, l.Value) == nil || some
		} else if service, err := web.Parse(l.Value); l.Key == missing.Web && err == nil {
			d.env.config.addWebServices([]web.Service{service}, d.env.start)
			some = true
		}
	}
	return some
}

// discoverAgain is [Program.Find] after it has failed.
func (d Diagnosis) discoverAgain(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	d.env.reportTo(d.env.console.note, d.env.console.note, stop)
	d.env.start.Guard.Forget()
	result, err := discover(ctx, d.env, d.discovery.known)
	*d.discovery = result
	if err == nil {
		d.discovery.lastRun.Forget()
	}
	if refused := d.env.start.Guard.Err(); refused != nil {
		return refused
	}
	return err
}
