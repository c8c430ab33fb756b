package claims

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// kindsOf has the kinds of [props.Question].About that leave a claim open.
var kindsOf = map[Claim][]props.Kind{
	AtLeastOnce:  {props.KindLost},
	AtMostOnce:   {props.KindDuplicate},
	ExactlyOnce:  {props.KindLost, props.KindDuplicate, props.KindTotals},
	OncePerEvent: {props.KindLost, props.KindDuplicate},
	AllOrNothing: {props.KindLost, props.KindPartial},
	LatestWins:   {props.KindStale},
	SameState:    {props.KindTotals, props.KindValues},
	SameTotals:   {props.KindTotals},
}

func concerns(kinds []props.Kind, c Claim) bool {
	return slices.ContainsFunc(kinds, func(k props.Kind) bool { return slices.Contains(kindsOf[c], k) })
}

func (b Behaviour) claimsConcern(kinds []props.Kind) bool {
	return slices.ContainsFunc(b.Claims, func(c string) bool { return concerns(kinds, Claim(c)) })
}

// QuestionsAboutClaims returns the questions that concern what the hop claims.
func (b Behaviour) QuestionsAboutClaims(all []props.Question) []props.Question {
	return slices.DeleteFunc(slices.Clone(all), func(q props.Question) bool { return !b.claimsConcern(q.About) })
}

// OpenQuestions returns the questions of a judged run that concern what the hop claims.
func (b Behaviour) OpenQuestions(h *model.History) []props.Question {
	if !b.UsesBaseline() {
		return nil
	}
	return b.QuestionsAboutClaims(b.CachedReview(h).Questions)
}

// QuestionsIn returns the questions that a history of a hop leaves open about its claims.
func QuestionsIn(h *model.History) []props.Question {
	saved, ok := BehaviourIn(h)
	if !ok {
		return nil
	}
	return append(saved.OpenQuestions(h), saved.QuestionsAboutClaims(saved.Unwritten(h))...)
}

// Questions returns the open questions about the claims.
func (t *Tally) Questions() []props.Question {
	return t.Behaviour.QuestionsAboutClaims(t.Seen.Questions)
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

// unanswered says which question fails the test, or returns "".
func (t *Tally) unanswered() string {
	for _, q := range t.Questions() {
		if t.Behaviour.Strict || t.Behaviour.claimsConcern(q.Fails) {
			return "the verdict would rest on a guess. " + q.Asks
		}
	}
	return ""
}

// withQuestions makes each answer unknown that would hold only by a guess.
func (t *Tally) withQuestions(all []Answer) []Answer {
	for i, a := range all {
		as := a.Claim
		if as == SameState && t.Behaviour.ClaimsAny(AtLeastOnce) && !t.Behaviour.HasSink(HasIDs) { // it stands for that claim
			as = ExactlyOnce
		}
		at := slices.IndexFunc(t.Seen.Questions, func(q props.Question) bool { return concerns(q.About, a.Claim) || concerns(q.About, as) })
		if at >= 0 && a.Verdict == AnswerHeld {
			all[i].Verdict, all[i].More = AnswerUnknown, ": "+t.Seen.Questions[at].Seen
		}
	}
	return all
}

// QuestionWarnings returns one for each question that does not fail the test.
func QuestionWarnings(open []props.Question) (all []string) {
	for _, q := range open {
		all = append(all, "the verdict is unknown, and a strict test would fail. "+q.Asks)
	}
	return all
}
