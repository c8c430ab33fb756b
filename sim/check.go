package sim

import (
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/drive/check"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Check runs world w under many schedules of faults. It fails t when a property breaks, with the smallest
// schedule that shows it, and saves that schedule in testdata/schedules. Commit the file: later tests of the
// world run it first, and similar ones if its execution has changed.
//
// t must be a *testing.T without parallel siblings, because one run happens at a time.
func Check(t testing.TB, w World, opts ...Option) {
	t.Helper()
	check.World(t, w.internal(), opts...)
}

// Explore runs world w under every schedule of one fault, or of up to two, and fails t as [Check] does. A second fault can also strike
// after a restart. The log says how many schedules it ran, and whether these are all.
//
// Two faults give many schedules: use World.Verbs to try only crashes, or the option [Schedules] as a limit.
// [Seed] is the seed of the input. World.Sometimes is not checked, because one fault may not be enough to show
// it.
func Explore(t testing.TB, w World, faults int, opts ...Option) {
	t.Helper()
	check.Explore(t, w.internal(), faults, opts...)
}

// Option changes what [Check], [CheckHop] and [Explore] do.
type Option = check.Option

// Schedules sets how many schedules Check runs. The default is at least 100, and as many as the table needs.
// The flags -rapid.checks and -hopcheck.schedules override it, and -short runs a fifth.
func Schedules(n int) Option { return func(c *campaign.Campaign) { c.Schedules = n } }

// Seed sets the seed of the schedules. The default is 1, so that a test runs the same schedules every time. The
// flags -rapid.seed and -hopcheck.seed override it.
func Seed(seed uint64) Option { return func(c *campaign.Campaign) { c.Seed = seed } }

// KeepGoing fills the table even after a failure and lists all problems, as the flag -hopcheck.keep-going does.
func KeepGoing() Option { return func(c *campaign.Campaign) { c.KeepGoing = true } }

// For runs a campaign for so long, in real time. The flag -hopcheck.for overrides it.
func For(d time.Duration) Option { return func(c *campaign.Campaign) { c.For = d } }

// Workers sets how many processes share a campaign that lasts more than a few seconds. Each runs the test from its beginning. Use 1 if they would
// disturb each other, as by a file. The default is one for each core.
func Workers(n int) Option { return func(c *campaign.Campaign) { c.Workers = n } }

// Simulation runs a program under the schedules that your own [rapid.Check] draws. Rapid then shrinks a failure, saves it, and
// says how to repeat it. Its schedules are all random. [CheckHop] also aims at each write and commit, and so finds more.
//
// If no property breaks, the test still fails at its end if its runs have shown nothing, as when no fault has struck.
type Simulation struct{ simulation *campaign.Simulation }

// SimulateHop runs a program without faults, to learn at which requests faults can strike. It fails t if the program
// cannot be tested. Call it before [rapid.Check]. t is as in [Check].
func SimulateHop(t *testing.T, h Hop) *Simulation {
	t.Helper()
	w, err := h.internal().World(t)
	if err != nil {
		t.Fatal(err)
	}
	return &Simulation{campaign.Simulate(t, w)}
}

// Simulate is [SimulateHop] for a world.
func Simulate(t *testing.T, w World) *Simulation {
	t.Helper()
	return &Simulation{campaign.Simulate(t, w.internal())}
}

// Schedules returns a generator of schedules: some faults, and the seed of the input. They shrink towards fewer faults.
func (s *Simulation) Schedules() *rapid.Generator[schedule.Schedule] { return s.simulation.Schedules() }

// Run runs the program under a schedule, and fails t if a property breaks. Otherwise it returns the result, for
// checks of your own.
func (s *Simulation) Run(t rapid.TB, under schedule.Schedule) *Result {
	t.Helper()
	return s.simulation.Run(t, under)
}
