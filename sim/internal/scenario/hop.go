package scenario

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
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/support/health"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/probe"
	"github.com/hopcheck/hopcheck/sim/support/shipped"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// HopSettings is what a hop adds to its [World]. A copy of the world has its own, so that one run can differ from the
// others.
type HopSettings struct {
	// KeepFirstData is nil, except in the first run of the hop, without input. A simulation tells it what later runs begin with.
	KeepFirstData func(*engine.First)
	// Partitions is how many partitions a topic gets that a program asks for and the world does not have. 0: such
	// a topic is not created.
	Partitions int32
	// EndWait is how long a drained world goes on, default [engine.Settle].
	EndWait time.Duration
	// StartsLaterBy moves the virtual clock forward before a run begins.
	StartsLaterBy time.Duration
	// EndWaitAfterFaults is how long a drained world goes on after faults have ended, if that is longer than settle.
	EndWaitAfterFaults time.Duration
	// Timing is that of the program. InputTiming is the one for which World.Input is made: a saved schedule may have another.
	Timing, InputTiming policy.Timing
	// Health has the probes of the programs.
	Health health.Checks
	// QuickEndWaits are those for a schedule without a timing, such as one of an earlier release. Nil: it gets the usual ones.
	QuickEndWaits *EndWaits
	// Probe is nil unless the run measures the timing.
	Probe *probe.Probe
	// TimePerRecord is the [engine.TimePerRecord] of the first runs.
	TimePerRecord time.Duration
	// RequestedFaults are the faults in Hop.With, such as [Hang].
	RequestedFaults []string
	// Outage is Hop.Outage.
	Outage time.Duration
	// NewGroups is for [World.NewGroups].
	NewGroups bool
	// RecordsLines says that events get the lines of the user's code.
	RecordsLines bool

	// InputShapes are the values of Schedule.Input that the world has beside "". Input makes their records.
	InputShapes         []string
	UntestedInputShapes []cover.Omission // the situations that it lacks
	Input               *HopInput
	// Caller says which HTTP requests are sent for each input.
	Caller Caller
	// OrderedRequests gives them their keys. Nil: they have no order.
	OrderedRequests *request.Template
	Source          *input.Source
	// FirstRows is the file of Hop.FirstRows, or nil.
	FirstRows *serve.FirstRows

	// Rules are checked at the end of each run. StartFakes is World.Outside for such a run, or nil.
	Rules      []rule.Rule
	StartFakes func(*collect.Collector) any

	// Judge judges the runs. It is nil for runs without faults, from which it learns.
	Judge *claims.Judge
}

// IsHop reports whether a Hop has made the world.
func (w World) IsHop() bool { return w.Hop.Partitions > 0 }

// HopInput has the input of a hop in all its shapes, such as bursts or a flood. Its functions hide the hop from runs and campaigns.
type HopInput struct {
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
	// Keyless says that some records have no key, so their partition depends on the shape.
	Keyless bool
	// NoFlood says why the inputs of the world have no flood, or is "".
	NoFlood string
	// FloodWarning says that the flood is shorter than usual, or is "".
	FloodWarning string
}

// HasGenerator reports whether the input of w comes from Hop.Generator.
func (w World) HasGenerator() bool { return w.Hop.Input != nil && w.Hop.Input.Generator != nil }

// BaselineSchedule returns the schedule of a run with World.Input as it is.
func (w World) BaselineSchedule(seed uint64) schedule.Schedule {
	return w.Hop.InputTiming.Stamp(schedule.Schedule{World: w.Name, Seed: seed})
}

// Patience is [policy.ProgramProfile.Patience], also during discovery.
func (a HopSettings) Patience(usual time.Duration) time.Duration {
	return policy.ProgramProfile{Timing: a.Timing, Health: a.Health}.Patience(usual)
}

// Profile returns what discovery has learnt about the program of a Hop. During discovery, it has only the timing and the probes. It is the zero value
// for other worlds.
func (w World) Profile() policy.ProgramProfile {
	if w.Hop.Judge == nil {
		return policy.ProgramProfile{Timing: w.Hop.Timing, Health: w.Hop.Health}
	}
	p := w.Hop.Judge.Profile
	p.Delivery = w.Hop.Judge.Delivery
	p.IdleTimeouts = w.Rest
	p.Health = w.Hop.Health
	return p
}

// NewTally returns an empty tally if w is the world of a hop. If the user has removed one of its properties, there is none:
// it would answer "held" for a guarantee that no run has checked.
func (w World) NewTally() *claims.Tally {
	if w.Hop.Judge == nil {
		return nil
	}
	w = w.WithDefaults()
	for _, g := range w.Hop.Judge.Guarantees() {
		same := func(p props.Property) bool { return p.Name == g.Name }
		if !slices.ContainsFunc(w.Properties, same) && (g.Claimed || !slices.ContainsFunc(w.Measured, same)) {
			return nil
		}
	}
	t := w.Hop.Judge.NewTally()
	t.AcceptsPastEnd = slices.Contains(w.Without, schedule.Lull)
	return t
}

// SetupWarnings say how a simulation differs from production: in the versions of clients, in its date, and by its input.
func (w World) SetupWarnings() []string {
	all, _ := shipped.Warnings()
	if r := w.Hop.Judge; r != nil && r.Future.Warning != "" {
		all = append(all, r.Future.Warning)
	}
	if r := w.Hop.Judge; r != nil && r.LaterRecords != nil {
		all = append(all, claims.LaterWarning(r.LaterRecords))
	}
	if w.Hop.Input != nil && w.Hop.Input.FloodWarning != "" {
		all = append(all, w.Hop.Input.FloodWarning)
	}
	return all
}

// RecordsJudged is the name under which a hop counts its input records.
const RecordsJudged = "records"

// LongestOutage is the limit of Hop.Outage.
const LongestOutage = 24 * time.Hour

// HopFakes is what World.Outside of a hop returns.
type HopFakes struct {
	// Tables reads what the fakes hold at the end of a run. An error ends the run.
	Tables func() ([]model.Event, error)
}

// ForgetInput is for a world whose Input is replaced. It then has no shapes, because those would bring the hop's records back.
func (h *HopSettings) ForgetInput() {
	h.Input = nil
	h.InputShapes = nil
}
