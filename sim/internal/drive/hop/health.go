package hop

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// Hop.Health states a liveness probe, such as ":8088/health". The test calls it as Kubernetes would, and restarts a process that
// fails it. During discovery it restarts nothing, and only notes whether the probe has ever passed.

// withHealthCheck returns the Run of a Go program that gets a liveness probe. statedProbe may be "".
func withHealthCheck(run func(context.Context) error, statedProbe string) func(context.Context) error {
	probe, _ := health.Parse(statedProbe) // checkHealthFields reports the error
	if probe.Sequence() == nil || hasCommand(probe) {
		return run
	}
	return func(ctx context.Context) error {
		env := engine.EnvOf(ctx)
		go health.Watcher{Probe: probe, Target: health.Target{Dial: engine.OwnPorts(env)}, Report: env.Report}.Run(ctx)
		return run(ctx)
	}
}

func hasCommand(probe health.Probe) bool {
	return slices.ContainsFunc(probe.Sequence(), func(p health.Probe) bool { return p.Command != "" })
}

// probedPrograms returns the programs that have a health check or a grace period.
func (h Hop) probedPrograms() []Program {
	all := append([]Program{{Name: "program", Health: h.Health}}, h.Pipeline...)
	return slices.DeleteFunc(all, func(p Program) bool { return p.Health == "" })
}

// healthChecks returns the probes of these programs.
func (h Hop) healthChecks() health.Checks {
	all := make(health.Checks)
	for _, p := range h.probedPrograms() {
		all[p.Name], _ = health.Parse(p.Health) // checkHealthFields reports the error
	}
	return all
}

// checkHealthFields returns an error for a probe that cannot be parsed, or that is stated for a whole pipeline.
func (h Hop) checkHealthFields() error {
	if h.Health != "" && h.Pipeline != nil {
		return message.Wrongf("%s is for one program. With %s, state it for each program there", message.HealthField, message.Field("Pipeline", "programs"))
	}
	for _, p := range h.probedPrograms() {
		if _, err := health.Parse(p.Health); err != nil {
			return message.Wrongf("%s: %v", message.HealthField, err)
		}
	}
	return nil
}

// healthResults has, by program, the last of the results with which its probes have come furthest.
type healthResults map[string]*model.Event

// collect returns a player whose health checks restart nothing, and only add their results to r.
func (r healthResults) collect(play simulate.BaselinePlayer) simulate.BaselinePlayer {
	return func(w scenario.World, pace input.Pace) (*model.History, error) {
		w.Processes = slices.Clone(w.Processes)
		for i, p := range w.Processes {
			w.Processes[i].Run = func(ctx context.Context, env engine.Env) error { return p.Run(health.WithoutRestarts(ctx), env) }
		}
		h, err := play(w, pace)
		if h != nil {
			r.add(h)
		}
		return h, err
	}
}

func (r healthResults) add(h *model.History) {
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Op != model.Healthy && e.Op != model.Unhealthy {
			continue
		}
		if program := props.HopOf(e.Proc); r[program] == nil || progressOfProbes(e) >= progressOfProbes(r[program]) {
			r[program] = e
		}
	}
}

// How far the probes of a process have come.
const (
	failsStartup = iota
	passesStartup
	failsLiveness
	passesLiveness
)

func progressOfProbes(result *model.Event) int {
	switch isStartup := strings.HasPrefix(result.Note, model.StartupProbe); {
	case isStartup && result.Op == model.Unhealthy:
		return failsStartup
	case isStartup:
		return passesStartup
	case result.Op == model.Unhealthy:
		return failsLiveness
	}
	return passesLiveness
}

// checkProbesPass refuses a health check that has never passed. With a wrong port or path, the test would restart the program all the
// time, and so hide a consumer that is stuck.
func checkProbesPass(runs *discoveryRuns, f Found) error {
	for _, p := range f.Hop.probedPrograms() {
		probe := f.World.Hop.Health[p.Name]
		if hasCommand(probe) && !runs.last.RealTime() {
			return message.Wrongf(`%s: a simulation runs no command. Want ":8088/health" for HTTP, or ":8088" for TCP`, message.HealthField)
		}
		last, goal := runs.healthResults[p.Name], passesStartup
		if probe.IsSent() {
			goal = passesLiveness
		}
		if probe.Sequence() == nil || last != nil && progressOfProbes(last) == goal {
			continue
		}
		first := min(probe.Sequence()[0].UsedTimes().Period, health.Period)
		reason := fmt.Sprintf("the process ended before the first probe, which comes after %v", first)
		if last != nil && last.Op == model.Unhealthy {
			reason = last.Note
		}
		return message.Errorf(`%w: %s has never passed its health check, in runs without faults: %s. Check %s. It is such as ":8088/health"`,
			verdict.ErrNotTested, engine.Replica(p.Name, 0), reason, message.HealthField)
	}
	return nil
}
