package props

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/explain"
)

// SameStateClaim is the claim of [SameTotals] and [SameValues] in [Delivery].Claims.
const SameStateClaim = explain.SameState

// OncePerEventClaim is the claim of [OncePerEvent] in [Delivery].Claims. With it, the runs of the [Reference] must
// have each event only once.
const OncePerEventClaim = "once per event"

// AtMostOnceClaim is the claim in [Delivery].Claims that forbids copies, and allows losses.
const AtMostOnceClaim = "at most once"

// property returns one whose findings come from the last stage of the judge.
func (d Delivery) property(kind Kind, find func(*baseline.Run) []explain.Finding, says, holds, breaks string) Property {
	return Property{Name: kind.Of(d.Subject()), Says: says, Topics: d.Topics(), Holds: holds, Breaks: breaks, Check: func(h *model.History) []Broken {
		var f Findings
		for _, one := range find(d.run(h)) {
			if f.addAbout(About(one.About), one.Witness, one.Seqs...); one.Unless != nil {
				f[len(f)-1].Unless = new(correctionOf(*one.Unless))
			}
		}
		return f
	}}
}

// onlyIf saves the work of reading histories in which p can find nothing.
func (p Property) onlyIf(possible func(*model.History) bool) Property {
	check := p.Check
	p.Check = func(h *model.History) []Broken {
		if !possible(h) {
			return nil
		}
		return check(h)
	}
	return p
}

// Lost requires at-least-once processing: each record below the committed offset of the group has all its rows at
// the end, or a dead letter. A record that retention removed before it was read is lost too, unless a process called Env.Alert after it
// was written.
//
// It concludes nothing if anything could not be read at the end, and nothing about records without an ID or of
// aborted transactions. But an unreadable record needs a dead letter if it has one without faults.
func Lost(d Delivery) Property {
	if d.Rest > 0 {
		says := "Every record of " + d.topicNames() + " has an effect when the output has come to rest."
		if d.Request != "" {
			says = "Every request that got 2xx has its effects when the output has come to rest."
		}
		return d.property(KindLost, explain.Lost, says, d.restExample(true, "a"), d.restExample(true, "other"))
	}
	p := d.property(KindLost, explain.Lost, "Every record of "+d.topicNames()+" below the committed offset of "+d.groupNames()+" has an effect.",
		d.fill(history("delivery holds")), d.fill(history("lost breaks")))
	p.Groups = d.Groups()
	return p
}

// Duplicate requires at-most-once processing: no record has more effects in a sink than d allows. If an
// effect replaces another, such as an object with the same key or a repeated PUT request, that is not a duplicate.
// Records of the topic with the same ID count as one.
func Duplicate(d Delivery) Property {
	return d.property(KindDuplicate, explain.Repeated, "No record of "+d.topicNames()+" has an effect twice.", d.fill(history("delivery holds")), d.fill(history("duplicate breaks")))
}

// Stuck requires that the group commits all records of the topic within World.Liveness after faults have stopped:
// 5 minutes by default. For a Hop, this time begins anew whenever the program makes progress. Time is virtual in a
// simulation. No record may stay in one of d.Reads either. A program need not repeat a last commit that a fault has
// hit, if it has written all records and goes on fetching.
//
// World.Drained must wait for the group's commits. If it reports true before, the run ends, and Stuck finds nothing.
func Stuck(d Delivery) Property {
	p := d.property(KindStuck, explain.Stuck, "After faults stop, "+d.groupNames()+" processes all records of "+d.topicNames()+".", d.fill(history("delivery holds")), d.fill(history("stuck breaks")))
	if p.Groups = d.Groups(); d.Rest > 0 {
		p.Says, p.Topics, p.Groups = "After faults stop, the program takes all input, and its output comes to rest.", nil, nil
		p.Holds, p.Breaks = "1 0s - heal\n", "1 0s - heal\n2 300s - alert not-drained note=5m0s\n"
	}
	return p.onlyIf(func(h *model.History) bool {
		return anyEvent(h, func(e *model.Event) bool { return e.Kind == model.Alert })
	})
}

// Partial requires that an HTTP request without 2xx has all its rows and records, or none. A program that writes to a
// table and then to a topic breaks it. [Lost] judges the requests with 2xx.
//
// It looks only at topics and tables, and concludes nothing if the output has not come to rest.
func Partial(d Delivery) Property {
	if d.Reference == nil && d.Always == nil {
		d.Reference = new(Reference) // so that the one in the history counts
	}
	p := d.property(KindPartial, explain.Partial, "A request that failed or got no response has all its rows and records, or none.",
		d.restExample(false, "a", "a"), d.restExample(false, "a", "other"))
	p.Topics = nil
	return p
}

