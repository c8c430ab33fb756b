package model

import (
	"slices"
	"time"
)

// Kind is the kind of an [Event]. The first four cross the boundary of a process. At each of them the
// process can be killed.
type Kind string

// The kinds of event.
const (
	Request Kind = "request" // a request to a Kafka broker
	Reply   Kind = "reply"   // the response to a Request
	Call    Kind = "call"    // a call to an object store, a database or another server
	Return  Kind = "return"  // the result of a Call

	Start  Kind = "start"  // a process starts
	Crash  Kind = "crash"  // a process is killed
	Stop   Kind = "stop"   // a process is asked to end, as by SIGTERM
	Exit   Kind = "exit"   // a process ended by itself; Err is the error that it returned
	Pause  Kind = "pause"  // the whole process stands still
	Resume Kind = "resume" // and goes on

	Fault Kind = "fault" // a fault of the schedule took effect; Note is the fault
	Heal  Kind = "heal"  // faults end, and World.Liveness begins

	Note    Kind = "note"    // what a client or an application was told (see [Notes]), or a process printed or reported
	Alert   Kind = "alert"   // a process needs an operator (Env.Alert); with Proc "": input was not processed in time
	Observe Kind = "observe" // what was read at the end of the run, see [Audited]
)

// Boundary reports whether events of this kind cross the boundary of a process.
func (k Kind) Boundary() bool {
	return k == Request || k == Reply || k == Call || k == Return
}

// Injected reports whether events of this kind say that a fault of a schedule has struck.
func (k Kind) Injected() bool { return k == Fault || k == Crash || k == Pause || k == Stop }

func (k Kind) known() bool {
	switch k {
	case Request, Reply, Call, Return, Start, Crash, Stop, Exit, Pause, Resume,
		Fault, Heal, Note, Alert, Observe:
		return true
	}
	return false
}

// Outcome is what a process can conclude from a response. If the response was lost, the outcome is Unknown. Never
// treat Unknown as NotDone. What really happened is in Err: see [Event].
type Outcome string

// The outcomes. NoOutcome is for events that have none.
const (
	NoOutcome Outcome = ""
	Done      Outcome = "done"
	NotDone   Outcome = "not-done"
	Unknown   Outcome = "unknown"
)

func (o Outcome) known() bool {
	return o == NoOutcome || o == Done || o == NotDone || o == Unknown
}

// Event is one line of a [History]. Fields that an event does not use are zero, except offsets and sequences,
// where -1 means "none" (see [Part]).
//
// A [Reply] or [Return] says what the server did, even if the response was lost and its Outcome is Unknown. If Err
// is empty, here and in the [Part], the request was applied. If Err is set and the Outcome is Unknown, as after
// REQUEST_TIMED_OUT, it may have been applied.
type Event struct {
	Seq     int64         // position in the history, from 1
	At      time.Duration // since the run began; virtual in a simulation
	Proc    string        // process: "billing/0"; "world/0" writes the input; "" is the run itself
	Life    int           // counts the starts of the process, from 1; 0 if Proc is ""
	Kind    Kind
	Op      string  // Kafka API ("Produce"), call ("put"), note ("send", "ack", "ask", "answer")
	Nth     int     // counts events with this Kind and Op since the last Start, from 1; schedules use it
	Of      int64   // of a Reply or Return: the Seq of its Request or Call; 0: not known
	Outcome Outcome // of a response or an Exit; of a Request or Call: NotDone if it never arrived, or see [Event.Late]
	Err     string  // Kafka error name ("NOT_ENOUGH_REPLICAS") or the text of an error

	Producer   int64  // producer ids, numbered from 1 in order of first appearance; 0: none
	Epoch      int16  // producer epoch; meaningful where Producer is not 0
	Group      string // consumer group
	Member     string // member id, renamed "m1", "m2"... in order of first appearance
	Generation int32  // generation of the group (classic) or member epoch (KIP-848)
	TxnID      string // transactional id

	Parts []Part // records and offsets, by partition

	Key    string // object key, or key prefix of a list
	Digest string // of the object's bytes: 16 hex digits
	ETag   string // entity tag that a conditional call requires, or that a result has
	Bytes  int64  // size of the frame or the object, in bytes
	LSN    string // position in a database's log, as text that sorts like the positions
	Counts []Count
	Note   string // more details in one line, such as "commit" for an EndTxn

	// These fields describe a write. They are optional, and no part of [History.Digest]. See [Event.Meaning].
	Sink  string    // what a call writes to, such as "table invoices"
	Place string    // where in the sink, such as the key of a row
	Does  Action    // what the call does there
	Rows  []SinkRow // what the call writes, or what was read at the end
	// Setting is one of the client that the request shows: see [Event.Acks].
	Setting string
	// Source is the line of the user's code that has made a request or call, such as "app.py:13", or [Background]. The
	// alert that input was not processed in time has where the program waits. Only the run of a failure has sources.
	Source string
	// Lake is set in a call and in its result if they are about a table in the object store. The audit of a run sets it.
	Lake *LakeCall
}

