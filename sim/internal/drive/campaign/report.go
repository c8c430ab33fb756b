package campaign

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/branches"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
)

// This file has the result of a campaign as data, which is also its JSON. report_builder.go fills it in.

// Report is what a campaign found. A new field also goes into [Report.Merge].
type Report struct {
	World     string `json:"world"`
	Mutant    string `json:"mutant,omitempty"`
	Seed      uint64 `json:"seed"`
	Schedules int    `json:"schedules"` // run so far, shrinking not counted
	Faults    int    `json:"faults"`    // faults that took effect
	// Events are the kinds of event in the runs without faults, such as "reply Fetch". A fault can strike at each.
	Events []string `json:"events,omitempty"`
	// Kills counts the crashes by the event at which they happened: "after request OffsetCommit". Seen counts the
	// schedules that showed each of World.Sometimes.
	Kills    map[string]int `json:"kills,omitempty"`
	Seen     map[string]int `json:"seen,omitempty"`
	VirtualS float64        `json:"virtual_s"` // virtual seconds, all runs together
	// Evidence is the sum of World.Evidence over all runs, by name.
	Evidence map[string]int `json:"evidence,omitempty"`
	// Measured has the properties of World.Measured that broke, by name, each with a run that shows it.
	Measured map[string]Counterexample `json:"measured,omitempty"`
	// Walked is the sum of World.Walked over all runs.
	Walked map[string]int `json:"walked,omitempty"`
	// Failure is nil when every property held.
	Failure *Failure `json:"failure,omitempty"`
	// Problems are the failures in the table by their cause, if Campaign.KeepGoing is set. The likeliest comes first.
	Problems []Problem `json:"problems,omitempty"`
	// Stopped says that Progress or For ended the campaign.
	Stopped bool `json:"stopped,omitempty"`
	// Interrupted is set if a signal or a time limit has ended it before it was done.
	Interrupted *halt.Error `json:"interrupted,omitempty"`
	// Table says which faults each kind of request has met. It is set when a campaign that fills one has ended,
	// and also for Progress if runs are not exact.
	Table *cover.Table `json:"table,omitempty"`
	// Bounds say how long and how often faults have struck, and what was left out.
	Bounds cover.Bounds `json:"bounds,omitzero"`
	// Branches has the branches of the user's code, with their hits in all runs. It is empty if the mode cannot observe them.
	Branches branches.Counts `json:"branches,omitempty"`
	// Planned is how many schedules the table needs, as far as that is known. It grows with each new kind of request.
	Planned int `json:"planned,omitempty"`
	// Expected is an estimate of all schedules, with the random ones, or 0. It is for Progress.
	Expected int `json:"-"`
	// Queued are the schedules that the table still needs, as far as they are known. It is set for Progress if runs are not exact.
	Queued []schedule.Schedule `json:"-"`
	// Missed counts the faults that did not strike, because their event did not come.
	Missed int `json:"missed,omitempty"`
	// SinglesOf is how many faults Campaign.EveryFault or an exploration has, and Singles how many of them were tried.
	Singles   int `json:"singles,omitempty"`
	SinglesOf int `json:"singles_of,omitempty"`
	// PairsOf is how many pairs of faults an exploration has that begin with those Singles, and Pairs how many of them were tried.
	Pairs   int `json:"pairs,omitempty"`
	PairsOf int `json:"pairs_of,omitempty"`
	// InHand is set for a hop on real servers. There, all faults may strike between two records.
	InHand *InHand `json:"in_hand,omitempty"`
	// Saved says what became of Campaign.Saved.
	Saved []SavedResult `json:"saved,omitempty"`
	// Conclusion is set when a campaign has ended.
	Conclusion *Conclusion `json:"conclusion,omitempty"`
	// FailedCells is for Campaign.First of the next campaign.
	FailedCells FailedCells `json:"-"`
	// Doubts are as in [Runner].
	Doubts []props.Broken `json:"doubts,omitempty"`
	// NotServed are requests that the servers of the test do not implement. If a run with one of them has broken a
	// property, Excused says so, and there is no Failure.
	NotServed engine.NotServed `json:"not_served,omitempty"`
	Excused   string           `json:"excused,omitempty"`
}

// Counterexample is a run that breaks a property: the one with the fewest faults so far.
type Counterexample struct {
	Witness  string            `json:"witness"`
	Schedule schedule.Schedule `json:"schedule"`
}