// Reordered requires that records with the same key have their effects in the order of the records. Only the first
// effect of each record counts, so a program can process records again after a crash: the effects 1, 2, 1, 2 are
// in order.
//
// It compares only effects that have an order: records in one partition, versions of one object, and calls with
// the same [Effect].Sink. It concludes nothing about records without a key.
func Reordered(d Delivery) Property {
	return d.property(KindReordered, explain.Reordered, "Records of "+d.topicNames()+" with the same key have their effects in their order.",
		d.fill(history("order holds")), d.fill(history("order breaks")))
}

// Stale requires that the last effect of each key belongs to its last record. In the end, an object has the last
// record of the key.
//
// It compares the same effects as [Reordered], but only the last one counts. The effects 1, 2, 1 break Stale and
// not Reordered. The effects 2, 1, 2 break Reordered and not Stale.
//
// A key also ends with an old record if its last one is [Lost]: the effects 1, 2 of three records break Stale, and 1, 3 do not.
// It concludes nothing about a key without any effect, or one whose last record is a tombstone, a dead letter or filtered.
func Stale(d Delivery) Property {
	return d.property(KindStale, explain.Stale, "The last effect of each key in "+d.topicNames()+" is that of its last record.", d.fill(history("order holds")), d.fill(history("order breaks")))
}

// EventsInOrder requires that the row of an entity does not end with the value of an earlier event because a later one
// came first: "shipped", and then "paid". It allows any order that ends right, and an event that is processed again.
// [Reordered] and [Stale] are about those.
//
// It needs [Delivery].Entities and a [Reference] for the input of the run. It concludes nothing about an entity with a
// dead letter, or with several rows in a sink.
func EventsInOrder(d Delivery) Property {
	d.Reference, d.Entities = cmp.Or(d.Reference, new(Reference)), true // so that the one in the history counts
	p := d.property(KindReordered, explain.Overwritten, "No event of "+d.topicNames()+" has its first effect after a later event of its entity, and overwrites that one's.",
		d.eventsExample("paid", "shipped"), d.eventsExample("shipped", "paid"))
	p.Name += "-events"
	return p
}

// OncePerEvent requires that an event that is at two offsets has the rows of one record, and that its second copy
// does not replace a later event of its key.
func OncePerEvent(d Delivery) Property {
	d.With = append(slices.Clip(d.With), model.InputResent)
	return d.property(KindResent, explain.Resent, "An event that is sent to "+d.topicNames()+" twice has its effect once.",
		d.fill(resentInput+"end=1 {@0 id=a}]\n"), d.fill(resentInput+"end=2 {@0 id=a} {@1 id=a}]\n"))
}

// AbortedInput requires that records of aborted transactions have no effect. If no sink has IDs, it requires that the
// program does not fetch them with read_uncommitted: it cannot tell them from other records then.
func AbortedInput(d Delivery) Property {
	return d.property(KindAborted, explain.Aborted, "No record of an aborted transaction in "+d.topicNames()+" has an effect.",
		d.fill(abortedInput+"{@0 id=b}]\n"), d.fill(abortedInput+"{@0 id=a}]\n"))
}

// Left requires that each sink with the stated role [Temporary] is empty at the end, such as an outbox. A key in Redis
// counts even if it has a time to live. It concludes nothing if the run has not finished.
func Left(d Delivery) Property {
	p := d.property(KindLeft, explain.Left, "Nothing is left in a temporary sink.", d.leftExample(), d.leftExample(model.SinkRow{ID: "a"}))
	p.Topics = nil
	return p
}

// SameTotals requires that each sink of results without IDs, such as one with sums, ends as in runs without faults.
// It cannot tell a loss from a duplicate. See [Delivery.Compares] for the runs of which it concludes nothing.
func SameTotals(d Delivery) Property {
	return d.sameState(KindTotals, "Sinks without IDs end as in a run without faults.", "")
}

// SameValues requires that the values beside an ID, such as a count, are those of runs without faults. A lost or
// repeated row alone does not break it. It also has the sinks that [SameTotals] leaves out: see [Holding].Aside.
// See [Delivery.Compares] for the runs of which it concludes nothing.
func SameValues(d Delivery) Property {
	return d.sameState(KindValues, "The values beside each ID are those of a run without faults.", "a")
}

// sameState returns the property for sinks whose rows have an ID such as the given one, or none.
func (d Delivery) sameState(kind Kind, says, id string) Property {
	d.Reference = cmp.Or(d.Reference, new(Reference)) // so that the one in the history counts
	find := func(run *baseline.Run) []explain.Finding { return explain.WrongValues(run, string(kind)) }
	return d.property(kind, find, says, d.stateExample(id, "827"), d.stateExample(id, "1654")).onlyIf(d.exact)
}
