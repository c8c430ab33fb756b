package campaign

import (
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/drive/workerpool"
)

// RunWithPool is [Campaign.Run] with a pool that has no workers yet. It starts those that are worth it: at once in a long campaign, and
// otherwise by the time that is left. Progress must be set.
func (c Campaign) RunWithPool(t *testing.T, pool *workerpool.Pool) (*Report, error) {
	// Most mistakes show within the first second. A worker needs a few to start, and a usual test has jobs for only some at once.
	const alone, perProcess, mostProcesses = time.Second, 3 * time.Second, 8
	began, started, progress := time.Now(), 0, c.Progress
	grow := func(processes int) {
		if more := processes - 1 - started; more > 0 {
			started += more
			if err := pool.AddWorkers(more); err != nil {
				t.Logf("hopcheck: not all cores are used: %v", err)
			}
		}
	}
	if c.IsLong() {
		grow(c.usefulProcesses())
	}
	c.WorkerPool = pool
	c.Progress = func(r *Report) bool {
		if took := time.Since(began); took > alone && r.Failure == nil {
			grow(min(c.Workers, mostProcesses, int(c.TimeLeft(r, took)/perProcess)))
		}
		return progress(r)
	}
	return c.Run(t)
}

// TimeLeft estimates how much longer a simulated campaign runs. It returns 0 if that is not known.
func (c Campaign) TimeLeft(r *Report, took time.Duration) (left time.Duration) {
	if all := max(r.Planned, r.Expected); all > r.Schedules {
		left = time.Duration(float64(took) * float64(all-r.Schedules) / float64(r.Schedules))
	}
	endsOnlyByTime := c.Schedules == 0 && !c.EveryFault
	timeLimitComesFirst := left == 0 || c.For-took < left || endsOnlyByTime
	if c.For > 0 && timeLimitComesFirst {
		return c.For - took
	}
	return left
}
