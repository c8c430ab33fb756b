package campaign

import (
	"cmp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/collection"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// allowedFaults says which faults and shapes of input a campaign may use: those that the world allows and the runner can do.
type allowedFaults struct {
	world  *scenario.World
	runner *Runner
}

func (a allowedFaults) allowsKind(verb string) bool {
	verbs := a.runner.Verbs
	if verbs == nil {
		verbs = schedule.VerbNames()
	}
	return slices.Contains(verbs, verb) && !a.isAcceptedRisk(verb)
}

func (a allowedFaults) allows(f schedule.Fault) bool {
	return a.allowsKind(f.Verb) && !a.world.AcceptsFault(f)
}

func (a allowedFaults) isAcceptedRisk(name string) bool {
	return slices.Contains(a.world.Without, name)
}

// whyNoMidnight says why no run of a hop can begin at another time of the day, or returns "".
func (a allowedFaults) whyNoMidnight() string {
	switch {
	case a.runner.waits():
		return "on the real clock"
	case !a.world.Date.IsZero():
		return message.DateField.InGo + " is set"
	case a.world.Profile().ComparesValues || len(a.world.Profile().Delivery.Rules) > 0:
		return "its values may depend on the date"
	}
	return ""
}

// inputShapes returns the values of Schedule.Input beside "".
func (a allowedFaults) inputShapes() []string {
	return slices.DeleteFunc(slices.Clone(a.runner.Inputs), a.isAcceptedRisk)
}

// randomScheduleOptions returns what random schedules may have. ServerCanCrash is about the server in World.Outside.
func (a allowedFaults) randomScheduleOptions(serverCanCrash bool) schedule.Options {
	o := a.world.FaultOptions(serverCanCrash || slices.Contains(a.runner.Verbs, "database"))
	o.Verbs = slices.DeleteFunc(o.Verbs, func(verb string) bool { return !a.allowsKind(verb) })
	return o
}

// faultKindsForTable returns the verbs of random schedules, and those that only the table has.
func (a allowedFaults) faultKindsForTable(serverCanCrash bool) []string {
	verbs := a.randomScheduleOptions(serverCanCrash).Verbs
	for _, verb := range schedule.VerbNames() {
		wanted := len(a.world.Verbs) == 0 && !slices.Contains(schedule.DefaultVerbs(), verb)
		if slices.Contains(faultplan.OnRequest(), verb) {
			isCheapDowntime := verb == scenario.Downtime && a.world.IsHop() && !a.runner.waits()
			wanted = slices.Contains(a.world.Hop.RequestedFaults, verb) || wanted && isCheapDowntime
		}
		if wanted && a.allowsKind(verb) {
			verbs = collection.Including(verbs, verb)
		}
	}
	return verbs
}

// limitFaultDuration returns for how long a random fault lasts that was drawn with d.
func (a allowedFaults) limitFaultDuration(d time.Duration) time.Duration {
	const maxOnRealClock = 14 * time.Second
	if a.runner.waits() {
		d = min(d, maxOnRealClock)
	}
	return min(d, cmp.Or(a.world.Hop.Outage, d))
}
