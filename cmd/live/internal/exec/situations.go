package exec

import (
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// inputs returns the shapes of input for a campaign, and what it leaves out.
func (t *Program) inputs() ([]string, []cover.Omission) {
	p := t.discovered().profile()
	p.Input = policy.InputProfile{
		FloodSize: input.FloodSize(int(t.Hop.Partitions)), WhyNoGaps: engine.WhyNoGaps(t.first.History),
		TimePerRecord: p.Input.TimePerRecord, TimeBetweenWrites: t.first.seen.perRecord(), StuckAfter: t.Start.finishIn(),
	}
	if t.NoFlood {
		p.Input.WhyNoFlood = "--records is set"
	}
	situations, omissions := p.Situations(t.capabilities())
	needsSetting := func(what, setting string) {
		omissions = append(omissions, cover.Omission{What: what, Kind: cover.NeedsSetting, Why: setting})
	}
	if t.instantWeb && slices.Contains(situations, schedule.Flood) { // 560 responses of 80 ms outlast a session of 30 s
		needsSetting("a flood with real response times", `"delay" in a file of --web`)
	}
	if t.Start.quick.jars() != nil {
		needsSetting("the jar in its own folder", keepsJar)
	}
	if t.State == nil {
		needsSetting(sim.Wipe, "--with and --state")
	}
	return append([]string{schedule.Steady, schedule.Bursts}, situations...), omissions
}

// outpaced reports whether this machine may be why a program has not got through a flood. It still writes in the last minute, so it
// does the same records again and again. And the clock has jumped over less than half of the run: the rest was work of the processor.
// For example, 500 records of 15 ms each here outlast a poll interval of 6 s, and on a faster machine they would not.
func outpaced(s schedule.Schedule, h *model.History, took, jumped time.Duration) bool {
	timeout := h.RunAlert(model.NotDrained)
	if s.Input != schedule.Flood || timeout == nil || jumped >= took/2 {
		return false
	}
	return slices.ContainsFunc(h.Events()[:timeout.Seq-1], func(e model.Event) bool {
		isWrite := (e.Kind == model.Return || e.Op == "Produce") && e.Outcome == model.Done
		return isWrite && e.Proc != engine.Feeder && e.At > timeout.At-time.Minute
	})
}

// excuseSlowness makes a doubt of a stuck run that was [outpaced].
func (a *attempt) excuseSlowness() {
	if clock.Jumps() && len(a.Broken) > 0 && len(confirm.Violations(a.Broken)) == 0 && outpaced(a.Schedule, a.History, a.Took, a.jumped) {
		const why = "the work on its backlog took real time, and a faster machine may finish it before the group's timeouts"
		a.Doubts, a.Broken = append(a.Doubts, props.Broken{Property: a.Broken[0].Property, Witness: fmt.Sprintf(
			"with a flood, %s. It is unknown whether the program is wrong, because %s", a.Broken[0].Witness, why)}), nil
	}
}
