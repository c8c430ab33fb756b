package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/servers/postgres/server/servertest"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
	"github.com/hopcheck/hopcheck/sim/testdata/inbox"
)

func savedAs(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// execCase is a run of ten records under one fault.
type execCase struct {
	program string
	flags   []string
	status  int
	says    string
}

// runCases runs each case. The short form has only wrong uses, and the cases that are named.
func runCases(t *testing.T, fault string, cases map[string]execCase, short ...string) {
	plan := savedAs(t, "schedule", "world program\nseed 1\n"+fault+"\n")
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if c.status != exit.Misused {
				effort.WholeOnly(t, short...)
			}
			t.Parallel()
			l, stderr, status := runExec(t, consumerThat(t, c.program), append(c.flags, "--records", "10", "--schedule", plan)...)
			if status != c.status || !strings.Contains(fmt.Sprint(l, stderr), c.says) {
				t.Fatalf("status %d, %+v, %s", status, l, stderr)
			}
			if status == exit.Broken {
				judgedAlike(t, l)
			}
		})
	}
}

func TestExecPostgres(t *testing.T) {
	t.Parallel()
	servertest.Need(t)
	with := func(schema string) []string { return []string{"--postgres", savedAs(t, "schema.sql", schema)} }
	runCases(t, "crash program/0 life 1 before call sql-update 2", map[string]execCase{
		"correct":    {"inbox atomic", with(inbox.Schema), 0, "[table accounts table paid]"},
		"wrong":      {"inbox apart", with(inbox.Schema), exit.Broken, "is 208; without faults it is 220"},
		"bypassed":   {"topic", []string{"--postgres", "empty"}, exit.NotRun, "no connection to the database of --postgres"},
		"mistake":    {"topic", with("create table a (\n b txt)"), exit.NotRun, `schema.sql:2: ERROR: type "txt"`},
		"URL":        {"topic", []string{"--postgres", "postgres:///shop"}, exit.Misused, "use --sink and --reset"},
		"port alone": {"topic", []string{"--postgres-port", "1"}, exit.Misused, "without --postgres"},
	}, "wrong", "mistake")
}

func TestExecReset(t *testing.T) {
	t.Parallel()
	const counts, sink = "steps count bills:a commit", "--sink=cat $HOPCHECK_DIR/count"
	runCases(t, "crash program/0 life 1 before request OffsetCommit 2", map[string]execCase{
		"sum":     {counts, []string{sink + " || echo 0", "--reset=printf 100 >$HOPCHECK_DIR/count"}, exit.Broken, "is 111; without faults it is 110"},
		"missing": {"topic", []string{"--sink=echo 100"}, exit.Undecided, "Add --reset"},
		"fails":   {counts, []string{sink, "--reset=echo denied >&2; false"}, exit.NotRun, "--reset: exit status 1: denied"},
		"shared":  {counts, []string{sink, "--reset=true", "--workers=2"}, exit.Misused, "under another run"},
	}, "fails")
}
