package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

// TestExecLanguages has a wrong and a right program in each language: those in Python are in docs/tutorials/exec.md.
func TestExecLanguages(t *testing.T) {
	needsLibraries(t, "exec")
	page, err := os.ReadFile("../../../docs/tutorials/exec.md")
	if err != nil {
		t.Fatal(err)
	}
	blocks := strings.Split(string(page), "```python\n")[1:]
	for i := range blocks {
		blocks[i], _, _ = strings.Cut(blocks[i], "```")
	}
	lines := strings.SplitAfter(blocks[0], "\n")
	fixed := strings.Join(lines[:len(lines)-2], "") + blocks[1] // the last line is another one
	dir := t.TempDir()
	for name, text := range map[string]string{"wrong.py": blocks[0], "right.py": fixed} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	const python = "python"
	compileJava(t, "testdata/exec/Billing.java")
	java := []string{"java", "Billing"}
	member := []string{python, "testdata/exec/member.py"}
	for _, test := range []struct {
		name         string
		flags        []string
		wrong, right []string
	}{
		{"python", nil, []string{python, filepath.Join(dir, "wrong.py")}, []string{python, filepath.Join(dir, "right.py")}},
		{
			"node", []string{"--sink", "cat $HOPCHECK_DIR/invoices"},
			[]string{"node", "testdata/exec/billing.js", "before"}, []string{"node", "testdata/exec/billing.js", "after"},
		},
		{"java", nil, append(java, "before"), append(java, "checked")},
		{"java-unchecked", nil, append(java, "after"), nil},
		{"kip848-by-name", nil, append(member, "letters", "before"), nil},
		{"kip848-by-pattern", nil, append(member, "^letters-.*", "before"), append(member, "^letters-.*", "after")},
	} {
		t.Run(test.name, func(t *testing.T) { // one after the other: some have the broker's port in their source
			l, stderr, status := runExec(t, test.wrong, test.flags...)
			if status != exit.Broken || len(l.Broken) == 0 || l.Broken[0] != "at least once" {
				t.Errorf("wrong: status %d, %+v, %s", status, l, stderr)
			}
			if test.right == nil {
				return
			}
			l, stderr, status = runExec(t, test.right, test.flags...)
			t.Logf("%d runs, %.0f s %q\n%s", l.Runs, l.WallS, l.Warnings, l.Table)
			if status != 0 || l.Verdict != held || l.Kills < 2 || l.Faults < l.Runs/2 || l.Table.Left > 0 {
				t.Errorf("right: status %d, %+v, %s", status, l, stderr)
			}
		})
	}
	managed := strings.ReplaceAll(fixed, "bootstrap_servers=", `security_protocol="SASL_SSL", sasl_mechanism="PLAIN", `+
		`sasl_plain_username="billing", sasl_plain_password="any", bootstrap_servers=`)
	t.Run("logins", func(t *testing.T) {
		holdWithLogins(t, []string{python, "-c", managed}, []string{"node", "testdata/exec/billing.js", "after"}, append(java, "checked"))
	})
}

// holdWithLogins tests correct programs that use TLS and SASL.
func holdWithLogins(t *testing.T, commands ...[]string) {
	t.Setenv("KAFKA_PASSWORD", "of node")
	t.Setenv("KAFKA_JAAS", `org.apache.kafka.common.security.scram.ScramLoginModule required username="billing" password="of java";`)
	for _, command := range commands {
		flags := []string{"--kills", "2"}
		if command[0] == "node" {
			flags = append(flags, "--sink", "cat $HOPCHECK_DIR/invoices")
		}
		if l, stderr, status := runExec(t, command, flags...); status != 0 || strings.Contains(stderr, "use no TLS") {
			t.Errorf("%s: status %d, %+v, %s", command[0], status, l, stderr)
		}
	}
}
