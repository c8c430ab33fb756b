package exec

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/rule"
)

// PrintedSink is the name of the sink that --sink shows.
const PrintedSink = "what --sink prints"

// printed returns the output of --sink.
func (a *attempt) printed(ctx context.Context) ([]byte, error) {
	return a.runShell(ctx, "--sink", a.sink)
}

// runShell runs the command of a flag, and returns its output.
func (a *attempt) runShell(ctx context.Context, flag string, command *programs.Shell) ([]byte, error) {
	const longest = 5 * time.Minute
	ctx, cancel := context.WithTimeoutCause(ctx, longest, fmt.Errorf("it did not end within %v", longest))
	defer cancel()
	defer a.place.Block("the command of "+flag, fmt.Sprintf("Each run calls it, so it should end soon. The test ends it after %v", longest))()
	out, err := command.Output(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", flag, err)
	}
	return out, nil
}

// table returns what --sink prints of this run. Rows without IDs belong to it only if the sink began empty or
// was reset.
func (a *attempt) table(out []byte) model.Event {
	ours := func(id string) bool { return len(a.World.Rows.IDs("", []byte(id))) > 0 }
	anyID := *a.World.Rows
	anyID.Count = 0
	found := slices.DeleteFunc(anyID.Data(out), func(r model.SinkRow) bool {
		if r.ID == "" || r.Err != "" {
			stale := !a.fresh && r.Err == ""
			a.shared.unreset.CompareAndSwap(false, stale)
			return stale
		}
		return !slices.ContainsFunc(strings.Split(r.ID, props.And), ours)
	})
	return model.Event{Kind: model.Observe, Op: model.Table, Sink: PrintedSink, Rows: found}
}

// printedTable is the name of the rows of --sink in the table fakes of rules.
const printedTable = "sink"

// ofOtherRun reports whether [attempt.table] leaves out a row of --sink.
func (a *attempt) ofOtherRun(row rule.Entry) bool { return len(a.table(row.Value).Rows) == 0 }
