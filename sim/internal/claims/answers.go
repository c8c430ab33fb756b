package claims

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/message"
)

// Answer is what a test has found out about one guarantee.
type Answer struct {
	Claim   Claim `json:"claim"`
	Claimed bool  `json:"claimed"`
	// Verdict is "held", "no", "unknown" or "not judged". More follows it in a sentence, with its punctuation.
	Verdict string `json:"verdict"`
	More    string `json:"more,omitempty"`
	// Moot says that it is not claimed and cannot apply, as with an order of results that have no keys. Only a log has it.
	Moot bool `json:"-"`
}

// The verdicts of an [Answer].
const (
	AnswerHeld      = "held"
	AnswerNo        = "no"
	AnswerUnknown   = "unknown"
	AnswerNotJudged = "not judged"
)

// Answers returns one for each guarantee. If no record was lost, it says "exactly once" for "at most once".
func (t *Tally) Answers() []Answer {
	all := t.withQuestions(t.answersIfGuessesHold())
	keyless := t.keyless()
	for i, a := range all {
		all[i].Moot = !a.Claimed && (a.Verdict == AnswerNotJudged && a.Claim != AllOrNothing || keyless && (a.Claim == InOrder || a.Claim == LatestWins))
	}
	return all
}

// keyless reports whether all results are records without a key. Kafka keeps no order of these.
func (t *Tally) keyless() bool {
	if len(t.Baseline) == 0 || t.Behaviour.HasSink(func(h props.Holding) bool { return h.IDs && h.Kind() != props.TopicSink }) {
		return false
	}
	return !slices.ContainsFunc(t.Baseline[0].Events(), func(e model.Event) bool {
		return e.Kind == model.Request && e.Op == "Produce" && e.Proc != engine.Feeder && slices.ContainsFunc(e.Parts, func(p model.Part) bool {
			return slices.ContainsFunc(p.Records, func(r model.Record) bool { return r.Key != "" })
		})
	})
}

// answersIfGuessesHold is [Tally.Answers] if each guess is right.
func (t *Tally) answersIfGuessesHold() []Answer {
	b := t.Behaviour
	stated := t.ruleAnswers()
	if !b.UsesBaseline() {
		return append(stated, t.answersTo(b.inputKindGuarantees(), b.temporaryGuarantees(), b.lakeGuarantees())...)
	}
	least := t.answer(AtLeastOnce)
	most := t.answer(AtMostOnce)
	state := t.answer(SameState)
	if least.Verdict == AnswerHeld && t.Seen.Doubt != "" {
		least.Verdict, least.More = AnswerUnknown, ": "+t.Seen.Doubt
	}
	if most.Verdict == AnswerHeld && b.SinkNames(IsUncounted) == b.SinkNames(HasIDs) {
		most.Verdict, most.More = AnswerUnknown, ": it is not known how many rows a record should have"
	}
	switch {
	case state.Verdict == AnswerNotJudged:
		state.More = ": no sink has values to compare"
	case state.Verdict == AnswerHeld && t.Seen.Compared == 0:
		state.Verdict, state.More = AnswerUnknown, ": no run could be compared"
	case state.Verdict == AnswerHeld:
		state.More = "; " + message.Count(t.Seen.Compared, "run") + " compared" + state.More
	}
	// Exactly once must not hold above a sum that is wrong.
	if least.Verdict == AnswerHeld && !b.ClaimsAny(AtMostOnce) {
		most.Claim = ExactlyOnce
		switch {
		case most.Verdict != AnswerHeld:
		case t.broken[props.KindTotals.Of(b.Topic)] != "":
			most.Verdict, most.More = AnswerNo, ": see "+string(SameState)
		case state.Verdict == AnswerNo:
			most.More = "; that is of the rows, not of their values" + b.uncovered(ExactlyOnce)
		default:
			most.More = b.uncovered(ExactlyOnce)
		}
	}
	if least.Verdict == AnswerNotJudged && b.ClaimsAny(ExactlyOnce) {
		most = Answer{Claim: ExactlyOnce, Claimed: true, Verdict: state.Verdict, More: "; judged as " + string(SameState) + b.uncovered(ExactlyOnce)}
	}
	all := append(stated, least, most)
	if b.HasOrder {
		latest := t.answer(LatestWins)
		if latest.Verdict == AnswerHeld && t.Seen.Unread { // the record in doubt may be the last of its key
			latest.Verdict, latest.More = AnswerUnknown, ": "+t.Seen.Doubt
		}
		all = append(all, t.answer(InOrder), latest)
	}
	others := t.answersTo(b.RequestGuarantees(), b.entityGuarantees(), b.inputKindGuarantees(), b.temporaryGuarantees(), b.lakeGuarantees())
	return slices.Concat(all, others, b.unseenDualWrites(), []Answer{state}, t.hopAnswers())
}

