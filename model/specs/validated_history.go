package specs

import (
	"math/bits"
	"strconv"

	"github.com/hopcheck/hopcheck/model"
)

// conformValidated compares each partition of the topic. These events are steps:
//
//   - the request of an OffsetFetch with a response asks for the position
//   - the first Produce or TxnOffsetCommit of a transaction is also the poll of its batch, which must have been
//     fetched
//   - the request of an InitProducerID ends an open transaction, and gives an epoch
//   - the requests of a Produce, a TxnOffsetCommit and an EndTxn; their replies tell the member
//   - a crash or an exit ends a member
//   - the audit has the final state
//
// A request that was refused changes nothing, and is allowed anywhere.
func conformValidated(h *model.History, at Topology) Conformity {
	var all Conformity
	topic := newReader[*validated, ValidatedState](h, at, nil)
	for p := range at.Partitions {
		r := validatedReader{
			reader: topic.inPartition(p), heard: make(map[int64]bool), ends: make(map[int64]uint8),
			doomed: make(map[int64]bool), idle: make(map[int64]bool),
		}
		r.spec = &validated{
			kip890: true, free: true, faults: validatedFaults{endless, endless, endless, endless},
		}
		if r.spec.records, r.spec.rejects = r.log(); r.fault == nil {
			r.lookAhead()
		}
		r.spec.shared = r.ids[0] != "" && r.ids[0] == r.ids[1]
		all.add(r.compare(r.event, r.end, word[ValidatedState]{internal: []string{
			"output marker", "group marker", "timeout", "move", "drop", "give up", "nothing open",
		}}))
	}
	return all
}

func (r *validatedReader) event(e *model.Event) {
	m := r.replica(e, mostValidatedMembers)
	if m < 0 {
		if e.Op == "OffsetCommit" && e.Group == r.at.Group {
			r.failf("somebody else writes: %s", eventText(e))
		}
		return
	}
	switch {
	case e.Kind == model.Start:
		r.alive[m] = true
	case e.Kind == model.Reply && !heard(e): // the member did not get it
	case !r.alive[m] || e.Kind == model.Reply && r.heard[e.Of]:
		r.never(e)
	case e.Kind == model.Crash || e.Kind == model.Exit:
		r.fetched[m], r.alive[m], r.begun[m] = 0, false, false
		r.add(e, m, (*validated).faulty, nil, "crash")
	case !e.Kind.Boundary():
	case e.Op == "Fetch":
		r.fetch(e, m)
	case e.Op == "OffsetFetch":
		r.position(e, m)
	case e.Op == "JoinGroup" && e.Group == r.at.Group && e.Err == "":
		r.generation = max(r.generation, e.Generation)
	case e.Op == "InitProducerID":
		r.init(e, m)
	case e.Op == "Produce":
		r.begun[m] = r.begun[m] || e.Kind == model.Request
		r.produce(e, m)
	case e.Op == "TxnOffsetCommit":
		r.begun[m] = r.begun[m] || e.Kind == model.Request
		r.offsets(e, m)
	case e.Op == "EndTxn":
		r.ended(e, m)
	case e.Op == "OffsetCommit":
		if e.Kind == model.Request && r.part(e) != nil {
			r.never(e)
		}
	default:
		r.unknown(e)
	}
	if e.Kind == model.Reply {
		r.heard[e.Of] = true
	}
}

// fetch reads which records may be polled.
func (r *validatedReader) fetch(e *model.Event, m int) {
	p := r.part(e)
	if heard(e) && p != nil && p.Err == "" && len(p.Records) > 0 {
		end := uint8(p.Records[len(p.Records)-1].Offset + 1)
		r.fetched[m] = max(r.fetched[m], end)
	}
}

// poll adds the poll of the batch that e is about, if e is its first event.
func (r *validatedReader) poll(e *model.Event, m int, end uint8) *observation[ValidatedState] {
	if end > r.fetched[m] {
		return r.never(e) // only fetched records can be polled
	}
	o := r.add(e, m, (*validated).poll, func(_, after *ValidatedState) bool {
		return after.Members[m].Next == end
	}, "poll")
	o.holds = func(s *ValidatedState) bool {
		me := &s.Members[m]
		return me.Stage >= working && me.Stage <= ending && me.Next == end
	}
	return o
}

func (r *validatedReader) position(e *model.Event, m int) {
	if e.Kind != model.Request {
		return
	}
	offset, ok := r.told(e)
	switch {
	case !ok:
	case r.idle[e.Seq]:
		r.add(e, m, (*validated).askAnyTime, nil).holds = func(s *ValidatedState) bool {
			return s.Commit == offset && r.spec.stable(s)
		}
	case e.Generation < r.generation:
		r.add(e, m, (*validated).askStale, nil, "ask", "assign").holds = func(s *ValidatedState) bool {
			return s.Members[m].Has && s.Commit == offset
		}
	default:
		r.add(e, m, (*validated).askAnyTime, func(_, after *ValidatedState) bool {
			return after.Commit == offset
		}, "ask", "assign")
	}
}