// Delivers reports whether e is a response to a Fetch that has records.
func (e *Event) Delivers() bool {
	return e.Kind == Reply && e.Op == "Fetch" && slices.ContainsFunc(e.Parts, func(p Part) bool { return len(p.Records) > 0 })
}

// Late reports whether a request has arrived after its process gave up on it or died: its outcome is Unknown.
func (e *Event) Late() bool { return e.Kind == Request && e.Outcome == Unknown }

// Count is a number with a name: what World.Describe counts in an object, or what a process passed to Env.Report.
type Count struct {
	Of string // the name
	N  int64
}

// Part is what an event says about one partition.
type Part struct {
	Topic     string
	Partition int32
	// Offset is what the event is about: the base offset of a Produce reply, the
	// offset that a Fetch asks from, the next offset to read in a commit. -1: none.
	Offset int64
	// End is the offset after the last record, the high watermark. Fetch replies and the audit have it. -1: not
	// known.
	End int64
	// Stable is the last stable offset. -1: not known.
	Stable int64
	// Sequence is the base sequence of a Produce request. -1: none.
	Sequence int32
	Err      string // Kafka error name for this partition
	Records  []Record
}

// PartOf returns a part whose offsets and sequence are -1, for "none". In a literal Part{} they are 0, which is a
// real offset.
func PartOf(topic string, partition int32) Part {
	return Part{Topic: topic, Partition: partition, Offset: -1, End: -1, Stable: -1, Sequence: -1}
}

// RecordKind says what is at an offset.
type RecordKind string

// What can be at an offset. Data is a normal record.
const (
	Data         RecordKind = ""
	CommitMarker RecordKind = "commit"  // control record: a transaction committed
	AbortMarker  RecordKind = "abort"   // control record: a transaction aborted
	Hole         RecordKind = "hole"    // in an object: there is no record at this offset
	Rejected     RecordKind = "reject"  // in an object: the record is in the dead-letter topic
	Aborted      RecordKind = "aborted" // record of an aborted transaction; only the audit has it
)

func (k RecordKind) known() bool {
	switch k {
	case Data, CommitMarker, AbortMarker, Hole, Rejected, Aborted:
		return true
	}
	return false
}

// Record is one record of a partition, or a record in an object.
type Record struct {
	Offset   int64 // -1: not known yet, as in a Produce request
	Kind     RecordKind
	ID       string // what World.Identify returned
	Key      string
	Digest   string   // of the value: 16 hex digits
	Class    string   // why the application rejects it, as World.Classify says; "": it does not
	Cell     string   // name under which World.Classify counts it, as in [Count]; "": none
	From     Position // of the record that it was made from, as World.Identify says; zero: not known
	Producer int64    // producer ID, numbered as in [Event]; 0: none, or not known
}

// Position is one offset of one partition. The zero value means "not known".
type Position struct {
	Topic     string
	Partition int32
	Offset    int64
}

// Took returns where in the history the request of a response took effect: the Seq of the request or call, or that
// of the response if Of is not known. Servers act when they get a request, and the response may come much later.
func (e *Event) Took() int64 {
	if e.Of != 0 {
		return e.Of
	}
	return e.Seq
}
