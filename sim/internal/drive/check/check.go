package check

import (
	"cmp"
	"os"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/decide/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/run"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
)

// This file has the entry points behind sim.Check, sim.CheckHop and sim.Explore. Each makes a campaign of the options and the flags,
// runs it, and ends the Go test with its verdict.

// Option changes the campaign of a test. Package sim has the options.
type Option func(*campaign.Campaign)

// defaultSeed lets a test run the same schedules every time.
const defaultSeed = 1

// testCampaign is the campaign of a Go test. Its methods read the flags, and write the files and commands of a result.
type testCampaign struct{ campaign.Campaign }

// World is sim.Check: it runs a campaign, and fails t unless that has held.
func World(t testing.TB, w scenario.World, opts ...Option) {
	t.Helper()
	defer run.Unsteady() // restores the settings of the Go runtime that runs change
	if tt := requireTestingT(t); tt != nil {
		test := beginTest(tt)
		defer test.stop()
		test.check(w, opts)
	}
}

// check runs a campaign, and ends the test with its conclusion.
func (test *watchedTest) check(w scenario.World, opts []Option) {
	test.t.Helper()
	t, c, ok := prepare(test.t, w, opts)
	if !ok {
		return
	}
	c.applyShortFlag()
	c.Tally = w.NewTally()
	test.workAndSkipIfWorker(c)
	test.campaign = c
	test.saveShard(t, nil) // unfinished, until publish replaces it
	removePictures(w.Name)
	c.Saved = loadSaved(t, w)
	if c.seedOfFlags() == nil { // a seed must give the same schedules in the same order
		c.First = campaign.LoadFailedCells(failuresFolder, w.Name)
	}
	var report *campaign.Report
	test.must(func() (err error) {
		report, err = c.runWithWorkers(t)
		return err
	})
	test.finish(t, c, report)
}

// finish plays the runs that follow a pass, and publishes the verdict. Ctrl-C or the time limit may interrupt these runs, which package
// halt reports. The test then still gets the verdict of the runs so far.
func (test *watchedTest) finish(t *testing.T, c testCampaign, report *campaign.Report) {
	t.Helper()
	conclude := func(interruption *halt.Error) *campaign.Report {
		report.Interrupted = cmp.Or(report.Interrupted, interruption)
		report.Conclusion = c.Conclude(report)
		return report
	}
	// If a run never returns after the interruption, watchTest gets the report from this function.
	restore := halt.Keep(func(interruption *halt.Error) any { return conclude(interruption) })
	defer restore()
	test.must(func() error {
		err := c.RunAfterPass(t, report)
		if wasInterrupted := halt.In(err) != nil; err != nil && !wasInterrupted {
			return err
		}
		return test.acceptVerdict(conclude(halt.Cause()))
	})
	run.Unsteady() // or all garbage from writing the reports would stay in memory
	test.publish(t, report)
}

// prepare returns the campaign that options and flags ask for. It returns false if there is none to run, because a
// flag asked for a replay, or this process works for another campaign.
func prepare(t testing.TB, w scenario.World, opts []Option) (*testing.T, testCampaign, bool) {
	t.Helper()
	tt := requireTestingT(t)
	if tt == nil {
		return nil, testCampaign{}, false
	}
	countCampaign(tt)
	if isWorkerForOtherCampaign(tt) {
		return nil, testCampaign{}, false
	}
	if err := simulate.CanRun(); err != nil {
		t.Fatal(err)
	}
	rapidFlags, err := rapidcheck.ReadFlags()
	if err != nil {
		t.Fatal(err)
	}
	c := testCampaign{campaign.Campaign{World: w, Seed: defaultSeed, KeepGoing: *keepGoingFlag}}
	for _, apply := range opts {
		apply(&c.Campaign)
	}
	c.Rapid = rapidFlags
	c.Log = t.Logf
	if *replayFlag != "" {
		c.replay(tt, *replayFlag)
		return tt, c, false
	}
	if err := c.applyFlags(tt); err != nil {
		t.Fatal(err)
	}
	return tt, c, true
}

// requireTestingT returns t as a *testing.T, which runs need for virtual time. If t is something else, it fails t.
func requireTestingT(t testing.TB) *testing.T {
	t.Helper()
	tt, ok := t.(*testing.T)
	if !ok {
		t.Fatalf("hopcheck needs a *testing.T, not a %T: virtual time runs in its frame", t)
	}
	return tt
}

// Hop is sim.CheckHop: it finds out what a program does, and then is [World]. If the command `live run` has started the test, it
// works for that command instead.
func Hop(t testing.TB, h hop.Hop, opts ...Option) {
	t.Helper()
	defer run.Unsteady() // restores the settings of the Go runtime that runs change
	tt := requireTestingT(t)
	if tt == nil {
		return
	}
	// `live run` starts the test binary in two roles: as the program under test, and to learn what the test states.
	if broker := os.Getenv(hop.BrokerEnv); broker != "" {
		h.RunOnRealServers(broker) // it ends the process
	}
	if path := os.Getenv(hop.DescribeEnv); path != "" {
		h.Describe(tt, path, DescribeOptions(opts))
		return
	}
	test := beginTest(tt)
	defer test.stop()
	var w scenario.World
	test.must(func() (err error) {
		w, err = h.World(tt)
		return err
	})
	test.check(w, opts)
}

// Explore is sim.Explore: it runs every schedule with up to so many faults, and fails t as [World] does.
func Explore(t testing.TB, w scenario.World, faults int, opts ...Option) {
	t.Helper()
	defer run.Unsteady() // restores the settings of the Go runtime that runs change
	tt, c, ok := prepare(t, w, opts)
	if !ok {
		return
	}
	test := watchTest(tt)
	defer test.stop()
	removePictures(w.Name)
	// The verdict is that of an exploration, so the options that limit a campaign play no part in it.
	whole := campaign.Campaign{World: w, Seed: c.Seed, Rapid: c.Rapid, Tally: w.NewTally(), Explores: cmp.Or(faults, 1)}
	limited := whole
	limited.Schedules, limited.Saved, limited.KeepGoing, limited.Log = max(c.Schedules, 0), loadSaved(tt, w), c.KeepGoing, c.Log
	var report *campaign.Report
	test.must(func() (err error) {
		if report, err = limited.Run(tt); err != nil {
			return err
		}
		report.Conclusion = whole.Conclude(report)
		return test.acceptVerdict(report)
	})
	testCampaign{whole}.end(t, report)
	t.Log("hopcheck: " + report.ExploredText())
}
