package model

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
)

// History is one run: every event in order. In a simulation, this is the order in which they happened. For real
// servers see [RealTime]. The zero value is an empty history, ready for [History.Append]. It is not safe for
// concurrent use.
type History struct {
	events []Event
}

// Append adds e at the end with the next Seq, and returns a pointer to the stored event. This pointer, like all
// pointers into the history, is valid until the next Append. Do not change the event.
func (h *History) Append(e Event) *Event {
	e.Seq = int64(len(h.events)) + 1
	if len(h.events) == cap(h.events) {
		h.Grow(max(min(3*len(h.events), 1024), len(h.events)/2)) // append would copy a usual run five times
	}
	h.events = append(h.events, e)
	return &h.events[len(h.events)-1]
}

// Grow makes room for n more events, so that [History.Append] need not copy the others.
func (h *History) Grow(n int) { h.events = slices.Grow(h.events, n) }

// Print is the Op of a note with a line of a program's output. [History.Digest] leaves the line out, because it
// may have an address in memory or the number of a goroutine.
const Print = "print"

// RealTime is the Op of the first note in the history of a run on real servers. Such a history is in the order in
// which the processes sent requests and got responses. If two requests overlap, it does not say which one the
// server carried out first.
const RealTime = "real-time"

// JumpingClock is the Note of that event if the processes were on a clock that jumps whenever all of them wait.
const JumpingClock = "jumping clock"

// RealTime reports whether h is of a run on real servers: see the constant [RealTime].
func (h *History) RealTime() bool {
	return len(h.events) > 0 && h.events[0].Kind == Note && h.events[0].Op == RealTime
}

// Events returns the events in order. The slice belongs to the history: read it,
// do not change it.
func (h *History) Events() []Event { return h.events }

// Len returns the number of events.
func (h *History) Len() int { return len(h.events) }

// Digest returns 16 hex digits over the text form of all events so far, without the output of programs (see
// [Print]). The lines of Hopcheck that call a program do not change it either, though the stack of a panic has them.
// Two runs with the same digest are the same execution, event by event.
func (h *History) Digest() string {
	sum, line := sha256.New(), []byte(nil)
	for i := range h.events {
		e := &h.events[i]
		if e.Kind == Note && e.Op == Claims && e.Proc == "" {
			continue
		}
		if e.Kind == Note && e.Op == Print {
			e = &Event{Seq: e.Seq, At: e.At, Proc: e.Proc, Life: e.Life, Kind: Note, Op: Print}
		}
		if e.Kind == Exit && e.Note != "" {
			exit := *e
			exit.Note = stackInDigest(e.Note)
			e = &exit
		}
		line = append(appendExecution(line[:0], e), '\n')
		sum.Write(line)
	}
	return hex.EncodeToString(sum.Sum(nil)[:8])
}
