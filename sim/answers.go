package sim

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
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
	answerHeld      = "held"
	answerNo        = "no"
	answerUnknown   = "unknown"
	answerNotJudged = "not judged"
)

// Answers returns one for each guarantee. If no record was lost, it says "exactly once" for "at most once".
func (t *Tally) Answers() []Answer {
	all, keyless := t.withQuestions(t.answers()), t.keyless()
	for i, a := range all {
		all[i].Moot = !a.Claimed && (a.Verdict == answerNotJudged && a.Claim != AllOrNothing || keyless && (a.Claim == InOrder || a.Claim == LatestWins))
	}
	return all
}

// keyless reports whether all results are records without a key. Kafka keeps no order of these.
func (t *Tally) keyless() bool {
	if len(t.calm) == 0 || t.d.any(func(h props.Holding) bool { return h.IDs && h.Kind() != props.TopicSink }) {
		return false
	}
	return !slices.ContainsFunc(t.calm[0].Events(), func(e model.Event) bool {
		return e.Kind == model.Request && e.Op == "Produce" && e.Proc != engine.Feeder && slices.ContainsFunc(e.Parts, func(p model.Part) bool {
			return slices.ContainsFunc(p.Records, func(r model.Record) bool { return r.Key != "" })
		})
	})
}

// answers is [Tally.Answers] if each guess is right.
func (t *Tally) answers() []Answer {
	d, stated := t.d, t.ruleAnswers()
	if !d.infers() {
		return append(stated, t.answersTo(d.ofKinds(), d.ofTemporaries(), d.ofLakes())...)
	}
	least, most, state := t.answer(AtLeastOnce), t.answer(AtMostOnce), t.answer(SameState)
	if least.Verdict == answerHeld && t.seen.Doubt != "" {
		least.Verdict, least.More = answerUnknown, ": "+t.seen.Doubt
	}
	if most.Verdict == answerHeld && d.names(uncounted) == d.names(withIDs) {
		most.Verdict, most.More = answerUnknown, ": it is not known how many rows a record should have"
	}
	switch {
	case state.Verdict == answerNotJudged:
		state.More = ": no sink has values to compare"
	case state.Verdict == answerHeld && t.seen.Compared == 0:
		state.Verdict, state.More = answerUnknown, ": no run could be compared"
	case state.Verdict == answerHeld:
		state.More = "; " + count(t.seen.Compared, "run") + " compared" + state.More
	}
	// Exactly once must not hold above a sum that is wrong.
	if least.Verdict == answerHeld && !d.claims(AtMostOnce) {
		most.Claim = ExactlyOnce
		switch {
		case most.Verdict != answerHeld:
		case t.broken[props.KindTotals.Of(d.Topic)] != "":
			most.Verdict, most.More = answerNo, ": see "+string(SameState)
		case state.Verdict == answerNo:
			most.More = "; that is of the rows, not of their values" + d.uncovered(ExactlyOnce)
		default:
			most.More = d.uncovered(ExactlyOnce)
		}
	}
	if least.Verdict == answerNotJudged && d.claims(ExactlyOnce) {
		most = Answer{Claim: ExactlyOnce, Claimed: true, Verdict: state.Verdict, More: "; judged as " + string(SameState) + d.uncovered(ExactlyOnce)}
	}
	all := append(stated, least, most)
	if d.ordered {
		latest := t.answer(LatestWins)
		if latest.Verdict == answerHeld && t.seen.Unread { // the record in doubt may be the last of its key
			latest.Verdict, latest.More = answerUnknown, ": "+t.seen.Doubt
		}
		all = append(all, t.answer(InOrder), latest)
	}
	return slices.Concat(all, t.answersTo(d.ofRequests(), d.ofEntities(), d.ofKinds(), d.ofTemporaries(), d.ofLakes()), d.blindWrites(), []Answer{state}, t.hopAnswers())
}

func (t *Tally) answersTo(lists ...[]guarantee) (all []Answer) {
	for _, g := range slices.Concat(lists...) {
		all = append(all, t.answer(g.claim))
	}
	return all
}

func (t *Tally) answer(c Claim) Answer {
	a := Answer{Claim: c, Verdict: answerNotJudged, More: ": no sink has IDs"}
	for _, g := range t.d.guarantees() {
		switch {
		case g.claim != c:
		case t.broken[g.Name] != "":
			return Answer{Claim: c, Verdict: answerNo, More: ": " + t.broken[g.Name]}
		case t.unsure[g.Name]:
			return Answer{Claim: c, Verdict: answerUnknown, More: ": runs without faults disagree for some input; claim it to test it"}
		default:
			a = Answer{Claim: c, Claimed: a.Claimed || g.claimed, Verdict: answerHeld, More: t.d.uncovered(c)}
		}
	}
	return a
}

// ruleAnswers returns an answer for each rule.
func (t *Tally) ruleAnswers() (all []Answer) {
	for _, name := range t.d.Rules {
		a := Answer{Claim: Claim(name), Claimed: true, Verdict: answerHeld}
		switch {
		case t.seen.Ruled == 0:
			a.Verdict, a.More = answerUnknown, ": no run has come to rest"
		case len(t.d.Blind) == len(t.d.Rules) && len(t.Holdings()) == 0:
			a.Verdict, a.More = answerUnknown, ": the program has written nothing that the test sees, and the rule holds anyway"
		case slices.Contains(t.d.Blind, name):
			a.More = "; it " + cannotSeeLoss
		}
		all = append(all, a)
	}
	return all
}

const cannotSeeLoss = "also holds if the program writes nothing, so it cannot see a loss"

// blindWrites returns an answer if a dual write could not be seen, because no table has the IDs of requests.
func (d delivery) blindWrites() []Answer {
	blind := d.names(func(h props.Holding) bool { return h.Atomic && !h.IDs })
	if blind == "" || len(d.ofRequests()) > 0 {
		return nil
	}
	return []Answer{{Claim: AllOrNothing, Verdict: answerNotJudged, More: ": no ID is in " + blind + ". Put it into a field that is stored there"}}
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
