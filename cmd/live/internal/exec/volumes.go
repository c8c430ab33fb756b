package exec

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/disk"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/place"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
)

// origins returns where the paths of each program begin.
func (c *Config) origins() (all []place.From) {
	for _, m := range c.Members {
		all = append(all, place.From{Dir: m.Dir, Env: m.Env})
	}
	if all == nil {
		return []place.From{{Dir: c.Dir}}
	}
	return all
}

// openVolumes prepares the folders of State and Protected. None may hide one of needed.
func (t *Program) openVolumes(needed []string) error {
	s := &t.Start
	for _, typed := range t.State {
		places, err := place.OfPrograms(typed, t.origins())
		if err == nil {
			s.volumes, err = disk.Prepare(s.volumes, places, needed)
		}
		if err != nil {
			return exit.Wrong("--state %s: %w", typed, err)
		}
		s.uncheckedState = append(s.uncheckedState, places)
	}
	for _, path := range t.Protected {
		more, err := disk.Prepare(s.volumes, []string{path}, needed)
		if s.Isolation != sandbox.OwnNetwork {
			err = fmt.Errorf("`state` needs the isolation %s", sandbox.OwnNetwork)
		}
		if err != nil {
			s.warn(fmt.Sprintf("warning: the program can change your files in %s: %v", path, err))
			continue
		}
		s.volumes = more
		s.warn(fmt.Sprintf("your files in %s stay protected, as `state` in the unused file asks: the program finds that folder empty", path))
	}
	return nil
}

// volumes returns the folders of --state for this run.
func (a *attempt) volumes() disk.Volumes {
	if a.site.volumes == nil {
		return disk.Volumes{}
	}
	return disk.Volumes{Paths: a.site.volumes, Dir: filepath.Join(filepath.Dir(a.state()), "volumes")}
}

// checkVolumes warns of each --state that the first run with input has left empty. The program's state may be in another
// folder, which nothing protects.
func (t *Program) checkVolumes(a *attempt) {
	s := &t.Start
	for i, places := range s.uncheckedState {
		if slices.ContainsFunc(places, a.volumes().Used) {
			continue
		}
		text := fmt.Sprintf("--state %s: the first run has left nothing in %s. If the program keeps its state in another folder, "+
			"it changes your real files there: name that folder instead", t.State[i], places[0])
		if file := s.files.Changed(); file != "" {
			text += ". During the run, " + file + " has changed"
		}
		s.warn("warning: " + text)
		s.emptyState = append(s.emptyState, text)
	}
	s.uncheckedState = nil
}
