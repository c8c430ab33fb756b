package servers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/pgrun"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/redirect"
	"github.com/hopcheck/hopcheck/cmd/live/internal/worlds"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/postgres/proxy"
	"github.com/hopcheck/hopcheck/sim/postgres/schema"
	"github.com/hopcheck/hopcheck/sim/postgres/server"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/serve"
)

func init() {
	Register(Kind{
		Protocol: proxy.Protocol, Files: "an SQL file, a folder of migrations", Open: openPostgres,
		Usage: "give each run a PostgreSQL database with this `schema`: an SQL file, a folder of " +
			`migrations, or "empty" if the program creates its tables. Can be repeated`,
		Proxy: programs.Proxy{Serve: servePostgres, Redirect: redirect.Postgres, Private: true},
	})
}

func openPostgres(ctx context.Context, w Wanted) (_ Opened, err error) {
	p := &Postgres{Port: w.Port, Keep: w.Keep, Replicates: w.Service == nil}
	if w.Service != nil {
		if p.Shared, err = w.Staging(); err == nil {
			err = json.Unmarshal(w.Service, &p.Schema)
		}
	} else if len(w.Paths) > 0 {
		if p.Schema, err = schema.Read(w.Paths...); err != nil {
			err = exit.Wrong("%w", err)
		}
	}
	if err != nil {
		return Opened{}, err
	}
	return Opened{p.Serve, p.Close}, p.Open(ctx)
}

// servePostgres serves a front whose Server is a URL without a password, or else the name of a database on the server of
// DATABASE_URL.
func servePostgres(f programs.Front, link serve.Link) {
	if f.Replicates {
		proxy.Serve(link, proxy.Replicating{Real: proxy.Real(f.Server)})
		return
	}
	url := f.Server
	if !strings.Contains(url, "://") {
		url = pgrun.Server(os.Getenv("DATABASE_URL")).In(f.Server)
	}
	proxy.Serve(link, proxy.Real(url))
}

// Postgres gives each run of a campaign its own database.
type Postgres struct {
	Schema schema.Schema
	// Shared is the value of DATABASE_URL if the databases are on that server. "": it starts a server.
	Shared string
	// Port is as [programs.Front].Usual.
	Port string
	// Keep leaves the databases of runs on a shared server, for `live clean`.
	Keep bool
	// Replicates allows logical replication. Shared must be "" then.
	Replicates bool

	own       *server.Server
	databases pgrun.Databases
	original  *pgrun.Original // nil: runs share a server
}

// Open loads the schema. Call Close also after an error.
func (p *Postgres) Open(ctx context.Context) (err error) {
	if err := p.refuseSlots(); err != nil {
		return err
	}
	url := p.Shared
	if url == "" {
		// Each replica of each run may have a pool.
		if p.own, err = server.Start("max_connections=1000", "shared_buffers=64MB", "wal_level=logical"); err != nil {
			return err
		}
		url = p.own.URL("postgres")
	}
	p.databases = pgrun.Databases{Server: pgrun.Server(url), Template: databaseOf(worlds.NewID(time.Now()))}
	if err := p.databases.Load(ctx, p.Schema); err != nil {
		return err
	}
	return p.keepSlots(p.own, p.databases.Template)
}

// Close removes what Open has made.
func (p *Postgres) Close() {
	if p.own != nil {
		p.own.Stop()
	} else if p.Shared != "" {
		p.drop(p.databases.Template)
	}
}

func databaseOf(runID string) string { return worlds.Names{ID: runID}.Database() }

func (p *Postgres) drop(database string) {
	if _, err := p.databases.Drop(database); err != nil && p.own == nil {
		fmt.Fprintf(os.Stderr, "live: database %s may be left, which `live clean --all` removes: %v\n", database, err)
	}
}

// readOnly ends the URL for rules.
const readOnly = "&options=-cdefault_transaction_read_only%3Don"

// Serve is a [Server].
func (p *Postgres) Serve(ctx context.Context, run Run) (Served, error) {
	if p.original != nil || run.Replicated != "" {
		return p.serveCopy(ctx, run)
	}
	database := databaseOf(run.ID)
	s := p.served(p.own, database)
	s.Holds = func(ctx context.Context, reader *rows.Reader) ([]model.Event, error) {
		if run.Setup {
			return nil, errors.Join(p.databases.Adopt(ctx, database), p.keepSlots(p.own, database))
		}
		return p.databases.Written(ctx, database, reader)
	}
	if p.own != nil || !p.Keep {
		s.Close = func() { p.drop(database) }
	}
	return s, p.databases.Create(database)
}

// served returns the ways to a database. own is nil for a shared server.
func (p *Postgres) served(own *server.Server, database string) Served {
	s := Served{Fronts: []programs.Front{{Protocol: proxy.Protocol, Name: "postgres:5432", Server: database, Usual: p.Port, Replicates: p.Replicates}}}
	if own != nil {
		s.Fronts[0].Server, s.Env, s.Socket = own.URL(database), psqlVariables(own, database), own.Socket()
		s.Show = func(to *rule.Run) { to.DatabaseURL = own.URL(database) + readOnly }
	}
	return s
}

// psqlVariables lead psql to a database of the own server.
func psqlVariables(own *server.Server, database string) []string {
	all := []string{
		"PGHOST=" + filepath.Dir(own.Socket()), "PGHOSTADDR=", "PGPORT=5432", "PGUSER=" + server.User, "PGDATABASE=" + database,
	}
	if url := os.Getenv("DATABASE_URL"); strings.Contains(url, "postgres") || !strings.Contains(url, "://") {
		all = append(all, "DATABASE_URL="+own.URL(database))
	}
	return all
}
