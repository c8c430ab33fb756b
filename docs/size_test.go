package docs

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"
)

const (
	pageWords   = 1200
	readmeWords = 999
)

// words counts the words of a page, also in code. Marks such as the bars of a table do not count.
func words(page string) (n int) {
	for field := range strings.FieldsSeq(page) {
		if strings.ContainsFunc(field, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }) {
			n++
		}
	}
	return n
}

// TestSize keeps each written page short enough to read at once. The manual as a whole has no limit.
func TestSize(t *testing.T) {
	pages, err := Pages("..")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range append(pages, "../docs/README.md") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		n, most := words(string(text)), pageWords
		if path == filepath.Join("..", "README.md") {
			most = readmeWords
		}
		if t.Logf("%5d %s", n, path); n > most {
			t.Errorf("%s has %d words, want at most %d. Split it by subject, or move its rare cases to the reference. "+
				"Keep its examples, definitions and reasons.", path, n, most)
		}
	}
}
