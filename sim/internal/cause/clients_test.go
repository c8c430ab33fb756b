package cause

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

const repository = "../../../"

// TestClientCuresAreTested wants a schedule for each row. `.ci/more cures` plays all schedules in these folders.
func TestClientCuresAreTested(t *testing.T) {
	for _, c := range clientCures {
		programs := []string{c.client}
		if strings.HasPrefix(c.setting, "Spring") {
			programs = nil
		}
		if strings.Contains(c.setting, "Spring") {
			programs = append(programs, "Spring")
		}
		for _, program := range programs {
			file := program + "/" + strings.ReplaceAll(c.cause, " ", "-") + ".schedule"
			_, simulated := os.Stat(repository + "sim/clients/cures/testdata/" + file)
			if _, live := os.Stat(repository + "cmd/live/cli/testdata/cures/" + file); simulated != nil && live != nil {
				t.Errorf("a cure has no test: %v; %v", simulated, live)
			}
		}
	}
}

func TestClientCuresInManual(t *testing.T) {
	page, err := os.ReadFile(repository + "docs/clients.md")
	if err != nil {
		t.Fatal(err)
	}
	want := "| Client | Cause | Cure |\n|---|---|---|\n"
	for _, c := range clientCures {
		want += fmt.Sprintf("| %s | %s | %s |\n", c.client, c.cause, c.setting)
	}
	if !strings.Contains(strings.ReplaceAll(string(page), "`", ""), want+"\n") {
		t.Errorf("apart from its backticks, docs/clients.md must have this table:\n%s", want)
	}
}
