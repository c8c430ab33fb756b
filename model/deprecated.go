package model

import "slices"

// Commit is one partition of a response to OffsetCommit.
//
// Deprecated: Use [Requests] with "OffsetCommit".
type Commit struct {
	Seq       int64 // of the reply
	Took      int64 // when it took effect: see [Event.Took]
	Proc      string
	Life      int
	Topic     string
	Partition int32
	Offset    int64 // the next offset to read
	Applied   bool  // the broker stored it, even if the response was lost
}

// Commits returns each Commit of the group, in the order in which they happened.
//
// Deprecated: Use [Requests] with "OffsetCommit".
func Commits(h *History, group string) []Commit {
	var commits []Commit
	for i := range h.events {
		e := &h.events[i]
		if e.Kind != Reply || e.Op != "OffsetCommit" || e.Group != group {
			continue
		}
		for j := range e.Parts {
			p := &e.Parts[j]
			commits = append(commits, Commit{
				Seq: e.Seq, Took: e.Took(), Proc: e.Proc, Life: e.Life,
				Topic: p.Topic, Partition: p.Partition, Offset: p.Offset,
				Applied: e.Err == "" && p.Err == "",
			})
		}
	}
	slices.SortStableFunc(commits, func(a, b Commit) int { return int(a.Took - b.Took) })
	return commits
}

// Put is the result of a put, conditional or not.
//
// Deprecated: Use [Calls] with "put" and "putif".
type Put struct {
	Seq     int64 // of the return
	Took    int64 // when it took effect: see [Event.Took]
	Proc    string
	Life    int
	Key     string
	Digest  string // of what was to be stored
	Parts   []Part // its lines by partition; shared with the history
	Counts  []Count
	Applied bool // the store holds it, even if the response was lost
}

// Puts returns each Put of h, in the order in which they happened.
//
// Deprecated: Use [Calls] with "put" and "putif".
func Puts(h *History) []Put {
	var puts []Put
	for i := range h.events {
		e := &h.events[i]
		if e.Kind != Return || e.Op != "put" && e.Op != "putif" {
			continue
		}
		puts = append(puts, Put{
			Seq: e.Seq, Took: e.Took(), Proc: e.Proc, Life: e.Life,
			Key: e.Key, Digest: e.Digest, Parts: e.Parts, Counts: e.Counts,
			Applied: e.Err == "",
		})
	}
	slices.SortStableFunc(puts, func(a, b Put) int { return int(a.Took - b.Took) })
	return puts
}

// Send is a record that a program gave to its Kafka client.
//
// Deprecated: Use [Notes] with "send".
type Send struct {
	Seq       int64 // of the note
	Proc      string
	Life      int
	Topic     string
	Partition int32 // -1: not chosen yet
	ID        string
	Key       string
	Digest    string // of the value
}

// Sends returns each Send of h, in the order in which they happened.
//
// Deprecated: Use [Notes] with "send".
func Sends(h *History) []Send {
	var sends []Send
	for n := range Notes(h, "send") {
		sends = append(sends, Send{
			Seq: n.Event.Seq, Proc: n.Event.Proc, Life: n.Event.Life,
			Topic: n.Topic, Partition: n.Partition,
			ID: n.Record.ID, Key: n.Record.Key, Digest: n.Record.Digest,
		})
	}
	return sends
}

// Ack is the outcome that a Kafka client reported for a record.
//
// Deprecated: Use [Notes] with "ack".
type Ack struct {
	Seq       int64 // of the note
	Proc      string
	Life      int
	Topic     string
	Partition int32 // -1: never chosen
	Offset    int64 // of the record, when Outcome is Done; -1: not said
	ID        string
	Outcome   Outcome
	Err       string // why it is not Done
}

// Acks returns each Ack of h, in the order in which they happened.
//
// Deprecated: Use [Notes] with "ack".
func Acks(h *History) []Ack {
	var acks []Ack
	for n := range Notes(h, "ack") {
		acks = append(acks, Ack{
			Seq: n.Event.Seq, Proc: n.Event.Proc, Life: n.Event.Life,
			Topic: n.Topic, Partition: n.Partition, Offset: n.Record.Offset,
			ID: n.Record.ID, Outcome: n.Event.Outcome, Err: n.Event.Err,
		})
	}
	return acks
}

// LogSeq returns the Seq of the event that shows a partition, 0 if the audit did not read it.
//
// Deprecated: Use [Audited.Log].
func (a Audited) LogSeq(topic string, partition int32) int64 {
	if log := a.Log(topic, partition); log != nil {
		return log.Seq
	}
	return 0
}

// Unpublished calls this method of v.Outside. It returns the zero value if Outside has no such method.
//
// Deprecated: Use ProgressOf of package sim/worlds/database.
func (v *View) Unpublished() int {
	if o, ok := v.Outside.(interface{ Unpublished() int }); ok {
		return o.Unpublished()
	}
	return 0
}

// LastChange calls this method of v.Outside. It returns the zero value if Outside has no such method.
//
// Deprecated: Use ProgressOf of package sim/worlds/database.
func (v *View) LastChange() string {
	if o, ok := v.Outside.(interface{ LastChange() string }); ok {
		return o.LastChange()
	}
	return ""
}

// Confirmed calls this method of v.Outside. It returns the zero value if Outside has no such method.
//
// Deprecated: Use ProgressOf of package sim/worlds/database.
func (v *View) Confirmed() string {
	if o, ok := v.Outside.(interface{ Confirmed() string }); ok {
		return o.Confirmed()
	}
	return ""
}
