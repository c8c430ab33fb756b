package cause

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// The causes of this file do something again that was right the first time.

func notIdempotent(c *trace.Case) *Finding {
	if c.Stuck() {
		refused := c.Unresolved().Where(known)
		if len(refused) < often {
			return nil
		}
		if first := c.Steps.Like(refused[0]).Where((*trace.Step).Effective).First(); first != nil {
			return found(trace.Steps{refused[0], first}, "The record is stored already, so %s fails each time that it comes again.", first.Name())
		}
	}
	if !c.Is(props.KindDuplicate, props.KindResent) && (!c.OfState() || len(c.Missing()) > 0) {
		return nil
	}
	for _, again := range c.Extra() {
		first := c.Steps.Like(again).Where((*trace.Step).Effective).First()
		between := c.Steps.Before(again)
		why := "The program tries again after an error"
		switch {
		case c.OfState() && !adds(c, first, again):
			continue
		case downBetween(c, first, again): // it may be idempotent for a shorter time
			continue
		case len(between.In(trace.Delivery)) > 1 || c.Is(props.KindResent):
			why = "The record is delivered twice"
		case !again.With(first) && again.Proc == first.Proc && byRelay(c, again):
			why = "The relay starts again before it has noted that the record is sent"
		case slices.ContainsFunc(c.Run.Steps.Where(again.With).Before(again), (*trace.Step).Failed):
		case c.Run.Faulty && again.Repeats(first) && (again.Seq < first.Ended() || len(c.Run.Steps.In(trace.Upset).Where(again.With).Before(again)) > 0):
			why = "The program tries again when a response is late"
		default:
			continue
		}
		f := found(trace.Steps{again, first}, "%s, and %s takes effect again.", why, again.Name())
		if again.CommitsTable() {
			f.Why = fmt.Sprintf("%s, and both version %d and version %d add its row.", why, first.Lake.Version, again.Lake.Version)
		}
		if f.Cure = againstRepeat(c, first, again); again.IdempotencyKey() != first.IdempotencyKey() {
			f.Why += " Its idempotency key is another one each time."
		}
		return f
	}
	return nil
}

// downBetween reports whether a program has stayed down between two steps.
func downBetween(c *trace.Case, first, second *trace.Step) bool {
	return slices.ContainsFunc(c.Run.Steps.After(first).Before(second), func(s *trace.Step) bool { return s.Downtime() > 0 })
}

func shortMemory(c *trace.Case) *Finding {
	if !c.Is(props.KindDuplicate) && (!c.OfState() || len(c.Missing()) > 0) {
		return nil
	}
	for _, again := range c.Extra() {
		first := c.Steps.Like(again).Where((*trace.Step).Effective).First()
		work := c.Extra().Where(func(s *trace.Step) bool { return s.Shape != again.Shape }).First()
		if work != nil && again.Named && forgotten(c, first, again) {
			return found(trace.Steps{again, first, work}, "%s marks the record. When it comes again %v later, that marker is gone, and %s takes effect again.",
				first.Name(), (again.At - first.At).Round(time.Second), work.Name())
		}
	}
	return nil
}

// forgotten reports whether a row was gone when a step wrote it again. A row that the program removes by the record's ID is a lock.
func forgotten(c *trace.Case, first, again *trace.Step) bool {
	return downBetween(c, first, again) && slices.ContainsFunc(again.Changes, func(second *trace.Change) bool {
		unlocks := func(s *trace.Step) bool {
			return s.Named && slices.ContainsFunc(s.Changes, func(one *trace.Change) bool { return one.Place == second.Place && one.Does == model.Removes }) &&
				len(s.Parts) > 0
		}
		expired := second.Note == model.CheckedKey && trace.Mention(second.Place, c.OwnID()) >= 0
		return second.Before != nil && (second.Before.Does == model.Removes || expired) && !slices.ContainsFunc(c.Steps, unlocks)
	})
}

// adds reports whether a repeated write leaves more than the first one has: a new row, or other values. Values that a
// history has only as a digest, such as times, do not count.
func adds(c *trace.Case, first, again *trace.Step) bool {
	if !again.Stored {
		return !again.Meets(first) && (c.Names(again) || c.Is(props.KindRule) && c.Row == "") || again.Meets(first) && again.Digest != first.Digest
	}
	return slices.ContainsFunc(again.Changes, func(second *trace.Change) bool {
		i := slices.IndexFunc(first.Changes, func(one *trace.Change) bool { return one.Sink == second.Sink && one.Place == second.Place })
		for name, value := range second.Fields() {
			if i < 0 || value != first.Changes[i].Fields()[name] && !strings.HasPrefix(first.Changes[i].Fields()[name], "#") {
				return true
			}
		}
		return false
	})
}

func staleWrite(c *trace.Case) *Finding {
	if c.Is(props.KindLost) {
		return shorterObject(c)
	}
	if !c.Is(props.KindStale) && !c.OfState() {
		return nil
	}
	deliveries := c.Steps.In(trace.Delivery)
	for _, late := range slices.Backward(c.Steps.Where((*trace.Step).Effective)) {
		taken := deliveries.Before(late).Last()
		if taken == nil || taken.Proc == late.Proc || late.Op == "Produce" || len(deliveries.Where(late.With)) == 0 {
			continue
		}
		newer := c.Run.Steps.After(taken).Before(late).Where(func(s *trace.Step) bool {
			twin := s.Shape == late.Shape && s.Concerns(c.Record)
			return s.Effective() && !s.With(late) && !twin && (s.Meets(late) || slices.ContainsFunc(c.Others, s.Concerns))
		}).Last()
		if newer != nil {
			return found(trace.Steps{late, newer}, "%s has lost the partition to %s, but it still makes %s, and overwrites newer data.",
				late.Proc, taken.Proc, late.Name())
		}
	}
	return nil
}

// shorterObject finds an object that a former owner of the partition replaces by one with only some of its records.
func shorterObject(c *trace.Case) *Finding {
	own := c.Steps.Where(func(s *trace.Step) bool { return s.Effective() && s.Server() == model.ObjectStore && s.Has(c.Record) }).Last()
	if own == nil || len(c.Missing()) > 0 {
		return nil
	}
	late := c.Rivals(own).Last()
	if late == nil || late.Ended() < own.Ended() || late.Proc == own.Proc || !late.Named || late.Has(c.Record) {
		return nil
	}
	// A program that reads the object adds to it, so it needs that name.
	if slices.ContainsFunc(c.Run.Steps.In(trace.Read), func(s *trace.Step) bool { return s.Meaning().Place == own.Meaning().Place }) {
		return nil
	}
	for _, one := range late.Records {
		deliveries := one.Steps.In(trace.Delivery).Before(late)
		had, taken := deliveries.Where(late.With).First(), deliveries.Where(own.With).Last()
		if !own.Has(one) || one.Partition != c.Partition || had == nil || taken == nil || taken.Seq < had.Seq {
			return nil
		}
	}
	f := found(trace.Steps{late, own}, "%s has lost the partition to %s, but it still makes %s, and replaces that object by one with fewer records.",
		late.Proc, own.Proc, late.Name())
	f.Cure = "Let one name stand for one content: put the partition, the first offset and the last offset into the name of an object. " +
		"A record can then be in two objects."
	return f
}
