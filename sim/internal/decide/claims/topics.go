package claims

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// A program may read several topics. Each one that is judged has its line in the verdict, and each one without input is a question.

// TopicQuestion asks about a topic that the program reads, and that gets no input. risk is the name by which the user accepts that.
func TopicQuestion(topic, risk string) props.Question {
	return props.Question{
		Asks: "Should the test cover topic " + model.Printable(topic) + "?",
		Seen: "the program reads " + model.Printable(topic) + ", which gets no records",
		Yes:  []props.Correction{{Input: topic}}, No: []props.Correction{{Without: risk}},
		About: []props.Kind{props.KindLost, props.KindDuplicate},
	}
}

// topicAskedBy returns the topic of a [TopicQuestion], or "" for any other question.
func topicAskedBy(q props.Question) string {
	if len(q.Yes) == 0 {
		return ""
	}
	return q.Yes[0].Input
}

// topicObservations are what the runs show of each topic.
type topicObservations struct {
	// Judged counts by topic the records that are known not to be lost, and Repeated those among them that have too many rows.
	Judged, Repeated map[string]int
	// Own are topics without input that the program has filled itself after a fault, whatever their names.
	Own []string
}

func (s *topicObservations) add(more topicObservations) {
	s.Judged, s.Repeated = addCounts(s.Judged, more.Judged), addCounts(s.Repeated, more.Repeated)
	for _, topic := range more.Own {
		s.Own = collection.Including(s.Own, topic)
	}
}

func addCounts(sum, more map[string]int) map[string]int {
	if sum == nil && len(more) > 0 {
		sum = make(map[string]int)
	}
	for name, n := range more {
		sum[name] += n
	}
	return sum
}

// withoutAnswered returns questions without those about the program's own topics.
func (s topicObservations) withoutAnswered(all []props.Question) []props.Question {
	return slices.DeleteFunc(all, func(q props.Question) bool { return slices.Contains(s.Own, topicAskedBy(q)) })
}

// topicsIn reads a passing run, which has these records.
func (b Behaviour) topicsIn(h *model.History, records []props.Fate) topicObservations {
	seen := topicObservations{Judged: make(map[string]int), Repeated: make(map[string]int)}
	for _, f := range records {
		if b.Streams != nil && len(f.Effects) > 0 && !f.Lost && f.Doubt == "" {
			seen.Judged[f.Position.Topic]++
			if f.Repeated {
				seen.Repeated[f.Position.Topic]++
			}
		}
	}
	for _, q := range b.FirstQuestions {
		if topic := topicAskedBy(q); topic != "" && ProducesTo(h, topic) {
			seen.Own = append(seen.Own, topic)
		}
	}
	return seen
}

// ProducesTo reports whether a run has a write to a topic.
func ProducesTo(h *model.History, topic string) bool {
	return slices.ContainsFunc(h.Events(), func(e model.Event) bool {
		return e.Op == "Produce" && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Topic == topic })
	})
}

// TopicAnswer is what a test has found out about one of several topics.
type TopicAnswer struct {
	Topic string `json:"topic"`
	// Sinks are those in which its records have their results without faults.
	Sinks []string `json:"sinks"`
	// Records counts over all runs those that have their results or a dead letter, and Repeated those among them that have too many.
	Records  int `json:"records"`
	Repeated int `json:"repeated"`
}

// String returns its line in the verdict: "refunds -> table refunds: 800 records arrived, 3 of them more than once".
func (a TopicAnswer) String() string {
	if a.Records == 0 {
		return a.Topic + ": no result has the ID of a record, so only sums and rules can show a loss"
	}
	repeated := "none more than once"
	if a.Repeated > 0 {
		repeated = fmt.Sprint(a.Repeated, " of them more than once")
	}
	way := strings.TrimSuffix(a.Topic+" -> "+strings.Join(a.Sinks, ", "), " -> ")
	return fmt.Sprintf("%s: %s arrived, %s", way, fit.Count(a.Records, "record"), repeated)
}

// TopicAnswers returns one for each topic that is judged, if there are several.
func (t *Tally) TopicAnswers() (all []TopicAnswer) {
	if t.Behaviour.Streams == nil {
		return nil
	}
	sinks := make(map[string][]string) // by topic
	for _, h := range t.Baseline[:min(len(t.Baseline), 1)] {
		for _, f := range t.Behaviour.Account(h).Records {
			for _, e := range f.Effects {
				sinks[f.Position.Topic] = collection.Including(sinks[f.Position.Topic], e.Target)
			}
		}
	}
	for _, topic := range t.Behaviour.Topics() {
		all = append(all, TopicAnswer{topic, sinks[topic], t.Seen.Topics.Judged[topic], t.Seen.Topics.Repeated[topic]})
	}
	return all
}
