package cases

import (
	"context"
	"encoding/json"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/postgres"
	"github.com/twmb/franz-go/pkg/kgo"
)

// Wrong: the table is UNLOGGED for speed. A crash of PostgreSQL empties it, and the offsets stay committed.
func unloggedHop(wrong bool) sim.Hop {
	run := func(ctx context.Context) error {
		db, err := connect(ctx, dsn)
		if err != nil {
			return err
		}
		defer db.Close(ctx)
		return each(ctx, func(cl *kgo.Client, r *kgo.Record) error {
			var o struct{ ID string }
			if json.Unmarshal(r.Value, &o) != nil {
				return dead(ctx, cl, r)
			}
			_, err := exec(ctx, db, "insert into invoices values ($1) on conflict do nothing", o.ID)
			return settle(ctx, cl, r, err)
		})
	}
	schema := "create table invoices (id text primary key)"
	if wrong {
		schema = "create unlogged table invoices (id text primary key)"
	}
	return sim.Hop{Run: run, Services: []sim.Service{postgres.SQL(schema)}}
}

func TestUnloggedWrong(t *testing.T) { sim.CheckHop(t, unloggedHop(true)) }
func TestUnloggedRight(t *testing.T) { sim.CheckHop(t, unloggedHop(false)) }
