package docs

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const mostWords = 22000

// TestSize keeps the user's manual short enough to read. This command in docs gives the same number:
//
//	cat $(grep -L '<!-- Generated' {tutorials,guides,explanations,reference}/*.md) | wc -w
func TestSize(t *testing.T) {
	const readmeWords = 900
	pages, err := Pages("..")
	if err != nil {
		t.Fatal(err)
	}
	var sizes strings.Builder
	total := 0
	for _, path := range pages {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		words := len(strings.Fields(string(text)))
		if path == filepath.Join("..", "README.md") {
			if words >= readmeWords {
				t.Errorf("README.md has %d words, want fewer than %d", words, readmeWords)
			}
			continue
		}
		total += words
		fmt.Fprintf(&sizes, "%6d %s\n", words, path)
	}
	t.Logf("%d words", total)
	if total > mostWords {
		t.Errorf("tutorials, guides, explanations and the written reference have %d words, want at most %d. Words are counted as by "+
			"wc -w, with code blocks and the bars of tables. Cut what another page, --help or go doc says:\n%s", total, mostWords, &sizes)
	}
}
