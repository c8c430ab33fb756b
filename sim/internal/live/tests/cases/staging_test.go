package cases

import (
	"maps"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/pgrun"
	"github.com/hopcheck/hopcheck/sim/internal/servers/postgres/server"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

// The tests in this file have Go code that a case cannot state, so only `live run` plays them.

func wantMisused(t *testing.T, test, want string) {
	t.Helper()
	if end := runPackage(t, test, nil); end.status != exit.Misused || !strings.Contains(end.all(), want) {
		t.Errorf("status %d, want %d and %q:\n%.2000s", end.status, exit.Misused, want, end.all())
	}
}

func TestRunWithMistakeInRule(t *testing.T) {
	if !whole() {
		effort.WholeOnly(t)
	}
	t.Parallel()
	const failed, panics = "the test itself has failed: a rule", `mistake in the rule "reads too far": panic`
	end := runPackage(t, "TestRuleWithMistake", nil)
	if end.status != exit.NotRun || !strings.Contains(end.all(), failed) || !strings.Contains(end.all(), panics) {
		t.Errorf("status %d, want %d, %q and %q:\n%.2000s", end.status, exit.NotRun, failed, panics, end.all())
	}
}

func TestRunRefusesByName(t *testing.T) {
	onlyWithAllCases(t)
	wantMisused(t, "TestRequests", "cannot test Hop.Request")
}

func onlyWithAllCases(t *testing.T) {
	if !*playAll {
		t.Skip("it needs -cases.all")
	}
	t.Parallel()
}

func TestRunWithRelay(t *testing.T) {
	onlyWithAllCases(t)
	r := resultOf(t, runPackage(t, "TestRelay", nil))
	if r.status != 0 || r.answers["at least once"] != "held" || r.answers["exactly once"] != "no" {
		t.Errorf("status %d, want 0, no loss, and a duplicate from the relay:\n%s", r.status, r.output)
	}
}

func TestRunWithRulesOnSharedServer(t *testing.T) {
	onlyWithAllCases(t)
	staging, err := server.Start()
	if err != nil {
		t.Fatal(err)
	}
	defer staging.Stop()
	r := resultOf(t, runPackage(t, "TestRules", []string{"DATABASE_URL=" + staging.URL("postgres")}))
	if want := map[string]string{"in SQL": "held", "in Go": "held", "a command": "held"}; r.status != 0 || !maps.Equal(r.answers, want) {
		t.Errorf("status %d:\n%s", r.status, r.output)
	}
	if !strings.Contains(r.output, "cannot see a loss") {
		t.Errorf("the command holds without the program, and the verdict does not say so:\n%s", r.output)
	}
	if left, err := pgrun.Server(staging.URL("postgres")).Left(); len(left) > 0 || err != nil {
		t.Errorf("left are the databases %q, %v", left, err)
	}
}
