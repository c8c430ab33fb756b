package claims

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// The verdict of a test has one line for each guarantee, such as "at least once: held". This file makes these answers from a
// tally. A run that breaks a claim fails the test before that, so "no" is for guarantees that are only measured. "Held" becomes
// "unknown" if the runs could not have shown a failure.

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

// Answers returns an answer for each guarantee. If no record was lost, it says "exactly once" for "at most once".
func (t *Tally) Answers() []Answer {
	all := t.unknownIfGuessed(t.answersIfGuessesHold())
	keyless := t.keyless()
	for i, a := range all {
		nothingToJudge := a.Verdict == AnswerNotJudged && a.Claim != AllOrNothing // that one has advice: see unseenDualWrites
		hasNoOrder := keyless && (a.Claim == InOrder || a.Claim == LatestWins)
		all[i].Moot = !a.Claimed && (nothingToJudge || hasNoOrder)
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

// answersIfGuessesHold is [Tally.Answers] without regard to open questions.
func (t *Tally) answersIfGuessesHold() []Answer {
	b := t.Behaviour
	rules := t.ruleAnswers()
	if !b.UsesBaseline() {
		return append(rules, t.answersTo(b.inputKindGuarantees(), b.temporaryGuarantees(), b.lakeGuarantees())...)
	}
	losses := t.answerOnLosses()
	state := t.answerOnState()
	all := append(rules, losses, t.answerOnDuplicates(losses, state), t.answerOnNeedless())
	if b.HasOrder {
		latest := t.answer(LatestWins)
		if latest.Verdict == AnswerHeld && t.Seen.Doubt != "" { // the record in doubt may be the last of its key
			latest.Verdict, latest.More = AnswerUnknown, ": "+t.Seen.Doubt
		}
		all = append(all, t.answer(InOrder), latest)
	}
	others := t.answersTo(b.RequestGuarantees(), b.entityGuarantees(), b.inputKindGuarantees(), b.temporaryGuarantees(), b.lakeGuarantees())
	return slices.Concat(all, others, b.unseenDualWrites(), []Answer{state, t.answerOnPoison()}, t.hopAnswers())
}

// answerOnLosses returns the answer for [AtLeastOnce].
func (t *Tally) answerOnLosses() Answer {
	a := t.answer(AtLeastOnce)
	if a.Verdict == AnswerHeld && t.Seen.Doubt != "" {
		a.Verdict, a.More = AnswerUnknown, ": "+t.Seen.Doubt
	}
	return a
}

// answerOnState returns the answer for [SameState].
func (t *Tally) answerOnState() Answer {
	a := t.answer(SameState)
	switch {
	case a.Verdict == AnswerNotJudged:
		a.More = ": no sink has values to compare"
	case a.Verdict == AnswerHeld && t.Seen.Compared == 0:
		a.Verdict, a.More = AnswerUnknown, ": no run could be compared"
	case a.Verdict == AnswerHeld:
		a.More = "; " + fit.Count(t.Seen.Compared, "run") + " compared" + a.More
	}
	return a
}

// answerOnDuplicates returns the answer for [AtMostOnce]. It is that for [ExactlyOnce] instead if nothing was lost and the user does not
// claim "at most once", or if "exactly once" is claimed of sinks without IDs.
func (t *Tally) answerOnDuplicates(losses, state Answer) Answer {
	b := t.Behaviour
	if losses.Verdict == AnswerNotJudged && b.ClaimsAny(ExactlyOnce) {
		return Answer{Claim: ExactlyOnce, Claimed: true, Verdict: state.Verdict, More: "; judged as " + string(SameState) + b.uncovered(ExactlyOnce)}
	}
	a := t.answerByCount(AtMostOnce)
	if losses.Verdict != AnswerHeld || b.ClaimsAny(AtMostOnce) {
		return a
	}
	a.Claim = ExactlyOnce
	if a.Verdict != AnswerHeld {
		return a
	}
	switch hasWrongSum := t.broken[props.KindTotals.Of(b.Subject())] != ""; {
	case hasWrongSum:
		a.Verdict, a.More = AnswerNo, ": see "+string(SameState)
	case state.Verdict == AnswerNo:
		a.More = "; that is of the rows, not of their values" + b.uncovered(ExactlyOnce)
	default:
		a.More = b.uncovered(ExactlyOnce)
	}
	return a
}

// answerOnNeedless returns the answer for [NoNeedlessDuplicates].
func (t *Tally) answerOnNeedless() Answer {
	if t.Behaviour.Request != "" {
		return Answer{Claim: NoNeedlessDuplicates, Verdict: AnswerNotJudged, More: ": the input is no topic"}
	}
	return t.answerByCount(NoNeedlessDuplicates)
}

// answerByCount is [Tally.answer] for a claim that needs to know how many rows are too many.
func (t *Tally) answerByCount(c Claim) Answer {
	a, b := t.answer(c), t.Behaviour
	noSinkIsCounted := b.SinkNames(IsUncounted) == b.SinkNames(HasIDs)
	if a.Verdict == AnswerHeld && noSinkIsCounted {
		a.Verdict, a.More = AnswerUnknown, ": it is not known how many rows a record should have"
	}
	return a
}

// answersTo returns the answer for each guarantee in some lists.
func (t *Tally) answersTo(lists ...[]Guarantee) (all []Answer) {
	for _, g := range slices.Concat(lists...) {
		all = append(all, t.answer(g.Claim))
	}
	return all
}

// answer says whether the properties of a claim have held, without regard to doubts. A claim may have several properties, or none.
func (t *Tally) answer(c Claim) Answer {
	a := Answer{Claim: c, Verdict: AnswerNotJudged, More: ": no sink has IDs"}
	for _, g := range t.Behaviour.Guarantees() {
		if g.Claim != c {
			continue
		}
		switch {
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
		case len(t.Behaviour.Blind) == len(t.Behaviour.Rules) && !t.Behaviour.UsesBaseline():
			a.Verdict, a.More = AnswerUnknown, ": it "+cannotSeeLoss+", and no other check can. Compare with the input in a rule"
		case slices.Contains(t.Behaviour.Blind, name):
			a.More = "; it " + cannotSeeLoss
		}
		all = append(all, a)
	}
	return all
}

// cannotSeeLoss is said of the rules in Delivery.Blind.
const cannotSeeLoss = "also holds if the program writes nothing, so it cannot see a loss"

// unseenDualWrites returns the answer "not judged" for [AllOrNothing], if a request may write to a table and to a topic, but one
// of them lacks its ID.
func (b Behaviour) unseenDualWrites() []Answer {
	withoutIDs := b.SinkNames(func(h props.Holding) bool { return h.Atomic && !h.IDs })
	if withoutIDs == "" || len(b.RequestGuarantees()) > 0 {
		return nil
	}
	advice := ": no ID is in " + withoutIDs + ". Put it into a field that is stored there"
	return []Answer{{Claim: AllOrNothing, Verdict: AnswerNotJudged, More: advice}}
}

// WithDoubts changes "held" to "unknown" in all, for each claim that a doubt concerns and for all that is not claimed. A doubt is
// a failure that the test itself may have caused. One that fits no claim, as for a rule, concerns all.
func WithDoubts(all []Answer, doubts []props.Broken) []Answer {
	for _, doubt := range doubts {
		fits := func(a Answer) bool { return a.Claimed && concerns([]props.Kind{doubt.Kind()}, a.Claim) }
		fitsNoClaim := !slices.ContainsFunc(all, fits)
		for i, a := range all {
			if a.Verdict == AnswerHeld && (fits(a) || !a.Claimed || fitsNoClaim) {
				all[i].Verdict, all[i].More = AnswerUnknown, ": a run broke "+doubt.Property+", and the test itself may be the reason"
			}
		}
	}
	return all
}
