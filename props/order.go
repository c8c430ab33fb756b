package props

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
)

// Reordered requires that records with the same key have their effects in the order of the records. Only the first
// effect of each record counts, so a program can process records again after a crash: the effects 1, 2, 1, 2 are
// in order.
//
// It compares only effects that have an order: records in one partition, versions of one object, and calls with
// the same [Effect].Sink. It concludes nothing about records without a key.
func Reordered(d Delivery) Property {
	return Property{
		Name:   KindReordered.Of(d.Topic),
		Says:   "Records of " + d.Topic + " with the same key have their effects in their order.",
		Topics: []string{d.Topic},
		Check:  func(h *model.History) []Broken { return d.checkReordered(h) },
		Holds:  Fill(orderedHolds, "TOPIC", d.Topic, "GROUP", d.Group),
		Breaks: Fill(orderedBreaks, "TOPIC", d.Topic, "GROUP", d.Group),
	}
}

// Stale requires that the last effect of each key belongs to its last record. In the end, an object has the last
// record of the key.
//
// It compares the same effects as [Reordered], but only the last one counts. The effects 1, 2, 1 break Stale and
// not Reordered. The effects 2, 1, 2 break Reordered and not Stale.
func Stale(d Delivery) Property {
	return Property{
		Name:   KindStale.Of(d.Topic),
		Says:   "The last effect of each key in " + d.Topic + " is that of its last record.",
		Topics: []string{d.Topic},
		Check:  func(h *model.History) []Broken { return d.checkStale(h) },
		Holds:  Fill(orderedHolds, "TOPIC", d.Topic, "GROUP", d.Group),
		Breaks: Fill(orderedBreaks, "TOPIC", d.Topic, "GROUP", d.Group),
	}
}

// Ordered reports whether two records with the same key have effects whose order can be compared. If not,
// [Reordered] and [Stale] find nothing.
func (d Delivery) Ordered(h *model.History) bool {
	l := d.of(h).read(h)
	return l.hasEventOrder() || slices.ContainsFunc(l.lines(), func(line []placed) bool {
		return line[0].from.Offset != line[len(line)-1].from.Offset
	})
}

func (d Delivery) checkReordered(h *model.History) Findings {
	l := d.of(h).read(h)
	f := l.eventsOutOfOrder(func(c comparison) bool { return c.swapped })
	for _, line := range l.lines() {
		last := line[0]
		for _, e := range line {
			if e.from.Offset < last.from.Offset && !e.repeat && !d.comesAgain(e) {
				f.Add(fmt.Sprintf("%s has its effect (%s) after %s, and both have key %s",
					e.from, e.Place, last.from, e.from.key), e.Seq, e.from.seq, last.from.seq)
			}
			if e.from.Offset > last.from.Offset {
				last = e
			}
		}
	}
	return f
}

func (d Delivery) checkStale(h *model.History) Findings {
	l := d.of(h).read(h)
	f := append(l.staleDeletes(), l.eventsOutOfOrder(func(c comparison) bool { return !c.ends })...)
	for _, line := range l.lines() {
		last := line[len(line)-1]
		latest := slices.MaxFunc(line, func(a, b placed) int { return cmp.Compare(a.from.Offset, b.from.Offset) })
		stays := slices.ContainsFunc(line, func(e placed) bool { return e.from == latest.from && e.stays })
		if last.from.Offset < latest.from.Offset && !stays && !d.comesAgain(last) {
			f.Add(fmt.Sprintf("the last effect of key %s (%s) is that of %s, but %s came later",
				last.from.key, last.Place, last.from, latest.from), last.Seq, last.from.seq, latest.from.seq)
		}
	}
	return f
}

// placed is an effect and the record that it belongs to.
type placed struct {
	*row
	from   *source
	repeat bool // not the first effect of its record in the line
	stays  bool // an object or a table has the record at the end, whatever came after it
}

// lines returns the effects whose order can be compared: a sorted slice for each key in each sink.
func (l *ledger) lines() [][]placed {
	type line struct {
		sink, line, key string
		partition       int32
	}
	all := make(map[line][]placed)
	for _, r := range l.rows {
		for _, from := range r.of {
			if from.key == "" || r.line == "" || !l.ordered(r, from) {
				continue
			}
			stays := r.style == object && !r.Replaced || r.request && slices.ContainsFunc(from.rows, func(x *row) bool {
				return x.style == table
			})
			at := line{r.Sink, r.line, from.key, from.Partition}
			all[at] = append(all[at], placed{row: r, from: from, stays: stays})
		}
	}
	lines := slices.Collect(maps.Values(all))
	for _, line := range lines {
		slices.SortFunc(line, func(a, b placed) int {
			return cmp.Or(cmp.Compare(a.nth, b.nth), cmp.Compare(a.from.Offset, b.from.Offset))
		})
		seen := make(map[int64]bool)
		for i := range line {
			line[i].repeat = seen[line[i].from.Offset]
			seen[line[i].from.Offset] = true
		}
	}
	slices.SortFunc(lines, func(a, b []placed) int {
		return cmp.Or(cmp.Compare(a[0].from.seq, b[0].from.seq), cmp.Compare(a[0].Sink, b[0].Sink),
			cmp.Compare(a[0].line, b[0].line), cmp.Compare(a[0].from.id, b[0].from.id))
	})
	return lines
}

// ordered reports whether the order of a row matters.
func (l *ledger) ordered(r *row, from *source) bool {
	if r.request {
		return l.stated[r.Target].Role != Ignored && l.stated[r.Target].Role != DeadLetters
	}
	return (l.Reference == nil || l.role(r.Target) == Results) && (r.style != object || l.counts(r, from))
}

const orderedHolds = `
1 1s world/0 life 1 request Produce 1 [TOPIC/0 {id=a key=k} {id=b key=k}]
2 1s world/0 life 1 reply Produce 1 done of=1 [TOPIC/0 @0 {@0 id=a key=k} {@1 id=b key=k}]
3 9s - observe log [sink/0 @0 end=4 {@0 id=a} {@1 id=b} {@2 id=a} {@3 id=b}]
`

const orderedBreaks = `
1 1s world/0 life 1 request Produce 1 [TOPIC/0 {id=a key=k} {id=b key=k}]
2 1s world/0 life 1 reply Produce 1 done of=1 [TOPIC/0 @0 {@0 id=a key=k} {@1 id=b key=k}]
3 9s - observe log [sink/0 @0 end=2 {@0 id=b} {@1 id=a}]
`
