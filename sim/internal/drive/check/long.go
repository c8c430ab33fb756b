package check

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/shard"
)

// This file has the flags that make a campaign long, or divide it among processes and machines.

// The flags for long campaigns.
var (
	forFlag        = flag.Duration("hopcheck.for", 0, "run each test for this long, such as 5m")
	everyFaultFlag = flag.Bool("hopcheck.every-fault", false, "after the fault table, try each fault at every request and response")
	workersFlag    = flag.Uint("hopcheck.workers", 0, "how many worker processes run a long test; 0: one for each core")
	shardFlag      shard.Shard
)

func init() {
	flag.Var(&shardFlag, "hopcheck.shard", "run part `i/n` of each campaign, and write its result to the folder -hopcheck.report")
}

// cores is the default number of workers. It is read at the start, because a simulated run sets GOMAXPROCS to 1.
var cores = runtime.GOMAXPROCS(0)

// applyLongFlags overrides the options of a test by these flags. It returns an error if the campaign could not give a verdict with them.
func (c *testCampaign) applyLongFlags(t *testing.T) error {
	if flagsSetLength := *forFlag != 0 || *everyFaultFlag; flagsSetLength {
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
