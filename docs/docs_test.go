package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// files returns the text of all files of the repository with this ending, by path.
func files(t *testing.T, ending string) map[string]string {
	t.Helper()
	all := make(map[string]string)
	err := filepath.WalkDir("..", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || !strings.HasSuffix(path, ending) {
			return err
		}
		text, err := os.ReadFile(path)
		all[path] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestLinks(t *testing.T) {
	for path, text := range files(t, ".md") {
		for _, m := range link.FindAllStringSubmatch(block.ReplaceAllString(text, ""), -1) {
			if strings.Contains(m[1], "://") {
				continue
			}
			to := path
			if m[1] != "" {
				to = filepath.Join(filepath.Dir(path), m[1])
			}
			if _, err := os.Stat(to); err != nil {
				t.Errorf("%s: there is no %s", path, m[1])
			} else if m[2] != "" && !slices.Contains(anchors(t, to), m[2]) {
				t.Errorf("%s: %s has no heading for #%s", path, to, m[2])
			}
		}
	}
}

func anchors(t *testing.T, path string) []string {
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return anchorsOf(string(text))
}

// TestCode wants each paragraph of Go code to stand in a Go file too, so that it compiles and runs.
func TestCode(t *testing.T) {
	indent := regexp.MustCompile(`(?m)^\s+`)
	var code strings.Builder
	for _, text := range files(t, ".go") {
		code.WriteString(indent.ReplaceAllString(text, ""))
	}
	pages, err := Pages("..")
	if err != nil {
		t.Fatal(err)
	}
	for path, text := range files(t, ".md") {
		if !slices.Contains(pages, path) { // decisions and findings show parts
			continue
		}
		for _, m := range block.FindAllStringSubmatch(text, -1) {
			for _, part := range paragraphs(m[2]) {
				if m[1] == "go" && !strings.Contains(code.String(), indent.ReplaceAllString(part, "")) {
					t.Errorf("%s: no Go file has this code:\n%s", path, part)
				}
			}
		}
	}
}

// goCode finds what only Go code has, and no command or output: a declaration, an import, a call or a literal from a
// package, or a field of a literal.
var goCode = regexp.MustCompile(`(?m) := |^\s*(package \w+$|import [("]|func |(var|type|const) \w+ |_ "|[A-Z]\w*: .*[,{]$)|` +
	`\b[a-z]\w*\.[A-Z]\w*[({]`)

// otherLanguages are marks of code that can look like Go.
var otherLanguages = []string{"java", "js", "json", "python", "sql", "yaml"}

// unmarked returns the blocks of a page that have Go code, but not the mark "go".
func unmarked(page string) (all []string) {
	for _, m := range block.FindAllStringSubmatch(page, -1) {
		if m[1] != "go" && !slices.Contains(otherLanguages, m[1]) && goCode.MatchString(m[2]) {
			all = append(all, m[2])
		}
	}
	return all
}

// TestMarks wants the mark without which TestCode does not see Go code.
func TestMarks(t *testing.T) {
	for path, text := range files(t, ".md") {
		for _, code := range unmarked(text) {
			t.Errorf("%s: begin this block with ```go:\n%s", path, code)
		}
	}
}

func TestUnmarked(t *testing.T) {
	for code, isGo := range map[string]bool{
		"pkg.Call(t, x)":                     true,
		"Field: []pkg.Type{\n\t{A: 1},\n},":  true,
		`Field: "text",`:                     true,
		"n := 1":                             true,
		"func f() {\n\t...":                  true,
		"var n = 1":                          true,
		`_ "example.com/pkg"`:                true,
		"go test -run '^TestA$' . -a.b 1":    false,
		"live exec --record '{.user}' -- a":  false,
		"at least once: no, run 3 broke it":  false,
		"PUT /a\nAuthorization: Bearer test": false,
	} {
		for mark, checked := range map[string]bool{"": true, "golang": true, "text": true, "go": false, "python": false} {
			if got := len(unmarked("```"+mark+"\n"+code+"\n```\n")) > 0; got != (isGo && checked) {
				t.Errorf("%q with the mark %q: reported: %v", code, mark, got)
			}
		}
	}
}

// head is the package clause and the imports of a program.
var head = regexp.MustCompile(`^package \w+\s+(import (\([^)]*\)|.*)\s+)*`)

// paragraphs returns the paragraphs of Go code, without its head.
func paragraphs(code string) []string { return strings.Split(head.ReplaceAllString(code, ""), "\n\n") }

func TestParagraphs(t *testing.T) {
	want := []string{"var (\n\ta = 1\n)", "func main() {}\n"}
	for _, begin := range []string{
		"", "package main\n\n", "package main\n\nimport \"os\"\n\n", "package main\n\nimport (\n\t\"io\"\n\n\t\"os\"\n)\n\n",
	} {
		if got := paragraphs(begin + strings.Join(want, "\n\n")); !slices.Equal(got, want) {
			t.Errorf("after %q: %q, want %q", begin, got, want)
		}
	}
}
