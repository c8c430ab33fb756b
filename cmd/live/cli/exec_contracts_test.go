package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

// TestExecContracts has programs in Python in the patterns of production services. Most need a rule or a statement.
func TestExecContracts(t *testing.T) {
	needsLibraries(t, "contracts")
	t.Chdir("testdata/contracts")
	const key = "--idempotency-key=POST PAYMENTS_URL/v2/payments=idempotency_key"
	for _, c := range []struct {
		program, args, flag string
		status              int
		says                string
	}{
		{"last_event", "wrong", "--rule=rules/balances.sql", exit.Broken, "balances: no, run"},
		{"last_event", "right", "--rule=rules/balances.sql", 0, "balances: held"},
		{"stock", "wrong", "--rule=rules/stock.sql", exit.Broken, "stock: no, run"},
		{"stock", "right", "--rule=rules/stock.sql", 0, "stock: held"},
		{"payment_key", "wrong", key, exit.Broken, "exactly once: no, run"},
		{"payment_key", "right", key, 0, "exactly once: held"},

		{"stock", "right", "--claim=exactly-once", 0, "exactly once: held"},
		{"inbox_outbox", "wrong 2", "--claim=at-least-once", exit.Broken, "at least once: no, run"},
		{"inbox_outbox", "right 2", "--claim=at-least-once", 0, "at least once: held"},
	} {
		t.Run(c.program+" "+c.args, func(t *testing.T) {
			flags := []string{"--config", c.program + ".yaml", "--strict", c.flag}
			if c.status == 0 && *driverRuns > 0 {
				flags = append(flags, fmt.Sprint("--kills=", *driverRuns))
			}
			out, status := execApart(t, strings.Fields("python "+c.program+".py "+c.args), flags...)
			if t.Log(out); status != c.status || !strings.Contains(out, "\n"+c.says) {
				t.Errorf("status %d, want %d and %q", status, c.status, c.says)
			}
		})
	}
}
