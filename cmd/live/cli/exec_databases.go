package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/exec"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/live/internal/waits"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim/postgres/schema"
)

// databaseFlags are the flags of exec for databases.
type databaseFlags struct {
	flags *pflag.FlagSet
	files []string
	port  uint16
}

func (f *databaseFlags) add(fl *pflag.FlagSet, t *exec.Program) {
	f.flags = fl
	fl.StringArrayVar(&f.files, "postgres", nil, "give each run a PostgreSQL database with this `schema`: an SQL file, a folder of "+
		`migrations, or "empty" if the program creates its tables. Can be repeated`)
	fl.Uint16Var(&f.port, "postgres-port", 5432, "`port` of PostgreSQL on localhost, for a program that does not read it from a variable")
	fl.StringVar(&t.Reset, "reset", "", "shell command that restores the first state of your own database before each run, so that "+
		"the sums that --sink prints can be compared")
}

// open starts the PostgreSQL of --postgres. It returns a function that stops it.
func (f *databaseFlags) open(ctx context.Context, t *exec.Program, o campaign.Options) (stop func(), err error) {
	if t.SharesSink() && o.Workers > 1 {
		return nil, exit.Wrong("--workers %d: --reset would change the database under another run", o.Workers)
	}
	t.Alone = t.Alone || t.SharesSink()
	if len(f.files) == 0 {
		return func() {}, unused(f.flags, "without --postgres", "postgres-port")
	}
	db := &servers.Postgres{Port: fmt.Sprint(f.port)}
	if db.Schema, err = f.schema(); err != nil {
		return nil, exit.Wrong("--postgres: %w", err)
	}
	defer time.AfterFunc(waits.Long, func() {
		fmt.Fprintln(os.Stderr, "live: waiting for PostgreSQL to start and to run the files of --postgres. That is done once for all runs")
	}).Stop()
	if err := db.Open(ctx); err != nil {
		db.Close()
		return nil, exit.Failed(fmt.Errorf("--postgres: %w", err))
	}
	t.Servers = append(t.Servers, db.Serve)
	return db.Close, nil
}

func (f *databaseFlags) schema() (schema.Schema, error) {
	switch {
	case len(f.files) == 1 && (f.files[0] == "empty" || f.files[0] == "--"): // live exec --postgres -- COMMAND
		return nil, nil
	case slices.ContainsFunc(f.files, func(name string) bool { return strings.Contains(name, "://") || strings.HasPrefix(name, "--") }):
		return nil, errors.New(`want an SQL file, a folder of migrations, or "empty". For a server of your own, use --sink and --reset`)
	}
	return schema.Read(f.files...)
}
