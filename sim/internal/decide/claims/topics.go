package claims

import (
	"fmt"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// A program may read several topics. Each one that is judged has its line in the verdict.

// RecordCounts counts records over all runs. Records are those that need a result with their ID, and the others are among them.
type RecordCounts struct {
	Records  int `json:"records"`
	Lost     int `json:"lost"`
	Repeated int `json:"repeated"`
	// Unknown are those whose loss is in doubt.
	Unknown int `json:"unknown"`
}

// topicObservations are what the runs show of each topic.
type topicObservations struct {
	Counts map[string]RecordCounts // by topic, if there are several streams
}

func (s *topicObservations) add(more topicObservations) {
	for topic, counts := range more.Counts {
		s.count(topic, counts)
	}
}

func (s *topicObservations) count(topic string, more RecordCounts) {
	if s.Counts == nil {
		s.Counts = make(map[string]RecordCounts)
	}
	sum := s.Counts[topic]
	s.Counts[topic] = RecordCounts{sum.Records + more.Records, sum.Lost + more.Lost, sum.Repeated + more.Repeated, sum.Unknown + more.Unknown}
}

// topicsIn reads a passing run, which has these records.
func (b Behaviour) topicsIn(records []props.Fate) (seen topicObservations) {
	oneIf := map[bool]int{true: 1}
	for _, f := range records {
		if b.Streams != nil && !f.Filtered {
			seen.count(f.Position.Topic, RecordCounts{1, oneIf[f.Lost], oneIf[f.Repeated], oneIf[f.Doubt != ""]})
		}
	}
	return seen
}

// TopicAnswer is what a test has found out about one of several topics.
type TopicAnswer struct {
	Topic string `json:"topic"`
	// Sinks are those in which its records have their results without faults.
	Sinks []string `json:"sinks"`
	RecordCounts
}

// String returns its line in the verdict: "refunds -> table refunds: 800 records, 0 lost, 3 repeated".
func (a TopicAnswer) String() string {
	if len(a.Sinks) == 0 {
		return a.Topic + ": no result has the ID of a record, so only sums and rules can show a loss"
	}
	text := fmt.Sprintf("%s -> %s: %s, %s lost, %s repeated", a.Topic, strings.Join(a.Sinks, ", "),
		fit.Count(a.Records, "record"), fit.Thousands(a.Lost), fit.Thousands(a.Repeated))
	if a.Unknown > 0 {
		text += ", " + fit.Thousands(a.Unknown) + " unknown"
	}
	return text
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
		all = append(all, TopicAnswer{topic, sinks[topic], t.Seen.Topics.Counts[topic]})
	}
	return all
}
