package cli

import (
	"slices"
	"strings"
	"testing"
)

// TestExecIncidents plays each fault with a wrong program, and with its correct twin.
func TestExecIncidents(t *testing.T) {
	withDrivers(t)
	table := "--postgres=" + savedAs(t, "schema.sql", "create table notes (id text primary key, note varchar(50))")
	const web, lost, stuck = "--web=SEARCH_URL", "at least once", "processes all records"
	for name, c := range map[string]struct {
		fault, breaks string
		flags         []string
	}{
		"closed":     {"down P at call sql-insert 1 for 10s closed-port", lost, []string{table}},
		"failover":   {"error P call sql-insert 2 read-only", stuck, []string{table}},
		"hang":       {"hang P at call http 2", stuck, []string{web, "--with=hang"}},
		"bulk":       {"down P at call http 2 for 2s partial-bulk", lost, []string{web, "--claim=exactly-once"}},
		"unstorable": {"crash P after call sql-insert 1", lost, []string{table, "--with=unstorable"}},
		"ordered":    {"error P request Produce 1 INVALID_RECORD", "in order", []string{"--request=POST /notes", "--claim=in-order"}},
	} {
		plan := savedAs(t, "schedule", "version 3\nworld program\nseed 1\n"+strings.Replace(c.fault, " P ", " program/0 life 1 ", 1)+"\n")
		flags := append(c.flags, "--records=12", `--record={"id":"{id}","note":"n{n}"}`, "--schedule", plan)
		for _, twin := range []string{"wrong", "right"} {
			t.Run(name+" "+twin, func(t *testing.T) {
				l, stderr, status := runExec(t, []string{"python", "incidents.py", name, twin}, flags...)
				t.Log(l.Witness, l.Fault, l.Warnings)
				if twin == "right" && status != 0 || twin == "wrong" && !slices.Contains(l.Broken, c.breaks) {
					t.Errorf("status %d, %+v, %s", status, l, stderr)
				}
			})
		}
	}
}

// Spring's pool keeps a read-only connection for 30 minutes, and then the program goes on.
func TestExecIncidentsSpareAPoolWithALifetime(t *testing.T) {
	withDrivers(t)
	compileJava(t, "WithJpa.java")
	plan := savedAs(t, "schedule", "version 3\nworld program\nseed 1\nerror program/0 life 1 call sql-insert 2 read-only\n")
	testVariants(t, "java billing.WithJpa", []string{"--postgres=empty", "--schedule", plan}, variant{"--checks=true --retries=true", once, ""})
}
