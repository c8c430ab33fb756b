package specs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/model/check"
)

// conformPlayer compares each incarnation of a player. These events are steps:
//
//   - the notes ask, send and answer
//   - the request of a Produce writes; its reply tells the client
//   - the note ack is the client's report
//   - a crash or an exit ends the process, an exit without an error only if everything is answered
//   - the audit says which attempts must be in the log, and where
func conformPlayer(h *model.History, at Topology) Conformity {
	var all Conformity
	process := newReader[player, playerState](h, at, player{
		free: true, faults: playerFaults{endless, endless, endless, endless},
	})
	for _, l := range livesOf(h, at.Proc) {
		r := playerReader{
			reader: process, life: l, batched: make(map[numbered]int),
			stored: make(map[model.Position]int), flying: make(map[int]bool), again: make(map[int64]bool),
			refused: make(map[string]bool),
		}
		r.of = fmt.Sprintf("%s life %d", l.proc, l.number)
		r.sends()
		if len(r.events) > maxOffsets {
			r.failf("it sends %d events, and a state has room for %d", len(r.events), maxOffsets)
		}
		all.add(r.compare(r.event, r.end, word[playerState]{
			normal: r.spec.slide, full: func(s *playerState) bool { return s.Sent == maxOffsets },
			over: func(s *playerState) bool { return s.Over },
		}))
	}
	return all
}

// life is one incarnation of a process.
type life struct {
	proc   string
	number int
}

// livesOf returns the lives of a process's replicas, in the order of their starts.
func livesOf(h *model.History, process string) []life {
	var lives []life
	for i := range h.Events() {
		e := &h.Events()[i]
		if name, _, _ := strings.Cut(e.Proc, "/"); e.Kind == model.Start && name == process {
			lives = append(lives, life{e.Proc, e.Life})
		}
	}
	return lives
}

// playerReader reads one incarnation out of a history.
type playerReader struct {
	reader[player, playerState]
	life     life
	events   []string               // ids
	batched  map[numbered]int       // attempts by sequence number
	stored   map[model.Position]int // attempts by their position, as responses say
	flying   map[int]bool           // attempts with a successful response in flight
	refused  map[string]bool        // records whose last write the brokers refused, by ID
	again    map[int64]bool         // repeated writes of those, by Seq of the request
	producer int64
}

// playerAttempt is a record that the client took.
type playerAttempt struct {
	id, digest string
	event      int
	partition  int32 // -1: not known
	numbered   bool  // it has a sequence number
	dropped    bool  // it has failed without one
}

// numbered is a sequence number of the life's producer.
type numbered struct {
	epoch     int16
	partition int32
	sequence  int32
}

// sends finds the attempts and their partitions. Records with one key are all in one partition.
func (r *playerReader) sends() {
	partition := make(map[string]int32)
	for i := range r.h.Events() {
		e := &r.h.Events()[i]
		if e.Op != "Produce" && e.Op != "ack" {
			continue
		}
		for j := range e.Parts {
			for k := range e.Parts[j].Records {
				if p := &e.Parts[j]; p.Topic == r.at.Topic && p.Partition >= 0 {
					partition[p.Records[k].Key] = p.Partition
				}
			}
		}
	}
	r.spec.attempts = []playerAttempt{}
	for i := range r.h.Events() {
		e := &r.h.Events()[i]
		if e.Proc != r.life.proc || e.Life != r.life.number || e.Kind != model.Note {
			continue
		}
		switch e.Op {
		case "ask":
			r.eventOf(record(e).ID)
		case "send":
			rec := record(e)
			p, ok := partition[rec.Key]
			if !ok || p >= maxLanes {
				p = -1
			}
			r.spec.attempts = append(r.spec.attempts, playerAttempt{
				id: rec.ID, digest: rec.Digest, event: r.eventOf(rec.ID), partition: p,
			})
		}
	}
	r.spec.events = len(r.events)
}

