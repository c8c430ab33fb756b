package exec

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/cache"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/disk"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/place"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// stateFolderAdvice is the cure where --state cannot help.
const stateFolderAdvice = "keep its state in the folder $HOPCHECK_DIR, with $HOPCHECK_REPLICA in the name"

// programDirsAndEnvs returns where the paths of each program begin.
func programDirsAndEnvs(c *Config) (all []place.From) {
	for _, m := range c.Members {
		all = append(all, place.From{Dir: m.Dir, Env: m.Env})
	}
	if all == nil {
		return []place.From{{Dir: c.Dir}}
	}
	return all
}

// workingDirs returns the working directories of the programs.
func workingDirs(c *Config) (all []string) {
	for _, from := range programDirsAndEnvs(c) {
		all = append(all, cmp.Or(from.Dir, "."))
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// programStateDirs keeps the files of one run from the next: it gives each run its own folders of --state, and notices state elsewhere.
// In a worker it has only volumePaths and createdFilesLog.
type programStateDirs struct {
	config    *Config
	isolation sandbox.Level
	console   *console

	volumePaths     []string    // the absolute paths of --state
	createdFilesLog string      // of the [disk.Journal]
	fileWatch       *disk.Watch // for state elsewhere; it may be nil
	// statePathsToWarnIfEmpty has the places of each --state until warnOfUnusedFolders, and unusedFolderWarnings what that has said.
	statePathsToWarnIfEmpty [][]string
	unusedFolderWarnings    []string
}

// open prepares the folders of --state, and the watch for state in other places.
func (s *programStateDirs) open(pathsOfTest []string) error {
	switch {
	case s.config.State == nil && slices.Contains(s.config.Hop.With, sim.Wipe):
		return exit.Wrong("--with %s empties the folders of --state: name one, as in --state ./state", sim.Wipe)
	case s.config.State != nil && s.isolation != sandbox.OwnNetwork:
		return exit.Wrong("--state needs the isolation %s, and this test has %s. Let the program %s",
			sandbox.OwnNetwork, s.isolation, stateFolderAdvice)
	}
	if err := s.openVolumes(append(workingDirs(s.config), pathsOfTest...)); err != nil {
		return err
	}
	for _, stream := range []string{"/proc/self/fd/1", "/proc/self/fd/2"} { // the user may follow our output in a file
		if path, err := os.Readlink(stream); err == nil {
			pathsOfTest = append(pathsOfTest, path)
		}
	}
	if dir, err := cache.Dir(); err == nil { // a CI job may have it in the working directory
		pathsOfTest = append(pathsOfTest, dir)
	}
	if s.config.Reset == "" { // otherwise the user restores the state
		s.fileWatch = disk.NewWatch(workingDirs(s.config), slices.Concat(pathsOfTest, s.volumePaths))
	}
	return nil
}

// openVolumes prepares the folders of State and Protected. None may hide one of needed.
func (s *programStateDirs) openVolumes(needed []string) error {
	for _, typed := range s.config.State {
		places, err := place.OfPrograms(typed, programDirsAndEnvs(s.config))
		if err == nil {
			s.volumePaths, err = disk.Prepare(s.volumePaths, places, needed)
		}
		if err != nil {
			return exit.Wrong("--state %s: %w", typed, err)
		}
		s.statePathsToWarnIfEmpty = append(s.statePathsToWarnIfEmpty, places)
	}
	for _, path := range s.config.Protected {
		more, err := disk.Prepare(s.volumePaths, []string{path}, needed)
		if s.isolation != sandbox.OwnNetwork {
			err = fmt.Errorf("`state` needs the isolation %s", sandbox.OwnNetwork)
		}
		if err != nil {
			s.console.warn(fmt.Sprintf("warning: the program can change your files in %s: %v", path, err))
			continue
		}
		s.volumePaths = more
		s.console.warn(fmt.Sprintf("your files in %s stay protected, as `state` in the unused file asks: the program finds that folder empty",
			path))
	}
	return nil
}

// volumesForRun returns the folders of --state for the run that has stateDir.
func (s *programStateDirs) volumesForRun(stateDir string) disk.Volumes {
	if s.volumePaths == nil {
		return disk.Volumes{}
	}
	return disk.Volumes{Paths: s.volumePaths, Dir: filepath.Join(filepath.Dir(stateDir), "volumes")}
}

// warnOfUnusedFolders warns of each --state that the first run with input has left empty. The program's state may be in another
// folder, which nothing protects.
func (s *programStateDirs) warnOfUnusedFolders(ofRun disk.Volumes) {
	for i, places := range s.statePathsToWarnIfEmpty {
		if slices.ContainsFunc(places, ofRun.Used) {
			continue
		}
		text := fmt.Sprintf("--state %s: the first run has left nothing in %s. If the program keeps its state in another folder, "+
			"it changes your real files there: name that folder instead", s.config.State[i], places[0])
		if file := s.fileWatch.Changed(); file != "" {
			text += ". During the run, " + file + " has changed"
		}
		s.console.warn("warning: " + text)
		s.unusedFolderWarnings = append(s.unusedFolderWarnings, text)
	}
	s.statePathsToWarnIfEmpty = nil
}

// hasStateLeak reports whether a run has read a file that an earlier one has changed.
func (s *programStateDirs) hasStateLeak() bool {
	if s.fileWatch == nil {
		return false
	}
	_, found := s.fileWatch.Leak()
	return found
}

// stateLeakWarning says which state has passed from one run to the next, and what helps. It returns "" if none has.
func (s *programStateDirs) stateLeakWarning(hasSpoiledRun bool) string {
	if s.fileWatch == nil {
		return ""
	}
	l, found := s.fileWatch.Leak()
	if !found || strings.Contains(s.config.Sink, filepath.Base(l.File)) && !hasSpoiledRun { // --sink may print the rows of earlier runs
		return ""
	}
	cure := "Let the program " + stateFolderAdvice + ", or remove it before each run by --reset"
	if l.Folders != nil && s.isolation == sandbox.OwnNetwork {
		cure = "To give each run and each replica its own empty folder there, add --state " + strings.Join(l.Folders, " --state ")
	}
	return fmt.Sprintf("the program's state on disk passes from run to run: one run changed %s, and a later one read it. "+
		"Each run has new topics, so that state does not fit them. %s", l.File, cure)
}

// stateLeakDetector notes the files that a run of discovery opens, and whether the state of an earlier run makes the program crash.
type stateLeakDetector struct {
	fileWatch         *disk.Watch
	polledAt          time.Time
	crashCount        int
	crashesOnOldState bool // then the run must end
}

// observe takes the next event of a run.
func (w *stateLeakDetector) observe(e *model.Event, setup *runSetup, isolation *runIsolation) {
	if time.Since(w.polledAt) > pollInterval/4 {
		w.fileWatch.See(isolation.allPIDs())
		w.polledAt = time.Now()
	}
	if e.Kind != model.Exit || engine.Succeeded(e) || setup.isDiscoveryRun() { // a discoveryMonitor ends its run itself
		return
	}
	w.crashCount++
	if w.crashCount >= minExitsForCrashLoop*len(setup.world.Procs()) {
		_, w.crashesOnOldState = w.fileWatch.Leak()
	}
}
