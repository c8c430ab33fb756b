package baseline

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/props/internal/list"
)

// findTrails finds what the events of each entity do to a sink. The run in which the program took them most nearly one by one
// shows it. The others only show which values depend on something else. If they lack a value or end with an old one, that is not learned
// as normal: the program may mix up events that it gets together.
func (l lesson) findTrails() {
	if l.first.Role != Results || l.By != "" || l.Collides {
		return
	}
	trails := make(map[int]Trail) // by rank
	for rank, samples := range l.samples {
		if samples == nil || len(samples[0].rec.Events) < 2 {
			continue
		}
		all := list.Map(samples, func(x sample) sampleTrail { return sampleTrail{x, x.run.Sink(l.name).trail(x.rec, nil)} })
		best := slices.MaxFunc(all, func(a, b sampleTrail) int {
			return cmp.Or(cmp.Compare(a.turns(), b.turns()), cmp.Compare(a.spread(), b.spread()))
		})
		trails[rank] = best.oneByOne()
		for _, x := range all {
			l.noteUnsteady(trails[rank].compareAll(x.Trail))
		}
	}
	for rank, t := range trails {
		maps.DeleteFunc(t.Fields, func(field string, _ []Change) bool {
			return slices.Contains(l.Unsteady, field) || l.first.Stated.varies(field)
		})
		if want := &l.ref.Records[rank]; len(t.Fields) > 0 {
			want.Trails = maps.Collect(maps.All(want.Trails))
			want.Trails[l.name], l.Changes = t, l.Changes || t.InPlace
		}
	}
}

// sampleTrail is the trail of an entity in one run without faults.
type sampleTrail struct {
	sample
	Trail
}

// turnOf returns how many events of the entity had come before a change.
func (x sampleTrail) turnOf(c Change) int { return len(x.run.arrivedBy(x.rec, c.Seq)) }

// turns counts the events after which the program has written before the next one came. A program that is slower than its input gets
// several events together, however far apart they were sent.
func (x sampleTrail) turns() int {
	turns := make(map[int]bool)
	for _, changes := range x.Fields {
		for _, c := range changes {
			turns[x.turnOf(c)] = true
		}
	}
	return len(turns)
}

// oneByOne returns the trail as it would be if the program had not mixed up events that it got together. One that gathers records for
// some seconds gets them together in every run.
func (x sampleTrail) oneByOne() Trail {
	if !x.Ordered {
		return x.Trail
	}
	t := x.Trail
	t.Fields = make(map[string][]Change)
	for name, changes := range x.Fields {
		var sorted []Change
		for _, c := range changes {
			at := len(sorted)
			for at > 0 && x.overtakes(sorted[at-1], c) {
				at--
			}
			sorted = slices.Insert(sorted, at, c)
		}
		t.Fields[name] = sorted
	}
	return t
}

// overtakes reports whether a change has come before that of an earlier event. The second one is not late if a further event may have
// caused it, or if its value was stored before: the program may look it up, or go back to it.
func (x sampleTrail) overtakes(first, second Change) bool {
	bringsValue := func(c Change) bool { return x.rec.OnlyWith(c.Value) == x.rec.Event(c.Event) }
	return second.Event < first.Event && x.turnOf(first) == x.turnOf(second) && bringsValue(first) && bringsValue(second) &&
		!storedBefore(x.rec, second.Value, first.Seq) && (x.InPlace || !x.joinsEvents(second))
}

// joinsEvents reports whether the row that a change adds also has a value of another event. A payment may add two lines to a ledger, and
// the second has the account from the order.
func (x sampleTrail) joinsEvents(c Change) bool {
	isOfOtherEvent := func(value string) bool {
		owner := x.rec.OnlyWith(value)
		return owner != nil && owner != x.rec.Event(c.Event)
	}
	return list.Any(x.rec.Rows, func(r *row) bool {
		values := slices.Collect(maps.Values(r.Fields))
		return r.Since == c.Seq && slices.Contains(values, c.Value) && list.Any(values, isOfOtherEvent)
	})
}

// spread returns the time from the first event of an entity to its last, in whole seconds: real runs differ by less.
func (x sample) spread() time.Duration {
	return (x.run.Event(list.Last(x.rec.Events).Seq).At - x.run.Event(x.rec.Events[0].Seq).At).Round(time.Second)
}

// noteUnsteady notes in which ways two runs without faults differ for one entity.
func (l lesson) noteUnsteady(all []*Comparison) {
	for _, c := range all {
		switch {
		case slices.Contains(l.Unsteady, c.Field):
		case c.Foreign, c.Got != nil && !c.Ends && number(list.Last(c.Got).Value) != nil: // a count of writes ends lower if several events make one
			l.Unsteady = append(slices.Clip(l.Unsteady), c.Field)
		case c.Missing != nil && c.Ends && c.InPlace:
			l.Folds = true
		}
	}
}
