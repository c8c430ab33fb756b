package scenario

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/probe"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/play/collect"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/play/request"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/internal/util/shipped"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// HopSettings is what a hop adds to its [World]. A copy of the world has its own, so that one run can differ from the
// others. Apart from the two embedded parts, it has what discovery has found out or made.
type HopSettings struct {
	Stated
	OneRun

	// Input makes the records of the input in each shape. It is nil during discovery, and if World.Input was replaced.
	Input *HopInput
	// InputShapes are the values of Schedule.Input that the world has beside "". UntestedInputShapes say why it lacks others.
	InputShapes         []string
	UntestedInputShapes []cover.Omission
	// Source has the samples of Hop.Input, from which records are made.
	Source *input.Source
	// FirstRows is the file of Hop.FirstRows, or nil.
	FirstRows *serve.FirstRows
	// NewGroups says that the program has a new consumer group at each start. On real servers, the input then waits for its first Fetch.
	NewGroups bool
	// Caller says which HTTP requests are sent for each input. OrderedRequests gives them their keys, or is nil if they have no order.
	Caller          Caller
	OrderedRequests *request.Template

	// Timing says when the program flushes. InputTiming is the one for which World.Input is made: a saved schedule may have another.
	Timing, InputTiming policy.Timing
	// TimePerRecord is the [engine.TimePerRecord] of the baseline.
	TimePerRecord time.Duration
	// EventsApart is added to the time between two events of an entity at [input.SlowPace]. So a program that gathers records also gets
	// them one by one.
	EventsApart time.Duration
	// EndWait is how long a run goes on after all input is processed, default [engine.Settle]. EndWaitAfterFaults is how long it goes
	// on after faults have ended, if that is longer. With 1 s and 30 s, a run that has committed all at 20 s ends its faults at 21 s,
	// and ends at 51 s.
	EndWait, EndWaitAfterFaults time.Duration
	// QuickEndWaits is set only for a slow sink. It has the waits from before its timing was measured: see [World.EndWaitsFor].
	QuickEndWaits *EndWaits

	// Judge judges the runs. It is nil for baseline runs, from which it learns.
	Judge *claims.Judge
	// Rules are checked at the end of each run. StartFakes then replaces World.Outside: it starts the user's fake servers, and shows
	// their requests to the rules. It may be nil.
	Rules      []rule.Rule
	StartFakes func(*collect.Collector) any
}

// Stated is the part of [HopSettings] that the user has set in the Hop, with its defaults.
type Stated struct {
	// Partitions is how many partitions a topic gets that a program asks for and the world does not have. It is at least 1 for each
	// hop, and 0 in any other world, where such a topic is not created. [World.IsHop] relies on that.
	Partitions int32
	// RequestedFaults are the faults in Hop.With, such as [Hang].
	RequestedFaults []string
	// Outage is Hop.Outage.
	Outage time.Duration
	// Health has the liveness probes of the programs.
	Health health.Checks
}

// OneRun is the part of [HopSettings] that is set for a single run, on a copy of the world. It is zero for a usual run.
type OneRun struct {
	// KeepFirstData is set for the setup run: see [OneRun.IsSetupRun]. After that run, a simulation calls it with what later runs
	// begin with.
	KeepFirstData func(*engine.First)
	// Probe describes a run that measures when the program flushes. It is no liveness probe.
	Probe *probe.Probe
	// StartsLaterBy moves the virtual clock forward before a run begins.
	StartsLaterBy time.Duration
	// RecordsLines says that events get the lines of the user's code.
	RecordsLines bool
}

// IsSetupRun reports whether this is the run with which discovery begins. It has no input, and shows what exists before any record comes.
func (r OneRun) IsSetupRun() bool { return r.KeepFirstData != nil }

// IsHop reports whether a Hop has made the world. Only such a world has [Stated].Partitions.
func (w World) IsHop() bool { return w.Hop.Partitions > 0 }

// Profile returns what discovery has learnt about the program of a hop. During discovery, it has only the timing and the probes. It is
// the zero value for other worlds.
func (w World) Profile() policy.ProgramProfile {
	if w.Hop.Judge == nil {
		return policy.ProgramProfile{Timing: w.Hop.Timing, Health: w.Hop.Health}
	}
	p := w.Hop.Judge.Profile
	p.Delivery = w.Hop.Judge.Delivery
	p.IdleTimeouts = w.Rest // the policy's name for the same times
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
		isChecked := slices.ContainsFunc(w.Properties, same) || !g.Claimed && slices.ContainsFunc(w.Measured, same)
		if !isChecked {
			return nil
		}
	}
	t := w.Hop.Judge.NewTally()
	// The input "lull" tests whether a commit past the end of the log loses records. A user who leaves it out accepts that risk.
	t.AcceptsPastEnd = slices.Contains(w.Without, schedule.Lull)
	return t
}

// Differences say how a simulation differs from production: in the versions of clients, in its date, and by its input.
func (w World) Differences() []string {
	all, _ := shipped.Warnings()
	if judge := w.Hop.Judge; judge != nil && judge.FutureWarning != "" {
		all = append(all, judge.FutureWarning)
	}
	if judge := w.Hop.Judge; judge != nil && judge.LaterRecords != nil {
		all = append(all, claims.LaterWarning(judge.LaterRecords))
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
