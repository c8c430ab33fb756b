// Package crashes reads from a history what a crash at each of its events would leave of each record. It does no I/O, and accuses no
// program: package faultplan kills in each state, and the judge decides after the restart.
//
// A consumer with one INSERT has three states: "received", "in table orders", and that with "committed". If it commits too early at
// every 25th record, it has a fourth: "committed" alone.
//
// effects.go says at which event a write or a commit takes effect, with the help of transactions.go. records.go applies these to the
// records, and topics.go tells apart those with one ID. spans.go turns their lives into states and pairs.
package crashes

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// State is what a crash would leave of one record in one program.
type State struct {
	Program string
	// Topic is that of the record, if the program has several streams.
	Topic string
	facts string // each with a newline
	// Committed says that the record will not come again: its offset is committed, or its request has got 2xx.
	Committed bool
	// Early says that it is committed, and still lacks a result. A record that is filtered lacks none.
	Early bool
}

// Facts returns such as "in table orders" and "committed".
func (s State) Facts() []string {
	return strings.FieldsFunc(s.facts, func(r rune) bool { return r == '\n' })
}

// received is the only fact of a record before its first write.
const received = "received"

// Untouched reports whether nothing is written or committed for the record.
func (s State) Untouched() bool { return s.facts == received }

// Finished reports whether the program is done with the record.
func (s State) Finished() bool { return s.Committed && !s.Early }

// Target is the state of a record. A pair also has that of the next record in its partition.
type Target struct{ State, Next State }

// Pair reports whether it has two states.
func (t Target) Pair() bool { return t.Next != State{} }

// Span is a time in which a process has a record in one state: after the event From, and before the event To.
type Span struct {
	Target
	By       model.Incarnation
	From, To int64
	ID       string
	// Before is the state that the record has left at From. It is zero for a pair.
	Before State
	// Sure says that the state is Early, and that this rests on IDs. Overtaken says that the next record of a pair is further.
	Sure, Overtaken bool
	// Lost says that a record stays in its Early state, so no further kill is needed to lose it.
	Lost bool
}

// Covers reports whether a crash just before an event of a process is in the span.
func (s *Span) Covers(by model.Incarnation, seq int64) bool {
	return s.From < seq && seq <= s.To && s.By == by
}

// Run is what one history shows.
type Run struct {
	Spans []Span
	// Moments counts the requests, calls and responses of the programs.
	Moments int
	// Incomplete says that some result has no known write, as with what a command prints at the end.
	Incomplete bool
}

// Reader reads the histories of one campaign. The first one must have no faults.
type Reader struct {
	Delivery props.Delivery
	Procs    []string
	// writes has by sink how many writes a record gets in the first run. With a debit and a credit, a third write is no new state.
	writes map[string]int
	// statements are those of the first run.
	statements *statements
}

// mostWrites is how many writes of one record to one sink are told apart.
const mostWrites = 3

// Read reads a history. lost has the IDs of the records that lack a result at its end.
func (r *Reader) Read(h *model.History, lost map[string]bool) Run {
	fx, learns := r.effectsOf(h), r.writes == nil
	if learns {
		r.writes = make(map[string]int)
	}
	run, all := Run{Incomplete: fx.incomplete}, newRecords(r, fx, learns)
	for i := range h.Events() {
		if e := &h.Events()[i]; slices.Contains(r.Procs, e.Proc) {
			if all.apply(e); e.Kind.Boundary() {
				run.Moments++
			}
		}
	}
	run.Spans = all.spans(int64(h.Len()), lost)
	return run
}

// takes reports whether the records of a topic are work for a program. Those of a lookup or a changelog are not.
func (r *Reader) takes(program, topic string) bool {
	d := &r.Delivery
	if d.Judges(topic) || slices.Contains(d.Reads, topic) || d.Entities && slices.Contains(d.Joins, topic) {
		return true
	}
	return d.Pipeline != nil && slices.ContainsFunc(d.Pipeline.Hops, func(h props.Hop) bool {
		return h.Name == program && slices.Contains(h.Reads, "topic "+topic)
	})
}
