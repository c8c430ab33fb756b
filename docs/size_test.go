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
	readmeWords = 1100
	manualWords = 50_000
	manualPages = 90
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

// TestSize keeps each written page short enough to read at once.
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

// TestSizeOfManual counts all pages with the README, also those that are generated. Its words are those of `wc -w`.
func TestSizeOfManual(t *testing.T) {
	var pages, total int
	for path, text := range files(t, ".md") {
		path = filepath.ToSlash(path)
		if path == "../README.md" || strings.HasPrefix(path, "../docs/") && !strings.Contains(path, "/testdata/") {
			pages++
			total += len(strings.Fields(text))
		}
	}
	if t.Logf("%d words in %d pages", total, pages); total > manualWords || pages > manualPages {
		t.Errorf("want at most %d words in %d pages. Remove copies, and rare cases that a message explains.", manualWords, manualPages)
	}
}
