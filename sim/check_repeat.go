package sim

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/crew"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/fit"
)

// replayCommand returns the command that repeats a failure by its file.
func replayCommand(test, path string) string {
	return commandFor(test) + " -hopcheck.replay " + fit.ShellWord(path)
}

// planningFlags decide, together with the seed, which schedules a campaign runs. A shard needs the folder of its report.
var planningFlags = []string{
	"hopcheck.schedules", "hopcheck.for", "hopcheck.every-fault", "hopcheck.keep-going", "hopcheck.shard", "hopcheck.report",
}

// seedCommand returns the command that runs the campaign again.
func (c Campaign) seedCommand(test string) string {
	words := []string{commandFor(test)}
	if c.Seed != 0 { // only the option Seed gives 0, and the flag would draw another one
		words = append(words, fmt.Sprint("-rapid.seed=", c.Seed))
	}
	if c.rapid.Checks > 0 {
		words = append(words, fmt.Sprint("-rapid.checks=", c.rapid.Checks))
	}
	flag.Visit(func(f *flag.Flag) {
		if slices.Contains(planningFlags, f.Name) {
			words = append(words, "-"+f.Name+"="+fit.ShellWord(f.Value.String()))
		}
	})
	if testing.Short() {
		words = append(words, "-short")
	}
	if c.long() {
		words = append(words, "-timeout=0")
	}
	return strings.Join(words, " ")
}

// commandFor returns the command that runs one test. It works in the root of the module, and in the folder of the package.
func commandFor(test string) string {
	command, pkg := testCommand(), testPackage()
	info, ok := debug.ReadBuildInfo()
	if !ok {
		info = new(debug.BuildInfo)
	}
	for _, s := range info.Settings {
		if s.Key == "-tags" {
			command += " -tags " + fit.ShellWord(s.Value)
		}
	}
	hasImportPath := ok && pkg != "command-line-arguments"
	if pkg == info.Main.Path || !hasImportPath {
		pkg = "."
	}
	return fmt.Sprintf("%s -run %s %s", command, fit.ShellWord(crew.Pattern(test)), pkg)
}

// replay plays the schedule in a file instead of the campaign.
func (c Campaign) replay(t *testing.T, path string) {
	t.Helper()
	s, err := schedule.Load(inPackageOrModule(path))
	if err != nil {
		t.Fatal(err)
	}
	if s.World != c.World.Name {
		t.Skipf("%s is a schedule of world %s, not of %s", path, s.World, c.World.Name)
	}
	c.Replay = &Saved{path, s}
	report, err := c.Run(t)
	if err != nil {
		t.Fatal(err)
	}
	c.end(t, report)
}

// inPackageOrModule finds the file of a flag. A test runs in the folder of its package, but the user may have typed the path in a
// folder above it, up to the root of the module.
func inPackageOrModule(path string) string {
	exists := func(parts ...string) bool {
		_, err := os.Stat(filepath.Join(parts...))
		return err == nil
	}
	dir, err := os.Getwd()
	if err != nil || filepath.IsAbs(path) || exists(path) {
		return path
	}
	for !exists(dir, "go.mod") && dir != filepath.Dir(dir) {
		dir = filepath.Dir(dir)
		if exists(dir, path) {
			return filepath.Join(dir, path)
		}
	}
	return path
}
