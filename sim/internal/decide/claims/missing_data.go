package claims

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/baselineerrors"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// A program may read a topic that gets no input, or look in a store that has nothing. Its code for that data then never runs, so the test
// asks. One answer adds the data, and the other accepts the risk. No answer is needed if the program fills the place itself in some run.

// The beginnings of these accepted risks: "topic:refunds", "empty:orders".
const (
	TopicRisk = "topic:"
	EmptyRisk = "empty:"
)

// TopicQuestion asks about a topic that the program reads, and that gets no input.
func TopicQuestion(topic string) props.Question {
	return props.Question{
		Asks: "Should the test cover topic " + model.Printable(topic) + "?",
		Seen: "the program reads " + model.Printable(topic) + ", which gets no records",
		Yes:  []props.Correction{{Input: topic}}, No: []props.Correction{{Without: TopicRisk + topic}},
		About: []props.Kind{props.KindLost, props.KindDuplicate},
		Hint:  "Each line of that file is a record, as JSON. Records about one thing need the same ID in all topics.",
	}
}

// EmptyStoreQuestion asks about a table or a bucket in which the program finds nothing for its records.
func EmptyStoreQuestion(store *baselineerrors.Lookups) props.Question {
	q := props.Question{
		Asks: "Should the program find data for its records in " + model.Printable(store.String()) + "?",
		Seen: fmt.Sprintf("it finds nothing there in %s, so its code for that data never runs", fit.Count(len(store.Missed), "lookup")),
		Yes:  []props.Correction{{FirstRows: "rows.sql"}}, No: []props.Correction{{Without: EmptyRisk + store.ShortName()}},
		About: []props.Kind{props.KindLost, props.KindDuplicate},
		Hint:  store.HowToFill() + ".",
	}
	if store.IsBucket {
		q.Yes = []props.Correction{{Objects: "objects"}}
	}
	return q
}

// missingDataRisk returns the risk that a question of this file offers, or "" for any other question.
func missingDataRisk(q props.Question) string {
	if len(q.No) == 0 {
		return ""
	}
	return q.No[0].Without
}

// ruleMayAnswer is false for the questions of this file: no rule covers code that never runs.
func ruleMayAnswer(q props.Question) bool { return missingDataRisk(q) == "" }

// filledIn returns the risks of the open questions whose topic or store the program has filled in a run.
func (t *Tally) filledIn(h *model.History) (risks []string) {
	for _, q := range t.Seen.withoutFilled(slices.Clone(t.Behaviour.FirstQuestions)) {
		risk := missingDataRisk(q)
		isAsked := func(store baselineerrors.Store) bool { return EmptyRisk+store.ShortName() == risk }
		topic, isTopic := strings.CutPrefix(risk, TopicRisk)
		if isTopic && ProducesTo(h, topic) || strings.HasPrefix(risk, EmptyRisk) && slices.ContainsFunc(baselineerrors.StoresInUse(h), isAsked) {
			risks = append(risks, risk)
		}
	}
	return risks
}

// withoutFilled returns questions without those about a place that the program fills itself.
func (s Observations) withoutFilled(all []props.Question) []props.Question {
	return slices.DeleteFunc(all, func(q props.Question) bool { return slices.Contains(s.Filled, missingDataRisk(q)) })
}

// ProducesTo reports whether a run has a write to a topic.
func ProducesTo(h *model.History, topic string) bool {
	return slices.ContainsFunc(h.Events(), func(e model.Event) bool {
		return e.Op == "Produce" && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Topic == topic })
	})
}