// record returns the record of a note.
func record(e *model.Event) *model.Record {
	if len(e.Parts) == 0 || len(e.Parts[0].Records) == 0 {
		return &model.Record{Offset: -1}
	}
	return &e.Parts[0].Records[0]
}

// eventOf returns the number of an event.
func (r *playerReader) eventOf(id string) int {
	if i := slices.Index(r.events, id); i >= 0 {
		return i
	}
	r.events = append(r.events, id)
	return len(r.events) - 1
}

func (r *playerReader) event(e *model.Event) {
	switch {
	case e.Proc != r.life.proc || e.Life != r.life.number:
	case e.Kind == model.Exit && e.Outcome == model.Done:
		r.add(e, 0, player.crash, func(before, _ *playerState) bool {
			return before.Open == 0 // it ends when everything is answered
		}, "crash")
	case e.Kind == model.Crash || e.Kind == model.Exit:
		r.add(e, 0, player.crash, nil, "crash")
	case e.Kind == model.Note:
		r.note(e)
	case !e.Kind.Boundary():
	case e.Op == "Produce" && e.Kind == model.Request:
		for i := range e.Parts {
			r.write(e, &e.Parts[i])
		}
	case e.Op == "Produce":
		for i := range e.Parts {
			r.answered(e, &e.Parts[i])
		}
	default:
		r.unknown(e)
	}
}

func (r *playerReader) note(e *model.Event) {
	event := r.eventOf(record(e).ID)
	switch e.Op {
	case "ask":
		r.add(e, event, player.ask, nil, "ask")
	case "send":
		r.add(e, event, player.send, nil, "send")
	case "ack":
		r.acked(e)
	case "answer":
		r.add(e, event, player.tell, nil, told(e.Outcome))
	}
}

func told(o model.Outcome) string {
	switch o {
	case model.Done:
		return "tell done"
	case model.NotDone:
		return "tell not done"
	}
	return "tell unknown"
}

// never adds an event that the specification never allows.
func (r *playerReader) never(e *model.Event, why string) {
	r.reader.never(e).what = func() string { return why + ": " + eventText(e) }
}

// attempt returns the attempt of a record in a Produce, by its sequence number. The client numbers its attempts in
// order, without those that failed before.
func (r *playerReader) attempt(e *model.Event, p *model.Part, j int) int {
	at := numbered{e.Epoch, p.Partition, p.Sequence + int32(j)}
	rec := &p.Records[j]
	i, ok := r.batched[at]
	for next := int32(0); !ok && i < len(r.spec.attempts); i++ {
		a := &r.spec.attempts[i]
		if a.partition != p.Partition || a.dropped {
			continue
		}
		if ok = next == at.sequence; ok {
			r.batched[at] = i
			a.numbered = true
			break
		}
		next++
	}
	if !ok || r.spec.attempts[i].id != rec.ID || r.spec.attempts[i].digest != rec.Digest {
		return -1
	}
	return i
}

func (r *playerReader) write(e *model.Event, p *model.Part) {
	if e.Epoch != 0 {
		r.failf("its producer has begun a new epoch")
	}
	r.producer = e.Producer
	res := r.outcome(e, p)
	for j := range p.Records {
		i := r.attempt(e, p, j)
		if i < 0 {
			r.never(e, "no send asked for record "+p.Records[j].ID)
			return
		}
		sequence := int(p.Sequence) + j
		if res.heard && res.did && r.flying[i] {
			r.again[e.Seq] = true
		}
		r.flying[i] = r.flying[i] || res.heard && res.did
		r.add(e, i, player.write, func(before, _ *playerState) bool {
			expected, _ := r.spec.numbers(before, i-int(before.Base))
			return sequence == expected
		}, res.took("write")...)
	}
}

