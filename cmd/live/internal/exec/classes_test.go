package exec

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
)

func TestWriteBesideExtractedJar(t *testing.T) {
	dir := t.TempDir()
	q := quickStarts{ready: map[string]programs.Quicker{stateFolder: {Jar: filepath.Join(dir, "boot.jar")}}}
	if why := q.giveUp(false); why != "" || q.jars() == nil {
		t.Errorf("without a write, it gives up: %q", why)
	}
	if err := os.WriteFile(filepath.Join(dir, "seen.txt"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if why := q.giveUp(false); !strings.Contains(why, "seen.txt") || q.jars() != nil || q.giveUp(true) != "" {
		t.Errorf("after a write, it says %q and uses %q", why, q.jars())
	}
}
