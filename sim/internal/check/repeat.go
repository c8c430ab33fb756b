package check

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/overlay"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/shard"
	"github.com/hopcheck/hopcheck/sim/support/fit"
	"github.com/hopcheck/hopcheck/sim/support/shipped"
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
func (c testCampaign) seedCommand(test string) string {
	words := []string{commandFor(test)}
	if c.Seed != 0 { // only the option Seed gives 0, and the flag would draw another one
		words = append(words, fmt.Sprint("-rapid.seed=", c.Seed))
	}
	if c.Rapid.Checks > 0 {
		words = append(words, fmt.Sprint("-rapid.checks=", c.Rapid.Checks))
	}
	flag.Visit(func(f *flag.Flag) {
		if slices.Contains(planningFlags, f.Name) {
			words = append(words, "-"+f.Name+"="+fit.ShellWord(f.Value.String()))
		}
	})
	if testing.Short() {
		words = append(words, "-short")
	}
	if c.RunsInBatches() {
		words = append(words, "-timeout=0")
	}
	return strings.Join(words, " ")
}

// commandFor returns the command that runs one test. It works in the root of the module, and in the folder of the package.
func commandFor(test string) string {
	command := testCommand()
	pkg := testPackage()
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
	return fmt.Sprintf("%s -run %s %s", command, fit.ShellWord(workerpool.Pattern(test)), pkg)
}

// replay plays the schedule in a file instead of the campaign.
func (c testCampaign) replay(t *testing.T, path string) {
	t.Helper()
	s, err := schedule.Load(inPackageOrModule(path))
	if err != nil {
		t.Fatal(err)
	}
	if s.World != c.World.Name {
		t.Skipf("%s is a schedule of world %s, not of %s", path, s.World, c.World.Name)
	}
	c.Replay = &campaign.Saved{File: path, Schedule: s}
	report, err := c.Run(t)
	if err != nil {
		t.Fatal(err)
	}
	c.end(t, report)
}

// inPackageOrModule finds the file of a flag. A test runs in the folder of its package, but the user may have typed the path in a
// folder above it.
func inPackageOrModule(path string) string {
	if filepath.IsAbs(path) || exists(path) {
		return path
	}
	for _, dir := range foldersAbove() {
		if there := filepath.Join(dir, path); exists(there) {
			return there
		}
	}
	return path
}

// shownPath returns a path of the test in a form that also works in the root of the module.
func shownPath(path string) string {
	whole, err := filepath.Abs(path)
	if path == "" || err != nil || len(foldersAbove()) == 0 {
		return path
	}
	return whole
}

// foldersAbove returns those above the working directory, up to the root of its module. Outside of a module it returns nil.
func foldersAbove() (all []string) {
	dir, _ := os.Getwd() // "" leads to no module
	for root := shard.ModuleRoot(dir); root != "" && dir != root; {
		dir = filepath.Dir(dir)
		all = append(all, dir)
	}
	return all
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// testCommand returns the command that builds and runs this test.
func testCommand() string {
	if _, separate := shipped.Warnings(); separate || os.Getenv(overlay.LauncherVariable) == "simrun" {
		return "simrun test"
	}
	return "go test"
}
