package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/baselineerrors"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/shard"
)

// Status is how a test has ended.
type Status = verdict.Status

// The statuses.
const (
	Held      = verdict.Held      // no property broke, and the runs have tested something
	Broken    = verdict.Broken    // a run broke a property
	NotTested = verdict.NotTested // it means nothing that no property broke
)

// Facts are for commands that add up results of their own. The method Decide returns their [Status], and the reason for
// [NotTested]. Every verdict on a test comes from that method.
//
// For Hopcheck's commands.
type Facts = verdict.Facts

// ErrNotTested is the cause of an error if a program runs, but what it claims cannot be judged.
var ErrNotTested = errors.New(string(NotTested))

// Conclusion is how a campaign has ended, in a simulation or on real servers.
type Conclusion struct {
	Status Status `json:"status"`
	// Reason says why the status is [NotTested].
	Reason string `json:"reason,omitempty"`
	// Answers has one for each guarantee of a hop. There are none after a failure, or if the runs have shown too little.
	Answers []Answer `json:"answers,omitempty"`
	// Holdings are the sinks of a hop after the failure. Otherwise they are those without faults, and then those that
	// only other runs have.
	Holdings []props.Holding `json:"holdings,omitempty"`
	// Questions leave a claim of a hop unknown. In a strict test, the status is then [NotTested]. Otherwise each has a
	// warning.
	Questions []Question `json:"questions,omitempty"`
	// Errors are those that a hop meets in runs without faults: the most frequent ones of its servers, and of its log.
	Errors []string `json:"errors,omitempty"`
	// Warnings say what was not tested, whatever the status.
	Warnings []string `json:"warnings,omitempty"`
}

// conclude returns the conclusion of a report.
func (c Campaign) conclude(r *Report) *Conclusion {
	if c.tally != nil {
		for name, found := range r.Measured {
			if !c.tally.unsure[name] {
				c.tally.Broke(name, found.Witness)
			}
		}
	}
	facts, end := c.facts(r), &Conclusion{Warnings: append(r.savedWarnings(), r.interruptWarnings()...)}
	end.Status, end.Reason = facts.Decide()
	if c.tally != nil {
		end.Errors = baselineerrors.Errors(c.tally.calm...)
	}
	switch {
	case c.tally == nil:
	case r.Failure != nil:
		end.Holdings = c.tally.d.Account(r.Failure.Result.History).Sinks
	case facts.Gap() != "":
		end.Holdings = c.tally.Holdings()
	default:
		end.Holdings, end.Answers = c.tally.Holdings(), withDoubts(c.tally.Answers(), r.Doubts)
	}
	if len(r.NotServed) > 0 && r.Excused == "" {
		end.Warnings = append(end.Warnings, r.NotServed.String())
	}
	for _, doubt := range r.Doubts {
		if doubt.Witness != end.Reason {
			end.Warnings = append(end.Warnings, doubt.Witness)
		}
	}
	if c.tally != nil && (r.Failure == nil || r.Interrupted != nil) {
		if end.Questions = c.tally.questions(); end.Status == Held {
			end.Warnings = append(end.Warnings, questionWarnings(end.Questions)...)
		}
	}
	if len(end.Answers) > 0 {
		end.Warnings = slices.Concat(end.Warnings, c.tally.d.ruleWarnings(), c.tally.d.hopWarnings(), c.tally.seen.Commits.warnings())
	}
	if c.tally != nil && c.tally.d.Pipeline != nil && r.Table != nil && !facts.Shard {
		r.Table.Flow = c.tally.flow(c.World.WithDefaults(), r)
	}
	if c.tally != nil && !facts.Shard {
		end.Warnings = append(end.Warnings, unmatched(c.tally.d.Sinks, slices.Concat(end.Holdings, c.tally.Holdings()))...)
	}
	end.Warnings = append(end.Warnings, c.World.setupWarnings()...)
	if !facts.Shard && end.Status != Broken {
		end.Warnings = append(end.Warnings, r.Table.Warnings()...)
	}
	if facts.Shard && end.Status != Broken {
		end.Warnings = append(end.Warnings, fmt.Sprintf("this is only shard %s: `simrun merge` or `live merge` gives the verdict", c.Shard))
	}
	return end
}

// withDoubts makes the claims unknown that a doubt concerns. A doubt that fits none of them, as for a rule, concerns all.
func withDoubts(all []Answer, doubts []props.Broken) []Answer {
	for _, doubt := range doubts {
		fits := func(a Answer) bool { return a.Claimed && concerns([]props.Kind{doubt.Kind()}, a.Claim) }
		for i, a := range all {
			if a.Verdict == answerHeld && (fits(a) || !a.Claimed || !slices.ContainsFunc(all, fits)) {
				all[i].Verdict, all[i].More = answerUnknown, ": a run broke "+doubt.Property+", and the test itself may be the reason"
			}
		}
	}
	return all
}

