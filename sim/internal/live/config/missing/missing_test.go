package missing

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// These have no key, so TestLines does not see them. Each replaces the advice to give another record.
func TestComments(t *testing.T) {
	silent := Start{Reads: true, Got: true, Silent: true, SQL: "postgres"}
	with := func(s Start, log, refusal string) Start {
		s.Log, s.Refusals, s.Has = []string{log}, []string{refusal}, func(string) bool { return false }
		return s
	}
	for want, s := range map[string]Start{
		"write {int}":        with(silent, "ERROR Numeric value (4704119534) out of range of int (-2147483648 - 2147483647)", ""),
		"{int} instead":      with(silent, "", `22003 value "4700000001" is out of range for type integer`),
		"one real record":    with(silent, "ERROR index 12 out of range", ""),
		"a foreign key":      with(silent, "", `23503 insert or update on table "a" violates foreign key constraint "fk_1"`),
		"no SASL on Java 23": with(Start{}, "Caused by: java.lang.UnsupportedOperationException: getSubject is not supported", ""),
	} {
		if all := s.Lines(); len(all) != 1 || !strings.Contains(Text(all), want) {
			t.Errorf("want one line with %q:%s", want, Text(all))
		}
	}
}

func TestLines(t *testing.T) {
	dir := t.TempDir()
	if err := os.MkdirAll(filepath.Join(dir, "db/migrations"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "db/migrations/1.sql"), []byte(`CREATE TABLE IF NOT EXISTS public."bills" (id text);`), 0o600); err != nil {
		t.Fatal(err)
	}
	ends := func(log string) Start { return Start{Exits: true, Log: strings.Split(log, "\n")} }
	for _, c := range []struct {
		start Start
		want  string // keys and values, without the comments
	}{
		{ends("KeyError: 'ORDERS_TOPIC'"), "env: ORDERS_TOPIC: orders-topic"},
		{ends(`required environment variable "PORT" is not set`), `env: PORT: "8080"`},
		{ends("Missing variables: KAFKA_BROKERS, DB_URL, HAS_VALUE"), "env: KAFKA_BROKERS: localhost:9092 DB_URL: postgresql://app:app@localhost:5432/app?sslmode=disable"},
		{ends("IllegalArgumentException: Could not resolve placeholder 'shop.mail-url' in value"), "web: - SHOP_MAIL_URL"},
		{ends("2 validation errors for Settings\ndb.port\n  Field required [type=missing]\nuse_tls\n  Field required"), `env: DB__PORT: "5432" USE_TLS: "false"`},
		{ends("ImproperlyConfigured: Set the DATA_DIR environment variable"), "env: DATA_DIR: <fill in>"},
		{ends("SENTRY_DSN is not set, skipping\nUNKNOWN_TOPIC_OR_PARTITION: topic not found\ncode: 'MODULE_NOT_FOUND' missing"), ""},
		{Start{Reads: true, Log: []string{"LOG_FORMAT is not set"}}, ""},
		{Start{Servers: []string{"--web pay:80", "--web mail:80", "--redis", "--postgres with its schema"}},
			"web: - pay:80 - mail:80 redis: true postgres: <fill in>"},
		{Start{SQL: "postgres", Refusals: []string{`relation "bills" does not exist`}}, "postgres: db/migrations"},
		{Start{SQL: "mysql", Log: []string{`Table 'shop.other' doesn't exist`}}, "mysql: <fill in>"},
		{Start{WantsTopic: true}, "from: <fill in>"},
		{Start{Exits: true, Succeeds: true}, "command: <fill in>"},
		{Start{Reads: true, Got: true, Exits: true, Log: []string{`File "fastavro/_read.pyx"`, "EOFError: Expected 3 bytes"}},
			"record: <fill in> schema: <fill in> bare: true"},
		{Start{Reads: true, Got: true, Silent: true, Log: []string{"ERROR SerializationException: Unknown magic byte!"}}, "record: <fill in> schema: <fill in>"},
		{Start{Reads: true, Got: true, Silent: true, WaitedBriefly: true}, "rest: 15m record: <fill in>"},
		{Start{Reads: true, Got: true, Commits: true, WaitedBriefly: true}, "rest: 15m"},
		{Start{Reads: true, Got: true, Silent: true, WaitedBriefly: true, Log: []string{"ERROR no such field"}}, "record: <fill in>"},
		{Start{Reads: true, Got: true, Silent: true, Commits: true, Log: []string{"uses avro 1.12"}}, "record: <fill in>"},
	} {
		c.start.Dir, c.start.Has = dir, func(name string) bool { return name == "HAS_VALUE" }
		text := Text(c.start.Lines())
		var words []string
		for line := range strings.Lines(text) {
			line, _, _ = strings.Cut(line, "# ")
			words = append(words, strings.Fields(line)...)
		}
		if err := yaml.Unmarshal([]byte(text), new(map[string]any)); err != nil || strings.Join(words, " ") != c.want {
			t.Errorf("%+v: %v, want %s:%s", c.start, err, c.want, text)
		}
	}
}
