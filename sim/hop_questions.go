package sim

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// kindsOf has the kinds of [Question].About that leave a claim open.
var kindsOf = map[Claim][]props.Kind{
	AtLeastOnce:  {props.KindLost},
	AtMostOnce:   {props.KindDuplicate},
	ExactlyOnce:  {props.KindLost, props.KindDuplicate, props.KindTotals},
	OncePerEvent: {props.KindLost, props.KindDuplicate},
	AllOrNothing: {props.KindLost, props.KindPartial},
	LatestWins:   {props.KindStale},
	SameState:    {props.KindTotals, props.KindValues},
	sameTotals:   {props.KindTotals},
}

func concerns(kinds []props.Kind, c Claim) bool {
	return slices.ContainsFunc(kinds, func(k props.Kind) bool { return slices.Contains(kindsOf[c], k) })
}

func (d delivery) claimsAny(kinds []props.Kind) bool {
	return slices.ContainsFunc(d.Claims, func(c string) bool { return concerns(kinds, Claim(c)) })
}

// ofClaims returns the questions that concern what the hop claims.
func (d delivery) ofClaims(all []Question) []Question {
	return slices.DeleteFunc(slices.Clone(all), func(q Question) bool { return !d.claimsAny(q.About) })
}

// open returns the questions of a judged run that concern what the hop claims.
func (d delivery) open(h *model.History) []Question {
	if !d.infers() {
		return nil
	}
	return d.ofClaims(d.review(h).Questions)
}

// QuestionsIn returns the questions that a history of a hop leaves open about its claims.
//
// For Hopcheck's commands.
func QuestionsIn(h *model.History) []Question {
	saved, ok := deliveryIn(h)
	if !ok {
		return nil
	}
	return append(saved.open(h), saved.ofClaims(saved.Unwritten(h))...)
}

// questions returns the open questions about the claims.
func (t *Tally) questions() []Question { return t.d.ofClaims(t.seen.Questions) }

// blocked says why nothing can be tested before a question is answered, or returns "".
func (t *Tally) blocked() string {
	for _, q := range t.questions() {
		if q.Blocks {
			return q.Seen + ". " + q.Asks
		}
	}
	return ""
}

// unanswered says which question fails the test, or returns "".
func (t *Tally) unanswered() string {
	for _, q := range t.questions() {
		if t.d.Strict || t.d.claimsAny(q.Fails) {
			return "the verdict would rest on a guess. " + q.Asks
		}
	}
	return ""
}

// withQuestions makes each answer unknown that would hold only by a guess.
func (t *Tally) withQuestions(all []Answer) []Answer {
	for i, a := range all {
		as := a.Claim
		if as == SameState && t.d.claims(AtLeastOnce) && !t.d.any(withIDs) { // it stands for that claim
			as = ExactlyOnce
		}
		at := slices.IndexFunc(t.seen.Questions, func(q Question) bool { return concerns(q.About, a.Claim) || concerns(q.About, as) })
		if at >= 0 && a.Verdict == answerHeld {
			all[i].Verdict, all[i].More = answerUnknown, ": "+t.seen.Questions[at].Seen
		}
	}
	return all
}

// questionWarnings returns one for each question that does not fail the test.
func questionWarnings(open []Question) (all []string) {
	for _, q := range open {
		all = append(all, "the verdict is unknown, and a strict test would fail. "+q.Asks)
	}
	return all
}
