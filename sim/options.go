package sim

import (
	"testing"
	"time"
)

// Schedules sets how many schedules Check runs. The default is at least 100, and as many as the table needs.
// The flags -rapid.checks and -hopcheck.schedules override it, and -short runs a fifth.
func Schedules(n int) Option { return func(c *Campaign) { c.Schedules = n } }

// Seed sets the seed of the schedules. The default is 1, so that a test runs the same schedules every time. The
// flags -rapid.seed and -hopcheck.seed override it.
func Seed(seed uint64) Option { return func(c *Campaign) { c.Seed = seed } }

// KeepGoing fills the table even after a failure and lists all problems, as the flag -hopcheck.keep-going does.
func KeepGoing() Option { return func(c *Campaign) { c.KeepGoing = true } }

// For runs a campaign for so long, in real time. The flag -hopcheck.for overrides it.
func For(d time.Duration) Option { return func(c *Campaign) { c.For = d } }

// Workers sets how many processes share a long campaign. Each runs the test from its beginning. Use 1 if they would
// disturb each other, as by a file. The default is one for each core.
func Workers(n int) Option { return func(c *Campaign) { c.workers = n } }

// SimulateHop runs a program without faults, to learn at which requests faults can strike. It fails t if the program
// cannot be tested. Call it before [rapid.Check]. t is as in [Check].
func SimulateHop(t *testing.T, h Hop) *Simulation {
	t.Helper()
	w, err := h.World(t)
	if err != nil {
		t.Fatal(err)
	}
	return Simulate(t, w)
}
