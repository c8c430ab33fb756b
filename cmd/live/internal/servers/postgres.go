package servers

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/pgrun"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/worlds"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/postgres/proxy"
	"github.com/hopcheck/hopcheck/sim/postgres/schema"
	"github.com/hopcheck/hopcheck/sim/postgres/server"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/rule"
)

// Postgres gives each run of a campaign its own database.
type Postgres struct {
	Schema schema.Schema
	// Shared is the value of DATABASE_URL if the databases are on that server. "": it starts a server.
	Shared string
	// Port is as [programs.Front].Usual.
	Port string
	// Keep leaves the databases of runs on a shared server, for `live clean`.
	Keep bool

	own       *server.Server
	databases pgrun.Databases
}

// Open loads the schema. Call Close also after an error.
func (p *Postgres) Open(ctx context.Context) (err error) {
	url := p.Shared
	if url == "" {
		// Each replica of each run may have a pool.
		if p.own, err = server.Start("max_connections=1000", "shared_buffers=64MB"); err != nil {
			return err
		}
		url = p.own.URL("postgres")
	}
	p.databases = pgrun.Databases{Server: pgrun.Server(url), Template: databaseOf(worlds.NewID(time.Now()))}
	return p.databases.Load(ctx, p.Schema)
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
func (p *Postgres) Serve(_ context.Context, run Run) (Served, error) {
	database := databaseOf(run.ID)
	s := Served{
		Fronts: []programs.Front{{Protocol: proxy.Protocol, Name: "postgres:5432", Server: database, Usual: p.Port}},
		Holds: func(ctx context.Context, reader *rows.Reader) ([]model.Event, error) {
			if run.Setup {
				return nil, p.databases.Adopt(ctx, database)
			}
			return p.databases.Written(ctx, database, reader)
		},
	}
	if p.own != nil {
		s.Fronts[0].Server, s.Env, s.Socket = p.own.URL(database), p.variables(database), p.own.Socket()
		s.Show = func(to *rule.Run) { to.DatabaseURL = p.own.URL(database) + readOnly }
	}
	if p.own != nil || !p.Keep {
		s.Close = func() { p.drop(database) }
	}
	return s, p.databases.Create(database)
}

// variables lead psql to a database of the own server.
func (p *Postgres) variables(database string) []string {
	all := []string{
		"PGHOST=" + filepath.Dir(p.own.Socket()), "PGHOSTADDR=", "PGPORT=5432", "PGUSER=" + server.User, "PGDATABASE=" + database,
	}
	if url := os.Getenv("DATABASE_URL"); strings.Contains(url, "postgres") || !strings.Contains(url, "://") {
		all = append(all, "DATABASE_URL="+p.own.URL(database))
	}
	return all
}
