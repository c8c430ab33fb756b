package promise

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestGoCode compiles the Go code of the docs.
func TestGoCode(t *testing.T) {
	dependOnSource(t)
	dir := userModule(t)
	for _, path := range frozen(t, "go/*.go.txt") {
		write(t, filepath.Join(dir, strings.TrimSuffix(filepath.Base(path), ".txt")), textOf(t, path))
	}
	if out, status := run(t, dir, "go", "build", "-gcflags=-e"); status != 0 {
		t.Errorf("the code in testdata/go no longer compiles:\n%s", out)
	}
}

// word fits a word of a command line, with its quotes.
var word = regexp.MustCompile(`(?:'[^']*'|[^\s'])+`)

// TestCommandLines gives each command line to its parser.
func TestCommandLines(t *testing.T) {
	for line := range strings.Lines(textOf(t, "testdata/commands.txt")) {
		words := word.FindAllString(line, -1)
		if len(words) == 0 || words[0] == "#" {
			continue
		}
		for i := range words {
			words[i] = strings.ReplaceAll(words[i], "'", "")
		}
		if out, ok := parses(t, words[0], words[1:]); !ok {
			t.Errorf("this no longer works: %s%s", line, out)
		}
	}
}

// parses reports whether a program accepts its arguments. It starts no test.
func parses(t *testing.T, program string, args []string) (out string, ok bool) {
	dir := t.TempDir()
	switch {
	case program == "go":
		out, status := run(t, dir, built(t, "test"), append(args[1:], "-test.list", "TestBill$")...)
		return out, status == 0 && out == "TestBill\n"
	case program == "simrun" && args[0] == "init": // --separate refuses such a folder, and changes nothing
		write(t, filepath.Join(dir, "billing_test.go"), textOf(t, "testdata/go/start.go.txt"))
		out, _ := run(t, dir, built(t, "simrun"), args...)
		return out, strings.Contains(out, "a test here imports Hopcheck")
	case program == "simrun":
		program = "simulator"
	}
	// The flags are parsed before the help is printed. An unknown command gets the help of the program.
	usage := `Usage:\s+` + strings.Replace(program, "simulator", "simrun", 1)
	at := 0
	if !strings.HasPrefix(args[0], "-") {
		usage, at = usage+" "+args[0], 1
	}
	out, status := run(t, dir, built(t, program), slices.Insert(args, at, "--help")...)
	return out, status == 0 && regexp.MustCompile(usage).MatchString(out)
}

// TestOptionFiles lets `live exec` read each file with an unknown key at its end. That key must be the first mistake.
func TestOptionFiles(t *testing.T) {
	for _, path := range frozen(t, "options/*.yaml") {
		dir, text := t.TempDir(), textOf(t, path)
		write(t, filepath.Join(dir, "hopcheck.yaml"), text+"last-key: 1\n")
		want := fmt.Sprintf(`hopcheck.yaml:%d: unknown key "last-key"`, strings.Count(text, "\n")+1)
		if out, _ := run(t, dir, built(t, "live"), "exec"); !strings.Contains(out, want) {
			t.Errorf("%s is no longer read:\n%s", path, out)
		}
	}
}
