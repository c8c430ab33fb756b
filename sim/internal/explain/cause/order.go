package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// overtaken finds a write that fails, and succeeds only after the same process has begun that of a later record with its key.
func overtaken(c *failure) *evidence {
	for _, late := range c.Steps.Where((*trace.Step).Effective) {
		failed := earlierTry(c, late)
		if failed == nil {
			continue
		}
		between := c.Run.Steps.After(failed).Before(late)
		if c.Topic != model.HTTPRequests { // any replica may get the next request of a key
			between = between.Where(failed.With)
		}
		// Each event of an entity may have its own statement: an INSERT, an UPDATE, a DELETE.
		competes := func(s *trace.Step) bool {
			return s.Shape == late.Shape || c.Entity != nil && s.Server() == late.Server()
		}
		later := between.Where(competes).Where(func(s *trace.Step) bool {
			return s.Effective() && s.Seq > failed.Ended() && !s.Concerns(c.Record) && slices.ContainsFunc(c.Others, s.Concerns)
		}).First()
		// A Kafka client repeats a Produce by itself after most errors, and may let another one pass meanwhile.
		polledAgain := byRelay(c, late) && slices.ContainsFunc(between, func(s *trace.Step) bool { return c.Run.Polled[s.Shape] })
		mayBeRetryOfClient := late.Op == "Produce" && !lasts(failed) && !polledAgain
		if later == nil || mayBeRetryOfClient {
			continue
		}
		who := "program"
		if byRelay(c, late) {
			who = "relay"
		}
		return shownBy(trace.Steps{failed, later, late},
			"%s fails. The %s goes on with a later record of the same key, and repeats this one only after that.", failed.Name(), who)
	}
	return nil
}

// earlierTry returns a failed try of a write, or nil. A failed statement does not show its values. So if a program makes one write
// for several events of an entity, that try stands with an earlier event, which has no write of its own.
func earlierTry(c *failure, write *trace.Step) *trace.Step {
	tries := c.Steps.Like(write)
	for _, event := range slices.Backward(c.Entity[:max(slices.Index(c.Entity, c.Record), 0)]) {
		if !c.Guessed || slices.ContainsFunc(event.Steps.In(trace.Write), (*trace.Step).Effective) {
			break
		}
		tries = append(tries, event.Steps.Like(write)...)
	}
	return tries.Before(write).Where(func(s *trace.Step) bool { return s.Refusal() != "" }).First()
}

// newerRowIsSentFirst finds a row that waits in its table while one of its key that was stored later is sent. Only a later search of
// that table finds it.
func newerRowIsSentFirst(c *failure) *evidence {
	isRow := func(s *trace.Step) bool { return s.Stored && s.Effective() }
	isSend := func(s *trace.Step) bool { return !s.Stored && s.Effective() }
	row, late := c.Steps.Where(isRow).First(), c.Steps.Where(isSend).First()
	if row == nil || late == nil || len(c.Others) == 0 {
		return nil
	}
	newerRow, early := c.Others[0].Steps.Like(row).Where(isRow).First(), c.Others[0].Steps.Like(late).Where(isSend).First()
	if newerRow == nil || early == nil || newerRow.Seq < committed(c.Run, row).Ended() {
		return nil
	}
	searches := c.Run.Steps.Where(late.With).After(early).Before(late).Where(func(s *trace.Step) bool {
		return s.Server() == row.Server() && !s.Named && slices.ContainsFunc(c.Steps.Before(early).Where(isRow), func(own *trace.Step) bool { return own.Sink == s.Sink })
	})
	if len(searches) == 0 {
		return nil
	}
	return shownBy(trace.Steps{early, late}, "The row of this record is stored and not sent. Meanwhile %s sends the newer %s, which has the same key.",
		early.Name(), c.Others[0].Name())
}

func writtenByRelay(c *failure) *evidence {
	return holdsIf(slices.ContainsFunc(c.Steps.In(trace.Write), func(s *trace.Step) bool { return s.Failed() && byRelay(c, s) }))
}

