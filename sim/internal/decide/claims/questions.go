package claims

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// A run leaves a [props.Question] if it is correct only under a guess, such as "Is topic logs a dead-letter topic?". Two fields
// of a question say what follows from it:
//
//	About    the kinds of property that it leaves open. Their claims are "unknown", and the test is "not tested" if it has one
//	Blocks   runs without faults have the question too, so nothing can be tested before it is answered
//
// The questions of one run come from [Behaviour.OpenQuestions], or from [QuestionsIn] if a saved history is all there is. Those of
// all runs come from [Tally.Questions]. Each leaves out what concerns no claim, by [Behaviour.KeepIfClaimed].

// kindsOf has the kinds of property of which each claim consists. A question about one of them leaves the claim open.
var kindsOf = map[Claim][]props.Kind{
	AtLeastOnce:  {props.KindLost},
	AtMostOnce:   {props.KindDuplicate},
	ExactlyOnce:  {props.KindLost, props.KindDuplicate, props.KindTotals},
	OncePerEvent: {props.KindLost, props.KindDuplicate},
	AllOrNothing: {props.KindLost, props.KindPartial},
	LatestWins:   {props.KindStale},
	SameState:    {props.KindTotals, props.KindValues},
	SameTotals:   {props.KindTotals},

	NoNeedlessDuplicates: {props.KindDuplicate, props.KindNeedless},
}

// concerns reports whether one of some kinds of property is part of a claim.
func concerns(kinds []props.Kind, c Claim) bool {
	return slices.ContainsFunc(kinds, func(k props.Kind) bool { return slices.Contains(kindsOf[c], k) })
}

// claimsConcern reports whether one of some kinds of property is part of any claim of the hop.
func (b Behaviour) claimsConcern(kinds []props.Kind) bool {
	return slices.ContainsFunc(b.Claims, func(c string) bool { return concerns(kinds, Claim(c)) })
}

// KeepIfClaimed returns those of some questions that are about a claim of the hop.
func (b Behaviour) KeepIfClaimed(all []props.Question) []props.Question {
	return slices.DeleteFunc(slices.Clone(all), func(q props.Question) bool { return !b.claimsConcern(q.About) })
}

// OpenQuestions returns the questions of a judged run that concern what the hop claims.
func (b Behaviour) OpenQuestions(h *model.History) []props.Question {
	if !b.UsesBaseline() {
		return nil
	}
	return b.KeepIfClaimed(b.CachedReview(h).Questions)
}

// QuestionsIn is [Behaviour.OpenQuestions] for the behaviour that a history has saved. It also asks about databases to which the
// program commits nothing.
func QuestionsIn(h *model.History) []props.Question {
	saved, ok := BehaviourIn(h)
	if !ok {
		return nil
	}
	return append(saved.OpenQuestions(h), saved.KeepIfClaimed(saved.Unwritten(h))...)
}

// Questions returns the questions of all runs so far that are about a claim of the hop. Those about unprotected writes wait while another
// one offers a rule, because that may protect them.
func (t *Tally) Questions() []props.Question {
	all := props.WithQuestions(t.Behaviour.KeepIfClaimed(t.Seen.Questions), t.Behaviour.FirstQuestions...)
	all = t.Seen.withoutFilled(all)
	offersRule := func(q props.Question) bool { return len(q.Yes) > 0 && q.Yes[0].Rule != "" }
	if !slices.ContainsFunc(all, offersRule) {
		return all
	}
	return slices.DeleteFunc(all, func(q props.Question) bool {
		return slices.ContainsFunc(t.Behaviour.Protection.Questions, func(own props.Question) bool { return own.Asks == q.Asks })
	})
}

// WhyBlocked says why nothing can be tested before a question is answered, or returns "".
func (t *Tally) WhyBlocked() string {
	for _, q := range t.Questions() {
		if q.Blocks {
			return q.Seen + ". " + q.Asks
		}
	}
	return ""
}

// whyQuestionFails says which question fails the test, or returns "".
func (t *Tally) whyQuestionFails() string {
	if open := t.Questions(); len(open) > 0 {
		return "the verdict would rest on a guess. " + open[0].Asks
	}
	return ""
}

// unknownIfGuessed makes each answer unknown that would hold only by a guess.
func (t *Tally) unknownIfGuessed(all []Answer) []Answer {
	for i, a := range all {
		first := slices.IndexFunc(t.Seen.Questions, func(q props.Question) bool { return t.Behaviour.leavesOpen(q, a.Claim) })
		if first >= 0 && a.Verdict == AnswerHeld {
			all[i].Verdict, all[i].More = AnswerUnknown, ": "+t.Seen.Questions[first].Seen
		}
	}
	return all
}

// leavesOpen reports whether the answer for a claim depends on a question.
func (b Behaviour) leavesOpen(q props.Question, c Claim) bool {
	// If no sink has IDs, "at least once" is judged by sums, under the name "same state". A loss and a duplicate both change a sum, so
	// each question about a part of "exactly once" matters then.
	standsForDelivery := c == SameState && b.ClaimsAny(AtLeastOnce) && !b.HasSink(HasIDs)
	return concerns(q.About, c) || standsForDelivery && concerns(q.About, ExactlyOnce)
}
