package cli

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/sim/internal/live/exec"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/netpolicy"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers"
	_ "github.com/hopcheck/hopcheck/sim/internal/live/servers/mongodb" // --mongodb
	_ "github.com/hopcheck/hopcheck/sim/internal/live/servers/mysql"   // --mysql
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

// databaseFlags are the flags of exec for databases.
type databaseFlags struct {
	flags *pflag.FlagSet
	kinds []*kindFlags
}

// kindFlags are those of one kind, such as --postgres and --postgres-port.
type kindFlags struct {
	servers.Kind
	set   bool
	files []string
	port  uint16
}

func (f *databaseFlags) add(fl *pflag.FlagSet, migrate *string) {
	f.flags = fl
	for _, kind := range servers.Kinds() {
		k := &kindFlags{Kind: kind}
		switch {
		case k.Flag() == "":
			continue
		case k.Files == "":
			fl.BoolVar(&k.set, k.Flag(), false, k.Usage)
		default:
			fl.StringArrayVar(&k.files, k.Flag(), nil, k.Usage)
		}
		fl.Uint16Var(&k.port, k.Flag()+"-port", netpolicy.Named(k.Protocol).Ports[0],
			"`port` of localhost at which the program expects "+k.Protocol)
		f.kinds = append(f.kinds, k)
	}
	fl.StringVar(migrate, "migrate", "", "shell command that runs your migrations, such as 'alembic upgrade head'. It runs once, "+
		"on the databases, S3, Redis and topics of the test")
}

// openAll starts the databases of all programs, and those of each one.
func (f *databaseFlags) openAll(ctx context.Context, t *exec.Program, o runner.Options, programs *pipeline, all *servers.Campaign) (err error) {
	if t.SharesSink() && o.Workers > 1 {
		return exit.Wrong("--workers %d: --reset would change the database under another run", o.Workers)
	}
	t.Alone = t.Alone || t.SharesSink()
	if err = programs.open(ctx, t, all); err == nil { // first, so that its own gets DATABASE_URL
		err = f.open(ctx, all)
	}
	if t.Servers = append(t.Servers, all.Servers...); err == nil && t.Hop.FirstRows != "" && t.Members == nil &&
		!slices.ContainsFunc([]string{"postgres", "mysql", "mongodb"}, f.flags.Changed) {
		err = exit.Wrong("--first-rows needs --postgres, --mysql or --mongodb, with the schema or with \"empty\"")
	}
	t.Start.Omissions = append(t.Start.Omissions, all.Omissions...)
	for _, line := range all.Said {
		fmt.Fprintln(os.Stderr, "live:", line)
	}
	return err
}

// open starts the databases that the flags ask for.
func (f *databaseFlags) open(ctx context.Context, all *servers.Campaign) (err error) {
	for _, k := range f.kinds {
		if !k.set && len(k.files) == 0 {
			err = unused(f.flags, "without --"+k.Flag(), k.Flag()+"-port")
		} else if err = k.open(ctx, all); err != nil {
			err = fmt.Errorf("--%s: %w", k.Flag(), err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (k *kindFlags) open(ctx context.Context, into *servers.Campaign) error {
	wanted := servers.Wanted{Paths: k.files}
	if k.port != 0 {
		wanted.Port = fmt.Sprint(k.port)
	}
	switch {
	case len(k.files) == 1 && (k.files[0] == "empty" || k.files[0] == "--"): // live exec --postgres -- COMMAND
		wanted.Paths = nil
	case slices.ContainsFunc(k.files, func(name string) bool { return strings.Contains(name, "://") || strings.HasPrefix(name, "--") }):
		return exit.Wrong(`want %s, or "empty". For a server of your own, use --sink and --reset`, k.Files)
	}
	defer time.AfterFunc(waits.Long, func() {
		fmt.Fprintf(os.Stderr, "live: waiting for %s to start and to run the files of --%s. That is done once for all runs\n", k.Protocol, k.Flag())
	}).Stop()
	return into.Add(ctx, k.Kind, wanted)
}
