package campaign

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/facts/inhand"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file counts the faults that struck a process while it had a record in hand: fetched, and not yet committed or written.
// With real processes, timing decides that. If all faults have struck an idle program, the campaign has tested nothing.

// InHand counts the faults that struck while a record was being processed: the process had fetched it, but not
// committed it, or not yet written it to each sink. Kills are among Faults.
type InHand struct {
	Faults int `json:"faults"`
	Kills  int `json:"kills"`
}

// countFaultsDuringProcessing adds a run to Report.InHand. Only a hop with real processes has that.
func (r *reportBuilder) countFaultsDuringProcessing(h *model.History) {
	if r.report.InHand != nil {
		r.report.InHand.add(h, &r.tally.Behaviour.Delivery)
	}
}

// add counts the faults of a run. A process is busy with a record between its Fetch and its commit. If the work goes on after the commit,
// as with the relay of an outbox, it is busy until the last sink. An HTTP request keeps it busy until the response and the last write.
// That holds for each process of the service, because a relay may get the record before the response, by a query that shows no ID.
func (n *InHand) add(h *model.History, d *props.Delivery) {
	topics, programOf := d.Topics(), func(string) string { return "" }
	if d.Pipeline != nil { // each program has its own input and sinks
		topics, programOf = []string{""}, props.HopOf
	}
	type process struct {
		inhand.Process
		busyUntil int64 // the event that brings its fetched records to their last sink
	}
	processes := make(map[model.Incarnation]*process)
	openRequests := make(map[model.Incarnation]int) // only of processes that have some
	view, lastSink := model.NewView(), lastSinkOfEachRecord(h, programOf)
	var rest engine.Rest // knows whether some request still lacks its record
	for i := range h.Events() {
		e := &h.Events()[i]
		p := processes[e.Incarnation()]
		if p == nil {
			p = new(process)
			processes[e.Incarnation()] = p
		}
		view.Apply(e)
		rest.Apply(e)
		switch p.See(e); {
		case e.Op == "ask":
			openRequests[e.Incarnation()]++
		case e.Op == "answer" && openRequests[e.Incarnation()] > 1:
			openRequests[e.Incarnation()]--
		case e.Op == "answer":
			delete(openRequests, e.Incarnation())
		case e.Kind == model.Reply && e.Op == "Fetch":
			for _, id := range e.RecordIDs() {
				p.busyUntil = max(p.busyUntil, lastSink[recordIn{programOf(e.Proc), id}])
			}
		case e.Kind.Injected():
			owesWrite := d.Request != "" && d.Pipeline == nil && (len(openRequests) > 0 || rest.Owes())
			servesOthers := d.Pipeline != nil && p.GetsRecordsElsewhere()
			holds := slices.ContainsFunc(topics, func(topic string) bool { return p.Holds(view, topic) })
			if holds || e.Seq < p.busyUntil || openRequests[e.Incarnation()] > 0 || owesWrite || servesOthers || beginsAtDelivery(e) {
				n.count(e)
			}
		}
		if e.Kind == model.Crash || e.Kind == model.Exit {
			delete(openRequests, e.Incarnation())
		}
	}
}

// beginsAtDelivery reports whether a fault begins just before a process gets records, and lasts while it works on them.
func beginsAtDelivery(fault *model.Event) bool {
	f, err := schedule.ParseFault(fault.Note)
	return err == nil && f.Action.TakesDown() && f.At.Among == situation.Deliveries
}

func (n *InHand) count(fault *model.Event) {
	n.Faults++
	if fault.Kind == model.Crash {
		n.Kills++
	}
}

// recordIn is a record in one program.
type recordIn struct{ program, id string }

// lastSinkOfEachRecord returns, for each record, the sequence number of the first request that has it for the last of its sinks. In a
// table of the object store, that is the commit that lists its data file.
func lastSinkOfEachRecord(h *model.History, programOf func(proc string) string) map[recordIn]int64 {
	type write struct {
		recordIn
		sink, topic  string
		commitsTable bool
	}
	seen, last := make(map[write]bool), make(map[recordIn]int64)
	note := func(w write, seq int64) {
		if w.id != "" && !seen[w] {
			seen[w], last[w.recordIn] = true, seq
		}
	}
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Kind != model.Request && e.Kind != model.Call {
			continue
		}
		for _, p := range e.Parts {
			for _, r := range p.Records {
				note(write{recordIn: recordIn{programOf(e.Proc), r.ID}, sink: e.Sink, topic: p.Topic}, e.Seq)
			}
		}
		if e.CommitsTable() {
			for _, id := range e.Lake.IDs {
				note(write{recordIn: recordIn{programOf(e.Proc), id}, sink: e.Lake.Table, commitsTable: true}, e.Seq)
			}
		}
	}
	return last
}
