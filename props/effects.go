package props

import "github.com/hopcheck/hopcheck/model"

// Effect is a row that a program wrote for a record: see [Delivery].
type Effect struct {
	Sink  string // where it went: "topic invoices", "objects", "POST payments:80", or the Op of another call
	Place string // which one it is there: an offset, the key of an object, a request
	Seq   int64  // Seq of the event that shows it
	// Replaced says that the row was overwritten or removed, as it should be in a sink that keeps the latest record
	// of each key. [Lost] counts such an effect, [Duplicate] does not.
	Replaced bool
	// Target is the sink with its path, as a [Sink] names it: "objects lake/*.json", "POST payments:80/charges".
	Target string
	// Since is the Seq of the request or call that wrote the row, if that is known, and otherwise Seq.
	Since int64
}

// Effects returns the effects that exist at the end, by the ID of their record. It leaves out records of aborted
// or open transactions, calls that were refused or only read, and rows that were deleted or overwritten. But see
// [Effect].Replaced.
func (d Delivery) Effects(h *model.History) map[string][]Effect {
	l := d.of(h).read(h)
	all := make(map[string][]Effect)
	for _, r := range l.rows {
		for _, id := range r.ids {
			if from := l.byID[id]; !r.request && (!r.Replaced || from != nil && l.counts(r, from)) {
				all[id] = append(all[id], r.Effect)
			}
		}
	}
	return all
}

// Call returns the [Effect].Sink and Place of a call to a server, from its event of kind [model.Return]. Place is
// "" if the call was refused or only reads, such as GET. Two calls with the same Place are one effect, such as a
// repeated PUT.
func Call(e *model.Event) (sink, place string) {
	m := e.Meaning()
	place = e.Op
	if e.Op == model.HTTP {
		place = e.Key
	} else if m.Place != "" {
		place += " " + m.Place
	}
	switch m.Does {
	case model.Reads:
		return m.Sink, ""
	case model.Replaces, model.Removes:
		return m.Sink, place
	}
	return m.Sink, place + " at " + clock(e.At)
}