func (t *Tally) answersTo(lists ...[]Guarantee) (all []Answer) {
	for _, g := range slices.Concat(lists...) {
		all = append(all, t.answer(g.Claim))
	}
	return all
}

func (t *Tally) answer(c Claim) Answer {
	a := Answer{Claim: c, Verdict: AnswerNotJudged, More: ": no sink has IDs"}
	for _, g := range t.Behaviour.Guarantees() {
		switch {
		case g.Claim != c:
		case t.broken[g.Name] != "":
			return Answer{Claim: c, Verdict: AnswerNo, More: ": " + t.broken[g.Name]}
		case t.unconfirmed[g.Name]:
			return Answer{Claim: c, Verdict: AnswerUnknown, More: ": runs without faults disagree for some input; claim it to test it"}
		default:
			a = Answer{Claim: c, Claimed: a.Claimed || g.Claimed, Verdict: AnswerHeld, More: t.Behaviour.uncovered(c)}
		}
	}
	return a
}

// ruleAnswers returns an answer for each rule.
func (t *Tally) ruleAnswers() (all []Answer) {
	for _, name := range t.Behaviour.Rules {
		a := Answer{Claim: Claim(name), Claimed: true, Verdict: AnswerHeld}
		switch {
		case t.Seen.Ruled == 0:
			a.Verdict, a.More = AnswerUnknown, ": no run has come to rest"
		case len(t.Behaviour.Blind) == len(t.Behaviour.Rules) && len(t.Holdings()) == 0:
			a.Verdict, a.More = AnswerUnknown, ": the program has written nothing that the test sees, and the rule holds anyway"
		case slices.Contains(t.Behaviour.Blind, name):
			a.More = "; it " + cannotSeeLoss
		}
		all = append(all, a)
	}
	return all
}

const cannotSeeLoss = "also holds if the program writes nothing, so it cannot see a loss"

// unseenDualWrites returns an answer if a dual write could not be seen, because no table has the IDs of requests.
func (b Behaviour) unseenDualWrites() []Answer {
	blind := b.SinkNames(func(h props.Holding) bool { return h.Atomic && !h.IDs })
	if blind == "" || len(b.RequestGuarantees()) > 0 {
		return nil
	}
	return []Answer{{Claim: AllOrNothing, Verdict: AnswerNotJudged, More: ": no ID is in " + blind + ". Put it into a field that is stored there"}}
}

// WithDoubts makes the claims unknown that a doubt concerns. A doubt that fits none of them, as for a rule, concerns all.
func WithDoubts(all []Answer, doubts []props.Broken) []Answer {
	for _, doubt := range doubts {
		fits := func(a Answer) bool { return a.Claimed && concerns([]props.Kind{doubt.Kind()}, a.Claim) }
		for i, a := range all {
			if a.Verdict == AnswerHeld && (fits(a) || !a.Claimed || !slices.ContainsFunc(all, fits)) {
				all[i].Verdict, all[i].More = AnswerUnknown, ": a run broke "+doubt.Property+", and the test itself may be the reason"
			}
		}
	}
	return all
}
