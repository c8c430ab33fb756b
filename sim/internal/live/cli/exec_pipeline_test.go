package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

func TestPipelineMistakes(t *testing.T) {
	t.Chdir(t.TempDir())
	for text, want := range map[string]string{
		"a: {env: {A: b}}":                                       "hopcheck.yaml:2: a has no command",
		"a: {command: sh, replcas: 2}":                           `hopcheck.yaml:2: unknown key "replcas"`,
		"a: {command: sh, dir: none}":                            "hopcheck.yaml:2: a: dir: none is no folder",
		"a: {command: ./none}":                                   `hopcheck.yaml:2: a: no program "./none"`,
		"a: {command: sh, claim: in-order}":                      "state other claims for the whole",
		"A: {command: sh}":                                       `"A" cannot be a name`,
		"a: {command: sh, port: 1}\n  b: {command: sh, port: 1}": "hopcheck.yaml:3: b: only one process can listen at port 1",
		"a: {command: sh}\ncommand: sh":                          "give each one its command",
		"a: {command: sh}\nonly: a":                              "on the command line",
	} {
		if err := os.WriteFile(usualConfig, []byte("programs:\n  "+text+"\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, stderr, status := runHere(t, "exec"); status != exit.Misused || !strings.Contains(stderr, want) {
			t.Errorf("%q: status %d, %s", text, status, stderr)
		}
	}
}

// blames runs `live exec` with the file of this folder. It wants a hop to be at fault, or for "" that the test holds.
func blames(t *testing.T, hop string, flags ...string) execLine {
	t.Helper()
	l, stderr, status := runExec(t, nil, flags...)
	t.Logf("%q: %s after %d runs, %.0f s\n%s%s", flags, l.Verdict, l.Runs, l.WallS, l.Table, l.Story.Text(110))
	if hop == "" && (l.Verdict != held || l.Questions != nil) || hop != "" && (l.Story == nil || l.Story.Hop != hop) {
		t.Fatalf("status %d, %s %s %v\n%s", status, l.Witness, l.Why, l.Questions, stderr)
	}
	return l
}

// TestPipelineTickets has a login, an ID that the first program makes up, and a cancellation. The shop gets the whole fault table.
func TestPipelineTickets(t *testing.T) {
	if os.Getenv("HOPCHECK_SHOP") == "" {
		t.Skip("`.ci/more pipelines` runs this")
	}
	dir := t.TempDir()
	mustRun(t, "cp", "-R", "../../../../docs/tickets/.", dir)
	t.Chdir(dir)
	mustRun(t, "python3", "-m", "venv", ".venv")
	mustRun(t, ".venv/bin/pip", "install", "-q", "--disable-pip-version-check", "-r", "requirements.txt")
	blames(t, "gate")
	mustRun(t, "sed", "-i.wrong", "s/pass  # the mistake/raise/", "gate.py")
	flow := blames(t, "", "--kills=30").Table.Flow
	for i, hop := range append(flow.Hops, flow.Whole) { // a part of the table shows only what does not hold
		if want := []string{"not exactly once", "not fully tested"}[i/2]; hop.Guarantee != want {
			t.Errorf("%s guarantees %s, want %s", hop.Name, hop.Guarantee, want)
		}
	}
}

// TestPipelineShop follows docs/guides/pipelines.md.
func TestPipelineShop(t *testing.T) {
	if os.Getenv("HOPCHECK_SHOP") == "" {
		t.Skip("`.ci/more pipelines` runs this")
	}
	dir := t.TempDir()
	mustRun(t, "cp", "-R", "../../../../docs/shop/.", dir)
	t.Chdir(dir)
	mustRun(t, "./install.sh")
	blames(t, "", "--only=shipping")
	caught := blames(t, "shipping")
	blames(t, "shipping", "--schedule", filepath.Join(filepath.Dir(caught.File), "schedule"))
	mustRun(t, "cp", "shipping/corrected.sql", "shipping/schema.sql")
	flow := blames(t, "").Table.Flow
	for i, hop := range append(flow.Hops, flow.Whole) {
		if want := []string{"at least once", "exactly once"}[i/2]; hop.Guarantee != want {
			t.Errorf("%s guarantees %s, want %s", hop.Name, hop.Guarantee, want)
		}
	}
}
