package gotest

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// openServices opens the servers of a hop, and lets the program set them up. Close them also after an error.
func (g *Program) openServices(ctx context.Context, about description, tell func(string)) error {
	if len(about.Services) == 0 {
		return nil
	}
	for _, protocol := range slices.Sorted(maps.Keys(about.Services)) {
		kinds := servers.Kinds()
		i := slices.IndexFunc(kinds, func(k servers.Kind) bool { return k.Protocol == protocol })
		if i < 0 {
			return exit.Wrong("Hop.Services has a server for %s, which only a simulation has", protocol)
		}
		tell("preparing " + protocol)
		if err := g.servers.Add(ctx, kinds[i], servers.Wanted{Service: about.Services[protocol], Staging: g.staging, Keep: g.Keep}); err != nil {
			return err
		}
	}
	tell("running " + g.Name + " without input")
	return g.setUp(ctx, about)
}

// staging returns the URL of the target's PostgreSQL, or "".
func (g *Program) staging() (url string, err error) {
	if g.Target, err = g.WithDatabase(); err != nil || !g.Target.HasDatabase() {
		return "", err
	}
	if url, err = g.Target.DatabaseURL(); err != nil {
		return "", exit.Wrong("%w", err)
	}
	return url, nil
}

// setUp runs one replica without input, until it reads. By then it has run its migrations.
func (g *Program) setUp(ctx context.Context, about description) error {
	const longest = 30 * time.Second // as in a simulation
	about.Replicas, about.Traffic, about.Timing = 1, scenario.Traffic{}, policy.Timing{}
	// As in a simulation, the program may create its other topics itself.
	about.Topics = slices.DeleteFunc(slices.Clone(about.Topics), func(t engine.Topic) bool {
		stated := slices.ContainsFunc(about.Delivery.Sinks, func(s props.Sink) bool { return s.Name == "topic "+t.Name })
		return !stated && !about.Delivery.Judges(t.Name)
	})
	o, seen, began := g.options(about, schedule.Schedule{World: about.Name, Seed: 1}), new(reading), time.Now()
	o.Progress = seen
	o.World.Drained = func(*model.View) bool { return seen.begun || time.Since(began) > longest }
	o.World.Rest = engine.Patience{}
	r := &run{Run: &runner.Run{Options: o}, setup: func(kept *engine.First) { g.first = kept }}
	defer drop(r.Run)
	return r.play(ctx, g.servers.Servers)
}

// reading notices that a program has begun to read a topic.
type reading struct {
	polls supervise.Polls
	begun bool
}

// Apply takes the next event of a run.
func (r *reading) Apply(e *model.Event) {
	if e.Proc != engine.Feeder {
		polled := r.polls.Apply(e)
		r.begun = r.begun || e.Kind == model.Request && (e.Op == "Fetch" || polled) && len(e.Parts) > 0
	}
}
