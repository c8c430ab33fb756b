package check

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/shard"
	"github.com/hopcheck/hopcheck/sim/support/report"
	"github.com/hopcheck/hopcheck/sim/support/testbinary"
)

// The flags for long campaigns.
var (
	forFlag        = flag.Duration("hopcheck.for", 0, "run each campaign for so long, such as 5m")
	everyFaultFlag = flag.Bool("hopcheck.every-fault", false, "after the table, try every single fault at every event")
	workersFlag    = flag.Uint("hopcheck.workers", 0, "how many processes share a long campaign; 0: one for each core")
	shardFlag      shard.Shard
)

func init() {
	flag.Var(&shardFlag, "hopcheck.shard", "run part `i/n` of each campaign, and write its result to the folder -hopcheck.report")
}

// cores is read before a run sets it to 1.
var cores = runtime.GOMAXPROCS(0)

// takeLongFlags overrides what the test says.
func (c *testCampaign) takeLongFlags(t *testing.T) error {
	if *forFlag != 0 || *everyFaultFlag {
		c.Schedules = max(*schedulesFlag, 0)
		c.For = *forFlag
		c.EveryFault = *everyFaultFlag
	}
	c.Shard = cmp.Or(shardFlag, c.Shard)
	c.Workers = cmp.Or(int(*workersFlag), c.Workers, cores)
	switch deadline, has := t.Deadline(); {
	case c.For < 0:
		return fmt.Errorf("a campaign cannot run for %v", c.For)
	case has && c.For > 0 && time.Until(deadline)-reportMargin() < c.For:
		return fmt.Errorf("the campaign is to run for %v, but go test ends it earlier: add -timeout 0", c.For)
	case c.Shard.Of() > 1 && *reportFlag == "":
		return errors.New("a shard alone gives no verdict: name a folder for its result by -hopcheck.report")
	}
	return nil
}

// begun counts the campaigns of each running test.
var begun = make(map[*testing.T]int)

// passedOver counts a campaign, and reports whether this process only works for another one.
func passedOver(t *testing.T) bool {
	begun[t]++
	t.Cleanup(func() { delete(begun, t) })
	joined := workerpool.ParentPoolIfWorker()
	return joined != nil && (joined.Test != t.Name() || joined.Nth != begun[t])
}

// helpIfAsked ends the test after its work for a campaign, if this process is a worker.
func (test *watchedTest) helpIfAsked(c testCampaign) {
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

// runOnCores is [campaign.Campaign.Run] with more processes and a progress line, if the campaign is long.
func (c testCampaign) runOnCores(t *testing.T) (*campaign.Report, error) {
	if isLong := c.RunsInBatches() || c.World.Hop.Timing.IsSlow(); !isLong || c.Progress != nil {
		return c.Run(t)
	}
	if c.Schedules > 0 || c.For == 0 && !c.EveryFault { // a process is worth its start only for some batches
		c.Workers = min(c.Workers, c.Shard.Share(c.Schedules)/(4*campaign.PerBatch))
	}
	if c.Workers > 1 && testing.CoverMode() == "" {
		var err error
		c.WorkerPool, err = workerpool.Start(t.Name(), begun[t], c.Workers-1, fmt.Sprint("-hopcheck.seed=", c.Seed))
		defer c.WorkerPool.Close()
		if err != nil {
			t.Logf("hopcheck: not all cores are used: %v", err)
		}
	}
	c.Asked = newQuestionPrinter(t.Name())
	c.Progress = c.newProgressPrinter(t.Name())
	report, err := c.Run(t)
	if err != nil || report.Failure != nil || report.Interrupted != nil {
		return report, err
	}
	return report, c.WorkerPool.Check(t.Logf)
}

// newQuestionPrinter returns a Campaign.Asked that prints each question once, although each batch asks its own.
func newQuestionPrinter(test string) func(props.Question) {
	asked := make(map[string]bool)
	return func(q props.Question) {
		if !asked[q.Asks] {
			asked[q.Asks] = true
			fmt.Fprintf(os.Stderr, "hopcheck: %s: a question is open, and the test goes on: %s\n", test, q.Asks)
		}
	}
}

// newProgressPrinter returns a Campaign.Progress that prints a line now and then. For a slow program, it says once why that takes long.
func (c testCampaign) newProgressPrinter(test string) func(*campaign.Report) bool {
	began := time.Now()
	nextLine := report.LogEvery
	mustExplain := c.World.Hop.Timing.IsSlow()
	return func(r *campaign.Report) bool {
		took := time.Since(began)
		if took <= nextLine {
			return true
		}
		nextLine = took + max(report.LogEvery, took/10)
		line := report.Progress{Phase: message.Count(r.Schedules, "schedule"), Took: took, Left: c.timeLeft(r, took)}
		if mustExplain && line.Left > 0 {
			mustExplain = false
			fmt.Fprintf(os.Stderr, "hopcheck: %s: %s\n", test, c.World.Hop.Timing.Expectation(line.Left))
		}
		fmt.Fprintf(os.Stderr, "hopcheck: %s: %s\n", test, line)
		return true
	}
}

// timeLeft estimates how much longer a campaign runs. It returns 0 if that is not known.
func (c testCampaign) timeLeft(r *campaign.Report, took time.Duration) (left time.Duration) {
	if r.Planned > r.Schedules {
		left = time.Duration(float64(took) * float64(r.Planned-r.Schedules) / float64(r.Schedules))
	}
	endsOnlyByTime := c.Schedules == 0 && !c.EveryFault
	if c.For > 0 && (left == 0 || c.For-took < left || endsOnlyByTime) {
		return c.For - took
	}
	return left
}
