package sim

import (
	"cmp"
	"errors"
	"os"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/support/halt"
	"github.com/hopcheck/hopcheck/sim/support/staging"
)

// Check runs a [Campaign] of world w. It fails t when a property breaks, with the smallest
// schedule that shows it, and saves that schedule in testdata/schedules. Commit the file: later tests of the
// world run it first, and [Search] around it if its execution has changed.
//
// t must be a *testing.T without parallel siblings, because one run happens at a time.
func Check(t testing.TB, w World, opts ...Option) {
	t.Helper()
	defer run.Unsteady()
	if tt := frameOf(t); tt != nil {
		e := beginTest(tt)
		defer e.stop()
		e.check(w, opts)
	}
}

// check runs a campaign, and ends the test with its conclusion.
func (e *watchedTest) check(w World, opts []Option) {
	e.t.Helper()
	t, c, ok := prepare(e.t, w, opts)
	if !ok {
		return
	}
	c.takeShort()
	c.tally = w.tally()
	e.helpIfAsked(c)
	e.c = c
	e.saveShard(t, nil)
	forgetPictures(w.Name)
	c.Saved = loadSaved(t, w)
	if c.seedOfFlags() == nil { // a seed must give the same schedules in the same order
		c.First = LoadFailedCells(pages, w.Name)
	}
	var report *Report
	e.must(func() (err error) {
		report, err = c.runOnCores(t)
		return err
	})
	concluded := func(cut *Interruption) *Report {
		report.Interrupted = cmp.Or(report.Interrupted, cut)
		report.Conclusion = c.conclude(report)
		return report
	}
	defer halt.Keep(func(cut *Interruption) any { return concluded(cut) })()
	e.must(func() error {
		if err := c.complete(t, report); err != nil && halt.In(err) == nil {
			return err
		}
		return e.accept(concluded(halt.Cause()))
	})
	e.publish(t, report)
}

// publish saves and prints a report, and fails t unless it has held.
func (e *watchedTest) publish(t testing.TB, report *Report) {
	t.Helper()
	e.saveShard(t, report)
	if err := errors.Join(report.SaveFailedCells(pages), report.SaveProblems(pages)); err != nil {
		t.Logf("hopcheck: %v", err)
	}
	e.c.end(t, report)
}

// prepare returns the campaign that options and flags ask for. It returns false if there is none to run, because a
// flag asked for a replay, or this process works for another campaign.
func prepare(t testing.TB, w World, opts []Option) (*testing.T, Campaign, bool) {
	t.Helper()
	c := Campaign{World: w, Seed: 1, KeepGoing: *keepGoingFlag, log: t.Logf}
	tt := frameOf(t)
	if tt == nil || passedOver(tt) {
		return nil, c, false
	}
	if err := canRun(); err != nil {
		t.Fatal(err)
	}
	var err error
	if c.rapid, err = rapidcheck.ReadFlags(); err != nil {
		t.Fatal(err)
	}
	for _, o := range opts {
		o(&c)
	}
	if *replayFlag != "" {
		c.replay(tt, *replayFlag)
		return tt, c, false
	}
	if err := c.takeFlags(tt); err != nil {
		t.Fatal(err)
	}
	return tt, c, true
}

// frameOf returns t as a *testing.T, which runs need for virtual time. If t is something else, it fails t.
func frameOf(t testing.TB) *testing.T {
	t.Helper()
	tt, ok := t.(*testing.T)
	if !ok {
		t.Fatalf("hopcheck needs a *testing.T, not a %T: virtual time runs in its frame", t)
	}
	return tt
}

// CheckHop runs a [Campaign] of faults against a program. If a claim does not hold, it fails t with the
// smallest schedule that shows it. Otherwise the log says which other claims hold, with an example for each that
// does not. Options and t are as in [Check].
func CheckHop(t testing.TB, h Hop, opts ...Option) {
	t.Helper()
	defer run.Unsteady()
	tt := frameOf(t)
	if tt == nil {
		return
	}
	if broker := os.Getenv(BrokerEnv); broker != "" {
		h.live(broker)
	}
	if path := os.Getenv(DescribeEnv); path != "" {
		h.describe(tt, path, func() (staging.Description, error) { return describeOptions(opts) })
		return
	}
	e := beginTest(tt)
	defer e.stop()
	var w World
	e.must(func() (err error) {
		w, _, err = h.find(tt)
		return err
	})
	e.check(w, opts)
}

// Explore runs world w under every schedule of one fault, or of up to two, and fails t as [Check] does. The log
// says how many it ran, and whether these are all. [Exploration] says which schedules there are.
//
// Two faults give many schedules: use World.Verbs to try only crashes, or the option [Schedules] as a limit.
// [Seed] is the seed of the input. World.Sometimes is not checked, because one fault may not be enough to show
// it.
func Explore(t testing.TB, w World, faults int, opts ...Option) {
	t.Helper()
	defer run.Unsteady()
	tt, c, ok := prepare(t, w, opts)
	if !ok {
		return
	}
	e := watchTest(tt)
	defer e.stop()
	forgetPictures(w.Name)
	c.Saved = loadSaved(tt, w)
	whole := Campaign{World: w, Seed: c.Seed, rapid: c.rapid, tally: w.tally(), explores: true}
	c.tally = whole.tally
	var x *Explored
	e.must(func() (err error) {
		if x, err = c.explore(tt, faults); err != nil {
			return err
		}
		x.Conclusion = whole.conclude(&x.Report)
		return e.accept(&x.Report)
	})
	whole.end(t, &x.Report)
	t.Log("hopcheck: " + x.Says())
}

// Option changes what [Check], [CheckHop] and [Explore] do.
type Option func(*Campaign)
