package docs

import (
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// The comment of each public package has one of these sentences in its first lines.
const (
	forUsers    = "This package is for users of Hopcheck."
	notForUsers = "This package is not for users of Hopcheck."
	firstLines  = 15
)

// TestPackages wants each public package to say whether it is for users, and the manual to list those that are.
func TestPackages(t *testing.T) {
	const path = "../docs/guides/install.md"
	var want []string
	for name, comment := range publicPackages(t) {
		lines := strings.Split(comment, "\n")
		top := strings.Join(lines[:min(len(lines), firstLines)], " ")
		switch is, isNot := strings.Contains(top, forUsers), strings.Contains(top, notForUsers); {
		case is == isNot:
			t.Errorf("package %s: make it internal, or write one of these in the first %d lines of its comment:\n%s\n%s",
				name, firstLines, forUsers, notForUsers)
		case is:
			want = append(want, name)
		}
	}
	_, section, _ := strings.Cut(files(t, ".md")[path], "\n## Packages for users\n")
	section, _, _ = strings.Cut(section, "\n## ")
	var got []string
	for _, cell := range regexp.MustCompile("(?m)^\\| `(.*?)` \\|").FindAllStringSubmatch(section, -1) {
		got = append(got, strings.Split(cell[1], "`, `")...)
	}
	slices.Sort(got)
	if slices.Sort(want); !slices.Equal(got, want) {
		t.Errorf("%s lists the packages\n%q\nbut these say that they are for users:\n%q", path, got, want)
	}
}

// publicPackages returns the comment of each package of this module that is neither internal nor a command, by folder.
func publicPackages(t *testing.T) map[string]string {
	t.Helper()
	list := exec.Command("go", "list", "-f",
		`{{if ne .Name "main"}}{{range .GoFiles}}.{{slice $.ImportPath (len $.Module.Path)}}/{{println .}}{{end}}{{end}}`, "./...")
	list.Dir, list.Stderr = "..", os.Stderr
	out, err := list.Output()
	if err != nil {
		t.Fatal(err)
	}
	all := make(map[string]string)
	for _, path := range strings.Fields(string(out)) {
		if strings.Contains(path, "/internal/") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join("..", path), nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		all[filepath.ToSlash(filepath.Dir(path))] += file.Doc.Text()
	}
	return all
}
