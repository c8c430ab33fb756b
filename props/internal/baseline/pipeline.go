package baseline

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Pipeline and its parts are as in package props.
type (
	Pipeline struct {
		Hops      []Hop
		Steps     []Step
		Shared    []SharedGroup
		Decisions []Decision
	}
	Hop struct {
		Name          string
		Reads, Claims []string
	}
	Step        struct{ Hop, Sink string }
	SharedGroup struct {
		Group, Topic string
		Hops         []string
	}
)

// HopOf returns the name of the program that a process runs.
func HopOf(proc string) string {
	name, _, _ := strings.Cut(proc, "/")
	return name
}

// Writes returns the sinks of a hop.
func (p *Pipeline) Writes(hop string) []string {
	return list.Map(list.Filter(p.Steps, func(s Step) bool { return s.Hop == hop }), func(s Step) string { return s.Sink })
}

// Writers returns the hops that write to a sink.
func (p *Pipeline) Writers(sink string) []string {
	return list.Map(list.Filter(p.Steps, func(s Step) bool { return s.Sink == sink }), func(s Step) string { return s.Hop })
}

// LeadsOn reports whether a sink only leads to other programs: see props.Pipeline.Link.
func (p *Pipeline) LeadsOn(sink string) bool {
	read := func(s Step) bool {
		return (strings.HasPrefix(s.Sink, "topic ") || p.called(s.Sink) != "") &&
			list.Any(p.Hops, func(h Hop) bool { return slices.Contains(h.Reads, s.Sink) && p.Writes(h.Name) != nil })
	}
	return p != nil && read(Step{Sink: sink}) && (sink != list.Last(p.Steps).Sink || !list.All(p.Steps, read))
}

// LeadsOn reports whether the sink only leads to other programs of a pipeline.
func (k *Sink) LeadsOn() bool { return k.Run.Pipeline.LeadsOn(k.Name) }

// called returns the hop that gets the requests of a sink such as "POST billing:8081/invoices", or "".
func (p *Pipeline) called(sink string) string {
	method, address := Split(sink)
	host, _, _ := strings.Cut(address, ":")
	return list.Find(p.Hops, func(h Hop) bool { return h.Name == host && method == strings.ToUpper(method) }).Name
}

// Connect finds what some programs read and write, in a run without faults.
func Connect(run *Run, hops []Hop) *Pipeline {
	p, inputs := &Pipeline{Hops: hops, Steps: steps(run)}, run.Topics()
	if run.Entities {
		inputs = append(inputs, run.Joins...)
	}
	reads := func(hop, sink string) {
		i := slices.IndexFunc(p.Hops, func(h Hop) bool { return h.Name == hop })
		isInput := sink == run.Source() || slices.Contains(inputs, strings.TrimPrefix(sink, "topic "))
		if i >= 0 && !slices.Contains(p.Hops[i].Reads, sink) && (isInput || list.Without(p.Writers(sink), []string{hop}) != nil) {
			p.Hops[i].Reads = append(p.Hops[i].Reads, sink)
		}
	}
	for e := range run.Events {
		switch {
		case e.OfHTTPRequest():
			reads(HopOf(e.Proc), run.Source())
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
// have been written before any input. A step for several streams comes after all that lead to it, so its last stream counts.
func steps(run *Run) []Step {
	type stepOfStream struct {
		Step
		topic string
	}
	first := make(map[stepOfStream]int64)
	for _, r := range run.Rows {
		s, at := stepOfStream{Step: Step{HopOf(run.Writer(r)), r.Sink}}, r.Since
		if r.Of == nil {
			at += int64(run.History.Len())
		} else {
			s.topic = r.Of[0].Topic
		}
		if s.Hop != "" && !r.Request && (run.Of(r).Role != Ignored || run.Of(r).Is("topic")) {
			first[s] = min(cmp.Or(first[s], at), at)
		}
	}
	place := make(map[Step]int64)
	for s, at := range first {
		if s.topic != "" {
			place[s.Step] = max(place[s.Step], at)
		}
	}
	for s, at := range first {
		place[s.Step] = cmp.Or(place[s.Step], at)
	}
	return slices.SortedFunc(maps.Keys(place), func(a, b Step) int { return cmp.Or(cmp.Compare(place[a], place[b]), cmp.Compare(a.Sink, b.Sink)) })
}
