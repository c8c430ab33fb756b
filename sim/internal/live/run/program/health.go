package program

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox"
)

// HealthCheck is the liveness probe of a [Command].
type HealthCheck struct {
	// Probe is the value of --health, or "". Each [Member] has its own.
	Probe string `json:"probe,omitempty"`
	// NoRestarts is for the baseline: see [health.WithoutRestarts].
	NoRestarts bool `json:"no_restarts,omitempty"`
	// StartTimeout and Sparse are as in [health.Watcher].
	StartTimeout time.Duration `json:"start_timeout,omitempty"`
	Sparse       bool          `json:"sparse,omitempty"`
}

// watchHealth probes a program until ctx ends. variables are those of the program, and givenPort is its $PORT or "".
func (a *access) watchHealth(ctx context.Context, variables []string, givenPort string) {
	if a.Test {
		health.RestartOnSignal(ctx)
		return
	}
	probe, _ := health.Parse(a.Health.Probe) // the command line is checked
	if probe.Sequence() == nil {
		return
	}
	if a.Health.NoRestarts {
		ctx = health.WithoutRestarts(ctx)
	}
	awaitOld() // in a deploy, the old process would answer for the new one
	health.Watcher{
		Probe: probe, Report: a.env.Report, StartTimeout: a.Health.StartTimeout, Sparse: a.Health.Sparse,
		Target: health.Target{
			Dial:       probeDialer(a.Network, givenPort),
			RunCommand: func(ctx context.Context, command string) error { return a.runProbeCommand(ctx, command, variables) },
		},
	}.Run(ctx)
}

// probeDialer follows a web server that the test has moved by $PORT, as long as nothing has listened at the port of the probe.
func probeDialer(in sandbox.Network, givenPort string) func(port string) (net.Conn, error) {
	var hasListened atomic.Bool
	return func(port string) (net.Conn, error) {
		conn, err := dialLocal(in, port)
		if err == nil {
			hasListened.Store(true)
		} else if givenPort != "" && !hasListened.Load() {
			return dialLocal(in, givenPort)
		}
		return conn, err
	}
}

// runProbeCommand runs a command as if in the container of the program: it has the same variables, folders and servers.
func (a *access) runProbeCommand(ctx context.Context, command string, variables []string) error {
	shell := Shell{access: a, args: []string{"sh", "-c", command}, variables: variables}
	_, complaint, err := shell.run(ctx, nil)
	lines := strings.Split(strings.TrimSpace(string(complaint)), "\n")
	if last := lines[len(lines)-1]; err != nil && last != "" {
		return fmt.Errorf("%w: %s", err, last)
	}
	return err
}
