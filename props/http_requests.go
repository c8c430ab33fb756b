package props

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/hopcheck/hopcheck/model"
)

// Partial requires that an HTTP request without 2xx has all its rows and records, or none. A program that writes to a
// table and then to a topic breaks it. [Lost] judges the requests with 2xx.
//
// It looks only at topics and tables, and concludes nothing if the output has not come to rest.
func Partial(d Delivery) Property {
	if d.Reference == nil && d.Always == nil {
		d.Reference = new(Reference) // so that the one in the history counts
	}
	return Property{
		Name:  KindPartial.Of(d.Topic),
		Says:  "A request that failed or got no response has all its rows and records, or none.",
		Check: func(h *model.History) []Broken { return d.checkRequests(h, func(f Fate) bool { return f.Partial }) },
		Holds: d.restExample(false, "a", "a"), Breaks: d.restExample(false, "a", "other"),
	}
}

// readRequests adds the HTTP requests of a run to the input.
func (l *ledger) readRequests() {
	if l.Topic != model.HTTPRequests {
		return
	}
	asked := make(map[string]string) // the last request with each ID
	for n := range model.Notes(l.h, "ask", "answer") {
		if l.readResponse(asked[n.Record.ID], n.Event); n.Event.Op == "ask" {
			asked[n.Record.ID] = n.Event.Note
		}
		switch id := n.Record.ID; {
		case id == "":
		case l.byID[id] == nil:
			number, _ := strconv.ParseInt(id, 10, 64) // it only names the request
			s := &source{Position: model.Position{Topic: l.Topic, Offset: number}, id: id, seq: n.Event.Seq}
			l.byID[id], l.sources = s, append(l.sources, s)
		case n.Event.Op == "answer" && l.byID[id].failed():
			// Requests of one key follow each other, in the order of their IDs. One that has failed may take effect at any time.
			if l.byID[id].answer = n.Event; !l.byID[id].failed() {
				l.byID[id].key = n.Record.Key
			}
		}
		if s := l.byID[n.Record.ID]; s != nil {
			s.follow(n.Event)
		}
	}
}

// failed reports whether s is a request without 2xx, or a sequence whose last request has none. It may have effects, and need not.
func (s *source) failed() bool {
	if s.Topic != model.HTTPRequests || s.answer == nil {
		return s.Topic == model.HTTPRequests
	}
	nth, of := s.answer.InSequence()
	return s.answer.Outcome != model.Done || nth < of
}

// atomic reports whether [Partial] looks at a sink. Objects and calls before a transaction are no mistake.
func (l *ledger) atomic(sink string) bool {
	rows := l.bySink[sink]
	return l.learnt(sink).Atomic || l.Request != "" && len(rows) > 0 && (rows[0].style == topic || rows[0].style == table || rows[0].stored)
}

// concludeFailed decides whether a request without 2xx is done in part. short are the sinks where it lacks rows.
func (j judge) concludeFailed(f *Fate, s *source, short []string) {
	var has []string
	for _, r := range j.rowsAs(s, Results) {
		has = append(has, r.Target)
	}
	j.concludePartial(f, s, has, short)
}

// concludePartial is given the sinks where a request without 2xx has rows, and those where it lacks some.
func (j judge) concludePartial(f *Fate, s *source, has, short []string) {
	loose := func(sink string) bool { return !j.atomic(sink) }
	has, short = slices.DeleteFunc(has, loose), slices.DeleteFunc(short, loose)
	if f.lacks = ""; len(short) == 0 || len(has) == 0 || !j.rested {
		return
	}
	if j.doubt(f, s, short) {
		return
	}
	// Sinks that are surely no logs come first.
	lacking := short[max(0, slices.IndexFunc(short, func(sink string) bool { return !j.mayBeLog(sink) }))]
	having := has[max(0, slices.IndexFunc(has, func(sink string) bool { return !j.mayBeLog(sink) }))]
	lacks := "none"
	if j.has(s, lacking) > j.stage(s.accepted, lacking).Most {
		lacks = "too few"
	}
	lacks = fmt.Sprintf("an effect in %s and %s in %s", having, lacks, lacking)
	for _, sink := range []string{lacking, having} {
		if j.mayBeLog(sink) {
			f.ask(j.askLog(KindPartial, f.seen("%s", lacks), sink))
			return
		}
	}
	f.Partial, f.lacks = true, lacks
}

// checkRequests describes the requests with some fate.
func (d Delivery) checkRequests(h *model.History, such func(Fate) bool) (f Findings) {
	for _, r := range d.Account(h).Records {
		if !such(r) {
			continue
		}
		last, did := &h.Events()[r.appended-1], "did not answer"
		if r.answer != nil && r.answer.Note != "" {
			last, did = r.answer, "answered "+r.answer.Note+" at "+clock(r.answer.At)
		}
		seqs := []int64{r.appended, last.Seq}
		for _, e := range r.Effects {
			seqs = append(seqs, e.Since)
		}
		f.Add(fmt.Sprintf("%s has %s, after %v of rest. %s %s%s", r.Position, r.lacks, d.Rest, last.Proc, did, end(h, last)), seqs...)
		f[len(f)-1].Unless = r.unlessLost
	}
	return f
}

// name returns "record orders/0@7" or "request 4700000007".
func (f Fate) name() string {
	if f.Position.Topic == model.HTTPRequests {
		return f.Position.String()
	}
	return "record " + f.Position.String()
}

// missed reports whether the program may never have processed some input.
func (l *ledger) missed(s *source, fetched map[model.Position]int) bool {
	if s.Topic == model.HTTPRequests {
		return s.failed()
	}
	return l.stored(s) == nil && fetched[s.Position] == 0
}
