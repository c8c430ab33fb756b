package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// The causes of this file are mistakes in the ID of a consumer group.

func sharedGroup(c *trace.Case) *Finding {
	deed := c.Run.Hop.AtFault(c.Run.History, c.Broken, c.ID)
	if deed == nil || deed.Shares == "" {
		return nil
	}
	taken := c.Run.Steps.In(trace.Delivery).Where(func(s *trace.Step) bool {
		return s.Concerns(c.Record) && slices.ContainsFunc(c.Run.Hop.Pipeline.Shared, func(g props.SharedGroup) bool {
			return g.Topic == s.Part.Topic && slices.Contains(g.Hops, deed.Hop) && slices.Contains(g.Hops, props.HopOf(s.Proc))
		})
	})
	f := found(trace.Steps{taken.First()}, "Kafka gives each record to only one member of a group, and %s shares %s.", deed.Hop, deed.Shares)
	f.byHand = true
	return f
}

func newGroup(c *trace.Case) *Finding {
	all, done := props.Subscriptions(c.Run.History), c.Done()
	deed := c.Run.Hop.AtFault(c.Run.History, c.Broken, c.ID)
	for i, s := range all {
		earlier := slices.DeleteFunc(slices.Clone(all[:i]), func(old props.Subscription) bool { return old.Life == s.Life })
		if !s.Renews(earlier, all) || deed != nil && deed.Hop != props.HopOf(s.Proc) {
			continue
		}
		again := c.Steps.In(trace.Delivery).Where(func(d *trace.Step) bool { return d.Incarnation() == s.Incarnation && d.Part.Topic == s.Topic })
		if c.Is(props.KindDuplicate) && done != nil && len(again.After(done)) > 0 {
			return found(trace.Steps{again.First()}, "The record was committed. After its restart, %s is in the new group %s, and gets it again.", s.Proc, s.Group)
		}
		if from, behind := beginsBehind(c, s); behind && done == nil && len(c.Missing()) > 0 {
			return found(c.Missing()[:1], "After its restart, %s is in the new group %s. So it begins at offset %d, behind this record.", s.Proc, s.Group, from)
		}
	}
	return nil
}

// beginsBehind returns where a subscriber first fetches the partition that has the record, and whether that is behind it.
func beginsBehind(c *trace.Case, s props.Subscription) (offset int64, behind bool) {
	begun := make(map[int32]bool)
	for _, x := range model.Requests(c.Run.History, "Fetch") {
		for _, p := range x.Request.Parts {
			log := c.Run.Audit.Log(p.Topic, p.Partition)
			if x.Request.Incarnation() != s.Incarnation || p.Topic != s.Topic || begun[p.Partition] || log == nil {
				continue
			}
			begun[p.Partition] = true
			for r := range log.Committed() {
				if r.Offset < p.Offset && trace.Mention(r.ID, c.ID) >= 0 {
					return p.Offset, true
				}
			}
		}
	}
	return 0, false
}
