package sim

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"

	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// FailedCells are the cells of the table in which an earlier campaign has failed: see Campaign.First.
//
// For Hopcheck's commands.
type FailedCells []faultplan.Way

func failedCellsPath(dir, world string) string { return filepath.Join(dir, world+".failed-cells") }

// LoadFailedCells returns what [Report.SaveFailedCells] has written for a world. The cells only save time, so a file that
// is missing or damaged gives none.
//
// For Hopcheck's commands.
func LoadFailedCells(dir, world string) (c FailedCells) {
	const mostBytes = 1 << 20
	path := failedCellsPath(dir, world)
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() || info.Size() > mostBytes {
		return nil
	}
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &c) != nil {
		return nil
	}
	return c
}

// SaveFailedCells writes the cells that have failed to a file in dir. If the campaign has held, it removes that file.
// Otherwise, as after the failure of a saved schedule, the file stays. Do not call it for a replay.
//
// For Hopcheck's commands.
func (r *Report) SaveFailedCells(dir string) error {
	switch path := failedCellsPath(dir, r.World); {
	case len(r.FailedCells) > 0:
		if err := os.MkdirAll(dir, 0o777); err != nil {
			return err
		}
		return schedule.WriteFile(path, func(w io.Writer) error { return json.NewEncoder(w).Encode(r.FailedCells) })
	case r.Conclusion != nil && r.Conclusion.Status == Held:
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// How many runs Campaign.First gets at most, in a simulation and in real time.
const firstRuns, firstRealRuns = 40, 12

// failedFirst tries the cells of Campaign.First, in a plan of their own, and says whether they hold now. If so, their runs do
// not count: the order of runs decides what a plan tries, and what a limit cuts off.
func (r *hunt) failedFirst() {
	if len(r.First) == 0 || r.For > 0 || r.Schedules == math.MaxInt || r.Shard.Of() > 1 {
		return
	}
	plan, most := r.newPlan(), firstRealRuns
	if r.runner.Exact {
		most = firstRuns
	}
	for i, h := range r.calm {
		plan.Learn(r.schedule(r.Seed+uint64(i), nil), h)
	}
	var pending []*faultplan.Trial
	runs, struck, weak := 0, 0, false
	for r.found == nil && r.room() > 0 {
		if pending = plan.NextOn(r.First, pending, min(most-runs, max(r.runner.AtOnce, 1))); len(pending) == 0 {
			r.announce(firstResult(struck, weak, len(plan.NextOn(r.First, nil, 1)) > 0))
			return
		}
		pending = r.playSome(pending, func(t *faultplan.Trial, res *Result) {
			if runs++; len(r.broken(res)) == 0 || weakAcks(res.History) != "" {
				weak = weak || len(r.broken(res)) > 0
				if len(plan.Done(t, r.outcome(res))) > 0 || len(t.Schedule.Faults) == 0 {
					struck++
				}
				return
			}
			if r.found == nil {
				r.announce("the cells that failed last time were tried first, and one still fails")
			}
			r.plan = plan
			r.enter(t, res)
		})
	}
}

// firstResult says what the cells that failed last time have shown. weak says that one still fails by acks=1, and cut that some
// of their schedules have not run.
func firstResult(runs int, weak, cut bool) string {
	switch {
	case weak:
		return "of the cells that failed last time, that of a failing leader still fails. The whole table follows"
	case runs == 0:
		return "the requests of the cells that failed last time have not come again. The whole table follows"
	case cut:
		return "the first " + count(runs, "run") + " of the cells that failed last time now hold. The whole table follows"
	}
	return "the cells that failed last time now hold, in " + count(runs, "run") + ". The whole table follows"
}
