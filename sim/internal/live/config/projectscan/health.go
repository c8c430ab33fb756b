package projectscan

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/deployment"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/projectscan/repo"
)

// healthCheck is a probe with its origin.
type healthCheck struct {
	deployment.Probe
	times deployment.Times
	file  string
	// doubt says why it is a guess, or is "".
	doubt string
	// env has the variables of its manifest.
	env map[string]string
	// startup is the startup probe, or nil.
	startup *healthCheck
}

// line returns one whose value is "" if there is nothing to state.
func (h healthCheck) line() line {
	times, doubt := h.times.For(h.Probe)
	value, doubts := h.String()+times.String(), []string{doubt, h.doubt}
	if h.startup != nil {
		times, doubt := h.startup.times.For(h.startup.Probe)
		if value += "; startup"; h.startup.Probe != h.Probe {
			value += " " + h.startup.String()
		}
		value, doubts = value+times.String(), append(doubts, doubt, h.startup.doubt)
	}
	value = strings.TrimLeft(value, "; ")
	if doubts = repo.Where(repo.Unique(doubts), func(d string) bool { return d != "" }); len(doubts) > 0 {
		return line{"health", value, guess("as in " + h.file + ", but " + strings.Join(doubts, ", and "))}
	}
	return line{"health", value, from(h.file)}
}

// findHealthChecks gives each program its own. A probe that production lacks would hide a stuck consumer,
// so an unclear one is a note.
func (r *repository) findHealthChecks() {
	for _, p := range r.programs {
		h := r.localProbe(p, r.statedHealthCheck(p, r.pods[p], r.pods[nil]))
		if h.Problem != "" {
			r.Note("The health check in %s is left out, because %s. If it restarts %s in production, add `health`.",
				h.file, h.Problem, p.name)
		}
		if h.Problem != "" || h.String() == "" {
			h = healthCheck{}
		}
		if own := slices.DeleteFunc(slices.Clone(r.pods[p]), p.hasOtherRole); len(own) > 0 {
			if h.String() == "" { // it still has a grace period
				h = ofSlowest(own)
				h.Probe = deployment.Probe{}
			}
			h.startup = r.startupProbe(p, own, h.Probe)
		}
		if l := h.line(); l.value == "" && h.times.Doubt != "" {
			r.Note("%s has 30 s after SIGTERM, as in %s, but %s.", p.name, h.file, h.times.Doubt)
		}
		p.health = h
	}
}

// localProbe returns a probe that works outside its container, or one with a problem.
func (r *repository) localProbe(p *program, h healthCheck) healthCheck {
	if h.Problem == "" && (strings.Contains(h.String(), unknown) || publicText(h.String()) != h.String()) {
		h.Problem = "it needs a value that is not set or may be secret"
	}
	if h.Problem == "" && h.Command != "" {
		h.Command, h.Problem = r.localCommand(p, h.Command)
	}
	if h.Problem == "" && h.Port != "" {
		h = r.withLocalPort(p, h)
	}
	return h
}

// startupProbe returns the one that gives a program most time, or nil. If the test cannot send it, the liveness probe stands in for it.
func (r *repository) startupProbe(p *program, own []deployment.Container, liveness deployment.Probe) *healthCheck {
	own = repo.Where(own, func(c deployment.Container) bool { return c.Startup != deployment.Probe{} })
	if own == nil {
		return nil
	}
	c := slices.MaxFunc(own, func(a, b deployment.Container) int { return a.StartupTimes.Compare(b.StartupTimes) })
	h := r.localProbe(p, healthCheck{Probe: c.Startup, times: c.StartupTimes, file: c.File, env: c.Env})
	switch {
	case h.Problem == "":
	case liveness.String() == "":
		r.Note("The startup probe in %s is left out, because %s.", h.file, h.Problem)
		return nil
	default:
		h.Probe, h.doubt = liveness, "the liveness probe stands in for its startup probe, because "+h.Problem
	}
	return &h
}

func hasProbe(c deployment.Container) bool { return c.Probe != deployment.Probe{} }

// statedHealthCheck chooses among the containers of a program in Kubernetes, those without an owner, and its own in Docker.
func (r *repository) statedHealthCheck(p *program, own, unowned []deployment.Container) healthCheck {
	unowned = repo.Where(slices.Concat(unowned, repo.Where(own, p.hasOtherRole)), hasProbe)
	own = slices.DeleteFunc(slices.Clone(own), p.hasOtherRole)
	ofDocker := r.dockerHealthCheck(p)
	inDocker := ofDocker.Probe != deployment.Probe{}
	switch {
	case len(own) == 0 && !inDocker && unowned != nil:
		return unclear(unowned, "it may be that of another program")
	case len(own) == 0:
		return ofDocker
	case slices.ContainsFunc(own, func(c deployment.Container) bool { return c.Probe != own[0].Probe }):
		return unclear(own, "several containers fit, and their probes differ")
	case !hasProbe(own[0]) && inDocker:
		ofDocker.Problem = "Kubernetes ignores it, and " + own[0].File + " has no livenessProbe"
		return ofDocker
	}
	h := ofSlowest(own)
	if own[0].OnlyValues {
		h.doubt = "found no template that uses it"
	} else if own[0].Command != "" && !p.isCommandOf(own[0]) {
		h.doubt = "that container has its own command"
	}
	return h
}

// ofSlowest returns the health check of the container that is restarted last. An early restart would hide what a program does after a
// longer time.
func ofSlowest(own []deployment.Container) healthCheck {
	slowest := slices.MaxFunc(own, func(a, b deployment.Container) int { return a.Times.Compare(b.Times) })
	h := healthCheck{Probe: slowest.Probe, times: slowest.Times, file: slowest.File, env: own[0].Env}
	if slices.ContainsFunc(own, func(c deployment.Container) bool { return c.Times != slowest.Times }) {
		h.times.Differ = true
	}
	return h
}

// unclear returns a problem with the first files of some containers.
func unclear(containers []deployment.Container, problem string) healthCheck {
	const mostFiles = 4
	var files []string
	for _, c := range containers {
		files = append(files, c.File)
	}
	files = repo.Unique(files)
	if len(files) > mostFiles {
		files = append(files[:mostFiles], "and more")
	}
	return healthCheck{Probe: deployment.Probe{Problem: problem}, file: strings.Join(files, ", ")}
}

// dockerHealthCheck returns that of a program's service, or else that of its Dockerfile.
func (r *repository) dockerHealthCheck(p *program) healthCheck {
	command, file := p.HealthCheck, p.dockerfile
	switch stated := p.service.HealthCheck; {
	case stated != nil && (stated.Disable || slices.Index(stated.Test, "NONE") == 0):
		return healthCheck{}
	case stated != nil && len(stated.Test) > 0:
		command, file = repo.Quoted(stated.Test[1:]...), r.fileOf[p.service.Name]
		if stated.Test[0] == "CMD-SHELL" {
			command = strings.Join(stated.Test[1:], " ")
		}
	case command != "" && (p.service.Command != nil || p.service.Entrypoint != nil):
		return healthCheck{Probe: deployment.Probe{Problem: "the service replaces the command of its image"}, file: file}
	}
	const doubt = "plain Docker and Compose do not restart an unhealthy container. " +
		"Keep this line only if your platform does, as Swarm and ECS do"
	times := deployment.DockerTimes(p.HealthOptions, p.service)
	return healthCheck{Probe: deployment.CommandProbe(command, p.env), times: times, file: file, doubt: doubt}
}
