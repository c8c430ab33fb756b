package releasetest

import (
	"errors"
	"flag"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
)

var (
	name    = flag.String("released.name", "", "record the facts of the release with this name")
	program = flag.String("released.program", "", "absolute path of the program of that release")
	types   = flag.Bool("released.types", false, "this tree is that release: record the fields of its types, too")
)

// Guard describes the command of this tree.
type Guard struct {
	// Run runs it in the working directory, and returns its standard output and exit status.
	Run func(args ...string) (out string, status int)
	// Lines has values of the types that --json prints, by their field "kind".
	Lines map[string][]any
	// Folders are copied beside the input of the calls.
	Folders []string
}

// Check fails the test for each fact of a release that is no longer true. It changes the working directory.
func (g Guard) Check(t *testing.T) {
	dir, err := filepath.Abs("testdata/released")
	must(t, err)
	work := t.TempDir()
	for _, folder := range g.Folders {
		must(t, os.CopyFS(filepath.Join(work, filepath.Base(folder)), os.DirFS(folder)))
	}
	t.Chdir(work)
	must(t, os.CopyFS(".", os.DirFS(filepath.Join(dir, "input"))))
	if *name != "" {
		g.record(t, dir)
		return
	}
	today := g.observe(t, dir)
	releases, err := fs.Glob(os.DirFS(dir), "*.facts")
	if len(releases) == 0 {
		t.Fatalf("%s has no release: %v", dir, err)
	}
	for _, file := range releases {
		release := strings.TrimSuffix(file, ".facts")
		base := filepath.Join(dir, release)
		offered := facts{}
		for _, fact := range lines(t, base+".facts") {
			offered[fact] = true
		}
		if len(offered) == 0 {
			t.Errorf("%s is empty", file)
		}
		for _, line := range lines(t, base+".jsonl") {
			must(t, offered.printed("field ", line, false))
		}
		gone := lines(t, base+".gone")
		for _, fact := range slices.Sorted(maps.Keys(offered)) {
			if !today[fact] && !slices.ContainsFunc(gone, func(s string) bool { return strings.HasPrefix(fact, s) }) {
				t.Errorf("release %s had this, bring it back: %s", release, fact)
			}
		}
	}
}

// record writes the facts of the program that the flags name.
func (g Guard) record(t *testing.T, dir string) {
	g.Run = func(args ...string) (string, int) { return Output(t, exec.Command(*program, args...)) }
	if !*types {
		g.Lines = nil
	}
	text := strings.Join(slices.Sorted(maps.Keys(g.observe(t, dir))), "\n") + "\n"
	must(t, os.WriteFile(filepath.Join(dir, *name+".facts"), []byte(text), 0o644))
}

// Output runs a process, and returns its standard output and exit status.
func Output(t *testing.T, cmd *exec.Cmd) (string, int) {
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

func (g Guard) observe(t *testing.T, dir string) facts {
	f := facts{}
	f.help(g, nil)
	for _, call := range lines(t, filepath.Join(dir, "calls.txt")) {
		must(t, f.call(g, call))
	}
	for kind, values := range g.Lines {
		for _, v := range values {
			f.declared("field "+kind, reflect.TypeOf(v))
		}
	}
	return f
}

// lines returns the lines of a file without comments, or none if it does not exist.
func lines(t *testing.T, file string) []string {
	text, err := os.ReadFile(file)
	if !errors.Is(err, fs.ErrNotExist) {
		must(t, err)
	}
	all := strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' || r == '\r' })
	return slices.DeleteFunc(all, func(line string) bool { return line[0] == '#' })
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
