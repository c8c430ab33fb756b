package reference

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/util/release"
)

// TestVersion runs the commands with an empty PATH, so they cannot compile anything.
func TestVersion(t *testing.T) {
	bin := t.TempDir()
	build := exec.Command("go", "build", "-C", root, "-buildvcs=false", "-ldflags=-s -w", "-o", bin+"/", "./cmd/live", "./cmd/simrun")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, program := range []string{"live", "simrun"} {
		for _, argument := range []string{"version", "--version", "-v"} {
			ask := exec.Command(filepath.Join(bin, program), argument)
			ask.Env = []string{"PATH="}
			out, err := ask.Output()
			if want := program + " version " + release.Number() + " (go"; err != nil || !strings.HasPrefix(string(out), want) {
				t.Errorf("%s %s prints %q, want %q. Error: %v", program, argument, out, want, err)
			}
		}
	}
}

func TestReleaseIsListed(t *testing.T) {
	const path = root + "/docs/changelog.md"
	if page, _ := os.ReadFile(path); !strings.Contains(string(page), "\n## "+release.Number()+"\n") {
		t.Errorf("%s has no section for %s", path, release.Number())
	}
}
