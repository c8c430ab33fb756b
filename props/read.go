package props

import (
	"iter"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// This file reads a history for the properties that compare offsets.

func events(h *model.History) iter.Seq[*model.Event] { return (&observe.Run{History: h}).Events }

func anyEvent(h *model.History, is func(*model.Event) bool) bool {
	return (&observe.Run{History: h}).Saw(is)
}

// recordsIn yields all that a topic has at the end, also control records.
func recordsIn(audit model.Audited, topic string) iter.Seq2[*model.Log, *model.Record] {
	return func(yield func(*model.Log, *model.Record) bool) {
		for _, log := range audit.Topic(topic) {
			for i := range log.Records {
				if !yield(&log, &log.Records[i]) {
					return
				}
			}
		}
	}
}

// commit is what an OffsetCommit has done in one partition.
type commit struct {
	model.Exchange
	model.Position
}

// commitsOf returns those of a group that took effect, in the order of their requests.
func commitsOf(h *model.History, group string) (all []commit) {
	for _, x := range model.Applied(model.Requests(h, model.OffsetCommit)) {
		for _, p := range x.Response.Parts {
			if x.Response.Group == group && p.Err == "" {
				all = append(all, commit{x, model.Position{Topic: p.Topic, Partition: p.Partition, Offset: p.Offset}})
			}
		}
	}
	return all
}
