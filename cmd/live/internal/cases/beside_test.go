package cases

import (
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

func skipIfShort(t *testing.T) {
	t.Helper()
	if !whole() {
		t.Skip("HOPCHECK_TESTS=whole runs this")
	}
}

// TestRunRefusesTwoHops has a test with two programs. Real servers get only one, and it must not be judged as the other.
func TestRunRefusesTwoHops(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	const want = "calls CheckHop 2 times"
	if end := runPackage(t, "TestTwice", nil, "--crashes", "1"); end.status != exit.Misused || !strings.Contains(end.all(), want) {
		t.Errorf("status %d, want %d and %q:\n%.2000s", end.status, exit.Misused, want, end.all())
	}
}

// TestExecUnusedSinkIsUndecided wants a script to get a verdict, although the reason for it names a flag.
func TestExecUnusedSinkIsUndecided(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	r := liveExec(t, named(t, "unused-sink"))
	if r.status != exit.Undecided || r.verdict != "undecided" {
		t.Errorf("status %d and verdict %q, want %d and undecided:\n%s", r.status, r.verdict, exit.Undecided, r.output)
	}
}

func named(t *testing.T, name string) *testCase {
	t.Helper()
	for _, c := range load(t) {
		if c.name == name {
			return c
		}
	}
	t.Fatalf("there is no case %s", name)
	return nil
}