// answered reads a reply to a Produce that the client got.
func (r *playerReader) answered(e *model.Event, p *model.Part) {
	if !done(e, p) {
		for j := range p.Records {
			r.refused[p.Records[j].ID] = heard(e)
		}
		return
	}
	for j := range p.Records {
		i, ok := r.batched[numbered{e.Epoch, p.Partition, p.Sequence + int32(j)}]
		if !ok || !r.stands(p, &p.Records[j]) {
			r.never(e, "the log has no such record there")
			return
		}
		r.stored[model.Position{Partition: p.Partition, Offset: p.Records[j].Offset}] = i
		delete(r.refused, p.Records[j].ID)
		o := r.add(e, i, player.hear, nil, "answer")
		if r.again[e.Of] {
			o.holds = func(*playerState) bool { return true } // it was answered before
		} else {
			r.flying[i] = false
		}
	}
}

// stands reports whether the log has a record where a response says so. Without an audit, it returns true.
func (r *playerReader) stands(p *model.Part, rec *model.Record) bool {
	log := r.audit.Log(p.Topic, p.Partition)
	if log == nil {
		return !r.audit.Ran()
	}
	there := log.At(rec.Offset)
	return there != nil && there.ID == rec.ID
}

// acked reads a report of the client. It is about the attempt at the position in the report or, after an error,
// about one that can still fail.
func (r *playerReader) acked(e *model.Event) {
	rec := record(e)
	if e.Outcome != model.Done {
		if r.refused[rec.ID] { // first, because a later attempt with this ID may never have been written
			r.failf("its producer begins a new epoch, since the brokers have refused a record")
		} else if i := r.drop(rec); i >= 0 {
			r.add(e, i, player.fail, nil, "time out")
		} else {
			r.never(e, "no attempt is left that could fail")
		}
		return
	}
	i, ok := r.stored[model.Position{Partition: e.Parts[0].Partition, Offset: rec.Offset}]
	if !ok || r.spec.attempts[i].id != rec.ID {
		r.never(e, "no answer has said so")
		return
	}
	r.add(e, i, player.hear, nil, "ack")
}

// drop marks an attempt that failed before it got a sequence number: the first one with this id after all that
// have one. It returns its index, or -1.
func (r *playerReader) drop(rec *model.Record) int {
	first, last := -1, make(map[int32]int) // last: after the last numbered attempt, by partition
	for i := range r.spec.attempts {
		if a := &r.spec.attempts[i]; a.numbered {
			last[a.partition] = i + 1
		}
	}
	for i := len(r.spec.attempts) - 1; i >= 0; i-- {
		a := &r.spec.attempts[i]
		if a.id == rec.ID && !a.dropped && i >= last[a.partition] {
			first = i
		}
	}
	if first >= 0 {
		r.spec.attempts[first].dropped = true
	}
	return first
}

// end compares the log. It must have the records of this producer in the order of their sends.
func (r *playerReader) end() {
	if r.producer == 0 {
		return
	}
	for _, log := range r.audit.Topic(r.at.Topic) {
		in := 0
		for i := range log.Records {
			rec := &log.Records[i]
			if rec.Producer != r.producer {
				continue
			}
			at, ok := r.batched[numbered{0, log.Partition, int32(in)}]
			if !ok || r.spec.attempts[at].id != rec.ID {
				in = -1 << 30
			}
			in++
		}
		r.seen = append(r.seen, observation[playerState]{
			seq: log.Seq, who: check.Nobody,
			what: func() string { return "the log has other records of it, or in another order" },
			holds: func(s *playerState) bool {
				return in == r.appended(s, log.Partition)
			},
		})
	}
}

// appended returns how many attempts are in a partition of the log.
func (r *playerReader) appended(s *playerState, partition int32) int {
	n := 0
	if partition < maxLanes {
		n = int(s.Gone[partition])
	}
	for i := range int(s.Sent) {
		if s.Appended&bit(i) != 0 && r.spec.attempts[int(s.Base)+i].partition == partition {
			n++
		}
	}
	return n
}
