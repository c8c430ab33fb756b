package model

import "strings"

// Kinds of input that a hop gets on request. The first four are also the Class of their records.
const (
	InputTombstones = "tombstones"
	InputUnreadable = "unreadable"
	InputUnstorable = "unstorable"
	InputLarge      = "large"
	InputAborted    = "aborted"
	InputResent     = "resent"
)

// InputLater is a record that only closes the windows of a program. It has this Class if no consumer has to commit it.
const InputLater = "later"

// AbortingID ends the transactional ID with which a run writes input that it then aborts.
const AbortingID = "-hopcheck-aborts"

// AbortsInput reports whether an event belongs to a transaction with [AbortingID].
func (e *Event) AbortsInput() bool { return strings.HasSuffix(e.TxnID, AbortingID) }

// InputEnd is [View.End] without aborted input, its markers and [InputLater] at the end of the log. No consumer has to commit these.
func (v *View) InputEnd(topic string, partition int32) int64 {
	if in := v.inputs[Position{Topic: topic, Partition: partition}]; in.aborted || in.later {
		return in.end
	}
	return v.End(topic, partition)
}

// HasLater reports whether a partition has records of the class [InputLater].
func (v *View) HasLater(topic string, partition int32) bool {
	return v.inputs[Position{Topic: topic, Partition: partition}].later
}

// inputLog is what was produced to a partition.
type inputLog struct {
	end            int64 // without aborted input and later records
	aborted, later bool
}

func (v *View) produced(e *Event, p *Part) {
	at := Position{Topic: p.Topic, Partition: p.Partition}
	in := v.inputs[at]
	if e.AbortsInput() {
		in.aborted = true
	} else if len(p.Records) > 0 && p.Records[0].Class == InputLater { // they come in requests of their own
		in.later = true
	} else {
		in.end = max(in.end, appendedEnd(p))
	}
	v.inputs[at] = in
}
