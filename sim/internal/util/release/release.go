// Package release has the version number of Hopcheck, for its commands, reports and packages.
package release

import (
	"fmt"
	"path"
	"runtime/debug"
	"strings"
)

// number is also read by .ci/dist. docs/changelog.md lists all releases.
const number = "0.9.0"

const module = "github.com/hopcheck/hopcheck"

// Number returns the version of Hopcheck, as MAJOR.MINOR.PATCH.
func Number() string { return number }

// Describe returns the version of the running program, followed by those of Go and of the modules that runs depend on.
func Describe() string {
	build, ok := debug.ReadBuildInfo()
	if !ok {
		return number
	}
	return describe(build)
}

func describe(build *debug.BuildInfo) string {
	version, parts := number, []string{build.GoVersion}
	if build.Main.Path != module { // a user's own command
		version, parts = build.Main.Version, append(parts, "hopcheck "+number)
	}
	for _, setting := range build.Settings {
		if setting.Key == "vcs.revision" { // tells apart the builds between two releases
			parts = append(parts, "commit "+setting.Value[:min(8, len(setting.Value))])
		}
	}
	for _, m := range build.Deps {
		if strings.HasPrefix(m.Path, "github.com/twmb/franz-go") {
			parts = append(parts, path.Base(m.Path)+" "+m.Version)
		}
	}
	return version + " (" + strings.Join(parts, ", ") + ")"
}

// Check returns an error unless a command and the test that it runs are of one release. They share no stable format. "" stands for a
// release that does not say its number.
func Check(command, ofCommand, ofTest string) error {
	if ofCommand == ofTest {
		return nil
	}
	named := func(number string) string {
		if number == "" {
			return "an earlier release of Hopcheck"
		}
		return "Hopcheck " + number
	}
	return fmt.Errorf("`%s` is of %s, but the test has %s. Install both commands of the newer one, and run `simrun init` again",
		command, named(ofCommand), named(ofTest))
}
