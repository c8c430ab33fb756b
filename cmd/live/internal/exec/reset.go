package exec

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// SharesSink reports whether --reset would change the sink of another run.
func (c *Config) SharesSink() bool {
	return c.Reset != "" && !(strings.Contains(c.Reset, programs.StateName) && strings.Contains(c.Sink, programs.StateName))
}

// reset runs --reset. It may fail before the first run, in which a program creates its tables.
func (a *attempt) reset(ctx context.Context) error {
	if a.config.Reset == "" {
		return nil
	}
	if err := os.MkdirAll(a.state(), 0o700); err != nil {
		return err
	}
	_, err := a.runShell(ctx, "--reset", a.resets)
	if err != nil && a.World.Input == nil && ctx.Err() == nil {
		fmt.Fprintf(os.Stderr, "live: %v\nlive: starting the program all the same: it may create what is missing\n", secret.Known(err.Error()))
		return nil
	}
	return err
}

// apart gives the rows without IDs their own sink, if they are reset, or if exactly once is claimed. Among rows with IDs, a wrong
// balance would not break that claim.
func (c *Config) apart(printed model.Event) []model.Event {
	results, state := printed, printed
	results.Rows, state.Rows, state.Sink = nil, nil, sim.PrintedState
	for _, r := range printed.Rows {
		if r.ID == "" && r.Err == "" {
			state.Rows = append(state.Rows, r)
		} else {
			results.Rows = append(results.Rows, r)
		}
	}
	if c.Reset == "" && (results.Rows == nil || state.Rows == nil || !slices.Contains(c.Hop.Claims, sim.ExactlyOnce)) {
		return []model.Event{printed}
	}
	return []model.Event{results, state}
}

// unreset explains why rows of --sink were not judged.
const unreset = "--sink prints rows without IDs, such as sums, and is not empty when a run begins. These rows are not " +
	"judged. To compare them, add --reset with a command that restores the first state"
