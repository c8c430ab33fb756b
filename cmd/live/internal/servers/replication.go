package servers

import (
	"context"

	"github.com/hopcheck/hopcheck/cmd/live/internal/pgrun"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/postgres/proxy"
	"github.com/hopcheck/hopcheck/sim/postgres/server"
	"github.com/hopcheck/hopcheck/sim/rows"
)

// The functions of this file give each run its own PostgreSQL, as soon as a database has a slot or the program asks for
// replication. That shows in the first runs, which go on one at a time.

// refuseSlots returns an error if the schema needs replication, and must not have it.
func (p *Postgres) refuseSlots() error {
	for _, s := range p.Schema {
		if !p.Replicates && proxy.UsesSlot(s.SQL) {
			return proxy.ErrReplication
		}
	}
	return nil
}

// keepSlots lets later runs begin with a database and its slots. It does nothing as long as runs can share a server.
func (p *Postgres) keepSlots(on *server.Server, database string) error {
	if !p.Replicates {
		return nil
	}
	slots, err := pgrun.Upkeep(on).Slots(database)
	if err == nil && (len(slots) > 0 || p.original != nil) {
		p.original, err = pgrun.NewOriginal(on, database, database, slots)
	}
	return err
}

// serveCopy is Serve with a server for the run. Its database has the program's name, by which Debezium looks for its slot.
func (p *Postgres) serveCopy(ctx context.Context, run Run) (_ Served, err error) {
	if p.original == nil {
		p.original, err = pgrun.NewOriginal(p.own, p.databases.Template, run.Replicated, nil)
	} else if run.Replicated != "" && run.Replicated != p.original.Database {
		p.original, err = p.original.Named(ctx, run.Replicated)
	}
	if err != nil {
		return Served{}, err
	}
	own, err := p.original.Copy(ctx)
	if err != nil {
		return Served{}, err
	}
	database := p.original.Database
	s := p.served(own, database)
	s.Close = own.Stop
	s.Holds = func(ctx context.Context, reader *rows.Reader) ([]model.Event, error) {
		if run.Setup {
			return nil, p.keepSlots(own, database)
		}
		return pgrun.Databases{Server: pgrun.Upkeep(own)}.Written(ctx, database, reader)
	}
	return s, nil
}
