package disk

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/place"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

func write(t *testing.T, path string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte("1"), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestWatch(t *testing.T) {
	for name, c := range map[string]struct {
		changes, reads string
		want           Leak
	}{
		"a store":         {"state/group/0/CURRENT", "state/group/0/CURRENT", Leak{"./state/group/0/CURRENT", []string{"./state"}}},
		"beside the code": {"src/data/count", "src/data/count", Leak{"./src/data/count", []string{"./src/data"}}},
		"among the code":  {"src/count", "src/count", Leak{File: "./src/count"}},
		"a single file":   {"count", "count", Leak{File: "./count"}},
		"only written":    {"state/count", "src/app.py", Leak{}},
		"a cache":         {"src/__pycache__/app", "src/__pycache__/app", Leak{}},
		"of the test":     {"exec/count", "exec/count", Leak{}},
		"of another test": {"other/exec/run/lives/1", "other/exec/run/lives/1", Leak{}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, "src/app.py")
			write(t, "other/exec/run/run.json")
			scratch.Claim("other/exec/run")
			defer scratch.Keep("other/exec/run")
			w := NewWatch([]string{"."}, []string{"exec"})
			for run := range 2 {
				w.Begin()
				if run == 0 {
					write(t, c.changes)
				}
				if _, err := os.ReadFile(c.reads); err != nil {
					t.Fatal(err)
				}
				w.End()
				if _, found := w.Leak(); found && run == 0 {
					t.Error("a run may read its own files")
				}
			}
			if got, found := w.Leak(); found != (c.want.File != "") || got.File != c.want.File || !slices.Equal(got.Folders, c.want.Folders) {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}

func TestWatchOutsideTheWorkingDirectory(t *testing.T) {
	w, other := NewWatch([]string{t.TempDir()}, nil), place.Real(t.TempDir())
	file := filepath.Join(other, "MANIFEST")
	w.Begin()
	write(t, file)
	f, err := os.OpenFile(file, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	w.See([]string{strconv.Itoa(os.Getpid())})
	w.End()
	w.Begin()
	defer w.End()
	if _, err := os.ReadFile(file); err != nil {
		t.Fatal(err)
	}
	if got, _ := w.Leak(); got.File != file || len(got.Folders) != 1 || !place.Within(file, got.Folders[0]) {
		t.Errorf("got %+v", got)
	}
}
