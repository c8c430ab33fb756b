package props

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Pipeline describes several programs, of which one reads what another writes. The IDs of the input pass through all of
// them, so one [Delivery] judges the whole. A duplicate on its way to the next program is no duplicate of the whole.
type Pipeline struct {
	Hops []Hop
	// Steps are the writes for one record, in their order without faults.
	Steps []Step
	// Shared are the consumer groups in which several of the programs read one topic.
	Shared []SharedGroup `json:",omitempty"`
	// Decisions are where it branches: see [Delivery.Decisions].
	Decisions []Decision `json:",omitempty"`
}

// Hop is one program of a [Pipeline]. Its processes have its name: "billing/0".
type Hop struct {
	Name string
	// Reads are where it gets records: the input, and sinks of other programs, such as "topic invoices".
	Reads []string
	// Claims are as in [Delivery], for what it reads and writes itself.
	Claims []string `json:",omitempty"`
}

// Step says that a hop writes to a sink.
type Step struct{ Hop, Sink string }

// HopOf returns the name of the program that a process runs.
func HopOf(proc string) string {
	name, _, _ := strings.Cut(proc, "/")
	return name
}

// Input names where the first program gets records: "topic orders" or "POST /orders".
func (d Delivery) Input() string { return cmp.Or(d.Request, "topic "+d.Topic) }

// Writes returns the sinks of a hop.
func (p *Pipeline) Writes(hop string) (sinks []string) {
	for _, s := range p.Steps {
		if s.Hop == hop {
			sinks = append(sinks, s.Sink)
		}
	}
	return sinks
}

// Writers returns the hops that write to a sink.
func (p *Pipeline) Writers(sink string) (hops []string) {
	for _, s := range p.Steps {
		if s.Sink == sink {
			hops = append(hops, s.Hop)
		}
	}
	return hops
}

// Link reports whether a sink only leads to other programs that write something: a topic, or requests to one of them. If
// that is true of all sinks, the last one counts as the end. The pipeline may be nil.
func (p *Pipeline) Link(sink string) bool {
	if p == nil || len(p.Steps) == 0 {
		return false
	}
	leadsOn := func(sink string) bool {
		return (sinkKind(sink) == TopicSink || p.called(sink) != "") &&
			slices.ContainsFunc(p.Hops, func(h Hop) bool { return slices.Contains(h.Reads, sink) && p.Writes(h.Name) != nil })
	}
	return leadsOn(sink) && (sink != p.Steps[len(p.Steps)-1].Sink || slices.ContainsFunc(p.Steps, func(s Step) bool { return !leadsOn(s.Sink) }))
}

// called returns the hop that gets the requests of a sink such as "POST billing:8081/invoices", or "".
func (p *Pipeline) called(sink string) string {
	method, address := SplitSink(sink)
	host, _, _ := strings.Cut(address, ":")
	if string(method) == strings.ToUpper(string(method)) && slices.ContainsFunc(p.Hops, func(h Hop) bool { return h.Name == host }) {
		return host
	}
	return ""
}

// Connect returns the pipeline of some programs, from a run without faults. d must have a Reference.
func (d Delivery) Connect(h *model.History, hops []Hop) *Pipeline {
	p := &Pipeline{Hops: slices.Clone(hops), Steps: d.read(h).steps(), Shared: sharedGroups(h)}
	reads := func(hop, sink string) {
		i := slices.IndexFunc(p.Hops, func(h Hop) bool { return h.Name == hop })
		ofOthers := sink == d.Input() || slices.ContainsFunc(p.Writers(sink), func(writer string) bool { return writer != hop })
		if i >= 0 && ofOthers && !slices.Contains(p.Hops[i].Reads, sink) {
			p.Hops[i].Reads = append(p.Hops[i].Reads, sink)
		}
	}
	for i := range h.Events() {
		switch e := &h.Events()[i]; {
		case e.OfHTTPRequest():
			reads(HopOf(e.Proc), d.Input())
		case e.Kind == model.Call && model.Verb(e.Op) != "" && e.Meaning().Does == model.Reads: // as the relay of an outbox does
			reads(HopOf(e.Proc), e.Sink)
		case e.Kind == model.Request && e.Op == "Fetch":
			for _, part := range e.Parts {
				reads(HopOf(e.Proc), "topic "+part.Topic)
			}
		}
	}
	for _, s := range p.Steps {
		reads(p.called(s.Sink), s.Sink)
	}
	return p
}

// steps returns who writes where, in the order of the first writes with an ID. Sinks without IDs are last: they may
// have been written before any input.
func (l *ledger) steps() []Step {
	first := make(map[Step]int64)
	for _, r := range l.rows {
		s, at := Step{l.writer(r), r.Target}, r.Since
		if len(r.of) == 0 {
			at += int64(l.h.Len())
		}
		if s.Hop != "" && !r.request && (l.role(s.Sink) != Ignored || sinkKind(s.Sink) == TopicSink) {
			first[s] = min(cmp.Or(first[s], at), at)
		}
	}
	return slices.SortedFunc(maps.Keys(first), func(a, b Step) int { return cmp.Or(cmp.Compare(first[a], first[b]), cmp.Compare(a.Sink, b.Sink)) })
}

// writer returns the hop that has written a row, or "" if that is not known. The rows of an object may be known only from the
// end of the run.
func (l *ledger) writer(r *row) string {
	by := l.event(r.Since).Proc
	for i := l.h.Len() - 1; i >= 0 && by == "" && r.style == object; i-- {
		if e := &l.h.Events()[i]; e.Kind == model.Call && e.Key == r.Place && e.Meaning().Does == model.Replaces {
			by = e.Proc
		}
	}
	return HopOf(by)
}

// besides returns the rows that the writer of another row has written, and all of them if there is only one program.
func (l *ledger) besides(other *row, rows []*row) []*row {
	return slices.DeleteFunc(slices.Clone(rows), func(r *row) bool { return l.Pipeline != nil && l.writer(r) != l.writer(other) })
}
