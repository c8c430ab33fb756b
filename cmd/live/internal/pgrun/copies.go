package pgrun

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/hopcheck/hopcheck/sim/postgres/journal"
	"github.com/hopcheck/hopcheck/sim/postgres/server"
)

// Slots are statements that create logical replication slots. A copy of a database has none of its slots.
type Slots []string

// Slots returns the lasting ones of a database.
func (s Server) Slots(database string) (all Slots, err error) {
	found, err := s.run(`select database, format('select pg_create_logical_replication_slot(%L, %L, false, %L)', slot_name, plugin, two_phase)
		from pg_replication_slots where not temporary`)
	for _, row := range found {
		if row[0] == database {
			all = append(all, row[1])
		}
	}
	return all, err
}

// Original is a database of which each run gets a copy on its own server, for logical replication. On one server, runs
// would share the names of slots, wait for each other's transactions, and need different names for their databases.
type Original struct {
	Database string

	image  server.Image
	slots  Slots
	copies atomic.Int32
}

// upkeep is the only other database on such a server.
const upkeep = "template1"

// Upkeep returns the connection string for statements about the databases of a private server.
func Upkeep(s *server.Server) Server { return Server(s.URL(upkeep)) }

func imageOf(s *server.Server) (server.Image, error) {
	if _, err := Upkeep(s).run("select pg_terminate_backend(pid, 60000) from pg_stat_activity where datname <> '" + upkeep + "'; checkpoint"); err != nil {
		return server.Image{}, err
	}
	return s.Image()
}

// unlogged keeps the journal out of each stream and publication. Its entries still need a position each in the log, which
// setval gives them: the log has that call, but no plugin shows it.
const unlogged = `alter table _hopcheck.journal set unlogged; alter table _hopcheck.marks set unlogged;
	create sequence if not exists _hopcheck.tick;
	alter table _hopcheck.journal alter at set default pg_current_wal_insert_lsn() + 0 * setval('_hopcheck.tick', 1)`

// NewOriginal copies a database of a private server, and gives it a name. It ends all sessions of that server.
func NewOriginal(from *server.Server, database, name string, slots Slots) (*Original, error) {
	image, err := imageOf(from)
	if err != nil {
		return nil, err
	}
	s, err := image.Start("wal_level=logical")
	if err != nil {
		return nil, err
	}
	defer s.Stop()
	if err := keepOnly(s, database, name); err != nil {
		return nil, fmt.Errorf("preparing database %s for replication: %w", name, err)
	}
	image, err = imageOf(s)
	return &Original{Database: name, image: image, slots: slots}, err
}

// keepOnly removes all slots and all other databases, so that copies are small.
func keepOnly(s *server.Server, database, name string) error {
	all, err := Upkeep(s).run("update pg_database set datistemplate = false returning datname")
	if err != nil {
		return err
	}
	statements := []string{"select pg_drop_replication_slot(slot_name) from pg_replication_slots"}
	for _, other := range slices.Concat(all...) {
		if other != database && other != upkeep {
			statements = append(statements, "drop database "+quoted(other))
		}
	}
	if name != database {
		statements = append(statements, "alter database "+quoted(database)+" rename to "+quoted(name))
	}
	for _, sql := range statements {
		if _, err := Upkeep(s).run(sql); err != nil {
			return err
		}
	}
	_, err = Server(s.URL(name)).run(unlogged)
	return err
}

// Copy starts a server with the database and its slots, which have no changes yet. It is safe for concurrent use.
func (o *Original) Copy(ctx context.Context) (*server.Server, error) {
	s, err := o.image.Start("wal_level=logical")
	if err != nil {
		return nil, err
	}
	err = Upkeep(s).use(ctx, o.Database, func(conn *pgconn.PgConn) error {
		err := journal.Install(journal.On(ctx, conn))
		// Records may have the IDs of transactions and their positions. These must not seem to be the same in each run.
		shift := slices.Repeat(Slots{"select pg_current_xact_id()"}, int(o.copies.Add(1)%8))
		for _, sql := range append(shift, o.slots...) {
			if err == nil {
				err = conn.Exec(ctx, sql).Close()
			}
		}
		return err
	})
	if err != nil {
		s.Stop()
		return nil, err
	}
	return s, nil
}

// Named returns the same database with another name.
func (o *Original) Named(ctx context.Context, name string) (*Original, error) {
	s, err := o.Copy(ctx)
	if err != nil {
		return nil, err
	}
	defer s.Stop()
	return NewOriginal(s, o.Database, name, o.slots)
}
