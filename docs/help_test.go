package docs

import (
	"os/exec"
	"strings"
	"testing"
)

func TestHelp(t *testing.T) {
	const causes = "docs/reference/causes.md"
	for _, c := range []struct {
		address    string
		status     int
		has, lacks string
	}{
		{causes, 0, "# Dual write\n", "](../"},
		{causes + "#commits-first", 0, "# Commits first\n", "# Dual write"},
		{causes + "#commits-first", 0, "**Cure:** Commit a record's offset only", "acks=all"},
		{causes + "#weak-acks", 0, "**Cure:** Set acks=all", "# Dual write"},
		{"docs", 0, causes, "docs/decisions/"},
		{"docs/none", misused, causes, "docs/decisions/"},
		{"docs/../go.mod", misused, "live: the manual has no page", "#"},
		{causes + "#none", misused, "\n  #commits-first\n", "# Commits first"},
	} {
		var stdout, stderr strings.Builder
		status, answered := Help("live", []string{"help", c.address}, &stdout, &stderr)
		text := stdout.String()
		if c.status != 0 {
			text = stderr.String()
		}
		if !answered || status != c.status || !strings.Contains(text, c.has) || strings.Contains(text, c.lacks) {
			t.Errorf("%+v: answered %v with status %d:\n%s%s", c, answered, status, &stdout, &stderr)
		}
	}
}

func TestHelpLeavesCommandsAlone(t *testing.T) {
	for _, args := range []string{"", "help", "help run", "replay docs/README.md"} {
		var out strings.Builder
		if _, answered := Help("live", strings.Fields(args), &out, &out); answered || out.Len() > 0 {
			t.Errorf("%q is answered: %s", args, &out)
		}
	}
}

func TestSectionAt(t *testing.T) {
	const first, last = "## Use `--it`\n```\n# comment\n```\n### Below\ntext\n", "## Last\nend\n"
	for anchor, want := range map[string]string{"use---it": first, "last": last, "comment": ""} {
		if got, found := sectionAt("# Title\n"+first+last, anchor); got != want || found != (want != "") {
			t.Errorf("#%s: %q, found %v", anchor, got, found)
		}
	}
}

// TestPrintedAddressesOpen wants the commands to carry each page that a message names.
func TestPrintedAddressesOpen(t *testing.T) {
	var all []string
	for _, text := range files(t, ".go") {
		for line := range strings.Lines(text) {
			if strings.Contains(line, "manual.Command(") {
				all = append(all, address.FindAllString(line, -1)...)
			}
		}
	}
	for _, a := range all {
		if text, err := read(a); err != nil || strings.Count(strings.TrimSpace(text), "\n") == 0 {
			t.Errorf("%s: %q, error %v", a, text, err)
		}
	}
}

func TestOnlyTheCommandsImportTheManual(t *testing.T) {
	const importers = `{{range .Imports}}{{if eq . "github.com/hopcheck/hopcheck/docs"}}{{$.Name}}{{end}}{{end}}`
	out, err := exec.Command("go", "list", "-C", "..", "-f", importers, "./...").Output()
	if err != nil || string(out) != "main\nlauncher\n" {
		t.Errorf("want live and simrun, got the packages %q, error %v", out, err)
	}
}
