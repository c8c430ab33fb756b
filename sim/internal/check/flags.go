package check

import (
	"cmp"
	"flag"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/rapidcheck"
)

// The flags of a test binary that uses Check.
var (
	replayFlag = flag.String("hopcheck.replay", "",
		"replay this schedule file instead of running a campaign")
	seedFlag = flag.Uint64("hopcheck.seed", 0,
		"seed of the campaign, like -rapid.seed; 0: a new one from the clock, which is printed")
	schedulesFlag = flag.Int("hopcheck.schedules", 0,
		"how many schedules to run, like -rapid.checks; 0: what the test says")
	keepGoingFlag = flag.Bool("hopcheck.keep-going", false, "fill the table even after a failure")
)

// takeFlags overrides the options of a test by rapid's flags, and both by ours.
func (c *testCampaign) takeFlags(t *testing.T) error {
	t.Helper()
	c.Schedules = cmp.Or(max(*schedulesFlag, 0), c.Rapid.Checks, c.Schedules)
	if err := c.takeLongFlags(t); err != nil {
		return err
	}
	if seed := c.seedOfFlags(); seed != nil {
		c.Seed = cmp.Or(*seed, uint64(time.Now().UnixNano()))
		t.Logf("hopcheck: seed %d", c.Seed)
	}
	return nil
}

// seedOfFlags returns nil if no flag has a seed.
func (c testCampaign) seedOfFlags() *uint64 {
	if rapidcheck.IsSet("hopcheck.seed") {
		return seedFlag
	}
	return c.Rapid.Seed
}

// shortSchedules is how many schedules -short runs by default: as many as rapid runs checks.
const shortSchedules = campaign.DefaultSchedules / rapidcheck.ShortDivisor

// takeShort leaves a fifth of a campaign for -short, unless one of our flags says how long it is. 1,000 schedules become
// 200, but 30 become 20, because the first ones have no faults.
func (c *testCampaign) takeShort() {
	lengthIsGiven := *schedulesFlag > 0 || *forFlag != 0 || *everyFaultFlag
	if !testing.Short() || lengthIsGiven {
		return
	}
	c.For /= rapidcheck.ShortDivisor
	switch {
	case c.Schedules > shortSchedules:
		c.Schedules = max(c.Schedules/rapidcheck.ShortDivisor, shortSchedules)
	case c.Schedules == 0 && c.For == 0:
		c.Schedules = shortSchedules * c.Shard.Of()
	}
}
