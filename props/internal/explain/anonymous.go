package explain

import (
	"fmt"

	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// lostAnonymous describes the records without an ID that lack their dead letter.
func lostAnonymous(run *baseline.Run) []Finding {
	lost, _ := excuse.Anonymous(run)
	return list.Map(lost, func(s *diff.Shortfall) Finding {
		rec := unreadableFirst(s)[0]
		commits := advancesIn(run)
		why, seq := lossOf(Subject{Position: rec.Position}, run.GroupOf(rec.Topic), commits).whyDue(run, rec.Position)
		return finding([]int64{rec.Seq, seq}, "%s. %s", shortfall(s, "dead letter"), why).of(list.Map(unreadableFirst(s), positionOf)...).in(s.Sink.Name)
	})
}

func unreadableFirst(s *diff.Shortfall) []*observe.Record {
	tombstones := list.Filter(s.Records, func(rec *observe.Record) bool { return rec.Tombstone })
	return append(list.Without(s.Records, tombstones), tombstones...)
}

// shortfall names all records without an ID, because no row says which of them it is for. noun is what to call a row.
func shortfall(s *diff.Shortfall, noun string) string {
	names := list.Map(unreadableFirst(s), func(rec *observe.Record) string {
		if rec.Tombstone {
			return rec.String() + " (a tombstone)"
		}
		return rec.String() + " (an unreadable record)"
	})
	if len(names) == 1 {
		return fmt.Sprintf("%s has no %s in %s; without faults it has one", names[0], noun, s.Sink)
	}
	return fmt.Sprintf("%s have %s in %s; without faults they have %d", List(names), Plural(s.Has, noun), s.Sink, s.Want)
}
