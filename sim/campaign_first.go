package sim

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"

	"github.com/hopcheck/hopcheck/sim/internal/aim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// FailedCells are the cells of the table in which an earlier campaign has failed: see Campaign.First.
type FailedCells []aim.Way

func failedCellsPath(dir, world string) string { return filepath.Join(dir, world+".failed-cells") }

// LoadFailedCells returns what [Report.SaveFailedCells] has written for a world. The cells only save time, so a file that
// is missing or damaged gives none.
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

// failedFirst tries the cells of Campaign.First, in a plan of their own. If they hold, their runs do not count: the
// order of runs decides what a plan tries, and what a limit cuts off.
func (r *hunt) failedFirst() {
	if len(r.First) == 0 || r.KeepGoing || r.For > 0 || r.Schedules == math.MaxInt || r.Shard.Of() > 1 {
		return
	}
	plan, left := r.newPlan(), firstRealRuns
	if r.runner.Exact {
		left = firstRuns
	}
	for i, h := range r.calm {
		plan.Learn(r.schedule(r.Seed+uint64(i), nil), h)
	}
	var pending []*aim.Trial
	for r.found == nil && r.room() > 0 {
		if pending = plan.NextOn(r.First, pending, min(left, max(r.runner.AtOnce, 1))); len(pending) == 0 {
			return
		}
		pending = r.playSome(pending, func(t *aim.Trial, res *Result) {
			if left--; len(r.broken(res)) == 0 || weakAcks(res.History) != "" {
				plan.Done(t, r.outcome(res))
				return
			}
			r.logf("the cells that failed last time were tried first")
			r.plan = plan
			r.enter(t, res)
		})
	}
}
