package exec

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/cache"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/disk"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// ownFolder is the cure where --state cannot help.
const ownFolder = "keep its state in the folder $HOPCHECK_DIR, with $HOPCHECK_REPLICA in the name"

// dirs returns the working directories of the programs.
func (c *Config) dirs() (all []string) {
	for _, from := range c.origins() {
		all = append(all, cmp.Or(from.Dir, "."))
	}
	return slices.Compact(slices.Sorted(slices.Values(all)))
}

// openState prepares the folders of --state, and the watch for state in other places.
func (t *Program) openState() error {
	s := &t.Start
	switch {
	case t.State == nil && slices.Contains(t.Hop.With, sim.Wipe):
		return exit.Wrong("--with %s empties the folders of --state: name one, as in --state ./state", sim.Wipe)
	case t.State != nil && s.Isolation != sandbox.OwnNetwork:
		return exit.Wrong("--state needs the isolation %s, and this test has %s. Let the program %s", sandbox.OwnNetwork, s.Isolation, ownFolder)
	}
	own := []string{t.Out, s.board.Dir, string(s.trust)}
	if err := t.openVolumes(append(t.dirs(), own...)); err != nil {
		return err
	}
	for _, stream := range []string{"/proc/self/fd/1", "/proc/self/fd/2"} { // the user may follow our output in a file
		if path, err := os.Readlink(stream); err == nil {
			own = append(own, path)
		}
	}
	if dir, err := cache.Dir(); err == nil { // a CI job may have it in the working directory
		own = append(own, dir)
	}
	if t.Reset == "" { // otherwise the user restores the state
		s.files = disk.NewWatch(t.dirs(), slices.Concat(own, s.volumes))
	}
	return nil
}

// leaks reports whether a run has read a file that an earlier one has changed.
func (s *Start) leaks() bool {
	if s.files == nil {
		return false
	}
	_, found := s.files.Leak()
	return found
}

// leak says which state has passed from one run to the next, and what helps. It returns "" if none has.
func (t *Program) leak() string {
	if t.Start.files == nil {
		return ""
	}
	l, found := t.Start.files.Leak()
	if !found || strings.Contains(t.Sink, filepath.Base(l.File)) && !t.misledByState { // --sink may print the rows of earlier runs
		return ""
	}
	cure := "Let the program " + ownFolder + ", or remove it before each run by --reset"
	if l.Folders != nil && t.Start.Isolation == sandbox.OwnNetwork {
		cure = "To give each run and each replica its own empty folder there, add --state " + strings.Join(l.Folders, " --state ")
	}
	return fmt.Sprintf("the program's state on disk passes from run to run: one run changed %s, and a later one read it. Each run has new "+
		"topics, so that state does not fit them. %s", l.File, cure)
}

// stateWatch follows a run without faults, and ends it if the state of an earlier run makes the program crash.
type stateWatch struct {
	files   *disk.Watch
	stop    context.CancelFunc
	looked  time.Time
	crashes int
	stopped bool
}

// apply takes the next event of a run. Without a watch, it does nothing.
func (w *stateWatch) apply(a *attempt, e *model.Event) {
	if w == nil {
		return
	}
	if time.Since(w.looked) > lookEvery/4 {
		w.files.See(a.fence.processes())
		w.looked = time.Now()
	}
	if e.Kind != model.Exit || engine.Succeeded(e) || a.watch != nil { // that watch ends its run itself
		return
	}
	if w.crashes++; w.crashes >= mostExits*len(a.World.Procs()) {
		if _, w.stopped = w.files.Leak(); w.stopped {
			w.stop()
		}
	}
}

// playWatchingState plays a run of [Program.Find]. It returns an error if the program has read the files of an earlier run, and then
// has done worse than in its first run with records. Such a run is no reference, and later losses would not be real.
func (t *Program) playWatchingState(ctx context.Context, a *attempt, play func(context.Context) error) error {
	files := t.Start.files
	if files == nil {
		return play(ctx)
	}
	watched, stop := context.WithCancel(ctx)
	defer stop()
	a.files = &stateWatch{files: files, stop: stop}
	files.Begin()
	err := play(watched)
	files.End()
	if !t.Start.leaks() || ctx.Err() != nil || a.watch != nil {
		return err
	}
	worse := fmt.Sprintf("ended %d times", a.files.crashes)
	switch first := t.first; {
	case a.files.stopped:
	case err != nil || t.Sink != "": // that command may be the reader
		return err
	case a.beginsAnew() != nil: // the caller reports that
		return nil
	case a.base.profile().IsStuck(a.History) && !a.base.profile().IsStuck(first.History):
		worse = "did not commit all records"
	case a.seen.written < len(a.seen.ids) && first.seen.written == len(first.seen.ids):
		worse = fmt.Sprintf("wrote only %d of %d records", a.seen.written, len(a.seen.ids))
	default:
		return nil
	}
	t.misledByState = true
	return fmt.Errorf("%w: in a later run without faults, the program %s", sim.ErrNotTested, worse)
}

// ageWarnings names the folders in which the jumping clock may give files a wrong age.
func (t *Program) ageWarnings() (all []string) {
	for _, dir := range append(t.dirs(), t.Out) {
		if kind := disk.ForeignTimes(dir); kind != "" && clock.Jumps() && all == nil {
			all = append(all, dir+" is on "+kind+", where the jumping clock may give a file a wrong age. If the program depends on the age "+
				"of files, test it with --clock real")
		}
	}
	return all
}