func (r *validatedReader) init(e *model.Event, m int) {
	if e.Kind != model.Request {
		return
	}
	res := r.ask(e).result()
	switch {
	case res.known && !res.did:
	case res.heard:
		r.add(e, m, (*validated).initAnyTime, nil, "init")
	default:
		o := r.add(e, m, (*validated).initAnyTime, nil, "init, answer lost")
		if !res.known {
			o.holds = func(*ValidatedState) bool { return true }
		}
	}
}

func (r *validatedReader) produce(e *model.Event, m int) {
	part, inputs := r.outputs(e)
	if inputs == 0 {
		return
	}
	end := after(inputs)
	if e.Kind == model.Reply {
		if done(e, part) {
			o := r.add(e, m, (*validated).hear, func(before, _ *ValidatedState) bool {
				return before.Members[m].Sent == end
			}, "produce answered")
			o.holds = func(s *ValidatedState) bool {
				return s.Members[m].Stage != working || s.Members[m].Sent < end
			}
		}
		return
	}
	res := r.outcome(e, part)
	if res.known && !res.did {
		return
	}
	o := r.poll(e, m, r.ends[e.Seq])
	r.maybe(o, res)
	actions := res.happened("produce", "produce again")
	if polled := o.holds; r.doomed[e.Seq] && polled != nil {
		actions = append(actions, "produce in vain")
		o.holds = func(s *ValidatedState) bool { return polled(s) || inVainOf(s, m) }
	}
	r.maybe(r.add(e, m, (*validated).produceAnyTime, func(before, after *ValidatedState) bool {
		me := &before.Members[m]
		return inVainOf(before, m) || after.Members[m].Sent == end && (me.Sent == end ||
			r.spec.accepted(me.Sent, end) == inputs)
	}, actions...), res)
}

// maybe allows that o has changed nothing, if the history does not say.
func (r *validatedReader) maybe(o *observation[ValidatedState], res result) {
	if !res.known {
		o.holds = func(*ValidatedState) bool { return true }
	}
}

// happened returns the actions that a successful request can be: the first one, or a repetition.
func (r result) happened(action, again string) []string {
	if r.heard {
		return []string{action, again}
	}
	return []string{action + ", answer lost", again + ", answer lost"}
}

func (r *validatedReader) offsets(e *model.Event, m int) {
	p := r.part(e)
	if p == nil {
		return
	}
	offset := uint8(p.Offset)
	if e.Kind == model.Reply {
		if done(e, p) {
			o := r.add(e, m, (*validated).hear, func(before, _ *ValidatedState) bool {
				return before.Members[m].Next == offset
			}, "offsets answered")
			o.holds = func(s *ValidatedState) bool { return s.Members[m].Stage != offered }
		}
		return
	}
	res := r.outcome(e, p)
	if res.known && !res.did {
		return
	}
	// A member that has asked for its position may commit it again, in a transaction without records of this
	// partition.
	again := func(s *ValidatedState) bool {
		me := &s.Members[m]
		return me.Stage == ready && me.Next == offset && s.Commit == offset
	}
	poll := r.poll(e, m, offset)
	poll.orHolds(again)
	r.maybe(poll, res)
	action := "offsets"
	if !res.heard {
		action = "offsets, answer lost"
	}
	offer := r.add(e, m, (*validated).offer, func(_, after *ValidatedState) bool {
		return after.Ids[r.spec.id(m)].Pending == offset
	}, action)
	offer.orHolds(again)
	r.maybe(offer, res)
}

// ended reads an EndTxn. Its transaction may have nothing of this partition.
func (r *validatedReader) ended(e *model.Event, m int) {
	commits := e.Note == "commit"
	if e.Kind == model.Reply {
		if commits && heard(e) && e.Err == "" {
			o := r.add(e, m, (*validated).hear, nil, "commit answered")
			o.holds = func(s *ValidatedState) bool { return s.Members[m].Stage != ending }
		}
		return
	}
	res := r.ask(e).result()
	if res.known && !res.did {
		return
	}
	if commits && !r.begun[m] {
		r.never(e) // a member does not commit again after a response
		return
	}
	r.begun[m] = !res.heard
	if !commits {
		o := r.add(e, m, (*validated).abortAnyTime, nil, "abort")
		o.holds = func(s *ValidatedState) bool {
			return !res.known || s.Ids[r.spec.id(m)].Phase != ongoing
		}
		return
	}
	o := r.add(e, m, (*validated).commitAnyTime, nil, res.happened("commit", "commit again")...)
	o.holds = func(s *ValidatedState) bool {
		me := &s.Members[m]
		return !res.known || me.Stage <= ready || me.Stage == asking ||
			me.Stage == failed && s.Ids[r.spec.id(m)].Phase != ongoing
	}
}

