package specs

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/model/check"
)

// specification is a specification with its parameters.
type specification[S comparable] interface{ spec() check.Spec[S] }

// reader reads a history as steps of a specification P with states S. Each specification
// embeds it in a reader of its own, which knows what its events mean.
type reader[P specification[S], S comparable] struct {
	h     *model.History
	at    Topology
	by    []*model.Event // responses, by the Seq of their request
	audit *model.Audited
	// of names the part of the history that is read, and partition is its partition.
	of        string
	partition int32
	// lasting says that a call takes effect at some moment before its return.
	lasting bool

	spec  P
	seen  []observation[S]
	fault error // why the history cannot be compared
}

func newReader[P specification[S], S comparable](h *model.History, at Topology, spec P) reader[P, S] {
	audit := model.Audit(h)
	return reader[P, S]{h: h, at: at, by: answers(h), audit: &audit, spec: spec}
}

// inPartition returns a reader of one partition of the topic.
func (r reader[P, S]) inPartition(partition int32) reader[P, S] {
	r.partition, r.of = partition, r.at.Topic+"/"+strconv.Itoa(int(partition))
	return r
}

// compare reads every event and then the audit, and follows the steps. It fills in what w does not have yet.
func (r *reader[P, S]) compare(event func(e *model.Event), end func(), w word[S]) Conformity {
	events := r.h.Events()
	for i := 0; i < len(events) && r.fault == nil; i++ {
		switch e := &events[i]; {
		case lateRead(e) || e.Of > 0 && e.Of <= int64(i) && lateRead(&events[e.Of-1]):
		case e.Late() && !slices.Contains(clientCalls, e.Op):
			r.failf("the specification says nothing of requests that arrive late: %s", eventText(e))
		default:
			event(e)
		}
	}
	if r.fault == nil {
		end()
	}
	w.of, w.spec, w.seen = r.of, r.spec.spec(), r.seen
	if r.fault != nil {
		return Conformity{Undecided: []string{fmt.Sprintf("%s of %s: %v", w.spec.Name, w.of, r.fault)}}
	}
	return follow(w)
}

// failf ends the comparison and says why.
func (r *reader[P, S]) failf(format string, args ...any) { r.fault = fmt.Errorf(format, args...) }

// lateRead reports whether a request changes nothing, and has arrived after its process gave up on it. It is no step.
func lateRead(e *model.Event) bool { return e.Late() && (e.Op == "Fetch" || e.Op == "OffsetFetch") }

// unknown ends the comparison at an event that the specification does not know.
func (r *reader[P, S]) unknown(e *model.Event) {
	if !slices.Contains(clientCalls, e.Op) {
		r.failf("the specification says nothing of %s: %s", e.Op, eventText(e))
	}
}

// clientCalls are requests that clients make by themselves. The specifications leave them out.
var clientCalls = []string{
	"ApiVersions", "Metadata", "FindCoordinator", "ListOffsets", "InitProducerID", "OffsetForLeaderEpoch",
	"ConsumerGroupHeartbeat", "ConsumerGroupDescribe", "Heartbeat", "JoinGroup", "SyncGroup", "LeaveGroup",
}

// replica returns the number of the hop's replica that an event belongs to, or -1 for other processes. A state has
// room for this many replicas.
func (r *reader[P, S]) replica(e *model.Event, room int) int {
	name, number, ok := strings.Cut(e.Proc, "/")
	if !ok || name != r.at.Proc {
		return -1
	}
	n, err := strconv.Atoi(number)
	if err != nil || n >= room {
		r.failf("a state has room for %d replicas, and there is %s", room, e.Proc)
		return -1
	}
	return n
}

// add appends an observation of a step: one of the actions, by who. Does is the part of the specification that has
// these actions.
func (r *reader[P, S]) add(
	e *model.Event, who int, does func(spec P, c *check.Out[S], s *S, who int),
	fits func(before, after *S) bool, actions ...string,
) *observation[S] {
	o := observation[S]{
		seq: e.Seq, what: func() string { return eventText(e) }, who: who, actions: actions, fits: fits,
	}
	spec := r.spec
	o.only = func(c *check.Out[S], s *S) { does(spec, c, s, who) }
	if returns := r.by[e.Seq]; r.lasting && e.Kind == model.Call && returns != nil {
		o.until = returns.Seq
	}
	r.seen = append(r.seen, o)
	return &r.seen[len(r.seen)-1]
}

// never appends an observation that no step fits.
func (r *reader[P, S]) never(e *model.Event) *observation[S] {
	return r.add(e, check.Nobody, nil, nil)
}