func staleWrite(c *failure) *evidence {
	deliveries := c.Steps.In(trace.Delivery)
	for _, late := range slices.Backward(c.Steps.Where((*trace.Step).Effective)) {
		taken := deliveries.Before(late).Last()
		hasMoved := taken != nil && taken.Proc != late.Proc && len(deliveries.Where(late.With)) > 0
		if !hasMoved || late.Op == "Produce" {
			continue
		}
		newer := c.Run.Steps.After(taken).Before(late).Where(func(s *trace.Step) bool {
			twin := s.Shape == late.Shape && s.Concerns(c.Record)
			isOverwritten := s.Effective() && (s.Meets(late) || slices.ContainsFunc(c.Others, s.Concerns))
			return isOverwritten && !s.With(late) && !twin
		}).Last()
		if newer != nil {
			return shownBy(trace.Steps{late, newer}, "%s has lost the partition to %s, but it still makes %s, and overwrites newer data.",
				late.Proc, taken.Proc, late.Name())
		}
	}
	return nil
}

// firstTryArrivesLate finds a delayed write that takes effect after its own retry, and after a write for another record to its place.
func firstTryArrivesLate(c *failure) *evidence {
	writes := c.Steps.Where((*trace.Step).Effective)
	for _, late := range writes {
		retry := writes.Like(late).Where(late.IsOvertakenBy).First()
		if retry == nil || retry.Proc != late.Proc {
			continue
		}
		if newer := c.Rivals(late).After(retry).Before(late).Last(); newer != nil {
			return shownBy(trace.Steps{late, retry, newer}, "%s gets no response in time, so it is sent again. "+
				"The first try arrives only later, and overwrites newer data.", late.Name())
		}
	}
	return nil
}

// replacedObject returns the put that has stored the record, and that of another life which replaces it without the record. Or both are nil.
func replacedObject(c *failure) (own, late *trace.Step) {
	own = c.Steps.Where(func(s *trace.Step) bool { return s.Effective() && s.Server() == model.ObjectStore && s.Has(c.Record) }).Last()
	if own == nil || len(c.Missing()) > 0 {
		return nil, nil
	}
	late = c.Rivals(own).Last()
	replacedByOther := late != nil && late.Ended() >= own.Ended() && !late.With(own)
	if !replacedByOther || !late.Named || late.Has(c.Record) {
		return nil, nil
	}
	return own, late
}

// readsOfObject returns those of the object that a step writes.
func readsOfObject(c *failure, put *trace.Step) trace.Steps {
	return c.Run.Steps.In(trace.Read).Where(func(s *trace.Step) bool { return s.Meaning().Place == put.Meaning().Place })
}

// objectChangesBetweenReadAndPut finds a put that builds on an old version of its object.
func objectChangesBetweenReadAndPut(c *failure) *evidence {
	own, late := replacedObject(c)
	if own == nil {
		return nil
	}
	read := readsOfObject(c, late).Where(late.With).Before(late).Last()
	if read == nil || read.Ended() >= own.Ended() {
		return nil
	}
	return shownBy(trace.Steps{read, own, late}, "%s builds on a version that was read before the record was added, and overwrites the newer one.",
		late.Name())
}

// shorterObject finds an object that a former owner of the partition replaces by one with only some of its records.
func shorterObject(c *failure) *evidence {
	own, late := replacedObject(c)
	if own == nil || len(readsOfObject(c, own)) > 0 { // a program that reads the object adds to it, so it needs that name
		return nil
	}
	for _, one := range late.Records {
		deliveries := one.Steps.In(trace.Delivery).Before(late)
		had, taken := deliveries.Where(late.With).First(), deliveries.Where(own.With).Last()
		hasMoved := had != nil && taken != nil && taken.Seq >= had.Seq
		if !own.Has(one) || !c.SharesPartition(one) || !hasMoved {
			return nil
		}
	}
	if late.Proc == own.Proc {
		return shownBy(trace.Steps{late, own}, "%s from before the restart arrives late, and replaces that object by one with fewer records.", late.Name())
	}
	return shownBy(trace.Steps{late, own}, "%s has lost the partition to %s, but it still makes %s, and replaces that object by one with fewer records.",
		late.Proc, own.Proc, late.Name())
}
