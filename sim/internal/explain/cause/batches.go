package cause

import (
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show programs that are right for single records, but not for batches.

// writesPollInOtherOrder finds two records of one poll whose statements come in the wrong order, with no error between them. Several
// workers could do the same by chance, so no two calls of the process may ever overlap.
func writesPollInOtherOrder(c *failure) *evidence {
	poll := c.Steps.In(trace.Delivery).Last()
	if poll == nil || len(c.Others) == 0 || !poll.Concerns(c.Others[0]) {
		return nil
	}
	for _, run := range append([]*trace.Run{c.Run}, c.Calm...) {
		work := run.Steps.Where(poll.With).Where((*trace.Step).Works)
		if overlap(work) || slices.ContainsFunc(work, (*trace.Step).Failed) || slices.ContainsFunc(run.Steps, (*trace.Step).Delays) {
			return nil
		}
	}
	late := c.Steps.In(trace.Write).Where(poll.With).After(poll).Last()
	early := c.Others[0].Steps.In(trace.Write).Where(poll.With).After(poll).Last()
	if late == nil || early == nil || early.Ended() > late.Seq {
		return nil
	}
	return shownBy(trace.Steps{late, early}, "One poll has this record and the later %s. The program makes %s for that one first.",
		c.Others[0].Position, early.Name())
}

func upsertHasKeyTwiceEachTime(c *failure) *evidence {
	refused := c.Unresolved().Where(func(s *trace.Step) bool {
		// A subquery with several rows has the same code.
		return hasCode(s, "21000 ON CONFLICT", "21000 MERGE") && len(s.Records) > 1
	})
	if len(refused) < often {
		return nil
	}
	return shownBy(refused[:1], "%s is for several records with one key, and PostgreSQL refuses to change a row twice in a statement.",
		refused[0].Name())
}

// restIsSmallerThanEachBatch finds a process without trouble that holds the last records of the input, and that has only ever
// committed more than these at once.
func restIsSmallerThanEachBatch(c *failure) *evidence {
	delivery := c.Steps.In(trace.Delivery).Last()
	if delivery == nil || c.Done() != nil || c.Topic == model.HTTPRequests {
		return nil
	}
	own := c.Run.Steps.Where(delivery.With)
	if slices.ContainsFunc(own, isTrouble) {
		return nil
	}
	rest := 0
	for _, one := range c.Run.Records {
		if c.SharesPartition(one) && one.Done() == nil {
			rest++
		}
	}
	size := commonBatchSize(append([]*trace.Run{c.Run}, c.Calm...))
	if rest >= size {
		return nil
	}
	return shownBy(trace.Steps{delivery}, "Each commit is for %d records. Fewer are left at the end, and the program waits for more.", size)
}

// inputFillsNoBatch finds a run without faults whose only record waits in a program that is known to flush only by size.
func inputFillsNoBatch(c *failure) *evidence {
	delivery := c.Steps.In(trace.Delivery).Last()
	if c.Run.Hop.MayWait == 0 || len(c.Run.Records) > 1 || delivery == nil || c.Done() != nil || slices.ContainsFunc(c.Run.Steps, isTrouble) {
		return nil
	}
	return shownBy(trace.Steps{delivery}, "The program writes when its batch is full, and no timer ends the wait for more records.")
}

// commonBatchSize returns for how many records each request commits, or 0 if they differ or are too few to tell.
func commonBatchSize(runs []*trace.Run) int {
	var sizes []int
	for _, run := range runs {
		byRequest := make(map[int64]int)
		for _, one := range run.Records {
			if done := one.Done(); done != nil {
				byRequest[done.Seq]++
			}
		}
		sizes = slices.AppendSeq(sizes, maps.Values(byRequest))
	}
	if len(sizes) < often || slices.Min(sizes) != slices.Max(sizes) {
		return 0
	}
	return sizes[0]
}

// firstPollGetsNoWork finds a restarted process that makes no request for a record of its first fetch. It has no trouble, and goes on
// to finish other records.
func firstPollGetsNoWork(c *failure) *evidence {
	delivery, write := c.Steps.In(trace.Delivery).Last(), c.Missing().First()
	if delivery == nil || write == nil || !write.Named || delivery.Life == 1 {
		return nil
	}
	own := c.Run.Steps.Where(delivery.With)
	isUntouched := func(one *trace.Record) bool { return len(one.Steps.Where(delivery.With).After(delivery)) == 0 }
	if own.In(trace.Delivery).First().Seq != delivery.Seq || !isUntouched(c.Record) || slices.ContainsFunc(own, isTrouble) {
		return nil
	}
	finishesOthers := slices.ContainsFunc(own.Like(write), (*trace.Step).Effective)
	if !finishesOthers && !pollsOn(c, delivery) {
		return nil
	}
	if len(write.Records) > 1 { // it may wait for a full batch
		return nil
	}
	return shownBy(trace.Steps{delivery, write}, "After its restart, %s gets the record in its first poll. It reads on, without a try of %s.",
		delivery.Proc, write.Name())
}

// pollsOn reports whether a process still polls at the end of the run. Only Java's client shows that: others fetch in the background.
func pollsOn(c *failure, delivery *trace.Step) bool {
	client := c.Run.History.ClientOf(delivery.Proc)
	fetch := c.Run.LastEvent(func(e *model.Event) bool { return e.Op == "Fetch" && e.Incarnation() == delivery.Incarnation() })
	fetchesLongAfter := fetch != nil && fetch.At-delivery.At > silence // an HTTP service may never fetch
	return client == model.JavaClient && frameworkOf(c.Run.History, delivery.Proc) == "" && fetchesLongAfter
}

func isTrouble(s *trace.Step) bool { return s.Role == trace.Upset || s.Failed() || s.Refusal() != "" }
