package exec

import (
	"cmp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

// statedHealth returns the health checks of all programs.
func (c *Config) statedHealth() (all []health.Probe) {
	stated := []string{c.Hop.Health}
	for _, m := range c.Members {
		stated = append(stated, m.Health)
	}
	for _, text := range stated {
		probe, _ := health.Parse(text) // the command line is checked
		all = append(all, probe)
	}
	return all
}

// healthProbes returns those that are sent.
func (c *Config) healthProbes() (all []health.Probe) {
	for _, stated := range c.statedHealth() {
		all = append(all, stated.Sequence()...)
	}
	return all
}

// allowForStartupProbes gives the programs as much time for their start as their startup probes do, unless the user has set that time.
func (s *StartOptions) allowForStartupProbes(c *Config) {
	longest := slices.MaxFunc(c.statedHealth(), func(a, b health.Probe) int { return cmp.Compare(a.LongestStart(), b.LongestStart()) })
	if !c.hasFlag("start-timeout") {
		s.Timeout = max(s.Timeout, longest.LongestStart())
	}
}

// healthPorts returns the ports to which probes go.
func (c *Config) healthPorts() (ports []string) {
	for _, probe := range c.healthProbes() {
		if probe.Port != "" {
			ports = append(ports, probe.Port)
		}
	}
	return ports
}

// healthChecks returns the probes with their times.
func (s *runSetup) healthChecks() health.Checks { return s.world.Profile().Health }

// healthRestartDelay is for how long a stopped consumer may wait for its restart. It is 0 without a health check.
func (s *runSetup) healthRestartDelay() time.Duration { return s.healthChecks().Patience(0) }

// healthStartTimeout is twice that of the first run, because later runs share the cores.
func (s *StartOptions) healthStartTimeout() time.Duration { return 2 * s.startTimeout() }

// progressTimeout is that of [StartOptions], but leaves time to restart a process that hangs in its start.
func (s *runSetup) progressTimeout() time.Duration {
	start := s.startOptions
	usual := s.timing().Patience(start.progressTimeout())
	if !s.healthChecks().AreSent() {
		return usual
	}
	return s.healthChecks().Patience(max(usual, start.healthStartTimeout()+health.RestartDelay+engine.Grace+start.startTimeout()))
}

// awaitsFirstProbe reports whether the run without input must go on, to show whether the health check passes.
func (p *runProgress) awaitsFirstProbe() bool {
	const margin = 2 * time.Second
	return p.setup.healthChecks().AreSent() && p.processes.isReadyForInput && time.Since(p.activity.readyForInputAt) < health.Period+margin
}
