package exec

import (
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// longestFlood is for how long a campaign on the real clock waits for one.
const longestFlood = 10 * time.Second

// isSituation reports whether the input of a run has other records, times or offsets than that of the baseline.
func isSituation(s schedule.Schedule) bool { return slices.Contains(schedule.Situations(), s.Input) }

// inputs returns the shapes of input for a campaign, and why it lacks the others: see [sim.Runner].
func (t *Program) inputs() (all []string, omits map[string]string) {
	all, omits = []string{schedule.Steady, schedule.Bursts}, make(map[string]string)
	for _, name := range schedule.Situations() {
		if omits[name] = t.against(name); omits[name] != "" {
			continue
		}
		if all = append(all, name); !t.baseline().findsLosses(name) {
			omits[name] = "run only to see if it gets stuck: its results are known only for the usual input"
		}
	}
	if t.instantWeb && slices.Contains(all, schedule.Flood) { // 560 responses of 80 ms outlast a session of 30 s
		omits["a flood with real response times"] = `"delay" in a file of --web`
	}
	if t.Start.quick.jars() != nil {
		omits["the jar in its own folder"] = keepsJar
	}
	if t.State == nil {
		omits[sim.Wipe] = "--with and --state"
	}
	return all, omits
}

// findsLosses reports whether the results of a situation are known. A quiet time has the usual records at the usual offsets.
func (b *Baseline) findsLosses(situation string) bool {
	return b.uniform() || situation == schedule.Quiet && !b.comparesValues()
}

// kindsIn returns the unusual records of a run. The general reference does not know their results, so its runs have none.
func (b *Baseline) kindsIn(s schedule.Schedule) []string {
	if isSituation(s) && b.uniform() {
		return nil
	}
	return b.found.Delivery.With
}

// outpaced reports whether this machine may be why a program has not got through a flood. It still writes in the last minute, so it
// does the same records again and again. And the clock has jumped over less than half of the run: the rest was work of the processor.
// For example, 500 records of 15 ms each here outlast a poll interval of 6 s, and on a faster machine they would not.
func outpaced(s schedule.Schedule, h *model.History, took, jumped time.Duration) bool {
	end := slices.IndexFunc(h.Events(), func(e model.Event) bool { return e.Proc == "" && e.Op == engine.NotDrained })
	return s.Input == schedule.Flood && end >= 0 && jumped < took/2 && slices.ContainsFunc(h.Events()[:end], func(e model.Event) bool {
		return e.At > h.Events()[end].At-time.Minute && e.Proc != engine.Feeder && (e.Kind == model.Return || e.Op == "Produce") && e.Outcome == model.Done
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

// against says why a campaign does not have a situation, or which flag adds it. It returns "" if there is no reason.
func (t *Program) against(name string) string {
	flood := time.Duration(input.FloodSize(int(t.Hop.Partitions)))
	// The time between writes says nothing about a program that writes once, at the end of a poll.
	slow := flood*t.first.seen.perRecord() >= longestFlood || flood*t.baseline().PerRecord >= t.Start.finishIn()
	switch {
	case t.Hop.Request != "":
		return "the input is HTTP requests"
	case name == schedule.Flood && t.NoFlood:
		return "--records is set"
	case !clock.Jumps() && (name == schedule.Quiet || name == schedule.Flood && slow):
		return "too long on the real clock"
	case name == schedule.Quiet && !t.Hop.Strict && len(t.Hop.Rules) == 0:
		return "--strict"
	case name == schedule.Gaps && !engine.HidesMarkers(t.first.History):
		return engine.WhyNoGaps(t.first.History)
	case name == schedule.Gaps && t.Brokers != nil:
		return "it would need transactions on your cluster"
	}
	return ""
}
