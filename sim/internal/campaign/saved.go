package campaign

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Saved is a schedule from a file. It has found a bug, and guards against it.
type Saved struct {
	File     string
	Schedule schedule.Schedule
}

// LoadSaved returns the schedules of a world in a folder, in the order of their names.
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

// replayResult is what the conclusion needs to know of Campaign.Replay.
type replayResult struct {
	// validWithoutMidRecordFault says that the run tests something even if no fault strikes while a record is being processed.
	validWithoutMidRecordFault bool
	warnings                   []string
}

// runReplay plays one schedule in place of a campaign.
func runReplay(p *schedulePlayer, rec *reportBuilder, saved Saved) (replayResult, error) {
	s := saved.Schedule
	// Such a schedule tests a shape of input, such as a flood, whose right results are known.
	testsInputShape := len(s.Faults) == 0 && s.Input != "" && p.runner.canDetectLossForInput(s.Input)
	result := replayResult{validWithoutMidRecordFault: testsInputShape}
	again, failure, err := playSavedSchedule(p, saved)
	if err != nil {
		return result, err
	}
	res := again.Result
	if slices.ContainsFunc(schedule.Strikes(res.History), func(s schedule.Strike) bool { return s.Fault.At.AtStart() }) {
		result.validWithoutMidRecordFault = true // at a start, no record is being processed yet
	}
	for _, f := range res.Unfired {
		previous := f
		previous.At.Nth--
		if !slices.Contains(res.Unfired, previous) { // of the same fault in a row, the first says all
			result.warnings = append(result.warnings, unfiredFaultWarning(f))
		}
	}
	rec.addRun(s, res)
	reportFailure(p, rec, failure)
	return result, nil
}

// runSavedSchedules plays the saved schedules, and returns the first failure. Their runs do not count as schedules, so they
// do not change what a seed draws.
func runSavedSchedules(p *schedulePlayer, rec *reportBuilder, all []Saved, keepGoing bool) (first *Failure, _ error) {
	var changed []Saved
	for _, s := range all {
		if p.world.Accepts(s.Schedule) {
			rec.report.Saved = append(rec.report.Saved, SavedResult{File: s.File, Untested: "it has a risk that the test accepts"})
			continue
		}
		again, failure, err := playSavedSchedule(p, s)
		if err != nil {
			return nil, err
		}
		res := again.Result
		result := SavedResult{File: s.File, Broke: failure != nil}
		if failure == nil && len(res.Unfired) > 0 {
			result.Untested = unfiredFaultWarning(res.Unfired[0])
		}
		first = cmp.Or(first, failure)
		rec.report.Saved = append(rec.report.Saved, result)
		rec.savedScheduleFailure = first
		if failure != nil && !keepGoing {
			rec.countFaultsDuringProcessing(res.History)
			break
		}
		if p.runner.Exact && s.Schedule.Digest != "" && !again.Same {
			changed = append(changed, s)
		}
		if rec.tally != nil {
			rec.tally.Add(res.History)
		}
	}
	if first != nil {
		return first, nil
	}
	return searchNearSavedSchedules(p, rec, changed) // only now, because a saved schedule may be what an earlier search has found
}

// playSavedSchedule also returns the failure of the run, or nil.
func playSavedSchedule(p *schedulePlayer, s Saved) (*Replayed, *Failure, error) {
	err := s.Schedule.Check(p.world.Procs())
	var res *simulate.Result
	if err == nil {
		res, err = p.play(s.Schedule)
	}
	if err != nil {
		if s.File != "" {
			err = fmt.Errorf("%s: %w", s.File, err)
		}
		return nil, nil, err
	}
	again := replayed(res, s.Schedule)
	if p.runner.Exact {
		p.logf("%s: %s", s.File, again.Says(s.Schedule.Digest))
	}
	f := again.Failure(p.world, s.Schedule)
	if f != nil {
		f.File = s.File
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

func unfiredFaultWarning(f schedule.Fault) string {
	return "this fault did not strike, because its event did not come: " + f.String()
}

// searchNearSavedSchedules returns the first failure of a schedule that is similar to a saved one, whose execution has changed.
func searchNearSavedSchedules(p *schedulePlayer, rec *reportBuilder, changed []Saved) (*Failure, error) {
	for _, s := range changed {
		similar, err := searchSimilarSchedules(p.runner, p.world, s.Schedule)
		switch {
		case err != nil:
			return nil, fmt.Errorf("running schedules similar to %s: %w", s.File, err)
		case similar.Failure != nil:
			p.logf("%s holds, but a similar schedule does not", s.File)
			rec.savedScheduleFailure = similar.Failure
			rec.report.Interrupted = similar.Interrupted
			return similar.Failure, nil
		case similar.Faults == 0 && len(s.Schedule.Faults) > 0:
			p.logf("%s: no fault struck in %d similar schedules", s.File, similar.Schedules)
		default:
			p.logf("%s: %d similar schedules held too; %s struck", s.File, similar.Schedules, message.Count(similar.Faults, "fault"))
		}
	}
	return nil, nil
}

// SaveSchedule writes s to <world>-<seed>.schedule in dir, completely or not at all, and returns the path.
func SaveSchedule(dir string, s schedule.Schedule) (string, error) {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return "", err
	}
	path := SchedulePath(dir, s)
	return path, s.Save(path)
}

// SchedulePath returns the path of the file for a schedule in a folder.
func SchedulePath(dir string, s schedule.Schedule) string {
	name := s.World
	if s.Mutant != "" {
		name += "-" + s.Mutant
	}
	return filepath.Join(dir, fmt.Sprintf("%s-%d.schedule", name, s.Seed))
}
