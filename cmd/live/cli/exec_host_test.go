package cli

import (
	"strings"
	"testing"
)

func TestExecOnMacNamesTheGuideFirst(t *testing.T) {
	t.Chdir(t.TempDir())
	defer func(was string) { system = was }(system)
	for name, want := range map[string]bool{"darwin": true, "linux": false} {
		system = name
		_, stderr, _ := runHere(t, "exec", "--build=exit 1", "--", "true")
		if first, _, _ := strings.Cut(stderr, "\n"); strings.Contains(first, "docs/guides/containers.md") != want {
			t.Errorf("%s: %s", name, stderr)
		}
	}
}
