package specs

import (
	"math/bits"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/model/check"
)

// conformLanding compares each partition of the topic. These events are steps:
//
//   - the reply to a Fetch is a poll: its records may be polled
//   - the request of an OffsetFetch with a response assigns the partition
//   - the call of a put or putif stores an object; its return tells the member
//   - the call of a get with a response reads an object, unless it fails
//   - the request of a Produce of dead letters, or of an OffsetCommit; its reply tells the member
//   - a crash or an exit ends a member
//   - the audit has the final state
func conformLanding(h *model.History, at Topology) Conformity {
	var all Conformity
	spec := landing{block: at.Block, members: mostLandingMembers, free: true}
	spec.faults = landingFaults{endless, endless, endless, endless, endless, endless}
	topic := newReader[landing, landingState](h, at, spec)
	for p := range at.Partitions {
		r := landingReader{
			reader: topic.inPartition(p),
			ends:   make(map[string]int), flying: make(map[flight]bool), again: make(map[int64]bool),
			refused: make(map[model.Incarnation]*model.Event),
		}
		r.spec.records, r.spec.rejects = r.log()
		all.add(r.compare(r.event, r.end, word[landingState]{internal: []string{"pause", "drop", "give up"}}))
	}
	return all
}

// landingReader reads one partition out of a history.
type landingReader struct {
	reader[landing, landingState]
	flying map[flight]bool // dead letters whose acks will come
	again  map[int64]bool  // repeated requests for those, by Seq of the request
	ends   map[string]int  // where an object ends, by its digest
	// refused is the last put of a member, if its condition has failed.
	refused map[model.Incarnation]*model.Event
}

// flight is a dead letter in flight.
type flight struct{ member, offset int }

func (r *landingReader) event(e *model.Event) {
	m := r.replica(e, mostLandingMembers)
	if m < 0 {
		if e.Op == "OffsetCommit" && e.Group == r.at.Group || e.Op == "put" || e.Op == "putif" ||
			e.Op == "delete" {
			r.failf("somebody else writes: %s", eventText(e))
		}
		return
	}
	switch {
	case e.Kind == model.Crash || e.Kind == model.Exit:
		r.add(e, m, landing.faulty, nil, "crash")
	case e.Kind == model.Stop:
		r.add(e, m, landing.faulty, nil, "stop")
	case !e.Kind.Boundary():
	case e.Op == "Fetch":
		r.fetched(e, m)
	case e.Op == "OffsetFetch":
		r.assigned(e, m)
	case e.Op == "OffsetCommit":
		r.commit(e, m)
	case e.Op == "Produce":
		r.letters(e, m)
	case e.Op == "put" || e.Op == "putif":
		r.put(e, m)
	case e.Op == "get":
		r.look(e, m)
	case e.Op != "list":
		r.unknown(e)
	}
}

// fetched reads which records may be polled. Records that come for an earlier assignment, or a second time, change
// nothing.
func (r *landingReader) fetched(e *model.Event, m int) {
	p := r.part(e)
	if !heard(e) || p == nil || p.Err != "" || len(p.Records) == 0 {
		return
	}
	first := p.Records[0].Offset
	end := uint8(p.Records[len(p.Records)-1].Offset + 1)
	o := r.add(e, m, landing.poll, func(before, after *landingState) bool {
		return first <= int64(before.Members[m].Next) && after.Members[m].Next == end
	}, "poll")
	o.holds = func(s *landingState) bool {
		me := &s.Members[m]
		return !me.Has || end <= me.Next || first > int64(me.Next)
	}
}

func (r *landingReader) assigned(e *model.Event, m int) {
	if offset, ok := r.told(e); ok && e.Kind == model.Request {
		r.add(e, m, landing.group, func(_, after *landingState) bool {
			return after.Members[m].Next == offset
		}, "assign")
	}
}

func (r *landingReader) commit(e *model.Event, m int) {
	p := r.part(e)
	if p == nil {
		return
	}
	offset := uint8(p.Offset)
	if e.Kind == model.Reply {
		if done(e, p) {
			o := r.add(e, m, landing.hear, func(before, _ *landingState) bool {
				return before.Members[m].At == offset
			}, "commit answered")
			o.holds = stopping(m)
		}
		return
	}
	r.add(e, m, landing.commit, func(before, after *landingState) bool {
		return after.Members[m].Asked == offset && (after.Commit == offset || after.Commit == before.Commit)
	}, r.outcome(e, p).took("commit", "commit refused")...)
}

func (r *landingReader) letters(e *model.Event, m int) {
	for i := range e.Parts {
		p := &e.Parts[i]
		if p.Topic != r.at.DLQ {
			continue
		}
		for j := range p.Records {
			from := p.Records[j].From
			if from.Topic == r.at.Topic && from.Partition == r.partition {
				r.letter(e, p, m, int(from.Offset))
			}
		}
	}
}

// letter reads a dead letter in part p of a Produce.
func (r *landingReader) letter(e *model.Event, p *model.Part, m, offset int) {
	letter := bit(offset)
	if e.Kind == model.Reply {
		r.lettered(e, p, m, offset)
		return
	}
	res := r.outcome(e, p)
	if res.known && !res.did {
		return // nothing happened, and the client sends it again
	}
	o := r.add(e, m, landing.bury, func(before, after *landingState) bool {
		letters := after.Members[m].Letters &^ before.Members[m].Letters
		return after.Dead == before.Dead|letter && (letters == letter || letters == 0)
	}, res.took("bury")...)
	if !res.known {
		o.holds = func(*landingState) bool { return true }
	}
	if res.heard {
		if r.flying[flight{m, offset}] {
			r.again[e.Seq] = true
			o.holds = func(s *landingState) bool { return s.Dead&letter != 0 }
		}
		r.flying[flight{m, offset}] = true
	}
}