// Failure is a schedule under which a property breaks.
type Failure struct {
	// Property is the name of the broken property, Says what it requires.
	Property string `json:"property"`
	Says     string `json:"says"`
	// Schedule is the shrunk schedule, with the digest of its history.
	Schedule schedule.Schedule `json:"schedule"`
	// Found is the schedule before it was shrunk, and Nth its number in the campaign. In a replay, Nth is 0.
	Found schedule.Schedule `json:"found"`
	Nth   int               `json:"nth"`
	// File has Schedule, if that is a saved one.
	File string `json:"file,omitempty"`
	// Result is the run of Schedule.
	Result *simulate.Result `json:"result"`
	// Broken are the ways in which it breaks Property.
	Broken []props.Broken `json:"broken"`
	// Repeats reports whether a second run of Schedule gave the same history. If not, the program keeps something
	// between runs, such as a package variable, or uses something outside the simulation. In a replay it is always
	// true. For real processes, see [Runner].
	Repeats bool `json:"repeats"`
	// NotShrunk says that the campaign was interrupted. Schedule is then as it was found, and Repeats was not checked.
	NotShrunk bool `json:"not_shrunk,omitempty"`
	// Story explains the first of Broken. It is nil if that is about no record and no row of a hop.
	Story *story.Story `json:"story,omitempty"`
	// Bound is set if the failure of a hop needs a fault that lasts for some time. It is not searched for on the real clock, or in
	// a replay.
	Bound *Bound `json:"bound,omitempty"`
	// Others are further problems of a hop, a sentence for each. It begins with "seen:" if another run has shown the problem, and
	// with "likely:" if only the program's settings do. KeptGoing says that Report.Problems has all instead.
	Others    []string `json:"others,omitempty"`
	KeptGoing bool     `json:"kept_going,omitempty"`
	// Table is that of the campaign, if it has one.
	Table *cover.Table `json:"-"`
	// Columns is how wide the lines of [Failure.Message] may be, 0 for 118.
	Columns int `json:"-"`

	failsAtAnyDuration     bool // it also happens if its longest fault is short
	losesOnTransientErrors bool // it also happens if its final errors are transient ones
	triedTransientErrors   bool // runs have decided losesOnTransientErrors: see [tryTransientErrors]
}

// Merge adds the counts of o to r, which must be empty or of the same world. If both have a Failure, Problems or a Table,
// r keeps its own. The sum has no Conclusion.
func (r *Report) Merge(o *Report) {
	r.Conclusion = nil
	r.Events = slices.Compact(slices.Sorted(slices.Values(slices.Concat(r.Events, o.Events))))
	r.Schedules += o.Schedules
	r.Faults += o.Faults
	r.Missed += o.Missed
	r.Doubts = slices.Concat(r.Doubts, o.Doubts)
	r.NotServed.Add(o.NotServed...)
	r.Excused = cmp.Or(r.Excused, o.Excused)
	r.Singles += o.Singles
	r.SinglesOf += o.SinglesOf
	r.Pairs += o.Pairs
	r.PairsOf += o.PairsOf
	r.Table = cmp.Or(r.Table, o.Table)
	r.Planned = max(r.Planned, o.Planned)
	r.Bounds.Join(o.Bounds)
	r.Branches.Merge(o.Branches)
	r.VirtualS += o.VirtualS
	collection.AddCounts(&r.Kills, o.Kills)
	collection.AddCounts(&r.Seen, o.Seen)
	collection.AddCounts(&r.Evidence, o.Evidence)
	collection.AddCounts(&r.Walked, o.Walked)
	for name, c := range o.Measured {
		r.offerCounterexample(name, c)
	}
	if r.Failure == nil {
		r.Failure = o.Failure
	}
	if r.Problems == nil {
		r.Problems = o.Problems
	}
	r.Stopped = r.Stopped || o.Stopped
	r.Interrupted = cmp.Or(r.Interrupted, o.Interrupted)
}

// offerCounterexample stores c for a property if it is simpler than the one that the report has.
func (r *Report) offerCounterexample(property string, c Counterexample) {
	if r.Measured == nil {
		r.Measured = make(map[string]Counterexample)
	}
	if r.wouldBeSimplerCounterexample(property, c.Schedule) {
		r.Measured[property] = c
	}
}

// wouldBeSimplerCounterexample reports whether a property has no counterexample yet, or one with more faults than s.
//
// One with gaps in its input comes last. Its offsets depend on the pace, so for a program that stores them it proves nothing.
func (r *Report) wouldBeSimplerCounterexample(property string, s schedule.Schedule) bool {
	old, exists := r.Measured[property]
	hasGaps := s.Input == schedule.Gaps
	oldHasGaps := old.Schedule.Input == schedule.Gaps
	if exists && hasGaps != oldHasGaps {
		return oldHasGaps
	}
	return !exists || len(s.Faults) < len(old.Schedule.Faults)
}
