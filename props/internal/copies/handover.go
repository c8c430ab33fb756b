package copies

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// redelivery is a record that is delivered twice from one offset, and written after each delivery.
type redelivery struct {
	*Reader
	first, second *delivery
	write, again  *model.Event
}

// why returns the first reason that fits. Those that have undone or ignored a commit come before those that have prevented it.
func (d redelivery) why() Copy {
	for _, reason := range []func() Copy{d.twoReaders, d.newGroup, d.movedBack, d.interrupted, d.handover} {
		if c := reason(); c.Reason != NotShown {
			return c
		}
	}
	return Copy{}
}

// twoReaders is for processes that are in no group together, and both live until both have written.
func (d redelivery) twoReaders() Copy {
	one, other := d.turns[d.first.Incarnation()], d.turns[d.second.Incarnation()]
	both := max(d.write.Seq, d.again.Seq)
	endsEarly := list.Any(slices.Concat(one, other), func(e *model.Event) bool { return (ends(e) || e.Kind == model.Pause) && e.Seq < both })
	shareGroup := list.Any(one, func(a *model.Event) bool {
		return a.Assigns() && list.Any(other, func(b *model.Event) bool { return b.Group == a.Group })
	})
	if d.first.Proc == d.second.Proc || endsEarly || shareGroup {
		return Copy{}
	}
	// After an outage, a program with leases of its own may have a second owner.
	return Copy{Reason: TwoReaders, Needless: d.isCalmUntil(both), Event: d.second.Event, Other: d.first.Proc}
}

// resume returns the response by which the second process has learnt that its group is not past the record. Its Event is nil if there
// is none since the first delivery: the process has then gone back by itself.
func (d redelivery) resume() mark {
	last := findLast(d.resumes[partitionOf(d.first.at)], func(m mark) bool {
		return m.Incarnation() == d.second.Incarnation() && d.first.Seq < m.Seq && m.Seq < d.second.Seq
	})
	if last.offset > d.first.at.Offset {
		return mark{}
	}
	return last
}

// storedBefore returns the offsets that a broker has stored for the partition before an event.
func (d redelivery) storedBefore(e *model.Event) []mark {
	in := partitionOf(d.first.at)
	return list.Filter(d.commits[in], func(c mark) bool { return c.Seq < e.Took() && d.isStored(c, in) })
}

func (d redelivery) passes(c mark) bool { return c.offset > d.first.at.Offset }

// newGroup is for a record that was committed, but in a group which the second process never asks.
func (d redelivery) newGroup() Copy {
	resume := d.resume()
	if resume.Event == nil {
		return Copy{}
	}
	commit := findLast(d.storedBefore(resume.Event), func(c mark) bool { return c.Incarnation() == d.first.Incarnation() && d.passes(c) })
	asksThatGroup := func(m mark) bool { return m.Incarnation() == d.second.Incarnation() && m.Group == commit.Group }
	if commit.Event == nil || list.Any(d.resumes[partitionOf(d.first.at)], asksThatGroup) {
		return Copy{}
	}
	return Copy{Reason: NewGroup, Needless: true, Event: resume.Event}
}

// movedBack is for a record that was committed, until a lower offset was stored.
func (d redelivery) movedBack() Copy {
	resume := d.resume()
	if resume.Event == nil {
		return Copy{}
	}
	stored := list.Filter(d.storedBefore(resume.Event), func(c mark) bool { return c.Group == resume.Group })
	passed := findLast(stored, d.passes)
	if passed.Event == nil || passed == list.Last(stored) {
		return Copy{}
	}
	back := stored[slices.Index(stored, passed)+1]
	// No program can stop a request that it has given up, or order two that are under way at once.
	knewBetter := !back.Late() && d.responses[passed.Seq].Seq < back.Seq && d.isCalmUntil(back.Seq)
	return Copy{Reason: MovedBack, Needless: knewBetter, Event: back.Event}
}

// turn returns the first event of the first process between the two deliveries that fits, or nil.
func (d redelivery) turn(fits func(*model.Event) bool) *model.Event {
	return list.Find(d.turns[d.first.Incarnation()], func(e *model.Event) bool { return d.first.Seq < e.Seq && e.Seq < d.second.Seq && fits(e) })
}

func is(kind model.Kind) func(*model.Event) bool {
	return func(e *model.Event) bool { return e.Kind == kind }
}

// interrupted is for a process that could not commit any more.
func (d redelivery) interrupted() Copy {
	end := cmp.Or(d.turn(is(model.Crash)), d.turn(is(model.Pause)), d.turn(evicts))
	if end == nil && d.turn(is(model.Stop)) == nil {
		end = d.turn(is(model.Exit))
	}
	if end == nil {
		return Copy{}
	}
	return Copy{Reason: Interrupted, Event: end}
}