// lettered reads the ack of a dead letter. If one was sent twice, the state knows only one of them.
func (r *landingReader) lettered(e *model.Event, p *model.Part, m, offset int) {
	if !done(e, p) {
		return
	}
	letter := bit(offset)
	o := r.add(e, m, landing.hear, func(before, after *landingState) bool {
		return (before.Members[m].Letters^after.Members[m].Letters)&letter != 0
	}, "letter answered")
	if r.again[e.Of] {
		o.holds = func(*landingState) bool { return true }
	} else {
		delete(r.flying, flight{m, offset})
	}
}

// object returns the offsets in a put. If the object is not named after the first one, end is 0.
func (r *landingReader) object(e *model.Event) (first, end int, ok bool) {
	rest, ok := strings.CutPrefix(e.Key, r.of+"/")
	p := r.part(e)
	if !ok || p == nil || len(p.Records) == 0 {
		return 0, 0, ok
	}
	first, end = int(p.Records[0].Offset), int(p.Records[len(p.Records)-1].Offset)+1
	if n, err := strconv.Atoi(rest); err != nil || n != first {
		end = 0
	}
	return first, end, true
}

func (r *landingReader) put(e *model.Event, m int) {
	first, end, ok := r.object(e)
	if !ok {
		return
	}
	if e.Kind == model.Return {
		if heard(e) && e.Err == "" {
			o := r.add(e, m, landing.hear, func(before, _ *landingState) bool {
				return int(before.Members[m].At) == end
			}, "put answered")
			o.holds = stopping(m)
		}
		return
	}
	r.ends[e.Digest] = end
	x := r.ask(e)
	res := x.result()
	last := r.refused[e.Incarnation()]
	again := last != nil && last.Key == e.Key && last.ETag == e.ETag && !res.did
	if delete(r.refused, e.Incarnation()); again || x.answer != nil && x.answer.Err == "precondition" {
		r.refused[e.Incarnation()] = e
	}
	object := below(end) &^ below(first)
	actions := res.took("put", "put refused")
	part := landing.put
	if !res.heard {
		actions = append(actions, "late put")
		part = landing.puts
	}
	o := r.add(e, m, part, func(before, after *landingState) bool {
		me := &before.Members[m]
		if me.Waits == forNothing && after.Members[m].Waits == forPut {
			return int(after.Members[m].At) == end && r.first(me) == first
		}
		stored := after.Stored == before.Stored
		return stored && r.first(me) == first || after.Stored&object == object &&
			after.Stored == before.Stored|object
	}, actions...)
	if !res.did && !res.heard || again {
		// It changed nothing, and there is no response, or it repeats a refused put after a failed read. It only must
		// have been possible.
		o.holds = func(s *landingState) bool { return end > 0 && end <= int(s.Members[m].High) }
	}
}

// puts has the puts of a member, and its late puts.
func (l landing) puts(c *check.Out[landingState], s *landingState, m int) {
	l.put(c, s, m)
	l.late(c, s, m)
}

// stopping returns a check that a member was asked to stop. It may then ignore a response.
func stopping(m int) func(s *landingState) bool {
	return func(s *landingState) bool { return s.Members[m].Stopping }
}

// first returns where the next object of a member begins.
func (r *landingReader) first(m *landingMember) int {
	if r.spec.block > 0 {
		start, _ := r.spec.blockOf(m.done())
		return start
	}
	return bits.TrailingZeros64(r.spec.good() &^ m.Settled)
}

// look reads the object of a block. The response says where the object ends.
func (r *landingReader) look(e *model.Event, m int) {
	if e.Kind != model.Call || !strings.HasPrefix(e.Key, r.of+"/") {
		return
	}
	x := r.ask(e)
	if !x.heard() || x.answer.Err != "" && x.answer.Err != "not-found" {
		return
	}
	end, ok := r.ends[x.answer.Digest]
	r.add(e, m, landing.put, func(_, after *landingState) bool {
		return !ok || int(after.Members[m].Held) == end
	}, "look")
}

// end compares what the audit found.
func (r *landingReader) end() {
	if c := r.audit.Committed(r.at.Group, r.at.Topic, r.partition); c.Seq != 0 {
		r.final("the group's offset is "+strconv.FormatInt(c.Offset, 10),
			func(s *landingState) bool { return int64(s.Commit) == max(0, c.Offset) })
	}
	var stored, dead uint64
	for i := range r.audit.Objects {
		for j := range r.audit.Objects[i].Parts {
			p := &r.audit.Objects[i].Parts[j]
			if p.Topic != r.at.Topic || p.Partition != r.partition {
				continue
			}
			for k := range p.Records {
				stored |= bit(int(p.Records[k].Offset))
			}
		}
	}
	for _, log := range r.audit.Topic(r.at.DLQ) {
		for i := range log.Records {
			if from := log.Records[i].From; from.Topic == r.at.Topic && from.Partition == r.partition {
				dead |= bit(int(from.Offset))
			}
		}
	}
	r.final("objects hold "+offsets(stored),
		func(s *landingState) bool { return s.Stored == stored })
	r.final("dead letters hold "+offsets(dead),
		func(s *landingState) bool { return s.Dead == dead })
}
