package check

import (
	"cmp"
	"flag"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
)

// This file has the flags of go test that any campaign takes. Those for long campaigns are in long.go.

// The flags of a test binary that uses Check.
var (
	replayFlag = flag.String("hopcheck.replay", "",
		"replay this schedule file instead of running a campaign")
	seedFlag = flag.Uint64("hopcheck.seed", 0,
		"seed of the campaign, like -rapid.seed; 0: a new one from the clock, which is printed")
	schedulesFlag = flag.Int("hopcheck.schedules", 0,
		"how many schedules to run, like -rapid.checks; 0: the number in the test's code")
	keepGoingFlag = flag.Bool("hopcheck.keep-going", false, "continue after a failure")
)

// applyFlags overrides the options of a test by rapid's flags, and both by ours.
func (c *testCampaign) applyFlags(t *testing.T) error {
	t.Helper()
	c.Schedules = cmp.Or(max(*schedulesFlag, 0), c.Rapid.Checks, c.Schedules)
	if err := c.applyLongFlags(t); err != nil {
		return err
	}
	if seed := c.seedOfFlags(); seed != nil {
		c.Seed = cmp.Or(*seed, uint64(time.Now().UnixNano()))
		t.Logf("hopcheck: seed %d", c.Seed)
	}
	return nil
}

// seedOfFlags returns the value of -hopcheck.seed, or else of -rapid.seed, or nil if neither is set. 0 asks for a new seed.
func (c testCampaign) seedOfFlags() *uint64 {
	if rapidcheck.IsSet("hopcheck.seed") {
		return seedFlag
	}
	return c.Rapid.Seed
}

// shortSchedules is how many schedules -short runs by default: as many as rapid runs checks.
const shortSchedules = campaign.DefaultSchedules / rapidcheck.ShortDivisor

// applyShortFlag leaves a fifth of a campaign for -short, unless one of our flags says how long it is. 1,000 schedules become
// 200, but 30 become 20, because the first ones have no faults.
func (c *testCampaign) applyShortFlag() {
	lengthIsGiven := *schedulesFlag > 0 || *forFlag != 0 || *everyFaultFlag
	if !testing.Short() || lengthIsGiven {
		return
	}
	c.For /= rapidcheck.ShortDivisor
	switch {
	case c.Schedules > shortSchedules:
		c.Schedules = max(c.Schedules/rapidcheck.ShortDivisor, shortSchedules)
	case c.Schedules == 0 && c.For == 0: // the default length
		c.Schedules = shortSchedules * c.Shard.Of()
	}
}
