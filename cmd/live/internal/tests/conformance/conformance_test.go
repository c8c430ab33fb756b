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

// interpreter returns the command for a program of testdata, in Python or JavaScript.
func interpreter(t *testing.T, name string, args ...string) *exec.Cmd {
	t.Helper()
	program := filepath.Join(libraries(t), "python/bin/python")
	if strings.HasSuffix(name, ".js") {
		program = "node"
	}
	command := exec.CommandContext(t.Context(), program, append([]string{filepath.Join("testdata", name)}, args...)...)
	modules := filepath.Join(libraries(t), "node_modules") + ":" + filepath.Join(os.Getenv("HOPCHECK_DATABASES"), "node_modules")
	command.Env = append(os.Environ(), "NODE_PATH="+modules, "PYTHONDONTWRITEBYTECODE=1")
	return command
}

// script runs such a program, and returns what it prints.
func script(t *testing.T, name string, args ...string) string {
	t.Helper()
	out, err := interpreter(t, name, args...).CombinedOutput()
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
