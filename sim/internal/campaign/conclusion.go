package campaign

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/baselineerrors"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
)

// Conclusion is how a campaign has ended, in a simulation or on real servers.
type Conclusion struct {
	Status verdict.Status `json:"status"`
	// Reason says why the status is [verdict.NotTested].
	Reason string `json:"reason,omitempty"`
	// Answers has one for each guarantee of a hop. There are none after a failure, or if the runs have shown too little.
	Answers []claims.Answer `json:"answers,omitempty"`
	// Holdings are the sinks of a hop after the failure. Otherwise they are those without faults, and then those that
	// only other runs have.
	Holdings []props.Holding `json:"holdings,omitempty"`
	// Questions leave a claim of a hop unknown. In a strict test, the status is then [verdict.NotTested]. Otherwise each has a
	// warning.
	Questions []props.Question `json:"questions,omitempty"`
	// Errors are those that a hop meets in runs without faults: the most frequent ones of its servers, and of its log.
	Errors []string `json:"errors,omitempty"`
	// Warnings say what was not tested, whatever the status.
	Warnings []string `json:"warnings,omitempty"`
}

// Conclude returns the conclusion of a report.
func (c Campaign) Conclude(r *Report) *Conclusion {
	if c.Tally != nil {
		for name, found := range r.Measured {
			if !c.Tally.IsUnconfirmed(name) {
				c.Tally.Broke(name, found.Witness)
			}
		}
	}
	facts := c.facts(r)
	end := new(Conclusion)
	end.Status, end.Reason = facts.Decide()
	if c.Tally != nil {
		c.concludeHop(end, r, facts)
	}
	end.Warnings = c.warnings(end, r, facts.Shard)
	return end
}

// concludeHop adds what only a hop has: to end its sinks, answers and questions, and to the report the table of a pipeline.
func (c Campaign) concludeHop(end *Conclusion, r *Report, facts verdict.Facts) {
	end.Errors = baselineerrors.Errors(c.Tally.Baseline...)
	switch {
	case r.Failure != nil:
		end.Holdings = c.Tally.Behaviour.Account(r.Failure.Result.History).Sinks
	case facts.Gap() != "":
		end.Holdings = c.Tally.Holdings()
	default:
		end.Holdings = c.Tally.Holdings()
		end.Answers = claims.WithDoubts(c.Tally.Answers(), r.Doubts)
	}
	if r.Failure == nil || r.Interrupted != nil {
		end.Questions = c.Tally.Questions()
	}
	if c.Tally.Behaviour.Pipeline != nil && r.Table != nil && !facts.Shard {
		r.Table.Flow = pipelineTable(c.Tally, c.World.WithDefaults(), r)
	}
}

// warnings returns those of a conclusion that has all else, in the order in which they are shown.
func (c Campaign) warnings(end *Conclusion, r *Report, isShard bool) []string {
	all := append(r.savedWarnings(), r.interruptWarnings()...)
	if len(r.NotServed) > 0 && r.Excused == "" {
		all = append(all, r.NotServed.String())
	}
	for _, doubt := range r.Doubts {
		if doubt.Witness != end.Reason {
			all = append(all, doubt.Witness)
		}
	}
	if end.Status == verdict.Held {
		all = append(all, claims.QuestionWarnings(end.Questions)...)
	}
	if len(end.Answers) > 0 {
		all = append(all, c.Tally.Warnings()...)
	}
	if c.Tally != nil && !isShard {
		all = append(all, claims.UnmatchedStatements(c.Tally.Behaviour.Sinks, slices.Concat(end.Holdings, c.Tally.Holdings()))...)
	}
	all = append(all, c.World.SetupWarnings()...)
	switch {
	case end.Status == verdict.Broken:
		return all
	case isShard:
		return append(all, fmt.Sprintf("this is only shard %s: `simrun merge` or `live merge` gives the verdict", c.Shard))
	}
	return append(all, r.Table.Warnings()...)
}

// facts returns what a report shows. A replay is one run, so it need not show all that a campaign must.
func (c Campaign) facts(r *Report) verdict.Facts {
	f := verdict.Facts{Broken: r.Failure != nil, Schedules: r.Schedules, Shard: c.Shard.Of() > 1}
	if r.Interrupted != nil {
		f.Interrupted = true
		f.InterruptedBy = r.Interrupted.By
	}
	mustStrikeRecord := c.Schedules != 1 && !c.validWithoutMidRecordFault
	f.Idle = mustStrikeRecord && r.InHand != nil && r.InHand.Faults == 0
	if c.Tally != nil {
		f.Untestable = c.Tally.WhyBlocked()
		f.Unjudged = c.Tally.WhyUnjudged()
	}
	f.Untestable = cmp.Or(r.Excused, f.Untestable)
	if len(r.Doubts) > 0 && (c.Tally == nil || c.Tally.Behaviour.Strict) {
		f.Unjudged = r.Doubts[0].Witness
	}
	if c.Replay != nil {
		return f
	}
	f.Faults = r.Faults
	f.Missed = r.Missed
	f.Says = make(map[string]string)
	for _, s := range c.World.WithDefaults().Sometimes {
		if r.Seen[s.Name] == 0 && !c.IsExploration {
			f.Unseen = append(f.Unseen, s.Name)
			f.Says[s.Name] = s.Says
		}
	}
	if c.Tally != nil {
		f.Unjudged = cmp.Or(f.Unjudged, c.Tally.WhyUnused())
		if !f.Shard {
			f.Unjudged = cmp.Or(f.Unjudged, c.Tally.WhyUntouched(), r.Table.Untested())
		}
	}
	return f
}

// Untested returns an error if the properties of w may have held only because nothing happened: some of
// World.Sometimes was never seen, or no fault struck although schedules had some. Conclusion has this and all else.
func (r *Report) Untested(w scenario.World) error {
	if gap := (Campaign{World: w}).facts(r).Gap(); gap != "" {
		return errors.New(gap)
	}
	return nil
}

// ErrorLines returns Errors under a heading, each line after a newline.
func (c *Conclusion) ErrorLines() string {
	if len(c.Errors) == 0 {
		return ""
	}
	return "\nerrors in runs without faults:\n  " + strings.Join(c.Errors, "\n  ")
}
