package exec

import (
	"context"
	"fmt"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/netpolicy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/postgres/server"
)

// prepareClock sees that no run waits for a server outside, if the test is on a clock that jumps. That jumps only during runs.
func (t *Program) prepareClock() error {
	s := &t.Start
	if !clock.Jumps() {
		return nil
	}
	if !s.isolated() {
		why := "without isolation" + s.whyIsolation + ", the test cannot see whether the program waits for a server outside"
		clock.Leave(why)
		return clock.Unavailable(why)
	}
	s.Guard.Forbids = func(server netpolicy.Server) bool {
		if server.OfSystem() { // it only looks up a user or a name
			clock.Hold(time.Second)
			return false
		}
		clock.Leave(fmt.Sprintf("%s is outside the test", server))
		return true
	}
	if t.given("rule") { // a download of PostgreSQL needs real time. An error comes again at the first rule
		_, _ = server.Obtain(context.Background())
	}
	return nil
}

// byClock returns one of two times. If the clock jumps, a test can wait for as long as a simulation does.
func byClock(real, jumping time.Duration) time.Duration {
	if clock.Jumps() {
		return jumping
	}
	return real
}

// forFault is the wait for the end of a long fault, such as an outage.
func forFault() waits.Wait {
	return waits.Wait{For: "the end of a fault", State: "That is normal: such a fault must outlast the timeouts of clients"}
}

// LongWait returns the default of that field of [Config].
func LongWait() time.Duration { return new(Config).capabilities().LateWriteTimeout() }

// awaitsTimeouts reports whether the transaction of a dead process stays open until its timeout. That is a minute
// by default, and with a short --rest it would look like a loss.
func (c *Config) awaitsTimeouts() bool {
	return clock.Jumps() && (c.Hop.Rest == 0 || c.Hop.Rest >= 2*time.Minute)
}

// unisolated is told of a command that runs without isolation, because it has a word such as sudo.
func (s *Start) unisolated(who, word string) {
	clock.Leave(who + " has " + word)
	s.Guard.Unisolated(who, word)
}

// clockLine says which clock is in force.
func (s *Start) clockLine() string {
	if clock.Jumps() {
		return "clock: jumping. Whenever all processes of the test wait, their time jumps to the next timeout"
	}
	return "clock: real (" + s.WhyRealClock + ")"
}

// watchClock names a process of the run that keeps the clock from jumping, although it makes no progress. If it is busy even
// without input, no wait of the test would be short, so the test leaves that clock. Some clients spin only while a response is late.
func (a *attempt) watchClock(s supervise.Status) {
	if !clock.Jumps() {
		return
	}
	if !a.course.takes || s.Advanced != a.advanced {
		a.stall, a.advanced = clock.Stall{}, s.Advanced
	} else if name := a.stall.Busy(a.fence.processes); name != "" && a.World.Input == nil {
		clock.Leave("the process " + name + " is busy all the time, so the clock cannot jump")
	} else if name != "" && !a.shared.busy.has(name) {
		a.shared.busy.add(name)
		a.site.warn(fmt.Sprintf("the process %s has been busy for %v without progress, in %s\n  The clock cannot jump meanwhile, so that "+
			"run goes on in real time", name, clock.MostBusy, a.place.Name()))
	}
}

// tellStretching adds the result of [clock.Stretched] to a verdict. The bounds also reach a verdict that is merged from shards.
func tellStretching(out *campaign.Outcome, names string) {
	if names == "" {
		return
	}
	out.Bounds.Omit(cover.Omission{What: "exact sleeps in " + names, Kind: cover.Simplified})
	out.Warn(fmt.Sprintf("%s always has a timer of a few milliseconds, so the clock has made its sleeps up to %v longer. That matters only if "+
		"the program measures time by counting short sleeps: faults then seem shorter to it, and its pauses take longer. Test such a program "+
		"with --clock real", names, clock.StretchedTo))
}
