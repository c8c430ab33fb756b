package docs

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/docs/internal/reference"
)

var update = flag.Bool("update", false, "write the pages in docs/reference")

// TestReference wants the generated pages to be those of the present code.
func TestReference(t *testing.T) {
	files(t, ".go") // go test repeats a cached result unless the test itself has read a file that has changed
	pages, err := reference.Pages("..", t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range pages {
		path := filepath.Join("reference", name)
		if *update {
			if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if got, _ := os.ReadFile(path); string(got) != want {
			t.Errorf("docs/%s is stale. To generate it again, run: %s", path, reference.Update)
		}
	}
	found, _ := filepath.Glob("reference/*")
	for _, path := range found {
		if text, _ := os.ReadFile(path); pages[filepath.Base(path)] == "" && strings.Contains(string(text), "<!-- Generated") {
			t.Errorf("docs/%s is no longer generated: delete it", path)
		}
	}
}
