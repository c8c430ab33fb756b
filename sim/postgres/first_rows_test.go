package postgres_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/servers/postgres/server/servertest"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	"github.com/hopcheck/hopcheck/sim/postgres"
)

const unpaidOrder = `insert into customers values ('c-{n}') on conflict do nothing;
insert into orders (id, customer) values ({id}, 'c-{n}');`

// paying returns a program that runs a statement for the order of each record. If it is careless, it goes on after an error.
func paying(t *testing.T, firstRows, statement string, careless bool) sim.Hop {
	file := filepath.Join(t.TempDir(), "order.sql")
	if err := os.WriteFile(file, []byte(firstRows), 0o600); err != nil {
		t.Fatal(err)
	}
	return sim.Hop{
		Records: 10, FirstRows: file,
		Input: []sim.Samples{{Value: `{"id":{id},"customer":"c-{n}"}`}},
		Services: []sim.Service{postgres.SQL(`create table customers (name text primary key);
			create table orders (id bigint primary key, customer text references customers, paid bool default false,
				token uuid default gen_random_uuid(), created timestamptz default now())`)},
		Run: consumer(func(ctx context.Context, db *pgx.Conn, o order) error {
			if _, err := db.Exec(ctx, statement, o.ID, o.Customer); !careless {
				return err
			}
			return nil
		}),
	}
}

func TestFirstRows(t *testing.T) {
	servertest.Need(t)
	const pay, remove = "update orders set paid = true where id = $1 and customer = $2", "delete from orders where id = $1 and customer = $2"
	for name, c := range map[string]struct {
		statement string
		careless  bool
		want      string
	}{
		"updates":            {pay, false, ""},
		"swallows an update": {pay, true, "has no effect in table orders"},
		"deletes":            {remove, false, ""},
		"swallows a delete":  {remove, true, "has no effect in table orders"},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "swallows_an_update")
			w, err := simtest.HopWorld(t, paying(t, unpaidOrder, c.statement, c.careless))
			if err != nil {
				t.Fatal(err)
			}
			switch r, err := (campaign.Campaign{World: w, Seed: 1, Schedules: 15}).Run(t); {
			case err != nil:
				t.Fatal(err)
			case r.Failure == nil && (c.want != "" || r.Untested(w) != nil):
				t.Errorf("it held in %d schedules: %v", r.Schedules, r.Untested(w))
			case r.Failure == nil:
				t.Log(r.Conclusion.Holdings)
			case c.want == "" || !strings.Contains(r.Failure.Broken[0].Witness, c.want) || !r.Failure.Repeats:
				t.Errorf("want %q:\n%s", c.want, r.Failure.Message(""))
			default:
				t.Logf("schedule %d: %s", r.Failure.Nth, r.Failure.Broken[0].Witness)
			}
		})
	}
}

func TestBadFirstRows(t *testing.T) {
	servertest.Need(t)
	for text, want := range map[string]string{
		"insert into customers values ('a')":                        "order.sql has no {id}",
		"\n\ninsert into customer values ('{id}')":                  `order.sql:3: ERROR: relation "customer" does not exist`,
		"insert into customers values ('c-{n}')":                    "add ON CONFLICT DO NOTHING",
		"select {id}::int":                                          "write {int}",
		"select {id};\ncommit;":                                     "order.sql:2: the file runs in a transaction",
		"copy customers from stdin;\n{id}\n\\.\n":                   "order.sql:1: COPY cannot run for each ID",
		"insert into orders (id) values ({id}) -- of no customer\n": "looks up each record in table orders, finds nothing",
	} {
		h := paying(t, text, "update orders set paid = true where id = $1 and customer = $2", false)
		if _, err := simtest.HopWorld(t, h); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestForeignKeyRefusesEachWrite(t *testing.T) {
	servertest.Need(t)
	h := paying(t, "", "", true)
	h.FirstRows = ""
	h.Run = consumer(func(ctx context.Context, db *pgx.Conn, o order) error {
		if _, err := db.Exec(ctx, "update orders set paid = false where id = $1", o.ID); err != nil { // so one kind of write works
			return err
		}
		_, _ = db.Exec(ctx, "insert into orders (id, customer) values ($1, $2)", o.ID, o.Customer)
		return nil
	})
	if _, err := simtest.HopWorld(t, h); err == nil || !strings.Contains(err.Error(), `"orders_customer_fkey". Insert the rows that it refers to`) {
		t.Error(err)
	}
}

// TestEmptyTableIsAQuestion has programs that look a customer up, and write a row in any case.
func TestEmptyTableIsAQuestion(t *testing.T) {
	servertest.Need(t)
	for firstRows, asks := range map[string]bool{"": true, "insert into customers values ('c-{n}') on conflict do nothing -- for {id}": false} {
		h := paying(t, firstRows, "", false)
		if firstRows == "" {
			h.FirstRows = ""
		}
		h.Run = consumer(func(ctx context.Context, db *pgx.Conn, o order) error {
			found, err := db.Exec(ctx, "select from customers where name = $1", o.Customer)
			if err != nil {
				return err
			}
			_, err = db.Exec(ctx, "insert into orders (id, paid) values ($1, $2) on conflict do nothing", o.ID, found.RowsAffected() > 0)
			return err
		})
		w, err := simtest.HopWorld(t, h)
		if err != nil {
			t.Fatal(err)
		}
		open := w.NewTally().Questions()
		if asks != (len(open) == 1) || asks && open[0].No[0].Without != "empty:customers" {
			t.Errorf("with the rows %q, the questions are %v", firstRows, open)
		}
	}
}
