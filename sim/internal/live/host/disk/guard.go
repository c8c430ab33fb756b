package disk

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/place"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox"
	"github.com/hopcheck/hopcheck/sim/internal/util/manual"
)

var (
	// ofTool fits the paths at which runtimes and build tools keep what they can make again, and their locks.
	ofTool = regexp.MustCompile(`(^|/)(__pycache__|hsperfdata_[^/]*|go-build|go/telemetry|node_modules|[\w-]+-compile-cache[\w-]*|tsx-\d+|` +
		`\.(npm|bun|m2|gradle|ivy2|cargo|nuget|dotnet|pyenv|venv|cache/(uv|pip|node|yarn|pypoetry)))(/|$)`)
	// noState fits the files that a program writes but does not read, or that are the same in each run.
	noState = regexp.MustCompile(`\.(log|class|jar|jsa|so)$`)
	// noFiles have what the system says about itself.
	noFiles = []string{"/proc", "/sys"}
)

func isOfTool(path string) bool { return ofTool.MatchString(path) }

// Files says where the programs and commands of one run may write. They may also create new files anywhere. All paths are
// results of [place.Real].
type Files struct {
	Journal
	// Own are the folders of the test and of --state. Allowed are the files and folders of --allow, and Layered the folders over
	// which the run has a layer. The first list that has a path decides.
	Own     []string `json:"own,omitempty"`
	Allowed []string `json:"allowed,omitempty"`
	Layered []string `json:"layered,omitempty"`
}

// Guard decides the changes of one process, as [sandbox.Command].MayChange. It is safe for concurrent use.
type Guard struct {
	Files
	// Who is what lines call the process. HasVolumes says that --state works here.
	Who        string
	HasVolumes bool
	// Stop ends the test, with lines that say why. Fail is called if the journal cannot be written.
	Stop func(why ...string)
	Fail func(error)

	known entries
}

// MayChange reports whether a change may happen. If not, the test ends.
func (g *Guard) MayChange(c sandbox.Change) bool {
	if c.Err != nil {
		g.Stop(fmt.Sprintf("the test cannot see which file %s changes: %v. To test it without that check, add --isolation none", g.Who, c.Err))
		return false
	}
	switch path := c.Path; {
	case withinAny(path, noFiles):
		return true
	case withinAny(path, g.Own):
		return g.note(private, path)
	case withinAny(path, g.Allowed):
		return g.note(allowed, path)
	case withinAny(path, g.Layered) || isOfTool(path):
		return g.note(private, path)
	}
	if older := g.olderFile(c); older != "" {
		g.Stop(g.refusal(older)...)
		return false
	}
	return g.noteNewFiles(c)
}

// olderFile returns a file from before the test that a change would alter, or "".
func (g *Guard) olderFile(c sandbox.Change) string {
	if !c.Alters {
		return ""
	}
	for _, path := range filesAt(c.Path, c.Moves) {
		if !g.known.hasCreated(g.Journal, path) && !isOfTool(path) {
			return path
		}
	}
	return ""
}

func (g *Guard) noteNewFiles(c sandbox.Change) bool {
	if _, missing := os.Lstat(c.Path); !c.Creates || missing == nil && c.From == "" && !g.known.hasCreated(g.Journal, c.Path) {
		return true
	}
	if c.From == "" {
		return g.note(created, c.Path)
	}
	for _, old := range filesAt(c.From, true) {
		if !g.note(created, c.Path+old[len(c.From):]) {
			return false
		}
	}
	return true
}

// filesAt returns the path if it has a regular file or a link. For a folder, it returns those below it if deep is set.
func filesAt(path string, deep bool) (all []string) {
	_ = filepath.WalkDir(path, func(path string, e fs.DirEntry, unreadable error) error { // it returns no error
		switch {
		case unreadable != nil:
		case e.IsDir() && !deep:
			return fs.SkipDir
		case e.Type().IsRegular() || e.Type() == fs.ModeSymlink:
			all = append(all, path)
		}
		return nil
	})
	return all
}

// note adds an entry to the journal, and reports whether that has worked.
func (g *Guard) note(how use, path string) bool {
	if how != created && !mayHaveState(path) {
		return true
	}
	err := g.known.add(g.Journal, how, path)
	if err != nil && !os.IsNotExist(err) { // without its folder, the test has ended
		g.Fail(err)
	}
	return err == nil
}

func mayHaveState(path string) bool { return !noState.MatchString(path) && !isOfTool(path) }

func (g *Guard) refusal(path string) []string {
	folder := filepath.Dir(path)
	if here, _ := os.Getwd(); place.Within(place.Real(here), folder) { // --state would hide the program
		folder = "FOLDER, and let it keep the file there"
	}
	own := "  to give each run an empty folder instead, add --state " + folder
	if !g.HasVolumes {
		own = "  let it keep the file in $HOPCHECK_DIR, which is new for each run. --state does that for any folder, but needs the isolation network"
	}
	return []string{
		fmt.Sprintf("%s was stopped before it changed %s, which was there before the test", g.Who, path),
		own, "  if the test may change that file, add --allow " + path, "  see: " + manual.Command("docs/explanations/reach.md#your-files"),
	}
}
