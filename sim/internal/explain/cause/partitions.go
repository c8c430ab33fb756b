package cause

import (
	"cmp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show programs that take all partitions for alike, while only some of them fail.

// failedPart returns a partition with an error in a response, or nil.
func failedPart(response *model.Event) *model.Part {
	if response == nil {
		return nil
	}
	if i := slices.IndexFunc(response.Parts, func(p model.Part) bool { return p.Err != "" }); i >= 0 {
		return &response.Parts[i]
	}
	return nil
}

func pollHasOtherPartitionsError(c *failure) *evidence {
	if c.loss == nil || c.loss.last[0].Role != trace.Delivery {
		return nil
	}
	delivery := c.loss.last[0]
	failed := failedPart(cmp.Or(delivery.Response, delivery.Event))
	if failed == nil {
		return nil
	}
	return shownBy(trace.Steps{delivery}, "The same poll has the error %s for %s/%d.", failed.Err, failed.Topic, failed.Partition)
}

// skipsPartitionOfTable finds a process that asks where another topic ends, gets an error for one partition, and works without its records.
func skipsPartitionOfTable(c *failure) *evidence {
	if c.loss == nil {
		return nil
	}
	var unread *model.Part
	for i := range c.Run.History.Events()[:c.loss.done.Seq] {
		e := &c.Run.History.Events()[i]
		if e.Kind != model.Reply || e.Incarnation() != c.loss.done.Incarnation() {
			continue
		}
		if failed := failedPart(e); e.Op == "ListOffsets" && failed != nil && failed.Topic != c.Topic {
			unread = failed
		} else if unread != nil && slices.ContainsFunc(e.Parts, func(p model.Part) bool {
			return p.Topic == unread.Topic && p.Partition == unread.Partition && len(p.Records) > 0
		}) {
			unread = nil
		}
	}
	if unread == nil {
		return nil
	}
	return shownBy(nil, "Its ListOffsets has had the error %s for %s/%d, and it has read no record from there.", unread.Err, unread.Topic, unread.Partition)
}

// newerRecordCameFirst finds a record of another partition that is much younger, and that the same process has written before it got this one.
func newerRecordCameFirst(c *failure) *evidence {
	const muchYounger = 30 * time.Second
	if c.loss == nil {
		return nil
	}
	for _, write := range slices.Backward(c.Run.Steps.Where(c.loss.done.With).Before(c.loss.done).In(trace.Write)) {
		for _, other := range write.Records {
			if by := c.Run.AppendedAt(other) - c.Run.AppendedAt(c.Record); !c.SharesPartition(other) && by >= muchYounger {
				return shownBy(nil, "It has already handled %s, which is %v younger.", other.Position, by.Round(time.Second))
			}
		}
	}
	return nil
}

func keyChangesPartition(c *failure) *evidence {
	written := func(r *trace.Record) trace.Steps {
		return r.Steps.Where(func(s *trace.Step) bool { return s.Op == "Produce" && s.Effective() })
	}
	for _, write := range written(c.Record) {
		for _, other := range c.Others {
			alike := written(other).Like(write)
			if len(alike) > 0 && !slices.ContainsFunc(alike, func(s *trace.Step) bool { return s.Part.Partition == write.Part.Partition }) {
				return shownBy(trace.Steps{write, alike[0]}, "%s goes to the partition %d for this record, and to %d for %s, which has the same key.",
					write.Name(), write.Part.Partition, alike[0].Part.Partition, other.Position)
			}
		}
	}
	return nil
}

// onlyItsPartitionFailed is a detail of a loss after an error.
func onlyItsPartitionFailed(c *failure) *evidence {
	_, errors := lossAfterErrors(c)
	last := errors.Last()
	if last == nil || last.Op != "Produce" || failedPart(last.Response) == nil ||
		!slices.ContainsFunc(last.Response.Parts, func(p model.Part) bool { return p.Err == "" }) {
		return nil
	}
	return shownBy(nil, "The other partitions of that request are written, so only some results of the batch have the error.")
}

// largeRecordNeverSent is for a client that refuses a record by itself.
func largeRecordNeverSent(c *failure) *evidence {
	usual := c.Usual.Steps.In(trace.Write).First()
	if c.Class != model.InputLarge || c.Run.Faulty || usual == nil || usual.Op != "Produce" || len(c.Steps.In(trace.Write)) > 0 {
		return nil
	}
	return shownBy(c.Steps.In(trace.Delivery), "The record is large, and no %s ever has it: a client refuses a record above its own limit. "+
		"The records behind it wait.", usual.Name())
}

var curesForPartitionError = choices{
	{skipsPartitionOfTable, "Check the error of each partition in a response, not only that of the request. Take no records until each " +
		"partition of the table is read."},
}

func partitionsWereAway(c *failure) *evidence {
	return holdsIf(slices.ContainsFunc(c.Run.Steps, (*trace.Step).TakesPartitionsAway))
}

func stopsAtRefusalOfAccess(c *failure) *evidence {
	return holdsIf(slices.ContainsFunc(c.Run.Steps, (*trace.Step).RefusesAccess))
}
