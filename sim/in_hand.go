package sim

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// InHand counts the faults that struck while a record was being processed: the process had fetched it, but not
// committed it. Kills are among Faults.
type InHand struct {
	Faults int `json:"faults"`
	Kills  int `json:"kills"`
}

func (r *hunt) countInHand(h *model.History) {
	if r.report.InHand != nil {
		r.report.InHand.add(h, &r.tally.d.Delivery)
	}
}

func (n *InHand) add(h *model.History, d *props.Delivery) {
	if d.Request != "" {
		n.addRequests(h)
		return
	}
	type place struct {
		by        model.Incarnation
		partition int32
	}
	next, view := make(map[place]int64), model.NewView()
	for i := range h.Events() {
		e := &h.Events()[i]
		view.Apply(e)
		for _, p := range e.Parts {
			if e.Kind == model.Reply && e.Op == "Fetch" && p.Topic == d.Topic && len(p.Records) > 0 {
				next[place{e.Incarnation(), p.Partition}] = p.Records[len(p.Records)-1].Offset + 1
			}
		}
		if !e.Kind.Injected() {
			continue
		}
		for at, offset := range next {
			if at.by == e.Incarnation() && view.Committed(d.Group, d.Topic, at.partition) < offset {
				if n.Faults++; e.Kind == model.Crash {
					n.Kills++
				}
				break
			}
		}
	}
}

// addRequests counts the faults that struck while a request waited for its answer or its record.
func (n *InHand) addRequests(h *model.History) {
	var rest engine.Rest
	open := make(map[model.Incarnation]int)
	for i := range h.Events() {
		e := &h.Events()[i]
		switch rest.Apply(e); {
		case e.Op == "ask":
			open[e.Incarnation()]++
		case e.Op == "answer":
			open[e.Incarnation()]--
		case e.Kind.Injected() && (open[e.Incarnation()] > 0 || rest.Owes()):
			if n.Faults++; e.Kind == model.Crash {
				n.Kills++
			}
		}
	}
}
