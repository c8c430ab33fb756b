package observe

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// Input says where a program gets its records. The fields are those of props.Delivery.
type Input struct {
	Topic, Group       string
	Streams            []Stream
	Reads, Joins, With []string
	Entities           bool
}

// Stream is as in package props.
type Stream struct{ Topic, Group string }

// Has reports whether a kind of input was requested, such as [model.InputResent].
func (in Input) Has(kind string) bool { return slices.Contains(in.With, kind) }

// Topics returns those whose records are judged.
func (in Input) Topics() []string {
	all := []string{in.Topic}
	for _, s := range in.Streams {
		all = append(all, s.Topic)
	}
	return all
}

// GroupOf returns the group that commits a topic.
func (in Input) GroupOf(topic string) string {
	for _, s := range in.Streams {
		if s.Topic == topic {
			return s.Group
		}
	}
	return in.Group
}

// Entries returns the [model.Inputs] of all Topics, in the order of their appends.
func (in Input) Entries(h *model.History) (all []model.Entry) {
	for _, topic := range in.Topics() {
		all = slices.AppendSeq(all, model.Inputs(h, topic))
	}
	slices.SortStableFunc(all, func(a, b model.Entry) int { return cmp.Compare(a.Event.Seq, b.Event.Seq) })
	return all
}
