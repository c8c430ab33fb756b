package cli

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// TestComposeAddresses has programs whose own settings say kafka:29092 and postgres:5432. Each has a fixed port.
func TestComposeAddresses(t *testing.T) {
	needsLibraries(t, "addresses")
	t.Chdir("testdata/databases")
	const databases = "../../" + corpus + "databases/"
	compileJava(t, databases+"jpa/WithJpa.java")
	t.Setenv("CLASSPATH", os.Getenv("CLASSPATH")+":"+databases+"jpa") // for application.properties
	for _, c := range []struct{ name, command, schema, breaks string }{
		{"Python", "python compose/billing.py", databases + "postgres.sql", ""},
		{"wrong Python", "python compose/billing.py early", databases + "postgres.sql", "at least once"},
		{"Node", "node compose/billing.js", databases + "postgres.sql", ""},
		{"Spring", "java @compose/java.options billing.WithJpa --checks=true --retries=true", "empty", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			// The script notes each start at which the program of another run has the lock. Without --workers, runs that share this
			// file would go one after another.
			overlaps := t.TempDir() + "/overlaps"
			script := `exec 9>>"$0.lock"; flock -n 9 || echo >>"$0"; exec "$@"`
			command := append([]string{"sh", "-c", script, overlaps}, strings.Fields(c.command)...)
			l, stderr, status := runExec(t, command, "--postgres", c.schema, "--kills", "8", "--without", "deploy", "--workers", "3")
			t.Logf("%s after %d runs, %.0f s %q\n%s%s", l.Verdict, l.Runs, l.WallS, l.Warnings, stderr, l.Table)
			if c.breaks == "" && status != 0 || c.breaks != "" && !slices.Contains(l.Broken, c.breaks) {
				t.Errorf("status %d, %+v", status, l)
			}
			for _, server := range []string{"Kafka at kafka:29092", "PostgreSQL at postgres:5432"} {
				if !strings.Contains(stderr, server+" is replaced") {
					t.Errorf("the program has not used %s", server)
				}
			}
			if mustRun(t, "test", "-s", overlaps); strings.Contains(fmt.Sprint(l.Bounds), "beside other runs") {
				t.Errorf("runs have disturbed each other")
			}
		})
	}
}
