package mysql

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/go-mysql-org/go-mysql/client"
	"github.com/google/go-cmp/cmp"

	"github.com/hopcheck/hopcheck/cmd/live/internal/servers/serverstest"
	"github.com/hopcheck/hopcheck/sim/rows"
)

var check = serverstest.Check

// TestServer has subtests that share the files of one server.
func TestServer(t *testing.T) {
	s := serverstest.Open(t, "MySQL", "testdata")
	setup := s.Start(t, true)
	check(t, run(connect(t, setup), "create table shop.migrated (id int primary key)"))
	setup.Written(t)
	for name, test := range map[string]func(*testing.T, *serverstest.Run, *client.Conn){
		"writes": writesHaveTheirCalls, "types": typesAreRead, "random": agreesWithClient, "errors": errorsEndTransactions,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := s.Start(t, false)
			test(t, r, connect(t, r))
		})
	}
}

func connect(t *testing.T, r *serverstest.Run) *client.Conn {
	conn, err := client.Connect(r.Address, "ann", "any password", "shop")
	check(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

func writesHaveTheirCalls(t *testing.T, r *serverstest.Run, conn *client.Conn) {
	_, err := conn.Execute("insert into notes values (?, ?)", 2, 101)
	check(t, err)
	check(t, run(conn, "replace `shop`.migrated values (1)", "truncate table migrated", "update ignore Accounts set balance = 9 where id = 101",
		"begin", "insert into Accounts values (5, 5)")) // it stays open
	want := []string{
		"INSERT notes > table notes row id=2", "INSERT notes > table audit row 1", "REPLACE migrated > table migrated row id=1",
		"no call > table migrated row id=1", "UPDATE accounts > table accounts row id=101",
		"no call > table notes row id=1", "no call > table accounts row id=100",
	}
	for range 2 {
		if got, _ := r.Written(t); !cmp.Equal(want, got) {
			t.Error(cmp.Diff(want, got))
		}
	}
}

func typesAreRead(t *testing.T, r *serverstest.Run, conn *client.Conn) {
	const id = "0b0e7a52-1111-4222-8333-444455550000"
	check(t, run(conn, "insert into kinds values (x'"+strings.ReplaceAll(id, "-", "")+
		"', 'paid', 1.25, 18446744073709551615, 'Grüße', '2024-05-06 07:08:09', default)"))
	want := rows.Reader{}.Columns(map[string]any{
		"id": id, "state": "paid", "price": "1.25", "big": json.Number("18446744073709551615"), "words": "Grüße", "at": "2024-05-06T07:08:09",
	})[0].Fields
	if writes, last := r.Written(t); len(writes) != 1 || !cmp.Equal(want, last["table kinds row id="+id]) {
		t.Errorf("the writes %q leave %v", writes, last)
	}
	all, err := r.Tables(t.Context())
	check(t, err)
	text, _ := json.Marshal(all)
	if want := `"id":"` + id + `","price":1.25,"state":"paid"`; !strings.Contains(string(text), want) {
		t.Errorf("rules see %s", text)
	}
}

// agreesWithClient makes random writes under faults, and compares the rows with those that a SELECT finds.
func agreesWithClient(t *testing.T, r *serverstest.Run, conn *client.Conn) {
	statements := []string{
		"begin", "commit", "commit", "rollback", "savepoint s", "rollback to s", "insert into Accounts values (?, ?)", "replace notes values (?, ?)",
		"insert into Accounts values (?, 1) on duplicate key update balance = balance + ?", "update Accounts set id = ? where id = ?",
		"update Accounts set balance = balance + ? where id < ?", "delete from Accounts where id = ? or balance = ?",
	}
	random := rand.New(rand.NewPCG(1, 2))
	check(t, run(conn, "update notes set account = 101", "delete from Accounts where id = 101"))
	for i := range 400 {
		if random.IntN(10) == 0 {
			r.Refuse([]string{"sql-insert", "sql-commit"}[i%2], []string{"deadlock", "conflict", serverstest.Lost}[i%3])
		}
		sql := statements[random.IntN(len(statements))]
		if _, err := conn.Execute(sql, []any{random.IntN(9), random.IntN(9)}[:strings.Count(sql, "?")]...); err != nil && conn.Ping() != nil {
			conn = connect(t, r)
		}
		if i%100 != 99 {
			continue
		}
		found, err := query(connect(t, r), "select 'accounts', id, 'balance', balance from Accounts union select 'notes', id, 'account', account from notes")
		check(t, err)
		want := make(map[string]map[string]string)
		for _, row := range found {
			want["table "+row[0]+" row id="+row[1]] = map[string]string{"id": row[1], row[2]: row[3]}
		}
		_, got := r.Written(t)
		if maps.DeleteFunc(got, func(row string, _ map[string]string) bool { return strings.Contains(row, "audit") }); !cmp.Equal(want, got) {
			t.Fatalf("after %d statements: %s", i, cmp.Diff(want, got))
		}
	}
}

func errorsEndTransactions(t *testing.T, r *serverstest.Run, _ *client.Conn) {
	for id, c := range []struct {
		op, word, says string
		stored         bool // the write before it, after one more COMMIT
	}{
		{"sql-update", "deadlock", "1213 (40001)", false}, {"sql-update", "conflict", "1205", true}, {"sql-update", "denied", "1142", true},
		{"sql-update", "read-only", "1290", true}, {"sql-update", "unavailable", "connection was bad", false},
		{"sql-commit", "conflict", "1213", false}, {"sql-commit", serverstest.Lost, "connection was bad", true},
	} {
		conn := connect(t, r)
		r.Refuse(c.op, c.word)
		err := run(conn, "set autocommit = 0", fmt.Sprintf("insert into migrated values (%d)", id), "update Accounts set balance = 1", "commit")
		_ = run(conn, "commit")
		_, last := r.Written(t)
		if stored := last[fmt.Sprint("table migrated row id=", id)] != nil; stored != c.stored || !strings.Contains(fmt.Sprint(err), c.says) {
			t.Errorf("%s at %s: stored is %v, after %v", c.word, c.op, stored, err)
		}
	}
}

func TestVariables(t *testing.T) {
	given := "A=mysql+pymysql://a:b@db/x B=a:b@tcp(db:3306)/x DB_HOST=db DB_PORT=3306 DATABASE_HOST=other MARIADB_HOST=db C=postgres://db/x"
	_, got := variables.Lead(nil, strings.Fields(given), "H:7", false)
	for want := range strings.FieldsSeq("A=mysql+pymysql://a:b@H:7/x B=a:b@tcp(H:7)/x DB_HOST=H DB_PORT=7 DATABASE_HOST=other MARIADB_PORT=7 C=postgres://db/x") {
		if !slices.Contains(got, want) {
			t.Errorf("%s is not in %q", want, got)
		}
	}
}

func TestNewTLS(t *testing.T) {
	t.Setenv("SPRING_DATASOURCE_URL", "jdbc:mysql://db/spring")
	for given, want := range map[string]string{
		"spring": "spring?enabledTLSProtocols=TLSv1.2", "x?a=b": "x?enabledTLSProtocols=TLSv1.2&a=b", "x": "x", "x?tlsVersions=a": "x?tlsVersions=a",
	} {
		if got := withAddress("jdbc:mysql://db/"+given, "H", "7"); got != "jdbc:mysql://H:7/"+want {
			t.Errorf("%s becomes %s", given, got)
		}
	}
}