// final appends what the audit says of the state at the end.
func (r *reader[P, S]) final(what string, holds func(s *S) bool) {
	r.seen = append(r.seen, observation[S]{
		seq: int64(r.h.Len()), what: func() string { return "the audit says: " + what },
		who: check.Nobody, holds: holds,
	})
}

// ask returns request e with its response. Do not call it for responses.
func (r *reader[P, S]) ask(e *model.Event) exchange { return exchange{e, r.by[e.Seq]} }

// outcome returns the result of part p of a request.
func (r *reader[P, S]) outcome(e *model.Event, p *model.Part) result {
	x := r.ask(e)
	res := x.result()
	if q := partOf(x.answer, p.Topic, p.Partition); q != nil && q.Err != "" {
		res.did = false
	}
	return res
}

// part returns the part of an event that is about the partition, or nil.
func (r *reader[P, S]) part(e *model.Event) *model.Part { return partOf(e, r.at.Topic, r.partition) }

// told returns the offset in the response to an OffsetFetch, if its process got one.
func (r *reader[P, S]) told(e *model.Event) (offset uint8, ok bool) {
	x := r.ask(e)
	p := r.part(x.answer)
	if !x.heard() || p == nil || p.Err != "" || x.answer.Err != "" {
		return 0, false
	}
	return uint8(max(0, p.Offset)), true
}

// partOf returns the part of an event that is about a partition, or nil. The event may be nil.
func partOf(e *model.Event, topic string, partition int32) *model.Part {
	if e == nil {
		return nil
	}
	for i := range e.Parts {
		if p := &e.Parts[i]; p.Topic == topic && p.Partition == partition {
			return p
		}
	}
	return nil
}

// log returns how many records the partition holds by the audit, and which of them the
// contract rejects.
func (r *reader[P, S]) log() (records int, rejects uint64) {
	log := r.audit.Log(r.at.Topic, r.partition)
	switch {
	case log == nil:
		r.failf("no audit has read its log")
		return 0, 0
	case log.End > maxOffsets:
		r.failf("it has %d offsets, and a state has room for %d", log.End, maxOffsets)
		return 0, 0
	case log.Start != 0 || int64(len(log.Records)) != log.End:
		r.failf("its log begins at %d or has holes", log.Start)
		return 0, 0
	}
	for i := range log.Records {
		switch rec := &log.Records[i]; {
		case rec.Kind != model.Data:
			r.failf("its log holds what transactions leave")
		case rec.Class != "":
			rejects |= bit(int(rec.Offset))
		}
	}
	return int(log.End), rejects
}

// exchange is a request or call of a history, and its response.
type exchange struct {
	ask    *model.Event
	answer *model.Event // nil if nothing was answered
}

// heard reports whether the process got the response.
func (x exchange) heard() bool {
	return x.answer != nil && x.answer.Outcome != model.Unknown
}

// result is what a history says of a request: whether it took effect, whether that is known, and
// whether the process got the response.
type result struct{ did, known, heard bool }

// result returns the result by the response as a whole. The response for one partition may differ.
func (x exchange) result() result {
	switch {
	case x.ask.Outcome == model.NotDone:
		return result{known: true, heard: x.heard()}
	case x.answer == nil:
		return result{}
	}
	return result{did: x.answer.Err == "", known: true, heard: x.heard()}
}

// took returns the actions that a request can be: done, done with its response lost, failed, or
// refused if there is such an action. A request without a response can be any of them.
func (r result) took(action string, refused ...string) []string {
	lost, fails := action+", answer lost", action+" fails"
	switch {
	case !r.known:
		return append(refused, lost, fails)
	case r.did && r.heard:
		return []string{action}
	case r.did:
		return append(refused[:0:0], lost)
	}
	return append(refused, fails)
}

// heard reports whether e is a response that its process got.
func heard(e *model.Event) bool {
	return (e.Kind == model.Reply || e.Kind == model.Return) && e.Outcome != model.Unknown
}

// done reports whether e is a response that its process got, and that says that part p is done.
func done(e *model.Event, p *model.Part) bool { return heard(e) && e.Err == "" && p.Err == "" }

// answers returns the response to each event, by the Seq of the event.
func answers(h *model.History) []*model.Event {
	events := h.Events()
	by := make([]*model.Event, len(events)+1)
	for i := range events {
		if of := events[i].Of; of > 0 && of < int64(len(by)) {
			by[of] = &events[i]
		}
	}
	return by
}

// eventText returns an event as a line of a history, shortened.
func eventText(e *model.Event) string {
	const most = 160
	text := string(model.AppendText(nil, e))
	if len(text) > most {
		text = strings.ToValidUTF8(text[:most], "") + "..."
	}
	return text
}
