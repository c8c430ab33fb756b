// Package offsets reads the commits of a run by themselves, whatever became of their records.
package offsets

import "github.com/hopcheck/hopcheck/model"

// Commit is an offset that a broker has accepted for one partition.
type Commit struct {
	model.Exchange
	model.Position
}

// Commits returns those of a run in the order of their requests, also those in transactions that were aborted later.
func Commits(h *model.History) (all []Commit) {
	for _, x := range model.Applied(model.Requests(h, model.OffsetCommit, model.TxnOffsetCommit)) {
		for _, p := range x.Response.Parts {
			if p.Err == "" && p.Offset >= 0 {
				all = append(all, Commit{x, model.Position{Topic: p.Topic, Partition: p.Partition, Offset: p.Offset}})
			}
		}
	}
	return all
}

type partition struct {
	topic  string
	number int32
}

func (c Commit) partition() partition { return partition{c.Topic, c.Partition} }

func partitionOf(p *model.Part) partition { return partition{p.Topic, p.Partition} }
