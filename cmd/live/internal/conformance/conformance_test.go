package conformance

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/hopcheck/hopcheck/cmd/live/internal/servers/serverstest"
)

var check = serverstest.Check

// libraries returns the folder with the drivers for Python and Node, or skips the test.
func libraries(t *testing.T) string {
	t.Helper()
	folder := os.Getenv("HOPCHECK_STORES")
	if folder == "" {
		t.Skip("run `.ci/more conformance`")
	}
	return folder
}

// script runs a program of testdata, in Python or JavaScript, and returns what it prints.
func script(t *testing.T, name string, args ...string) string {
	t.Helper()
	interpreter := filepath.Join(libraries(t), "python/bin/python")
	if strings.HasSuffix(name, ".js") {
		interpreter = "node"
	}
	command := exec.CommandContext(t.Context(), interpreter, append([]string{filepath.Join("testdata", name)}, args...)...)
	command.Env = append(os.Environ(), "NODE_PATH="+filepath.Join(libraries(t), "node_modules"), "PYTHONDONTWRITEBYTECODE=1")
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", name, err, out)
	}
	return string(out)
}

// same fails unless a driver has got the same from the server itself and through the proxy.
func same(t *testing.T, direct, proxied string) {
	t.Helper()
	if strings.TrimSpace(direct) == "" {
		t.Error("nothing was printed")
	}
	if diff := cmp.Diff(strings.Split(direct, "\n"), strings.Split(proxied, "\n")); diff != "" {
		t.Errorf("- direct, + through the proxy:\n%s", diff)
	}
	t.Log("\n" + direct)
}
