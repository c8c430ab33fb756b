package servers

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/jackc/pglogrepl"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/sim/postgres/journal"
	"github.com/hopcheck/hopcheck/sim/postgres/proxy"
	"github.com/hopcheck/hopcheck/sim/postgres/schema"
	"github.com/hopcheck/hopcheck/sim/postgres/server/servertest"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/support/replication"
	"github.com/hopcheck/hopcheck/sim/tap"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// connectTo connects through a front. calls gets those of a stream, with their IDs.
func connectTo(t *testing.T, f programs.Front, settings string, calls chan<- string) (*pgconn.PgConn, error) {
	config := must(pgconn.ParseConfig("host=127.0.0.1 dbname=shop sslmode=disable " + settings))
	config.DialFunc = func(context.Context, string, string) (net.Conn, error) {
		ours, theirs := net.Pipe()
		t.Cleanup(func() { _ = ours.Close() })
		go servePostgres(f, serve.Link{Program: ours, Call: func(ctx context.Context, c tap.Call) error {
			if text := c.Event.Command(); calls != nil && replication.Reads(c.Event.Op) {
				for _, p := range c.Event.Parts {
					for _, r := range p.Records {
						text += " " + r.ID
					}
				}
				calls <- text
			}
			return c.Apply(ctx, &c.Event)
		}})
		return theirs, nil
	}
	return pgconn.ConnectConfig(t.Context(), config)
}

// readSlot confirms one transaction twice, and ends the stream. It returns the calls.
func readSlot(t *testing.T, f programs.Front, slot string, arguments ...string) (all []string) {
	ctx, calls := t.Context(), make(chan string, 100)
	conn := must(connectTo(t, f, "replication=database", calls))
	must(0, pglogrepl.StartReplication(ctx, conn, slot, 0, pglogrepl.StartReplicationOptions{PluginArgs: arguments}))
	for committed := false; !committed; {
		if m := must(conn.ReceiveMessage(ctx)).(*pgproto3.CopyData); m.Data[0] == 'w' {
			data := must(pglogrepl.ParseXLogData(m.Data[1:]))
			committed = data.WALData[0] == 'C'
			for range 2 {
				must(0, pglogrepl.SendStandbyStatusUpdate(ctx, conn, pglogrepl.StandbyStatusUpdate{WALWritePosition: data.WALStart}))
			}
		}
	}
	must(pglogrepl.SendStandbyCopyDone(ctx, conn))
	all = append(all, must(pglogrepl.IdentifySystem(ctx, conn)).DBName)
	for len(calls) > 0 {
		all = append(all, <-calls)
	}
	return all
}

// TestSlotsOfRuns has a slot from the schema and one from the first start, in two runs that are open at once.
func TestSlotsOfRuns(t *testing.T) {
	servertest.Need(t)
	ctx := t.Context()
	p := &Postgres{Schema: must(schema.Text("schema", `create table outbox (id text primary key);
		create publication p for all tables; select pg_create_logical_replication_slot('a', 'pgoutput');`))}
	if err := p.Open(ctx); !errors.Is(err, proxy.ErrReplication) {
		t.Fatalf("a slot in the schema of live run: %v", err)
	}
	p.Replicates = true
	defer p.Close()
	must(0, p.Open(ctx))
	open := func(setup bool) (Served, journal.Query) {
		s := must(p.Serve(ctx, Run{Setup: setup, Replicated: "shop"}))
		t.Cleanup(s.Close)
		return s, journal.On(ctx, must(connectTo(t, s.Fronts[0], "", nil)))
	}
	setup, query := open(true)
	must(query("select pg_create_logical_replication_slot('b', 'test_decoding')"))
	wantRefusals(t, setup.Fronts[0])
	must(setup.Holds(ctx, nil))
	for _, id := range []string{"4700000001", "4700000002"} {
		run, query := open(false)
		must(query(strings.ReplaceAll("insert into outbox values ('ID'); delete from outbox; select pg_logical_emit_message(true, 'p', 'ID')", "ID", id)))
		want := strings.ReplaceAll("[shop REPLICATE STREAM ID STREAM ID STREAM ID CONFIRM ID]", "ID", id)
		for slot, arguments := range map[string][]string{"a": {"proto_version '1'", "publication_names 'p'", "messages 'true'"}, "b": nil} {
			if got := fmt.Sprint(readSlot(t, run.Fronts[0], slot, arguments...)); got != want {
				t.Errorf("slot %s: %s, want %s", slot, got, want)
			}
		}
		if tables := fmt.Sprint(must(query("select schemaname, relname from pg_stat_user_tables"))); tables != "[[public outbox]]" {
			t.Errorf("a snapshot would read %s", tables)
		}
		if events := must(run.Holds(ctx, nil)); len(events) != 3 {
			t.Errorf("want the database, an insert and a delete: %v", events)
		}
	}
}

// wantRefusals uses a front as that of a shared server.
func wantRefusals(t *testing.T, f programs.Front) {
	f.Replicates = false
	_, connecting := connectTo(t, f, "replication=database", nil)
	dropping := must(connectTo(t, f, "", nil)).Exec(t.Context(), "SELECT PG_DROP_REPLICATION_SLOT ('b')").Close()
	for _, err := range []error{connecting, dropping} {
		if !strings.Contains(fmt.Sprint(err), "live exec") {
			t.Errorf("want a refusal: %v", err)
		}
	}
}
