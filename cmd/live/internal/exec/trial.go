package exec

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/config/missing"
	"github.com/hopcheck/hopcheck/cmd/live/internal/config/options"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/netpolicy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers/web"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// A program often names one missing setting at a time. So the test starts it again with a made-up value, up to these limits. Such a
// start only shows what else is missing: no verdict rests on it.
const (
	mostTrials = 30
	trialsFor  = time.Minute
)

// Lacks returns lines for the end of the message of a failed [Program.Find], with all that the file of options was seen to lack. It
// returns "" if nothing is known. Afterwards, the program cannot be tested. tell gets what is being done.
func (t *Program) Lacks(ctx context.Context, err error, tell func(doing string)) string {
	all, began, tried := t.seenMissing(err), clock.Real(), 0
	for trial := 0; trial < mostTrials && err != nil && clock.RealSince(began) < trialsFor && t.standIn(all[tried:]); trial++ {
		tell("starting it again with made-up values, to see what else it lacks")
		tried = len(all)
		if err = t.tryStart(ctx); ctx.Err() != nil {
			tried = 0
			break
		} else if err != nil {
			all = missing.With(all, t.seenMissing(err)...)
		}
	}
	if len(all) == 0 {
		return ""
	}
	text, end := "\n\nIt seems to need these lines in hopcheck.yaml:"+missing.Text(all), "Add those lines"
	switch {
	case tried > 0 && err == nil:
		end = "It works with those lines: check their values"
	case tried > 0:
		first, _, _ := strings.Cut(sim.WithFlags(err), "\n")
		text = "\nWith made-up values for that, " + strings.TrimPrefix(first, string(sim.NotTested)+": ") + t.lastErrors() + text
	}
	return secret.Known(text + "\n\n" + string(sim.NotTested) + ": the first start has failed. " + end + ", and run again")
}

func (t *Program) lastErrors() string {
	if t.first == nil {
		return ""
	}
	return waits.Quote(slices.DeleteFunc(slices.Clone(t.first.output), func(line string) bool { return line == "" }))
}

// standIn gives the program the values of some lines, and reports whether it has got any. That needs a program that reaches nothing
// outside the test: a made-up name must meet no real server.
func (t *Program) standIn(lines []missing.Line) (some bool) {
	if t.Start.Isolation != sandbox.OwnNetwork || len(t.Start.Guard.Allow) > 0 || t.Start.Guard.OwnDatabase || t.Brokers != nil ||
		len(t.Start.Guard.Outside()) > 0 {
		return false
	}
	for _, l := range lines {
		if l.Key == missing.Env && l.Value != options.Mark {
			some = os.Setenv(l.Name, l.Value) == nil || some
		} else if service, err := web.Parse(l.Value); l.Key == missing.Web && err == nil {
			t.AddWeb([]web.Service{service})
			some = true
		}
	}
	return some
}

// tryStart is [Program.Find] after it has failed.
func (t *Program) tryStart(ctx context.Context) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	t.reportTo(t.Start.note, t.Start.note, stop)
	t.Start.Guard.Forget()
	t.first = nil
	err := t.Find(ctx)
	if err == nil {
		t.first.Forget()
	}
	if refused := t.Start.Guard.Err(); refused != nil {
		return refused
	}
	return err
}

// seenMissing reads the last start, which has ended with an error.
func (t *Program) seenMissing(err error) []missing.Line {
	a := t.first
	if a == nil || a.watch == nil || err == nil || t.misledByState {
		return nil
	}
	dir, _ := os.Getwd() // without it, no file is proposed
	s := missing.Start{
		Dir: dir, Log: a.output, Refusals: a.watch.refusals, Asked: a.watch.asked, OnJVM: a.traits.OnJVM,
		Exits: a.seen.ends > 0, Succeeds: a.watch.succeeds[a.toBlame()], Reads: len(a.seen.reads) > 0, Got: a.course.delivered, Commits: a.seen.commits,
		Silent: errors.As(err, new(sim.NoEffect)), WantsTopic: strings.Contains(sim.WithFlags(err), "--from") && !t.given("from"),
		SQL: map[string]string{"PostgreSQL": "postgres", "MySQL": "mysql"}[a.SQLServer()],
		Has: func(name string) bool {
			return os.Getenv(name) != "" || slices.Contains(t.stubs, name) || slices.ContainsFunc(t.Members, func(m Member) bool {
				return m.Name == a.toBlame() && slices.ContainsFunc(m.Env, func(v string) bool { return strings.HasPrefix(v, name+"=") })
			})
		},
	}
	if t.Members != nil {
		s.Program, s.Reads = a.toBlame(), a.seen.starts[a.toBlame()] != nil && a.seen.starts[a.toBlame()].Reads
	}
	for _, server := range slices.Concat(t.Start.Guard.Refused(), t.Start.Guard.Missed()) {
		provided := server.Protocol != netpolicy.HTTP && a.fence != nil && slices.ContainsFunc(a.fence.Provides, func(p netpolicy.Provided) bool { return p.Protocol == server.Protocol })
		if flag := server.Flag(false); flag != "" && !provided && !(server.Local() && a.watch.listens[server.Port]) {
			s.Servers = append(s.Servers, flag)
		}
	}
	return s.Lines()
}

// seeEnds notes what [Program.seenMissing] needs of an event.
func (w *watch) seeEnds(e *model.Event) {
	const most = 100
	if e.Kind == model.Exit {
		w.succeeds[props.HopOf(e.Proc)] = e.Err == "" || strings.HasSuffix(e.Err, "exit status 0")
	} else if e.Kind == model.Return && e.Err != "" && model.DatabaseOf(e.Op) == model.SQL && len(w.refusals) < most {
		w.refusals = append(w.refusals, e.Note)
	} else if service, isGET := strings.CutPrefix(e.Meaning().Sink, "GET "); e.Kind == model.Call && isGET {
		if service, _, _ = strings.Cut(service, "/"); slices.Contains(w.config.stubs, service) && !slices.Contains(w.asked, service) {
			w.asked = append(w.asked, service)
		}
	}
}

// noteJobs names the programs of a pipeline that have ended well and read nothing, in the run without input.
func (t *Program) noteJobs() {
	for _, m := range t.Members {
		if s := t.first.seen.starts[m.Name]; t.first.watch.succeeds[m.Name] && (s == nil || !s.Reads && !s.Listens) {
			t.warnOnce(m.Name + " ends with status 0 and reads no topic, so the test starts it again and again. If it is a job that has no " +
				"part in this pipeline, remove it from `programs`")
		}
	}
}