// facts returns what a report shows. A replay is one run, so it need not show all that a campaign must.
func (c Campaign) facts(r *Report) Facts {
	f := Facts{Broken: r.Failure != nil, Schedules: r.Schedules, Shard: c.Shard.Of() > 1}
	if r.Interrupted != nil {
		f.Interrupted, f.InterruptedBy = true, r.Interrupted.By
	}
	mustStrikeRecord := c.Schedules != 1 && !c.validWithoutMidRecordFault
	f.Idle = mustStrikeRecord && r.InHand != nil && r.InHand.Faults == 0
	if c.tally != nil {
		f.Untestable, f.Unjudged = c.tally.blocked(), c.tally.unjudged()
	}
	f.Untestable = cmp.Or(r.Excused, f.Untestable)
	if len(r.Doubts) > 0 && (c.tally == nil || c.tally.d.Strict) {
		f.Unjudged = r.Doubts[0].Witness
	}
	if c.Replay != nil {
		return f
	}
	f.Faults, f.Missed, f.Says = r.Faults, r.Missed, make(map[string]string)
	for _, s := range c.World.WithDefaults().Sometimes {
		if r.Seen[s.Name] == 0 && !c.explores {
			f.Unseen, f.Says[s.Name] = append(f.Unseen, s.Name), s.Says
		}
	}
	if c.tally != nil {
		f.Unjudged = cmp.Or(f.Unjudged, c.tally.neverUsed())
		if !f.Shard {
			f.Unjudged = cmp.Or(f.Unjudged, c.tally.untouched(), r.Table.Untested())
		}
	}
	return f
}

// unjudged says why a claim was not judged: data could not be read, no run could be compared, or a question is open.
func (t *Tally) unjudged() string {
	if why := t.blocked(); why != "" {
		return why
	}
	for _, a := range t.answers() {
		if a.Claimed && a.Verdict == answerUnknown && (a.Claim != AtLeastOnce || t.seen.Unread) {
			return string(a.Claim) + a.More
		}
	}
	return t.unanswered()
}

// neverUsed names a stated sink of results to which no run has written, in a sentence.
func (t *Tally) neverUsed() string {
	if unused := t.d.unused(t.Holdings()); len(unused) > 0 {
		if unused[0].Role == Temporary {
			return fmt.Sprintf("%q is stated to be temporary, but no run has written there", unused[0].Name)
		}
		return fmt.Sprintf("%q is stated to hold results, but no record has a row there, in any run", unused[0].Name)
	}
	return ""
}

// Err returns [ErrNotTested] with the reason if a claim was not judged: data could not be read, no run could be
// compared, or no run has written to a stated sink of results.
func (t *Tally) Err() error {
	if reason := cmp.Or(t.unjudged(), t.neverUsed()); reason != "" {
		return fmt.Errorf("%w: %s", ErrNotTested, reason)
	}
	return nil
}

// Untested returns an error if the properties of w may have held only because nothing happened: some of
// World.Sometimes was never seen, or no fault struck although schedules had some. Conclusion has this and all else.
func (r *Report) Untested(w World) error {
	if gap := (Campaign{World: w}).facts(r).Gap(); gap != "" {
		return errors.New(gap)
	}
	return nil
}

// Undecided says why a history that breaks no property of [HopIn] has not held either, or returns "".
//
// For Hopcheck's commands.
func Undecided(h *model.History) string {
	saved, ok := deliveryIn(h)
	if !ok {
		return "the history does not say what its program claims, so the properties are a guess: name its world, or replay its schedule"
	}
	tally := saved.tally()
	if tally.Add(h); tally.unjudged() != "" {
		return fmt.Sprintf("%s: %s", NotTested, tally.unjudged())
	}
	return ""
}

// ShardResult returns what a shard of the campaign has found, under the name of its test. Report is nil if the campaign
// has not ended. Tally is nil, unless the caller has counted the runs of a hop itself.
//
// For Hopcheck's commands.
func (c Campaign) ShardResult(name string, report *Report, tally *Tally) shard.Result {
	r := shard.Result{
		Name: name, Shard: c.Shard, Settings: c.settings(), Verdict: shard.Undecided, Says: "it ended without a verdict: see its log",
	}
	if report == nil {
		return r
	}
	end := report.Conclusion
	if c.tally = tally; end == nil || tally != nil {
		end = c.conclude(report)
	}
	facts := c.facts(report)
	r.Verdict, r.Says, r.Unseen = shard.VerdictOf(end.Status), end.Reason, facts.Unseen
	r.Schedules, r.Faults, r.Table, r.Bounds = report.Schedules, report.Faults, report.Table, report.Bounds
	r.Warnings = c.World.setupWarnings()
	if report.Faults == 0 {
		r.Unseen = append(r.Unseen, "a fault")
	}
	if report.InHand != nil && report.InHand.Faults == 0 {
		r.Unseen = append(r.Unseen, "a fault while a record was being processed")
	}
	if report.Failure != nil {
		r.Says = report.Failure.brief()
	}
	for _, a := range end.Answers {
		r.Answers = append(r.Answers, shard.Answer{Claim: string(a.Claim), Verdict: a.Verdict, More: a.More})
	}
	return r
}
