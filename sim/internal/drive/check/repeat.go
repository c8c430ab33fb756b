package check

import (
	"flag"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/drive/workerpool"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/overlay"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/shipped"
)

// This file words the two commands that repeat a failure: by its saved schedule, and by the seed of its campaign. For example:
//
//	go test -run '^TestBill$' . -hopcheck.replay testdata/schedules/TestBill-1.schedule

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
	if c.IsLong() {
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

// testCommand returns the command that builds and runs this test.
func testCommand() string {
	if _, separate := shipped.Warnings(); separate || os.Getenv(overlay.LauncherVariable) == "simrun" {
		return "simrun test"
	}
	return "go test"
}
