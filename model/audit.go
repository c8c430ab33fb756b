package model

import (
	"cmp"
	"slices"
	"strings"
)

// Audited is what the servers had at the end of a run. It shares its slices with the history: do not change them.
//
// It comes from the events of kind [Observe], one for each thing that was read:
//
//   - Op "log", a partition: Parts[0] has Topic, Partition, Offset (the log start), End, Stable, and as Records
//     everything that can be read, also control records ([CommitMarker], [AbortMarker]) and records of aborted
//     transactions ([Aborted]).
//   - Op "commit", an offset of a group: Group, and in Parts[0] Topic, Partition and Offset, the next offset to
//     read, -1 if the group has not committed.
//   - Op "object": Key, Digest, ETag, Bytes, and what World.Describe returned: Parts with its records, and Counts.
//   - Op "row", "outbox" and "slot" are of PostgreSQL in the examples of this project: see [Row], [OutboxRow] and
//     [Slot].
//
// Other events, such as those of your World.Outside, only count in Seen. An event with Err, or whose part has Err,
// could not be read. It is in Failed and not in the lists, so what the lists do not have may exist. If something
// was read twice, the later event counts.
type Audited struct {
	Logs    []Log         // by topic and partition
	Commits []GroupOffset // by group, topic and partition
	Objects []Object      // by key
	Rows    []Row         // by key
	Outbox  []OutboxRow   // by id
	Slot    Slot          // Seq is 0 without a slot
	Failed  []*Event      // what could not be read
	Seen    int           // number of events of kind Observe
}

// FirstObject is the Note of an object that is at the end of a run as it was at the beginning. Its event has no rows.
const FirstObject = "first"

// GroupOffset is a committed offset: the next one that a group would read.
type GroupOffset struct {
	Group, Topic string
	Partition    int32
	Offset       int64 // -1: the group has none
	Seq          int64 // Seq of the event that shows it
}

// Object is one object of an object store.
type Object struct {
	Key, Digest, ETag string
	Bytes             int64
	Parts             []Part // its records, by partition
	Counts            []Count
	Seq               int64 // Seq of the event that shows it
}

// Audit returns what the servers had at the end of h. If h has no events of kind [Observe], it returns the zero
// value.
func Audit(h *History) Audited {
	var a Audited
	for i := range h.events {
		e := &h.events[i]
		if e.Kind != Observe {
			continue
		}
		a.Seen++
		if failed(e) {
			a.Failed = append(a.Failed, e)
			continue
		}
		switch e.Op {
		case "log":
			for j := range e.Parts {
				a.Logs = append(a.Logs, logOf(&e.Parts[j], e.Seq))
			}
		case "commit":
			for j := range e.Parts {
				a.Commits = append(a.Commits, groupOffset(e, &e.Parts[j]))
			}
		case "object":
			a.Objects = append(a.Objects, object(e))
		default:
			a.databaseRead(e)
		}
	}
	a.Logs = lastOf(a.Logs, Log.compare)
	a.Commits = lastOf(a.Commits, GroupOffset.compare)
	a.Rows = lastOf(a.Rows, Row.compare)
	a.Outbox = lastOf(a.Outbox, OutboxRow.compare)
	a.Objects = lastOf(a.Objects, func(x, y Object) int { return strings.Compare(x.Key, y.Key) })
	return a
}

// Ran reports whether h had events of kind [Observe]. If not, empty lists do not mean that the servers had
// nothing.
func (a Audited) Ran() bool { return a.Seen > 0 }

// Committed returns the committed offset of the group. Its Offset is -1 if the group has not committed. Its Seq is also 0 if the
// audit has no event about it.
func (a Audited) Committed(group, topic string, partition int32) GroupOffset {
	want := GroupOffset{Group: group, Topic: topic, Partition: partition, Offset: -1}
	if i, ok := slices.BinarySearchFunc(a.Commits, want, GroupOffset.compare); ok {
		return a.Commits[i]
	}
	return want
}

// GroupUnread reports whether some offset of the group could not be read.
func (a Audited) GroupUnread(group string) bool {
	return slices.ContainsFunc(a.Failed, func(e *Event) bool {
		return e.Op == "commit" && e.Group == group
	})
}

// ObjectsUnread reports whether some object could not be read.
func (a Audited) ObjectsUnread() bool {
	return slices.ContainsFunc(a.Failed, func(e *Event) bool {
		_, read := slices.BinarySearchFunc(a.Objects, e.Key,
			func(o Object, key string) int { return strings.Compare(o.Key, key) })
		return e.Op == "object" && !read
	})
}

func (g GroupOffset) compare(h GroupOffset) int {
	return cmp.Or(strings.Compare(g.Group, h.Group), strings.Compare(g.Topic, h.Topic),
		cmp.Compare(g.Partition, h.Partition))
}

func groupOffset(e *Event, p *Part) GroupOffset {
	return GroupOffset{
		Group: e.Group, Topic: p.Topic, Partition: p.Partition, Offset: p.Offset, Seq: e.Seq,
	}
}

func object(e *Event) Object {
	return Object{
		Key: e.Key, Digest: e.Digest, ETag: e.ETag, Bytes: e.Bytes,
		Parts: e.Parts, Counts: e.Counts, Seq: e.Seq,
	}
}

// failed reports whether an event or one of its parts has an error.
func failed(e *Event) bool {
	if e.Err != "" {
		return true
	}
	for i := range e.Parts {
		if e.Parts[i].Err != "" {
			return true
		}
	}
	return false
}

// lastOf sorts s and keeps the last of equal elements. It reuses s.
func lastOf[T any](s []T, compare func(T, T) int) []T {
	slices.SortStableFunc(s, compare)
	kept := s[:0]
	for i := range s {
		if i+1 == len(s) || compare(s[i], s[i+1]) != 0 {
			kept = append(kept, s[i])
		}
	}
	return kept
}
