package exec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/serverdata"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/worlds"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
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

// ReadObjects reads the folder of --objects. Call it before [Program.RunMigration].
func (t *Program) ReadObjects() error {
	first, err := engine.FirstObjects(t.Objects)
	if err != nil {
		return exit.Wrong("--objects: %w", err)
	}
	t.learn(func(b *discovered) { b.Stores = first })
	return nil
}

// RunMigration runs each command Migrate. All runs begin with what it leaves in the stores. Call it between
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
	w := sim.World{First: t.discovered().Stores}
	stores, err := serverdata.Open(w, names.ID, own.Target)
	if err != nil {
		return err
	}
	defer stores.Close()
	if err := cmp.Or(stores.CreateTopics(ctx), stores.Fill(ctx, all.Savers())); err != nil {
		return err
	}
	contents := func() (*engine.First, error) {
		return serverdata.Keep(ctx, w, names.ID, own.Target, all.Savers(), true)
	}
	if err := t.keepMigration(ctx, shell, &connected, contents); err != nil {
		return err
	}
	_, err = all.Holds(ctx, new(rows.Reader))
	return err
}

// keepMigration runs the command, and lets all runs begin with the contents after it. connected says that it has called a database
// or Redis.
func (t *Program) keepMigration(ctx context.Context, shell *programs.Shell, connected *atomic.Bool, contents func() (*engine.First, error)) error {
	before, err := contents()
	if err != nil {
		return err
	}
	limited, cancel := context.WithTimeoutCause(ctx, longestMigration, fmt.Errorf("it did not end within %v", longestMigration))
	defer cancel()
	printed, err := shell.Printed(limited)
	if !connected.Load() && limited.Err() == nil && t.Start.Guard.OpenVacant() {
		printed, err = shell.Printed(limited)
	}
	if err != nil {
		return fmt.Errorf("%w%s", err, bothEnds(printed))
	}
	after, err := contents()
	if err != nil {
		return err
	}
	if !connected.Load() && reflect.DeepEqual(before, after) {
		return fmt.Errorf("the command has not used a database of this test, and has changed no object or topic. Let it take the address "+
			"from a variable, such as DATABASE_URL or AWS_ENDPOINT_URL. A database needs its flag, such as --postgres empty. For a server "+
			"of your own, use --reset%s", bothEnds(printed))
	}
	t.learn(func(b *discovered) { b.Stores = after })
	t.migrated = after.Topics
	return nil
}

// migratedInput returns an error if the first start has had records in the topic that gets the input of a world. It may have
// stored their offsets, and would then skip the input.
func (t *Program) migratedInput(w sim.World) error {
	for _, topic := range t.migrated {
		if topic.Name == t.inputOf(w) && t.Hop.Topic == "" && len(slices.Concat(topic.Partitions...)) > 0 {
			return exit.Wrong("--migrate writes records to %s, which gets the input of the test. Add --from %[1]s to leave them out", topic.Name)
		}
	}
	return nil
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
