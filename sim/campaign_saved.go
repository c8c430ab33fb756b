package sim

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Saved is a schedule from a file. It has found a bug, and guards against it.
type Saved struct {
	File     string
	Schedule schedule.Schedule
}

// LoadSaved returns the schedules of a world in a folder, in the order of their names.
//
// For Hopcheck's commands.
func LoadSaved(dir, world string) (all []Saved, _ error) {
	files, err := os.ReadDir(dir)
	for _, f := range files {
		if name := f.Name(); strings.HasPrefix(name, ".") || !strings.HasSuffix("."+name, schedule.Ending) {
			continue
		}
		path := filepath.Join(dir, f.Name())
		s, err := schedule.Load(path)
		if err != nil {
			return nil, err
		}
		if s.World == world {
			all = append(all, Saved{path, s})
		}
	}
	return all, err
}

// SavedResult says what became of a saved schedule.
type SavedResult struct {
	File  string `json:"file"`
	Broke bool   `json:"broke,omitempty"`
	// Untested says why it has shown nothing.
	Untested string `json:"untested,omitempty"`
}

// replay plays Campaign.Replay.
func (r *hunt) replay() error {
	s := r.Replay.Schedule
	r.replaysInput = len(s.Faults) == 0 && s.Input != "" && r.runner.Omits[s.Input] == ""
	again, f, err := r.playSaved(*r.Replay)
	if err != nil {
		return err
	}
	r.replaysStart = slices.ContainsFunc(schedule.Strikes(again.Result.History), func(s schedule.Strike) bool { return s.Fault.At.AtStart() })
	r.count(again.Result, r.Replay.Schedule)
	r.report.Failure = f
	for _, f := range again.Result.Unfired {
		before := f
		if before.At.Nth--; !slices.Contains(again.Result.Unfired, before) { // of the same fault in a row, the first says all
			r.unfired = append(r.unfired, unfired(f))
		}
	}
	return nil
}

// savedFirst plays the saved schedules, and returns the first failure. Their runs do not count as schedules, so they
// do not change what a seed draws.
func (r *hunt) savedFirst() (first *Failure, _ error) {
	var changed []Saved
	for _, s := range r.Saved {
		if r.w.Accepts(s.Schedule) {
			r.report.Saved = append(r.report.Saved, SavedResult{File: s.File, Untested: "it has a risk that the test accepts"})
			continue
		}
		again, f, err := r.playSaved(s)
		if err != nil {
			return nil, err
		}
		res, result := again.Result, SavedResult{File: s.File, Broke: f != nil}
		if f == nil && len(res.Unfired) > 0 {
			result.Untested = unfired(res.Unfired[0])
		}
		switch r.report.Saved = append(r.report.Saved, result); {
		case f != nil && !r.KeepGoing:
			r.countInHand(res.History)
			return f, nil
		case f != nil && first == nil:
			first = f
		case r.runner.Exact && s.Schedule.Digest != "" && !again.Same:
			changed = append(changed, s)
		}
		if r.tally != nil {
			r.tally.Add(res.History)
		}
	}
	if first != nil {
		return first, nil
	}
	return r.searchAround(changed) // only now, because a saved schedule may be what an earlier search has found
}

// playSaved also returns the failure of the run, or nil.
func (r *hunt) playSaved(s Saved) (*Replayed, *Failure, error) {
	err := s.Schedule.Check(r.w.Procs())
	var res *Result
	if err == nil {
		res, err = r.play(s.Schedule)
	}
	if err != nil {
		if s.File != "" {
			err = fmt.Errorf("%s: %w", s.File, err)
		}
		return nil, nil, err
	}
	again := replayed(res, s.Schedule)
	if r.runner.Exact {
		r.logf("%s: %s", s.File, again.Says(s.Schedule.Digest))
	}
	f := again.Failure(r.w, s.Schedule)
	if f != nil {
		f.File, r.savedFailure = s.File, cmp.Or(r.savedFailure, f)
	}
	return again, f, nil
}

// savedWarnings names the saved schedules that have shown nothing.
func (r *Report) savedWarnings() (all []string) {
	for _, s := range r.Saved {
		if s.Untested != "" {
			all = append(all, s.File+" has tested nothing: "+s.Untested)
		}
	}
	return all
}

func unfired(f schedule.Fault) string {
	return "this fault did not strike, because its event did not come: " + f.String()
}

// searchAround returns the first failure of a schedule that is similar to a saved one, whose execution has changed.
func (r *hunt) searchAround(changed []Saved) (*Failure, error) {
	for _, s := range changed {
		switch similar, err := search(r.runner, r.w, s.Schedule); {
		case err != nil:
			return nil, fmt.Errorf("running schedules similar to %s: %w", s.File, err)
		case similar.Failure != nil:
			r.logf("%s holds, but a similar schedule does not", s.File)
			r.savedFailure, r.report.Interrupted = similar.Failure, similar.Interrupted
			return similar.Failure, nil
		case similar.Faults == 0 && len(s.Schedule.Faults) > 0:
			r.logf("%s: no fault struck in %d similar schedules", s.File, similar.Schedules)
		default:
			r.logf("%s: %d similar schedules held too; %s struck", s.File, similar.Schedules, count(similar.Faults, "fault"))
		}
	}
	return nil, nil
}

func (r *hunt) logf(format string, args ...any) {
	if r.log != nil {
		r.log(format, args...)
	}
}