// handover is for a process that gives its partition up at SIGTERM or in a rebalance, without a commit of the record.
func (d redelivery) handover() Copy {
	resume := d.resume()
	if resume.Event == nil || len(d.commits[partitionOf(d.first.at)]) == 0 { // the program does not resume at its commits
		return Copy{}
	}
	end := d.turn(func(e *model.Event) bool { return e.Kind == model.Stop || rejoins(e) && e.Group == resume.Group })
	if end == nil {
		return Copy{}
	}
	tries := list.Filter(d.commitsPast(d.first.at, d.first.Incarnation()), func(c mark) bool {
		return c.Seq < d.second.Seq || d.first.Incarnation() != d.second.Incarnation()
	})
	// Without any fault, the program has caused the rebalance itself, and could have waited for its work. But a busy machine may
	// cost it its place in the group.
	hasFaults := d.firstFault != nil && d.firstFault.Seq < d.second.Seq
	switch {
	case !hasFaults && !list.Any(tries, d.isOfFormerMember):
		return Copy{Reason: Handover, Needless: true, Event: end}
	case len(tries) > 0:
		return Copy{Reason: Interrupted, Event: tries[0].Event}
	}
	return Copy{Reason: Handover, Needless: d.hadTimeBefore(end), Event: end}
}

func (d redelivery) isOfFormerMember(commit mark) bool {
	response := d.responses[commit.Seq]
	return response != nil && cmp.Or(response.Err, partFor(response, partitionOf(d.first.at)).Err) == "UNKNOWN_MEMBER_ID"
}

// hadTimeBefore reports whether the first process could have committed the record when it was asked to hand over.
func (d redelivery) hadTimeBefore(end *model.Event) bool {
	if !d.isCalmUntil(d.second.Seq) || !d.isAnswered(d.write, end) || d.first.at.Offset >= d.progressUntil(d.write, end).unfinished {
		return false
	}
	// A process that has not moved on may have been about to commit. But at SIGTERM, it decides itself when it ends.
	showsAllWork := !list.Any(d.run.Sinks, func(k *baseline.Sink) bool { return k.Role == baseline.Results && !k.IDs })
	return d.movesOn(d.write, end) || showsAllWork && end.Kind == model.Stop && (d.endsByItself() || d.commitsLater())
}

// progressUntil returns that of the process of a write, in the partition of the record.
func (d redelivery) progressUntil(write, end *model.Event) progress {
	return d.progressOf(shift{write.Incarnation(), partitionOf(d.first.at), end})
}

// movesOn reports whether a process begins a later record of the partition, between the response to a write and an event.
func (d redelivery) movesOn(write, end *model.Event) bool {
	latest := d.progressUntil(write, end).latest
	return d.isAnswered(write, end) && latest.offset > d.first.at.Offset && latest.Seq > d.responses[write.Seq].Seq
}

// commitsLater reports whether the second process shows that the program does not commit each record at once.
func (d redelivery) commitsLater() bool {
	commits := d.commitsPast(d.first.at, d.second.Incarnation())
	return len(commits) > 0 && d.movesOn(d.again, commits[0].Event)
}

// endsByItself reports whether the first process has handled SIGTERM. If the signal has ended it, that is a kill.
func (d redelivery) endsByItself() bool {
	exit := list.Find(d.turns[d.first.Incarnation()], is(model.Exit))
	return exit != nil && !strings.Contains(exit.Err, "signal: ") && !strings.Contains(exit.Err, "exit status 143")
}

// isAnswered reports whether a process has known before an event that its write is safe.
func (r *Reader) isAnswered(write, before *model.Event) bool {
	response := r.responses[write.Seq]
	return response != nil && response.Outcome == model.Done && response.Seq < before.Seq && write.TxnID == ""
}

// shift is the work of a process for one partition, until an event.
type shift struct {
	by  model.Incarnation
	in  partition
	end *model.Event
}

// progress is how far a shift has come.
type progress struct {
	unfinished int64 // the lowest offset that it has got, and that still lacks a write
	latest     mark  // its last write, with the offset of that record. The offset is 0 if there is none
}

func (r *Reader) progressOf(s shift) progress {
	if known, ok := r.progress[s]; ok {
		return known
	}
	p := progress{unfinished: math.MaxInt64}
	for _, rec := range r.run.Records {
		got := list.Find(r.deliveries[rec.ID], func(d *delivery) bool { return d.Incarnation() == s.by && partitionOf(d.at) == s.in })
		if got == nil {
			continue
		}
		rows := list.Filter(slices.Concat(rec.Rows, rec.Requests), func(one *observe.Row) bool {
			return baseline.HopOf(r.run.Event(one.Since).Proc) == baseline.HopOf(s.by.Proc)
		})
		if !r.isFinished(rec, rows, s.end) {
			p.unfinished = min(p.unfinished, got.at.Offset)
		}
		for _, one := range rows {
			write := r.run.Event(one.Since)
			if write.Incarnation() == s.by && write.Seq < s.end.Seq && (p.latest.Event == nil || write.Seq > p.latest.Seq) {
				p.latest = mark{write, got.at.Offset}
			}
		}
	}
	r.progress[s] = p
	return p
}

// isFinished reports whether a record had all it needs before an event, in each sink of its rows.
func (r *Reader) isFinished(rec *observe.Record, rows []*observe.Row, end *model.Event) bool {
	safe := make(map[string]int)
	for _, one := range rows {
		if r.isAnswered(r.run.Event(r.run.CommittedAt(one)), end) {
			safe[one.Sink]++
		}
	}
	return list.All(rows, func(one *observe.Row) bool {
		must, _ := r.run.Of(one).Once(rec)
		return safe[one.Sink] >= max(must, 1)
	})
}
