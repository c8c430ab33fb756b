package sim

import (
	"cmp"
	"fmt"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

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

// untouched names a program that has a claim and has met no fault, in a sentence.
func (t *Tally) untouched() string {
	for _, hop := range cmp.Or(t.d.Pipeline, new(props.Pipeline)).Hops {
		if hop.Claims != nil && t.seen.Hops.Faults[hop.Name] == 0 {
			return fmt.Sprintf("%s claims %s, but no fault has struck it. Allow more runs", hop.Name, hop.Claims[0])
		}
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
