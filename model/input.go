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

// AbortingID ends the transactional ID with which a run writes input that it then aborts.
const AbortingID = "-hopcheck-aborts"

// AbortsInput reports whether an event belongs to a transaction with [AbortingID].
func (e *Event) AbortsInput() bool { return strings.HasSuffix(e.TxnID, AbortingID) }

// InputEnd is [View.End] without aborted input and its markers at the end of the log. No consumer has to commit these.
func (v *View) InputEnd(topic string, partition int32) int64 {
	if in := v.inputs[Position{Topic: topic, Partition: partition}]; in.aborted {
		return in.end
	}
	return v.End(topic, partition)
}

// inputLog is what was produced to a partition.
type inputLog struct {
	end     int64 // without aborted input
	aborted bool
}

func (v *View) produced(e *Event, p *Part) {
	at := Position{Topic: p.Topic, Partition: p.Partition}
	in := v.inputs[at]
	if e.AbortsInput() {
		in.aborted = true
	} else {
		in.end = max(in.end, appendedEnd(p))
	}
	v.inputs[at] = in
}
