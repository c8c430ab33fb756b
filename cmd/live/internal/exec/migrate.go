package exec

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/worlds"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/support/fit"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

const longestMigration = 15 * time.Minute

// noTelemetry keeps Prisma, Flyway, Liquibase, Atlas and .NET from calling their makers, which would end the test.
var noTelemetry = []string{
	"CHECKPOINT_DISABLE=1", "REDGATE_DISABLE_TELEMETRY=true", "LIQUIBASE_ANALYTICS_ENABLED=false", "ATLAS_NO_UPDATE_NOTIFIER=1",
	"DOTNET_CLI_TELEMETRY_OPTOUT=1",
}

// RunMigration runs each command Migrate. All runs begin with what it leaves in the databases. Call it between
// [Program.Open] and [Program.Find].
func (t *Program) RunMigration(ctx context.Context) error {
	for _, m := range append([]Member{{Member: programs.Member{Dir: t.Dir}, Migrate: t.Migrate}}, t.Members...) {
		if m.Migrate != "" {
			if err := t.runMigration(ctx, m); err != nil {
				return err
			}
		}
	}
	return nil
}

func (t *Program) runMigration(ctx context.Context, m Member) error {
	if t.Start.announce(); !t.Start.isolated() && !t.given("isolation") {
		return exit.Wrong("--migrate: this test has no isolation, so a URL in a file of the tool would lead it to your real database. " +
			"Let the command take its address from a variable, such as DATABASE_URL, and then add --isolation none")
	}
	place := t.shared.board.Open("the test")
	defer place.Close()
	defer place.Block("the command of --migrate", fmt.Sprintf("It runs once for all runs. The test ends it after %v", longestMigration))()
	err := t.migrate(ctx, m)
	if refused := t.Start.Guard.Err(); refused != nil {
		err = errors.New(strings.Replace(refused.Error(), "the program", "the command", 1))
	}
	if err != nil {
		return exit.Failed(fmt.Errorf("%s: %w", strings.TrimSuffix("--migrate of "+m.Name, " of "), err))
	}
	return nil
}

// migrate gives the command the servers and the isolation of a run.
func (t *Program) migrate(ctx context.Context, m Member) error {
	clock.Start()
	defer clock.Stop()
	names := worlds.Names{ID: worlds.NewID(time.Now())}
	all, err := servers.Open(ctx, t.Servers, servers.Run{ID: names.ID, Setup: true})
	if err != nil {
		return err
	}
	defer all.Close()
	f, err := t.Start.newFence(all.Fronts(), nil, true)
	defer f.close()
	if err != nil {
		return err
	}
	f.Migrates, f.Retries, f.Repeat = true, false, nil
	own, err := programs.NewServers(f.network, 0, nil)
	if err != nil {
		return err
	}
	defer own.Close()
	command := t.Start.reaching(all, f, own.Target, t.Hop.Partitions).Of(m.Name)
	command.State, command.Dir = filepath.Join(t.Start.board.Dir, "migrate-"+m.Name), m.Dir
	if err := os.Mkdir(command.State, 0o700); err != nil {
		return err
	}
	var connected atomic.Bool
	shell, err := command.Shell(programs.ShellConfig{
		Command: "exec 2>&1; " + m.Migrate, Topics: names.Topics(), Objects: names.Objects(), Env: noTelemetry, Writes: true,
		Own: m.Env, Confined: true, Started: f.started, Who: "the command of --migrate", Parent: t.Start.parentOfCommands,
		Calls: func(e model.Event) { connected.CompareAndSwap(false, model.DatabaseOf(e.Op) != "") },
	})
	if err != nil {
		return err
	}
	defer shell.Close()
	limited, cancel := context.WithTimeoutCause(ctx, longestMigration, fmt.Errorf("it did not end within %v", longestMigration))
	defer cancel()
	printed, err := shell.Printed(limited)
	if !connected.Load() && limited.Err() == nil && t.Start.Guard.OpenVacant() {
		printed, err = shell.Printed(limited)
	}
	switch {
	case err != nil:
		return fmt.Errorf("%w%s", err, bothEnds(printed))
	case !connected.Load():
		return fmt.Errorf("the command has not used a database of this test. Let it take the address from a variable, such as "+
			"DATABASE_URL%s", bothEnds(printed))
	}
	_, err = all.Holds(ctx, new(rows.Reader))
	return err
}

// bothEnds quotes the first and the last lines of an output. Java names the cause before a stack, and Python after it.
func bothEnds(printed []byte) (text string) {
	const each, widest = 20, 300
	lines := strings.FieldsFunc(secret.Log(string(printed)), func(r rune) bool { return r == '\n' || r == '\r' })
	for i, line := range lines {
		if i < each || i >= len(lines)-each {
			text += "\n  " + fit.Cut(model.Printable(strings.ReplaceAll(secret.Line(line), "\t", "  ")), widest)
		} else if i == each {
			text += "\n  ..."
		}
	}
	return text
}
