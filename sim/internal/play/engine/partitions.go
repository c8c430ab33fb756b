package engine

import (
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/servers/boundary"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file carries out the faults that strike some partitions or topics: reject, and the modes of down that only Kafka has.

// reject refuses the first or the last partition of a Produce request.
func (c *Crossing) reject(which string) {
	if parts := c.Event.Parts; len(parts) > 0 {
		if c.Rejected = &parts[0]; which == schedule.LastPartition {
			c.Rejected = &parts[len(parts)-1]
		}
	}
}

// partsWithRecords returns the partitions that the crossing writes or delivers.
func (c *Crossing) partsWithRecords() []model.Part {
	return slices.DeleteFunc(slices.Clone(c.Event.Parts), func(p model.Part) bool { return len(p.Records) == 0 })
}

// takePartitionsAway lets the first partition of the crossing fail, and with it a third of those in its topics.
func (c *Crossing) takePartitionsAway(run Faults, f schedule.Fault) {
	away := &boundary.Away{Leaderless: f.Action.Code == schedule.Leaderless}
	if parts := c.partsWithRecords(); len(parts) > 0 && !f.At.AtStart() {
		away.Like = parts[0].Partition
		for _, p := range parts {
			away.Topics = append(away.Topics, p.Topic)
		}
	}
	now := run.Now()
	run.TakeDown(Down{Mode: f.Action.Code, Away: away, From: now, Until: now + f.Action.For})
}

// meetPartitionsAway tells the boundary which partitions fail now.
func (c *Crossing) meetPartitionsAway(downs []Down, now time.Duration) {
	for _, d := range downs {
		if d.Away != nil && now < d.Until {
			c.Cluster.Away = append(c.Cluster.Away, *d.Away)
			if c.Refuses() {
				c.Lag = max(c.Lag, refusalLag(now-d.From))
			}
		}
	}
}

// denial returns the error for a request whose right is missing.
func denial(op string) *kerr.Error {
	switch op {
	case "EndTxn":
		return kerr.TransactionalIDAuthorizationFailed
	case model.OffsetCommit, model.TxnOffsetCommit:
		return kerr.GroupAuthorizationFailed
	}
	return kerr.TopicAuthorizationFailed
}

// KafkaLogin is the sink of the mode [schedule.Unauthorized], and the server for [RefusesDial] in it.
const KafkaLogin = "login at Kafka"

// LogsIn is the Op of the note that a real process has logged in at Kafka. Its proxy answers that request, so the history lacks it.
const LogsIn = "logs-in"

// WhyFixedPartitions says why the program of a run without faults may depend on the number of its partitions, or returns "".
func WhyFixedPartitions(h *model.History) string {
	fetches, joins := make(map[string]bool), make(map[string]bool)
	for i := range h.Events() {
		switch e := &h.Events()[i]; e.Op {
		case "CreateTopics", "CreatePartitions":
			return "it creates topics itself"
		case "Fetch":
			fetches[e.Proc] = true
		case "JoinGroup", "ConsumerGroupHeartbeat":
			joins[e.Proc] = true
		}
	}
	if maps.DeleteFunc(fetches, func(proc string, _ bool) bool { return joins[proc] }); len(fetches) > 0 {
		return "it chooses its partitions itself"
	}
	return ""
}
