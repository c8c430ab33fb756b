package cause

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const repository = "../../../../"

// TestClientCuresAreTested wants a schedule for each row. `.ci/check cures more/cures` plays all schedules in these folders.
func TestClientCuresAreTested(t *testing.T) {
	for _, c := range clientCures {
		wantSchedules(t, c.client, c.cause, 1)
	}
	rows := make(map[[2]string]int)
	for _, c := range frameworkCures {
		if rows[[2]string{c.framework, c.cause}]++; c.framework != relay { // sim/story has the relays
			wantSchedules(t, c.framework, c.cause, rows[[2]string{c.framework, c.cause}])
		}
	}
}

// TestAutomaticCommitsAreNotAssumed wants each such setting in the part of its row that a program with its own commits does not get.
func TestAutomaticCommitsAreNotAssumed(t *testing.T) {
	setting := regexp.MustCompile(`(?i)enable.auto|AutoCommitMarks|DisableAutoCommit`)
	for _, c := range clientCures {
		if forAll, _, _ := strings.Cut(c.setting, ifAutomatic); setting.MatchString(forAll) {
			t.Errorf("%s, %s: want %q before %s", c.client, c.cause, ifAutomatic, setting.FindString(forAll))
		}
	}
}

func TestEachCauseSaysWhatIsAtRisk(t *testing.T) {
	for _, c := range All {
		if saysItItself := strings.HasPrefix(c.Cure, "A "); AtRisk(c.Name) == "" && !saysItItself {
			t.Errorf("at_risk.go needs a sentence for %q", c.Name)
		}
	}
}

func wantSchedules(t *testing.T, program, cause string, least int) {
	t.Helper()
	pattern := strings.ReplaceAll(program+"/"+cause, " ", "-") + "*.schedule"
	simulated, _ := filepath.Glob(repository + "sim/clients/cures/testdata/" + pattern) // the pattern is valid
	if live, _ := filepath.Glob(livePrograms + pattern); len(simulated)+len(live) < least {
		t.Errorf("a cure has no test: want %d of %s", least, pattern)
	}
}
