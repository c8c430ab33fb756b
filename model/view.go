package model

import (
	"slices"
	"strings"
	"time"
)

// View is the state of a run while it goes on: the ends of the logs, the offsets of the groups, the objects.
// World.Drained gets it. It knows only what the events say, so it can differ from [Audited], which was read from
// the servers at the end.
//
// These events change it. A response repeats what it needs from its request:
//
//   - a [Reply] of "Produce": Parts with Offset, the base offset, and Records with their offsets
//   - a [Reply] of "OffsetCommit": Group, and Parts with Offset, the next offset to read
//   - a [Reply] of "Fetch": Parts with End
//   - a [Return] of "put" or "putif": Key, Digest, ETag, Bytes, Parts; of "delete": Key
//   - a [Fault] that removed records: Parts with Offset, where the log begins now
//   - an [Alert]: Op, the first argument of Env.Alert
//   - a [Note] with Op "ask" or "answer": see [Notes]
//
// If Err is empty, in the event and in the part, the request was applied, even if its Outcome is Unknown.
// Responses count in the order of their requests (see [Event.Took]).
//
// Offsets that a transaction commits ("TxnOffsetCommit") count after the reply to its "EndTxn" with the note
// "commit". If a topic is deleted and created again, its end does not go back.
//
// A View is not safe for concurrent use.
type View struct {
	// Outside is what World.Outside returned, so that World.Drained can use it. If it has a method Apply(*Event),
	// it is called with each event.
	Outside any

	ends, starts    map[Position]int64 // Offset 0 in every key
	data            map[Position]int64 // ends without control records
	inputs          map[Position]inputLog
	commits         map[groupPartition]lastCommit
	offers          map[groupPartition]offer
	lastFetchAt     time.Duration
	txns            map[string]*txnOffsets // by transactional id
	objects         map[string]lastPut
	asked, answered int
	alerts          map[string]int
}

// lastCommit and lastPut also have the Seq of their request (by): a late response must not undo a later request.
type lastCommit struct{ offset, by int64 }

type lastPut struct {
	object Object // Key is empty if it was deleted
	by     int64
}

type groupPartition struct {
	group, topic string
	partition    int32
}

// NewView returns the view of a run in which nothing has happened yet.
func NewView() *View {
	return &View{
		ends:    map[Position]int64{},
		data:    map[Position]int64{},
		inputs:  map[Position]inputLog{},
		starts:  map[Position]int64{},
		commits: map[groupPartition]lastCommit{},
		offers:  map[groupPartition]offer{},
		txns:    map[string]*txnOffsets{},
		objects: map[string]lastPut{},
		alerts:  map[string]int{},
	}
}

// Apply updates the view with the next event. The view keeps e.Parts of a put, so do not change them afterwards.
// It does not keep e.
func (v *View) Apply(e *Event) {
	if o, ok := v.Outside.(interface{ Apply(*Event) }); ok {
		o.Apply(e)
	}
	v.seeOffers(e)
	switch {
	case e.Kind == Note && e.Op == "ask":
		v.asked++
	case e.Kind == Note && e.Op == "answer":
		v.answered++
	case e.Kind == Alert:
		v.alerts[e.Op]++
	case e.Op == "EndTxn" && (e.Kind == Request || e.Err != ""):
		v.ending(e)
	case e.Err != "":
	case e.Kind == Fault:
		for _, p := range e.Parts {
			v.starts[Position{Topic: p.Topic, Partition: p.Partition}] = p.Offset
		}
	case e.Kind == Reply:
		v.reply(e)
	case e.Kind == Return:
		v.store(e)
	}
}

func (v *View) reply(e *Event) {
	if e.TxnID != "" {
		v.transaction(e)
	}
	for i := range e.Parts {
		p := &e.Parts[i]
		if p.Err != "" {
			continue
		}
		switch e.Op {
		case "Produce":
			v.raise(p, appendedEnd(p))
			v.produced(e, p)
		case "Fetch":
			v.raise(p, max(p.End, appendedEnd(&Part{Offset: -1, Records: p.Records})))
		case OffsetCommit:
			at := groupPartition{e.Group, p.Topic, p.Partition}
			if e.Outcome == Unknown && p.Offset < v.commits[at].offset {
				continue // the process had given up on it, and may have committed more since
			}
			v.commit(at, p.Offset, e.Took())
		}
	}
}

func (v *View) commit(at groupPartition, offset, by int64) {
	if by >= v.commits[at].by {
		v.commits[at] = lastCommit{offset, by}
	}
}

// appendedEnd returns the offset after the last record of a part. It uses the base offset and the offsets of the
// records, since one of them may be missing.
func appendedEnd(p *Part) int64 {
	end := int64(0)
	if p.Offset >= 0 {
		end = p.Offset + int64(len(p.Records))
	}
	for i := range p.Records {
		end = max(end, p.Records[i].Offset+1)
	}
	return end
}

func (v *View) raise(p *Part, end int64) {
	at := Position{Topic: p.Topic, Partition: p.Partition}
	if end > v.ends[at] {
		v.ends[at] = end
	}
	for i := range p.Records {
		if r := &p.Records[i]; r.Kind == Data && r.Offset >= v.data[at] {
			v.data[at] = r.Offset + 1
		}
	}
}

// DataEnd is like [View.End], but counts only records that a process has written or fetched, and no control
// records. A consumer need not commit past the control record that ends a transaction.
func (v *View) DataEnd(topic string, partition int32) int64 {
	return v.data[Position{Topic: topic, Partition: partition}]
}

func (v *View) store(e *Event) {
	by := e.Took()
	if by < v.objects[e.Key].by {
		return
	}
	switch e.Op {
	case "put", "putif":
		v.objects[e.Key] = lastPut{object(e), by}
	case "delete":
		v.objects[e.Key] = lastPut{by: by}
	}
}

// End returns the offset after the last record that is known to be in a partition, 0 if it is empty. It learns
// of control records, and of records that other programs wrote, only when a process fetches from the partition.
func (v *View) End(topic string, partition int32) int64 {
	return v.ends[Position{Topic: topic, Partition: partition}]
}

// Partitions returns the highest partition of a topic that is known to have records, plus one. It returns 0 if
// there is none.
func (v *View) Partitions(topic string) (n int32) {
	for at := range v.ends {
		if at.Topic == topic {
			n = max(n, at.Partition+1)
		}
	}
	return n
}

// Committed returns the committed offset of the group: the next one to read. It returns 0 if the group has not committed, for
// example because the partition is empty. It returns at least the offset at which the log begins after a fault
// removed records. A lower commit whose response was lost does not change it.
func (v *View) Committed(group, topic string, partition int32) int64 {
	return max(v.commits[groupPartition{group, topic, partition}].offset,
		v.starts[Position{Topic: topic, Partition: partition}])
}

// Object returns the object with this key, and whether there is one.
func (v *View) Object(key string) (Object, bool) {
	o := v.objects[key].object
	return o, o.Key != ""
}

// Keys returns the keys of the objects that start with prefix, sorted.
func (v *View) Keys(prefix string) []string {
	var keys []string
	for key := range v.objects {
		if v.objects[key].object.Key != "" && strings.HasPrefix(key, prefix) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// Alerts returns how often processes called Env.Alert with what as the first argument.
func (v *View) Alerts(what string) int { return v.alerts[what] }

// Asked returns how often a process got a request of an application.
func (v *View) Asked() int { return v.asked }

// Answered returns how often a process answered a request of an application, whatever the outcome.
func (v *View) Answered() int { return v.answered }
