package sim

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/request"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/support/health"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/probe"
	"github.com/hopcheck/hopcheck/sim/support/shipped"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// hopAdditions is what a hop adds to its [World]. A copy of the world has its own, so that one run can differ from the
// others.
type hopAdditions struct {
	// setup is nil, except in the first run of the hop, without input. A simulation tells it what later runs begin with.
	setup func(*engine.First)
	// partitions is how many partitions a topic gets that a program asks for and the world does not have. 0: such
	// a topic is not created.
	partitions int32
	// settle is how long a drained world goes on, default [engine.Settle].
	settle time.Duration
	// later moves the virtual clock forward before a run begins.
	later time.Duration
	// linger is how long a drained world goes on after faults have ended, if that is longer than settle.
	linger time.Duration
	// timing is that of the program. inputTiming is the one for which World.Input is made: a saved schedule may have another.
	timing, inputTiming policy.Timing
	// health has the probes of the programs.
	health health.Checks
	// quickWaits are those for a schedule without a timing, such as one of an earlier release. Nil: it gets the usual ones.
	quickWaits *endWaits
	// probe is nil unless the run measures the timing.
	probe *probe.Probe
	// perRecord is the [engine.TimePerRecord] of the first runs.
	perRecord time.Duration
	// requested are the faults in Hop.With, such as [Hang].
	requested []string
	// outage is Hop.Outage.
	outage time.Duration
	// newGroups is for [World.NewGroups].
	newGroups bool
	// locates says that events get the lines of the user's code.
	locates bool

	// inputs are the values of Schedule.Input that the world has beside "". shapes makes their records.
	inputs              []string
	untestedInputShapes []cover.Omission // the situations that it lacks
	shapes              *shapes
	// caller says which HTTP requests are sent for each input.
	caller caller
	// ordered gives them their keys. Nil: they have no order.
	ordered *request.Template
	source  *input.Source
	// firstRows is the file of Hop.FirstRows, or nil.
	firstRows *serve.FirstRows

	// rules are checked at the end of each run. serve is World.Outside for such a run, or nil.
	rules []Rule
	serve func(*collect.Collector) any

	// referee judges the runs. It is nil for runs without faults, from which it learns.
	referee *claims.Judge
}

// isHop reports whether a [Hop] has made the world.
func (w World) isHop() bool { return w.hop.partitions > 0 }

// shapes has the input of a hop in all its shapes, such as bursts or a flood. Its functions hide the hop from runs and campaigns.
type shapes struct {
	// For returns World.Input in the shape of a schedule.
	For func(schedule.Schedule) func(*rand.Rand) []Input
	// Values returns the samples, or else the records of a run without their IDs.
	Values func(schedule.Schedule) []tap.Raw
	// RecordsMade returns how many records are made for a run, with those for Hop.With.
	RecordsMade func(schedule.Schedule) int
	// Records, Generator and Run are those of the hop.
	Records   int
	Generator func(id string) *rapid.Generator[Input]
	Run       func(context.Context) error
	// FromSamples says that samples make the records, and no function.
	FromSamples bool
	// CanFlood says that a schedule can have a flood, even if no campaign plans one.
	CanFlood bool
	// steady is World.Input of the hop. A world that gets another one has no shapes.
	steady func(*rand.Rand) []Input
	// keyless says that some records have no key, so their partition depends on the shape.
	keyless bool
	// noFlood says why the inputs of the world have no flood, or is "".
	noFlood string
	// floodWarning says that the flood is shorter than usual, or is "".
	floodWarning string
}

// hasGenerator reports whether the input of w comes from Hop.Generator.
func (w World) hasGenerator() bool { return w.hop.shapes != nil && w.hop.shapes.Generator != nil }

// withoutFaults returns the schedule of a run with World.Input as it is.
func (w World) withoutFaults(seed uint64) schedule.Schedule {
	return w.hop.inputTiming.Stamp(schedule.Schedule{World: w.Name, Seed: seed})
}

// patience is [policy.ProgramProfile.Patience], also during discovery.
func (a hopAdditions) patience(usual time.Duration) time.Duration {
	return policy.ProgramProfile{Timing: a.timing, Health: a.health}.Patience(usual)
}

// Profile returns what discovery has learnt about the program of a [Hop]. During discovery, it has only the timing and the probes. It is the zero value
// for other worlds.
//
// For Hopcheck's commands.
func (w World) Profile() policy.ProgramProfile {
	if w.hop.referee == nil {
		return policy.ProgramProfile{Timing: w.hop.timing, Health: w.hop.health}
	}
	p := w.hop.referee.Profile
	p.Delivery = w.hop.referee.Delivery
	p.IdleTimeouts, p.Health = w.Rest, w.hop.health
	return p
}

// tally returns an empty tally if w is the world of a hop. If the user has removed one of its properties, there is none:
// it would answer "held" for a guarantee that no run has checked.
func (w World) tally() *claims.Tally {
	if w.hop.referee == nil {
		return nil
	}
	w = w.WithDefaults()
	for _, g := range w.hop.referee.Guarantees() {
		same := func(p props.Property) bool { return p.Name == g.Name }
		if !slices.ContainsFunc(w.Properties, same) && (g.Claimed || !slices.ContainsFunc(w.Measured, same)) {
			return nil
		}
	}
	t := w.hop.referee.NewTally()
	t.AcceptsPastEnd = slices.Contains(w.Without, schedule.Lull)
	return t
}

// setupWarnings say how a simulation differs from production: in the versions of clients, in its date, and by its input.
func (w World) setupWarnings() []string {
	all, _ := shipped.Warnings()
	if r := w.hop.referee; r != nil && r.Future.Warning != "" {
		all = append(all, r.Future.Warning)
	}
	if r := w.hop.referee; r != nil && r.LaterRecords != nil {
		all = append(all, claims.LaterWarning(r.LaterRecords))
	}
	if w.hop.shapes != nil && w.hop.shapes.floodWarning != "" {
		all = append(all, w.hop.shapes.floodWarning)
	}
	return all
}

// recordsJudged is the name under which a hop counts its input records.
const recordsJudged = "records"

// longestOutage is the limit of Hop.Outage.
const longestOutage = 24 * time.Hour

// hopFakes is what World.Outside of a hop returns.
type hopFakes struct {
	// Tables reads what the fakes hold at the end of a run. An error ends the run.
	Tables func() ([]model.Event, error)
}
