package reference

import (
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const root = "../../../.."

var update = flag.Bool("update", false, "write the pages in docs/reference")

// TestReference wants the generated pages to be those of the present code.
func TestReference(t *testing.T) {
	dependOnSource(t)
	pages, err := Pages(root, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range pages {
		path := filepath.Join(root, "docs/reference", name)
		if *update {
			if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if strings.Contains(want+"\n", "---|\n\n") {
			t.Errorf("%s has a table without rows: the generator does not find them in the code", path)
		}
		if got, _ := os.ReadFile(path); string(got) != want {
			t.Errorf("%s is stale. To generate it again, run: %s", path, Update)
		}
	}
	found, _ := filepath.Glob(root + "/docs/reference/*")
	for _, path := range found {
		if text, _ := os.ReadFile(path); pages[filepath.Base(path)] == "" && strings.Contains(string(text), "<!-- Generated") {
			t.Errorf("%s is no longer generated: delete it", path)
		}
	}
}

// dependOnSource looks at each Go file. Otherwise go test would repeat a cached result after a change of the source.
func dependOnSource(t *testing.T) {
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(path) == ".go" {
			_, err = os.Stat(path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
