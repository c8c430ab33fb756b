package situation

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// A program with several topics may have a handler for each, and all may send the same kind of request. So a kind can be narrowed to the
// records of one topic: "INSERT entries for topic refunds".

// ForTopic stands between a kind and such a topic.
const ForTopic = " for topic "

// CutTopic splits a kind into its usual name and its topic, which may be "".
func CutTopic(kind string) (name, topic string) {
	name, topic, _ = strings.Cut(kind, ForTopic)
	return name, topic
}

// IsFor reports whether the request is for the topic that a kind names. It is if that names none.
func (s Situation) IsFor(kind string) bool {
	_, topic := CutTopic(kind)
	return topic == "" || slices.Contains(s.Topics, topic)
}

// topicsOf returns [Situation].Topics of the next request, which has these IDs.
func (p *Process) topicsOf(e *model.Event, ids []string) []string {
	if len(ids) == 0 && e.Kind != model.Call {
		return nil
	} else if len(ids) == 0 {
		return p.topics
	}
	return p.fetchedFrom(ids)
}

// followTopics notes for which topics the process works, by its last event that has records.
func (p *Process) followTopics(e *model.Event) {
	if e.Kind == model.Call || e.Kind == model.Request || e.Delivers() {
		if topics := p.fetchedFrom(e.RecordIDs()); topics != nil {
			p.topics = topics
		}
	}
}

func (p *Process) fetchedFrom(ids []string) (topics []string) {
	for _, id := range ids {
		if at, known := p.records.fetched[id]; known && !slices.Contains(topics, at.Topic) {
			topics = append(topics, at.Topic)
		}
	}
	return topics
}
