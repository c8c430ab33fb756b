package model

// The ops that commit the offsets of a group: at once, or when their transaction commits.
const OffsetCommit, TxnOffsetCommit = "OffsetCommit", "TxnOffsetCommit"

// CommitsOffsets reports whether the event is a request that commits offsets, or its reply. That may be part of a transaction.
func (e *Event) CommitsOffsets() bool { return e.Op == OffsetCommit || e.Op == TxnOffsetCommit }

// CommitsOffsetsAtOnce is [Event.CommitsOffsets] outside a transaction.
func (e *Event) CommitsOffsetsAtOnce() bool { return e.Op == OffsetCommit }
