package props

import (
	"iter"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/explain"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Stream is a topic that a program reads as a consumer group, and whose records have IDs of their own. Group is "" if the program is
// judged at rest.
type Stream struct{ Topic, Group string }

// Topics returns d.Topic, and then those of d.Streams.
func (d Delivery) Topics() []string { return d.input().Topics() }

// Judges reports whether a topic is one of [Delivery.Topics].
func (d Delivery) Judges(topic string) bool {
	return topic == d.Topic || slices.ContainsFunc(d.Streams, func(s Stream) bool { return s.Topic == topic })
}

// GroupOf returns the group that commits a topic of [Delivery.Topics], and d.Group for any other.
func (d Delivery) GroupOf(topic string) string { return d.input().GroupOf(topic) }

// Subject ends the names of the properties of d: "orders", or "orders+refunds".
func (d Delivery) Subject() string { return strings.Join(d.Topics(), And) }

// Groups returns those of all [Delivery.Topics], each once.
func (d Delivery) Groups() []string { return list.Set(list.Map(d.Topics(), d.GroupOf)) }

func (d Delivery) topicNames() string { return explain.List(d.Topics()) }

func (d Delivery) groupNames() string {
	if len(d.Groups()) > 1 {
		return "the topic's group"
	}
	return d.Group
}

// Inputs yields the [model.Inputs] of each of [Delivery.Topics].
func (d Delivery) Inputs(h *model.History) iter.Seq[model.Entry] {
	return slices.Values(d.input().Entries(h))
}

func (d Delivery) input() observe.Input {
	in := observe.Input{Topic: d.Topic, Group: d.Group, Reads: d.Reads, Joins: d.Joins, With: d.With, Entities: d.Entities}
	for _, s := range d.Streams {
		in.Streams = append(in.Streams, observe.Stream(s))
	}
	return in
}
