package check

import (
	"fmt"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/drive/workerpool"
	"github.com/hopcheck/hopcheck/sim/internal/util/testbinary"
)

// This file shares a campaign among processes, because one process plays only one simulated run at a time.
// The main process starts the test binary again for each worker, and names the campaign: "the second one of TestBill".
// A worker runs that test from its beginning, and leaves out other campaigns. At the named one, it plays schedules
// for the main process (see campaign/jobs.go), and then skips the rest of the test. Only the main process gives a verdict.

// campaignsBegun counts the campaigns of each running test. A worker finds its campaign by that number.
var campaignsBegun = make(map[*testing.T]int)

// countCampaign notes that t begins another campaign.
func countCampaign(t *testing.T) {
	campaignsBegun[t]++
	t.Cleanup(func() { delete(campaignsBegun, t) })
}

// isWorkerForOtherCampaign reports whether this process is a worker, but not for the campaign that t has begun last.
func isWorkerForOtherCampaign(t *testing.T) bool {
	pool := workerpool.ParentPoolIfWorker()
	return pool != nil && (pool.Test != t.Name() || pool.Nth != campaignsBegun[t])
}

// workAndSkipIfWorker does nothing in the main process. In a worker it plays jobs, and then skips the test, so it does not return.
func (test *watchedTest) workAndSkipIfWorker(c testCampaign) {
	c.WorkerPool = workerpool.ParentPoolIfWorker()
	if c.WorkerPool == nil {
		return
	}
	if !test.t.Failed() { // otherwise it could not tell whether a run has failed it
		testbinary.CleanUpLast(test.t, func(panicked bool) {
			if panicked || test.t.Failed() {
				c.WorkerPool.TestHasFailed()
			}
		})
		c.RunAsWorker(test.t)
	}
	test.t.SkipNow()
}

// runWithWorkers is [campaign.Campaign.Run] in the main process. A test that lasts gets workers and a progress line, unless it follows the
// progress itself.
func (c testCampaign) runWithWorkers(t *testing.T) (*campaign.Report, error) {
	if c.Progress != nil {
		return c.Run(t)
	}
	if c.IsLong() || c.World.Hop.Timing.IsSlow() {
		c.Asked = newQuestionPrinter(t.Name())
	}
	c.Progress = c.newProgressPrinter(t.Name())
	if measuresCoverage := testing.CoverMode() != ""; c.Workers <= 1 || measuresCoverage { // the runs of a worker would not count for it
		return c.Run(t)
	}
	args := append(workerpool.TestArguments(t.Name()), fmt.Sprint("-hopcheck.seed=", c.Seed))
	pool, err := workerpool.New(workerpool.Task{Test: t.Name(), Nth: campaignsBegun[t]}, args, nil)
	if err != nil {
		t.Logf("hopcheck: not all cores are used: %v", err)
		return c.Run(t)
	}
	defer pool.Close()
	report, err := c.RunWithPool(t, pool)
	if err != nil || report.Failure != nil || report.Interrupted != nil {
		return report, err
	}
	return report, pool.Check(t.Logf)
}