// end compares what the audit found.
func (r *validatedReader) end() {
	if c := r.audit.Committed(r.at.Group, r.at.Topic, r.partition); c.Seq != 0 {
		r.final("the group's offset is "+strconv.FormatInt(c.Offset, 10),
			func(s *ValidatedState) bool { return int64(s.Commit) == max(0, c.Offset) })
	}
	// Above the last stable offset, readers cannot see what is committed.
	var stable, twice, all uint64
	for _, log := range r.audit.Topic(r.at.Out) {
		for i := range log.Records {
			rec := &log.Records[i]
			if rec.Kind != model.Data || rec.From.Topic != r.at.Topic || rec.From.Partition != r.partition {
				continue
			}
			input := bit(int(rec.From.Offset))
			if rec.Offset < log.Stable {
				twice |= stable & input
				stable |= input
			}
			all |= input
		}
	}
	r.final("the output holds those of "+offsets(stable), func(s *ValidatedState) bool {
		output := r.spec.accepted(0, s.Output)
		return twice == 0 && stable&^output == 0 && output&^all == 0
	})
}

// validatedReader reads one partition out of a history.
type validatedReader struct {
	reader[*validated, ValidatedState]
	ids     [mostValidatedMembers]string // transactional ids
	fetched [mostValidatedMembers]uint8  // offsets below it were fetched in this life
	alive   [mostValidatedMembers]bool   // it has started, and not ended
	begun   [mostValidatedMembers]bool   // it has a transaction to commit
	heard   map[int64]bool               // requests with a response, by Seq
	ends    map[int64]uint8              // where the batch ends, by Seq of a Produce
	doomed  map[int64]bool               // Produces whose transaction gets no offset, by Seq
	idle    map[int64]bool               // OffsetFetches whose result is not used, by Seq

	generation int32 // of a classic group
}

// lookAhead finds out what an event does not say by itself: where the batch of a Produce ends, which a later
// TxnOffsetCommit says, and whether a member uses the position that it asks for. A member also asks for partitions
// that it had before.
func (r *validatedReader) lookAhead() {
	var end [mostValidatedMembers]uint8
	var used, offset [mostValidatedMembers]bool
	var nextAsk [mostValidatedMembers]*model.Event // if its position is used
	events := r.h.Events()
	for i := len(events) - 1; i >= 0; i-- {
		e := &events[i]
		m := r.replica(e, mostValidatedMembers)
		if m < 0 {
			continue
		}
		r.spec.members = max(r.spec.members, m+1)
		if e.TxnID != "" {
			r.ids[m] = e.TxnID
		}
		if e.Kind == model.Crash || e.Kind == model.Exit {
			end[m], used[m], offset[m], nextAsk[m] = 0, false, false, nil
		}
		if e.Kind != model.Request || lateRead(e) {
			continue
		}
		switch e.Op {
		case "EndTxn", "InitProducerID":
			end[m], offset[m] = 0, false
		case "TxnOffsetCommit":
			if p := r.part(e); p != nil {
				end[m], used[m], offset[m] = max(end[m], uint8(p.Offset)), true, true
			}
		case "Produce":
			if _, inputs := r.outputs(e); inputs != 0 {
				end[m], used[m] = max(end[m], after(inputs)), true
				r.ends[e.Seq], r.doomed[e.Seq] = end[m], !offset[m]
			}
		case "Fetch":
			used[m] = used[m] || r.part(e) != nil
		case "OffsetFetch":
			if _, ok := r.told(e); ok {
				// A request with an older generation may come after the one of a new assignment, and does not replace it.
				isUsed := used[m] || nextAsk[m] != nil && nextAsk[m].Generation < e.Generation
				if r.idle[e.Seq], used[m], nextAsk[m] = !isUsed, false, nil; isUsed {
					nextAsk[m] = e
				}
			}
		}
	}
}

// outputs returns the part of a Produce with outputs of this partition, and their inputs.
func (r *validatedReader) outputs(e *model.Event) (part *model.Part, inputs uint64) {
	for i := range e.Parts {
		p := &e.Parts[i]
		if p.Topic != r.at.Out {
			continue
		}
		for j := range p.Records {
			from := p.Records[j].From
			if from.Topic == r.at.Topic && from.Partition == r.partition {
				part = p
				inputs |= bit(int(from.Offset))
			}
		}
	}
	return part, inputs
}

// after returns the offset after the last one in a set.
func after(set uint64) uint8 { return uint8(bits.Len64(set)) }
