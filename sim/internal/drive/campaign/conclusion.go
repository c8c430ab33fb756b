package campaign

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/baselineerrors"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
)

// This file makes the conclusion of a report: its status, the answers for a hop, and the warnings.
// facts.go collects what the status depends on.

// Conclusion is how a campaign has ended, in a simulation or on real servers.
type Conclusion struct {
	Status verdict.Status `json:"status"`
	// Reason says why the status is [verdict.NotTested].
	Reason string `json:"reason,omitempty"`
	// Answers has one for each guarantee of a hop. There are none after a failure, or if the runs have shown too little.
	Answers []claims.Answer `json:"answers,omitempty"`
	// Topics has one for each topic that is judged, if there are Answers and several topics.
	Topics []claims.TopicAnswer `json:"topics,omitempty"`
	// Holdings are the sinks of a hop after the failure. Otherwise they are those without faults, and then those that
	// only other runs have.
	Holdings []props.Holding `json:"holdings,omitempty"`
	// Questions leave a claim of a hop unknown. The status is then [verdict.NotTested].
	Questions []props.Question `json:"questions,omitempty"`
	// Errors are those that a hop meets in runs without faults: the most frequent ones of its servers, and of its log.
	Errors []string `json:"errors,omitempty"`
	// Warnings help to understand a test that has not held. One that has held has none: its bounds say what was not tested.
	Warnings []string `json:"warnings,omitempty"`
	// Remarks are for the log. They have no bearing on the verdict.
	Remarks []string `json:"remarks,omitempty"`
}

// Conclude returns the conclusion of a report. For a hop it also changes two things: c.Tally learns the report's counterexamples,
// and the report gets the table of a pipeline. It may be called again after further runs.
// The bounds of a report that has held learn what was not covered.
func (c Campaign) Conclude(r *Report) *Conclusion {
	if c.Tally != nil {
		addCounterexamples(c.Tally, r)
	}
	facts := c.facts(r)
	conclusion := new(Conclusion)
	conclusion.Status, conclusion.Reason = facts.Decide()
	if c.Tally != nil {
		c.concludeHop(conclusion, r, facts)
	}
	if conclusion.Status == verdict.Held && !facts.Shard {
		r.Bounds.NotCovered = append(c.notCovered(conclusion, r, false), r.Table.Gaps()...)
		r.Bounds.Differs = c.World.Differences()
	} else {
		conclusion.Warnings = c.warnings(conclusion, r, facts.Shard)
	}
	return conclusion
}

// addCounterexamples tells a tally which guarantees have broken that are not claimed, except those that a replay has not confirmed.
func addCounterexamples(tally *claims.Tally, r *Report) {
	for name, found := range r.Measured {
		if !tally.IsUnconfirmed(name) {
			tally.Broke(name, found.Witness)
		}
	}
}

// concludeHop adds what only a hop has: to end its sinks, answers and questions, and to the report the table of a pipeline.
func (c Campaign) concludeHop(conclusion *Conclusion, r *Report, facts verdict.Facts) {
	conclusion.Errors = baselineerrors.Errors(c.Tally.Baseline...)
	switch {
	case r.Failure != nil:
		conclusion.Holdings = c.Tally.Behaviour.Account(r.Failure.Result.History).Sinks
	case facts.Gap() != "": // the runs have shown too little for answers
		conclusion.Holdings = c.Tally.Holdings()
	default:
		conclusion.Holdings = c.Tally.Holdings()
		conclusion.Answers = claims.WithDoubts(c.Tally.Answers(), r.Doubts)
		conclusion.Topics = c.Tally.TopicAnswers()
	}
	if r.Failure == nil || r.Interrupted != nil {
		conclusion.Questions = c.Tally.Questions()
	}
	if len(conclusion.Answers) > 0 {
		conclusion.Remarks = c.Tally.Remarks()
	}
	if c.Tally.Behaviour.Pipeline != nil && r.Table != nil && !facts.Shard {
		r.Table.Flow = pipelineTable(c.Tally, c.World.WithDefaults(), r)
	}
}

// notCovered says about what the runs have shown nothing, apart from the cells of the table. The conclusion has its other fields.
func (c Campaign) notCovered(conclusion *Conclusion, r *Report, isShard bool) []string {
	all := append(r.emptySavedSchedules(), c.unfiredInReplay...)
	if len(r.NotServed) > 0 && r.Excused == "" { // otherwise the reason names these requests
		all = append(all, r.NotServed.String())
	}
	if len(conclusion.Answers) > 0 {
		all = append(all, c.Tally.Behaviour.UncoveredPrograms()...)
	}
	if c.Tally != nil && !isShard {
		all = append(all, claims.UnmatchedStatements(c.Tally.Behaviour.Sinks, slices.Concat(conclusion.Holdings, c.Tally.Holdings()))...)
	}
	return all
}

// warnings returns those of a test that has not held, or of a shard, in the order in which they are shown.
func (c Campaign) warnings(conclusion *Conclusion, r *Report, isShard bool) []string {
	all := r.interruptWarnings()
	for _, doubt := range r.Doubts {
		if doubt.Witness != conclusion.Reason {
			all = append(all, doubt.Witness)
		}
	}
	all = slices.Concat(all, c.notCovered(conclusion, r, isShard), c.World.Differences())
	switch {
	case conclusion.Status == verdict.Broken, c.Tally != nil && c.Tally.WhyBlocked() != "": // it has ended early, so much is left
		return all
	case isShard:
		return append(all, fmt.Sprintf("this is only shard %s: `simrun merge` or `live merge` gives the verdict", c.Shard))
	}
	return append(all, r.Table.Gaps()...)
}
