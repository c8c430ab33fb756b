package props

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// Without commits, nothing says which input a program is done with. So all input is due when its output has come to
// rest: see [Delivery].Rest.

// unfinished returns the event that a run has not drained in time or was ended at a loss, or nil.
func unfinished(h *model.History) *model.Event {
	for i := range h.Events() {
		if e := &h.Events()[i]; e.Kind == model.Alert && e.Proc == "" && (e.Op == "not-drained" || e.Op == "ended-early") {
			return e
		}
	}
	return nil
}

// due reports whether the program is done with a record.
func (j judge) due(s *source) bool {
	if j.Rest > 0 {
		return j.rested
	}
	open := func(s *source) bool { return s.Offset >= j.audit.Committed(j.Group, s.Topic, s.Partition).Offset }
	return !open(s) && !slices.ContainsFunc(s.events, open)
}

func (d Delivery) lostAtRest() Property {
	p := Property{
		Name: KindLost.Of(d.Topic), Says: "Every record of " + d.Topic + " has an effect when the output has come to rest.",
		Topics: []string{d.Topic},
		Check:  func(h *model.History) []Broken { return d.checkLost(h) },
		Holds:  d.restExample(true, "a"), Breaks: d.restExample(true, "other"),
	}
	if d.Request != "" {
		p.Says = "Every request that got 2xx has its effects when the output has come to rest."
		p.Check = func(h *model.History) []Broken { return d.checkRequests(h, func(f Fate) bool { return f.Lost }) }
	}
	if d.Pipeline != nil {
		p.Check = func(h *model.History) []Broken { return d.lostInPipeline(h) }
	}
	return p
}

// lastRead says which process last got a record and how it ended, and returns the Seq of that event.
func lastRead(h *model.History, at model.Position) (string, int64) {
	for _, x := range slices.Backward(model.Applied(model.Requests(h, "Fetch"))) {
		for _, p := range x.Response.Parts {
			has := slices.ContainsFunc(p.Records, func(r model.Record) bool { return r.Offset == at.Offset })
			if e := x.Response; has && p.Topic == at.Topic && p.Partition == at.Partition && asksFrom(x.Request, at) {
				return fmt.Sprintf("%s last read @%d at %s%s", e.Proc, at.Offset, clock(e.At), end(h, e)), e.Seq
			}
		}
	}
	return fmt.Sprintf("No process read @%d", at.Offset), 0
}

// asksFrom reports whether a Fetch asks for a record. Its response may begin earlier, with a whole batch.
func asksFrom(fetch *model.Event, at model.Position) bool {
	return !slices.ContainsFunc(fetch.Parts, func(p model.Part) bool {
		return p.Topic == at.Topic && p.Partition == at.Partition && p.Offset > at.Offset
	})
}

func (d Delivery) stuckAtRest() Property {
	return Property{
		Name: KindStuck.Of(d.Topic), Says: "After faults stop, the program takes all input, and its output comes to rest.",
		Check: func(h *model.History) []Broken { return d.checkRests(h) },
		Holds: "1 0s - heal\n", Breaks: "1 0s - heal\n2 300s - alert not-drained note=5m0s\n",
	}
}

func (d Delivery) checkRests(h *model.History) (f Findings) {
	e := unfinished(h)
	if e == nil {
		return nil
	}
	fates, left := d.Account(h).Records, ""
	if i := slices.IndexFunc(fates, func(r Fate) bool { return r.lacks != "" }); i >= 0 {
		left = fmt.Sprintf(": %s has %s", fates[i].Position, fates[i].lacks)
	} else if d.Request != "" && (d.Pipeline == nil || len(fates) < len(d.of(h).Reference.all.Records)) {
		left = ": it had taken " + plural(len(fates), "request")
	} else if len(fates) > 0 {
		return nil // it goes on writing, but nothing is left to process
	}
	f.Add(fmt.Sprintf("%s after faults had ended, the program had not finished%s%s", e.Note, left, lastExit(h)), e.Seq)
	return f
}

// restExample returns a history with the input "a", and a topic for each ID. Without faults, all topics have "a".
func (d Delivery) restExample(accepted bool, ids ...string) string {
	with := func(accepted bool, ids []string) *model.History {
		h := new(model.History)
		add := func(e model.Event, topic, id string) {
			e.Parts = []model.Part{model.PartOf(topic, 0)}
			e.Parts[0].Offset, e.Parts[0].Records = 0, []model.Record{{ID: id}}
			h.Append(e)
		}
		if d.Request == "" {
			add(model.Event{Proc: "world/0", Life: 1, Kind: model.Reply, Op: "Produce"}, d.Topic, "a")
		} else if add(model.Event{Proc: "p/0", Life: 1, Kind: model.Note, Op: "ask"}, d.Topic, "a"); accepted {
			add(model.Event{Proc: "p/0", Life: 1, Kind: model.Note, Op: "answer", Outcome: model.Done, Note: "200 OK"}, d.Topic, "a")
		}
		for i, id := range ids {
			add(model.Event{Kind: model.Observe, Op: "log"}, fmt.Sprint("sink-", i), id)
		}
		return h
	}
	plain, h := Delivery{Topic: d.Topic, Request: d.Request, Rest: d.Rest}, with(accepted, ids)
	plain.Reference = plain.Learn(with(true, slices.Repeat([]string{"a"}, len(ids))))
	h.Append(plain.Note(h))
	var text strings.Builder
	_ = h.WriteText(&text) // a builder takes all
	return text.String()
}
