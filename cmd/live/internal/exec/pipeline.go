package exec

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/support/replication"
)

// Member is one program of a pipeline.
type Member struct {
	programs.Member
	Claims  []sim.Claim
	Migrate string
}

// Add adds a program to the pipeline.
func (c *Config) Add(m Member) {
	if c.Members == nil { // it gets the input
		c.Port, c.Hop.Replicas = cmp.Or(c.Port, m.Port), m.Replicas
	}
	if m.Port != "" {
		c.Servers = append(c.Servers, servers.Member(m.Member))
	}
	elsewhere := func(context.Context) error { return nil } // it runs in processes of its own
	c.Members = append(c.Members, m)
	c.Hop.Pipeline = append(c.Hop.Pipeline, sim.Program{Name: m.Name, Run: elsewhere, Replicas: m.Replicas, Claims: m.Claims})
}

// members returns the programs with the replicas that they have in a world.
func (c *Config) members(w sim.World) (all []programs.Member) {
	for i, m := range c.Members {
		m.Replicas = w.Processes[i].Replicas
		all = append(all, m.Member)
	}
	return all
}

// joinsIn is how soon after its first request a program of a pipeline begins to read a topic, if it does. The relay of an
// outbox never does.
const joinsIn = 6 * time.Second

// starts follows the start of each program of a pipeline, by its name.
type starts map[string]*starting

type starting struct {
	acted                 time.Time // when it last made a new kind of request
	did                   []string
	Joins, Reads, Listens bool
}

// Apply takes the next event of a run.
func (all starts) Apply(e *model.Event) {
	if e.Kind != model.Request && e.Kind != model.Call && e.Op != model.Listens {
		return
	}
	name := props.HopOf(e.Proc)
	s := cmp.Or(all[name], new(starting))
	if all[name] = s; !slices.Contains(s.did, e.Op) {
		s.did, s.acted = append(s.did, e.Op), time.Now()
	}
	s.Joins, s.Reads, s.Listens = s.Joins || e.Group != "", s.Reads || e.Op == "Fetch", s.Listens || e.Op == model.Listens
}

// unready returns a program that has not shown yet how it takes input, in a run without input, and what it lacks.
func (a *attempt) unready() (name, lacks string) {
	for i, m := range a.config.Members {
		switch s := a.seen.starts[m.Name]; {
		case (m.Port != "" || i == 0 && a.config.Hop.Request != "") && (s == nil || !s.Listens):
			return m.Name, "does not listen at port " + cmp.Or(m.Port, a.base.Port, "$PORT")
		case s == nil:
			return m.Name, "makes no request to a server of the test"
		case !s.Reads && (s.Joins || time.Since(s.acted) < joinsIn):
			return m.Name, "reads no topic"
		}
	}
	return "", ""
}

// unstarted returns an error if a program of a pipeline has not started in the run without input.
func (a *attempt) unstarted() error {
	name, lacks := a.unready()
	if p := a.course.failing(); p != nil && name != "" {
		a.culprit = props.HopOf(p.proc)
		return fmt.Errorf("%s ended %d times at its start", a.culprit, p.times)
	} else if name != "" {
		a.culprit = name
		return fmt.Errorf("%s %s, after %v (--start-timeout)%s", name, lacks, a.site.connectIn(), strings.TrimSuffix(". "+a.seenPort(name), ". "))
	}
	return nil
}

// awaited returns a function that reports when the input may come. It waits for a reader of the log, and for each program of a pipeline: a call to one that
// does not listen yet would fail without a fault.
func (a *attempt) awaited() func(*model.Event) bool {
	if a.rules.withoutProgram || !a.traits.Log.Early && (a.config.Members == nil || a.traits.Starts == nil) {
		return nil
	}
	streams, now := !a.traits.Log.Early, make(starts)
	return func(e *model.Event) bool {
		now.Apply(e)
		streams = streams || replication.HasRead(e)
		return streams && a.starting(now) == ""
	}
}

// starting returns a program that has not come as far as in the run without input, or "".
func (a *attempt) starting(now starts) string {
	for _, m := range a.config.Members {
		if usual, s := a.traits.Starts[m.Name], now[m.Name]; usual != nil && (s == nil || usual.Reads && !s.Reads || usual.Listens && !s.Listens) {
			return m.Name
		}
	}
	return ""
}

// forMember returns the wait for the start of a program of a pipeline, if there is one.
func (a *attempt) forMember() (waits.Wait, bool) {
	name := a.starting(a.seen.starts)
	if a.World.Input == nil {
		if name, _ = a.unready(); name == "" {
			return waits.Wait{For: "the end of the run without input"}, a.config.Members != nil
		}
	}
	return waits.Wait{
		For: name + " to start", State: "The input comes when all programs are ready",
		Advice: a.seenPort(name), Urgent: a.seenPort(name) != "",
		More: func() string { return waits.Quote(a.logOf(engine.Replica(name, 0), 1)) },
	}, name != ""
}

// toBlame returns the name of the program whose output is most likely to explain an error.
func (a *attempt) toBlame() string {
	if a.config.Members == nil {
		return programs.World
	}
	if p := a.course.failing(); p != nil {
		return props.HopOf(p.proc)
	}
	return cmp.Or(a.culprit, a.config.Members[0].Name)
}
