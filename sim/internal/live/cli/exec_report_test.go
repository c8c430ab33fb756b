package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is not in: %.3000s", part, text)
		}
	}
}

func textOf(t *testing.T, path string) string {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

// TestExecReport wants the table in each place. The program starts at the end, and that risk is accepted.
func TestExecReport(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("GITHUB_STEP_SUMMARY", filepath.Join(dir, "summary"))
	out, stderr, status := runHere(t, append([]string{"exec", "--out", dir, "--records", "10", "--kills", "1", "--without", "leader,new-group", "--"},
		consumerThat(t, "habits "+os.DevNull+" latest")...)...)
	if status != 0 {
		t.Fatalf("status %d, %s%s", status, out, stderr)
	}
	shown := []string{"Produce invoices", "twice", "not tried", "not complete", "left out: leader, new-group", "at least once: held in "}
	wantAll(t, out, shown...)
	for _, file := range []string{"summary", "report.html", "details.log"} {
		wantAll(t, textOf(t, filepath.Join(dir, file)), append(shown, "acks=all, idempotent, read_uncommitted, starts at the end", "risks: leader")...)
	}
}

// onlyKills leaves a whole test with few runs.
const onlyKills = "--without=delay,deploy,down,downtime,error,evict,leader,lose,outage,pause,stop,timeout,quiet,flood,gaps,recovery"

// TestExecNewGroup wants a program that starts at the end to lose records by a kill, and none before.
func TestExecNewGroup(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	for start, want := range map[string]int{"latest": exit.Broken, "earliest": 0} {
		t.Run(start, func(t *testing.T) {
			t.Parallel()
			l, stderr, status := runExec(t, consumerThat(t, "habits "+os.DevNull+" "+start), onlyKills)
			if status != want {
				t.Fatalf("status %d, %+v, %s", status, l, stderr)
			}
			if want == exit.Broken {
				wantAll(t, textOf(t, l.Page), "What was tried", ">LOST<", "starts at the end")
				wantAll(t, textOf(t, filepath.Join(filepath.Dir(l.File), "schedule")), "input new-group")
			}
		})
	}
}

// TestExecShortTestOfNewGroup wants that loss to be found soon after the core, and to be named by a test that ends before.
func TestExecShortTestOfNewGroup(t *testing.T) {
	t.Parallel()
	for kills, want := range map[string]string{"1": "new-group (it may start at the end", "10": "cause: starts at the end"} {
		t.Run(kills, func(t *testing.T) {
			effort.WholeOnly(t, "10")
			t.Parallel()
			out, _ := execApart(t, consumerThat(t, "habits "+os.DevNull+" latest"), "--records", "10", "--kills", kills)
			wantAll(t, strings.Join(strings.Fields(out), " "), want)
		})
	}
}

// TestExecNewGroupStartsLate has a fault that outlasts the usual wait for the first fetch.
func TestExecNewGroupStartsLate(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	const fault = `down program/0 life 1 at request ApiVersions 1 among "ApiVersions (start)" for 180s hangs`
	late := savedAs(t, "schedule", "version 10\nworld program\nseed 1\ninput new-group\n"+fault+"\nend\n")
	out, status := execApart(t, consumerThat(t, "habits "+os.DevNull+" latest"), "--records", "10", "--schedule", late)
	if status != 0 || !strings.Contains(out, "at least once: held") {
		t.Errorf("status %d, %s", status, out)
	}
}

// TestExecSentences wants a replay to name its fault, its input, and the flag that accepts its risk.
func TestExecSentences(t *testing.T) {
	effort.WholeOnly(t)
	t.Parallel()
	for name, c := range map[string]struct{ lines, says, risk, cause string }{
		"ignores-error": {
			"error program/0 life 1 request Produce 2 MESSAGE_TOO_LARGE", "the error MESSAGE_TOO_LARGE for its second Produce",
			"rejection", "goes on after an error",
		},
		// The usual input needs fewer requests.
		"acks-one": {"input flood\nleader program/0 life 1 at request Produce 50", "50th Produce (input: flood)\n", "leader", "weak acks"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			plan := filepath.Join(t.TempDir(), "schedule")
			if err := os.WriteFile(plan, []byte("world program\nseed 1\n"+c.lines+"\n"), 0o600); err != nil {
				t.Fatal(err)
			}
			out, stderr, status := runHere(t, append([]string{"exec", "--out", t.TempDir(), "--schedule", plan, "--kills", "3", "--"},
				consumerThat(t, "alike "+name)...)...)
			if status != exit.Broken || strings.Contains(out, "kill") {
				t.Errorf("status %d, %s%s", status, out, stderr)
			}
			if strings.Contains(out, "  A request got a final error") || strings.Contains(out, "  The producer has") {
				t.Errorf("the cause is explained twice: %s", out)
			}
			wantAll(t, out+stderr, c.says, "cause: "+c.cause, "add --without "+c.risk, "no effect with --schedule: leave out --kills")
		})
	}
}

func TestExecPassesArguments(t *testing.T) {
	t.Parallel()
	_, stderr, _ := runExec(t, []string{"echo", "got", "-run", "x"})
	wantAll(t, stderr, "got -run x")
}

// TestNoFlagIgnored has flags that would have no effect.
func TestNoFlagIgnored(t *testing.T) {
	for args, want := range map[string]string{
		"run ./x -run T --pauses 1 --outages 1":    "leave out --pauses and --outages",
		"run ./x -run T --events 5":                "leave out --events",
		"run ./x -run T --schedule f --for 1m":     "leave out --for",
		"run --schedule f --seed 2":                "leave out --seed",
		"run --world landing --keep-going":         "without --for: leave out --keep-going",
		"run --world landing --for 1m --workers 2": "leave out --workers",
		"exec --without leeder true":               `(did you mean "leader"?)`,
		"exec --kills 0 true":                      "want 1 or more",
		"exec --for -1s true":                      "want more than 0",
	} {
		if _, stderr, status := runHere(t, strings.Fields(args)...); status != exit.Misused || !strings.Contains(stderr, want) {
			t.Errorf("%s: status %d, %s", args, status, stderr)
		}
	}
}

func TestSinkList(t *testing.T) {
	wantAll(t, sinkList([]string{"keys", "table a", "topic b"}), "Redis keys, table a and topic b")
}
