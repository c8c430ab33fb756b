package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// Differences says in sentences how a record's run differs from one without faults. It is for a failure without a known cause.
func Differences(c *trace.Case) (sentences []string) {
	failed := newFailure(c)
	for _, read := range (facts{deliveriesDiffer, errorRemains, writeIsMissing, writeIsRepeated, commitIsMissing}) {
		if shown := read(failed); shown != nil {
			sentences = append(sentences, shown.sentence)
		}
	}
	return sentences
}

func deliveriesDiffer(c *failure) *evidence {
	deliveries, usual := c.Steps.In(trace.Delivery), len(c.Usual.Steps.In(trace.Delivery))
	switch {
	case len(deliveries) == 0:
		return shownBy(nil, "The record is never delivered.")
	case usual == 1 && len(deliveries) > 1:
		return shownBy(deliveries, "The record is delivered %d times.", len(deliveries))
	}
	return nil
}

func errorRemains(c *failure) *evidence {
	failed := c.Unresolved().Where(func(s *trace.Step) bool {
		return !s.Effective() && !slices.ContainsFunc(c.Usual.Steps.Like(s), (*trace.Step).Failed)
	})
	if len(failed) == 0 {
		return nil
	}
	return shownBy(failed[:1], "%s fails, and no later try succeeds.", failed[0].Name())
}

// writeIsMissing needs the record's ID, because a write without one may be counted for another record.
func writeIsMissing(c *failure) *evidence {
	write := c.Missing().Where(func(s *trace.Step) bool { return s.Has(c.Usual) && len(c.Steps.Like(s)) == 0 }).First()
	if write == nil {
		return nil
	}
	return shownBy(trace.Steps{write}, "No %s has its ID.", write.Name())
}

func writeIsRepeated(c *failure) *evidence {
	again := c.Extra().First()
	if again == nil {
		return nil
	}
	all := c.Steps.Like(again).Where((*trace.Step).Effective)
	if other := all.Where(func(s *trace.Step) bool { return s.Name() != again.Name() }).Last(); other != nil {
		return differentWrites(c, other, again)
	}
	return shownBy(all, "%s takes effect %d times.", again.Name(), len(all))
}

// differentWrites is for two writes of one shape, such as those of two objects in one folder.
func differentWrites(c *failure, other, again *trace.Step) *evidence {
	if isDuplicate(c) == nil {
		return nil
	}
	return shownBy(trace.Steps{again, other}, "Both %s and %s take effect.", other.Name(), again.Name())
}

func commitIsMissing(c *failure) *evidence {
	if c.Usual.Done() == nil || c.Done() != nil || c.Topic == model.HTTPRequests {
		return nil
	}
	return shownBy(nil, "Its offset is never committed.")
}
