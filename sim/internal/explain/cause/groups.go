package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show mistakes in the ID of a consumer group.

func sharedGroup(c *failure) *evidence {
	deed := c.Run.Hop.AtFault(c.Run.History, c.Broken, c.ID)
	if deed == nil || deed.Shares == "" {
		return nil
	}
	taken := c.Run.Steps.In(trace.Delivery).Where(func(s *trace.Step) bool {
		return s.Concerns(c.Record) && slices.ContainsFunc(c.Run.Hop.Pipeline.Shared, func(g props.SharedGroup) bool {
			return g.Topic == s.Part.Topic && slices.Contains(g.Hops, deed.Hop) && slices.Contains(g.Hops, props.HopOf(s.Proc))
		})
	})
	return shownBy(trace.Steps{taken.First()}, "Kafka gives each record to only one member of a group, and %s shares %s.", deed.Hop, deed.Shares)
}

func newGroup(c *failure) *evidence {
	all, deed := props.Subscriptions(c.Run.History), c.Run.Hop.AtFault(c.Run.History, c.Broken, c.ID)
	for i, s := range all {
		earlier := slices.DeleteFunc(slices.Clone(all[:i]), func(old props.Subscription) bool { return old.Life == s.Life })
		if !s.Renews(earlier, all) || deed != nil && deed.Hop != props.HopOf(s.Proc) {
			continue
		}
		from, at, committed := resumes(c, s)
		switch again := c.Steps.In(trace.Delivery).Where(func(d *trace.Step) bool { return d.Incarnation() == s.Incarnation }); {
		case isDuplicate(c) != nil && committed && len(again) > 0:
			return shownBy(again[:1], "The record was committed. After its restart, %s is in the new group %s, and gets it again.", s.Proc, s.Group)
		case from > at && !committed && len(c.Missing()) > 0:
			return shownBy(c.Missing()[:1], "After its restart, %s is in the new group %s. So it begins at offset %d, behind this record.", s.Proc, s.Group, from)
		}
	}
	return nil
}

// resumes returns where a subscriber first fetches the partition that has the record, the offset of the record, and whether its
// process had committed the record before, in any group. Such commits are no steps, because the program is judged at rest.
func resumes(c *failure, s props.Subscription) (from, at int64, committed bool) {
	record, known := positionIn(c, s.Topic)
	for _, x := range model.Requests(c.Run.History, "Fetch", model.OffsetCommit) {
		i := slices.IndexFunc(x.Request.Parts, func(p model.Part) bool { return p.Topic == record.Topic && p.Partition == record.Partition })
		switch {
		case i < 0 || !known || x.Request.Proc != s.Proc:
		case x.Request.CommitsOffsetsAtOnce():
			committed = committed || x.Request.Parts[i].Offset > record.Offset && len(model.Applied([]model.Exchange{x})) > 0
		case x.Request.Life == s.Life:
			return x.Request.Parts[i].Offset, record.Offset, committed
		}
	}
	return 0, 0, false
}

// positionIn returns where a topic first has the record.
func positionIn(c *failure, topic string) (model.Position, bool) {
	for _, log := range c.Run.Audit.Topic(topic) {
		for r := range log.Committed() {
			if trace.Mention(r.ID, c.ID) >= 0 {
				return log.Position(r.Offset), true
			}
		}
	}
	return model.Position{}, false
}
