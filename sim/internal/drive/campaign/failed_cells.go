package campaign

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
	"github.com/hopcheck/hopcheck/sim/internal/util/whole"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file gives a quick answer to a user who is mending a bug. A campaign saves the cells of the table in which it has failed, and
// the next one tries these first. A cell is saved as the way to reach it, which still fits after the program has changed.

// FailedCells are the cells of the table in which an earlier campaign has failed: see Campaign.First.
type FailedCells []faultplan.Way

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
		if err := secret.MakeFolder(dir); err != nil {
			return err
		}
		return whole.Result(path, func(w io.Writer) error { return json.NewEncoder(w).Encode(r.FailedCells) })
	case r.Conclusion != nil && r.Conclusion.Status == verdict.Held:
		if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// How many runs Campaign.First gets at most.
const maxSimulatedCellRetries, maxRealCellRetries = 40, 12

func (c Campaign) triesFailedCellsFirst() bool { return len(c.First) > 0 && c.Shard.Of() <= 1 }

// addOutages is for a failure whose refusal was replaced by an outage: a user who has seen that schedule expects it to run again.
func (r *Report) addOutages(shown schedule.Schedule) {
	if !slices.ContainsFunc(shown.Faults, func(f schedule.Fault) bool { return f.Action.Do == schedule.Down }) {
		return
	}
	for _, way := range slices.Clone(r.FailedCells) {
		if outage, ok := way.InOutage(); ok {
			r.FailedCells = append(r.FailedCells, outage)
		}
	}
}

// retryFailedCells tries some cells in a plan of their own, and logs whether they hold now. If one fails, that plan becomes the
// campaign's table. If all hold, their runs do not count, and the usual table follows as if they had not been tried: the order of runs
// decides what a plan tries, and what a limit cuts off.
func (f *faultTableFiller) retryFailedCells(cells FailedCells, plan *faultplan.Plan) error {
	runsLeft := maxRealCellRetries
	if f.player.runner.Exact {
		runsLeft = maxSimulatedCellRetries
	}
	var (
		pending        []*faultplan.Trial
		runsInCells    int  // without those that have tested no cell
		failsPostponed bool // see [isPostponed]
	)
	for f.finding == nil && f.reportBuilder.schedulesLeft() > 0 {
		next := plan.NextOn(cells, pending, min(runsLeft, f.player.maxConcurrentRuns()))
		if len(next) == 0 {
			incomplete := len(plan.NextOn(cells, nil, 1)) > 0
			f.player.logProgressMessage(describeRetriedCells(runsInCells, failsPostponed, incomplete))
			return nil
		}
		ended, stillPending, err := f.player.playTrials(next)
		if err != nil {
			return err
		}
		pending = stillPending
		runsLeft -= len(ended)
		for _, played := range ended {
			fails := breaksProperty(played.result, f.targetProperty())
			if fails && !isPostponed(played.trial.Schedule, played.result.History) {
				if f.finding == nil {
					f.player.logProgressMessage("the cells that failed last time were tried first, and one still fails")
				}
				f.table.plan = plan
				f.addTrialResult(played)
				continue
			}
			failsPostponed = failsPostponed || fails
			tested := plan.Done(played.trial, outcomeForPlan(played.result, f.player.world, f.reportBuilder.tally))
			if len(tested) > 0 || len(played.trial.Schedule.Faults) == 0 {
				runsInCells++
			}
		}
	}
	return nil
}

// targetProperty returns the property that has broken, or else Campaign.Target.
func (f *faultTableFiller) targetProperty() string {
	if f.finding != nil {
		return f.finding.property
	}
	return f.reportBuilder.targetProperty
}

// describeRetriedCells says what the cells that failed last time have shown. incomplete says that some of their schedules have
// not run.
func describeRetriedCells(runs int, failsPostponed, incomplete bool) string {
	switch {
	case failsPostponed:
		return "of the cells that failed last time, one whose cause is known still fails. The whole table follows"
	case runs == 0:
		return "the requests of the cells that failed last time have not come again. The whole table follows"
	case incomplete:
		return "the first " + fit.Count(runs, "run") + " of the cells that failed last time now hold. The whole table follows"
	}
	return "the cells that failed last time now hold, in " + fit.Count(runs, "run") + ". The whole table follows"
}
