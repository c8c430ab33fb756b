package schedule

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// kinds lists the boundary events in the order in which a message meets them.
var kinds = []model.Kind{model.Request, model.Reply, model.Call, model.Return}

// Point is a place for a fault: one boundary event of one process. That is a request, a response, a call or a
// return.
type Point struct {
	Proc string     // "landing/0"
	Life int        // 1 before the first restart of the process, then 2, and so on
	Kind model.Kind // request or reply for Kafka, call or return for any other server
	Op   string     // Kafka API ("Produce") or call ("put")
	Nth  int        // n-th event of this kind and op in this life, from 1
}

// PointOf returns the point of a boundary event (see [model.Kind.Boundary]).
func PointOf(e *model.Event) Point {
	return Point{Proc: e.Proc, Life: e.Life, Kind: e.Kind, Op: e.Op, Nth: e.Nth}
}

// String returns the point as a schedule file would name it:
// "landing/0 life 1 request OffsetCommit 2".
func (p Point) String() string { return p.owner() + " " + p.event() }

func (p Point) owner() string { return fmt.Sprintf("%s life %d", p.Proc, p.Life) }
func (p Point) event() string { return fmt.Sprintf("%s %s %d", p.Kind, p.Op, p.Nth) }

func (p Point) produces() bool { return p.Kind == model.Request && p.Op == "Produce" }

// simpler returns the points to try instead of p, simplest first. Neither Life
// nor Nth is ever greater than in p, and one of them is smaller: that is what
// makes shrinking end.
func (p Point) simpler() []Point {
	var out []Point
	add := func(life, nth int) {
		q := p
		q.Life, q.Nth = life, nth
		if life >= 1 && nth >= 1 && q != p && !slices.Contains(out, q) {
			out = append(out, q)
		}
	}
	add(1, 1)
	add(1, p.Nth)
	add(p.Life, 1)
	add(p.Life-1, p.Nth)
	// Down by a half, a quarter, ... and 1: a bisection, since a step of 1 alone
	// would cost a run for each occurrence in between.
	for step := p.Nth / 2; step >= 1; step /= 2 {
		add(p.Life, p.Nth-step)
	}
	return out
}

// compareKinds orders kinds as a message meets them.
func compareKinds(a, b model.Kind) int {
	return cmp.Compare(slices.Index(kinds, a), slices.Index(kinds, b))
}

// Do is what a fault does at its point.
type Do int

// What a fault can do.
const (
	Pass     Do = iota // nothing: the event takes effect
	Kill               // the process dies, before the event or after it
	Stop               // the process is asked to end, as by SIGTERM; the event takes effect
	Pause              // the whole process stands still, then goes on with the event
	Delay              // only this event waits; the rest of the process goes on
	Lose               // a request or call never arrives; a reply or return is lost
	Answer             // the process gets an error as the response
	Outage             // all brokers stop when the event comes, and start again after Action.For
	Database           // the database server crashes when the event comes, and is back at once
	Evict              // the process's consumer groups remove it when the event comes; it may join again
	Change             // its topics or groups change when the event comes: see Changes
	Down               // the sink that the event goes to is down for all processes, for Action.For
	Leader             // the leader fails before its followers have the records of a Produce request
	Deploy             // the next life starts, and this one is asked to end when that has joined its group
	Hang               // the call never arrives, and its connection stays open and silent
)

// String returns the lower-case name of d.
func (d Do) String() string {
	names := [...]string{"pass", "kill", "stop", "pause", "delay", "lose", "answer", "outage",
		"database", "evict", "change", "down", "leader", "deploy", "hang"}
	if d < 0 || int(d) >= len(names) {
		return fmt.Sprintf("Do(%d)", int(d))
	}
	return names[d]
}

// Action is what happens at a [Point].
//
// Kill before a request: it is never sent. Kill after a request: it takes effect, and the process never
// sees the response. Kill before a response: the same, later. Kill after a response: the process acts on
// it, and dies before its next request.
//
// Lose a request: it never arrives. Lose a response: the request took effect. In both cases the process
// sees a broken connection.
//
// Answer a request with an error: it has no effect. Answer instead of a response: the request took effect,
// and the process gets an error all the same.
//
// The same holds for calls and returns.
type Action struct {
	Do    Do
	After bool // Kill: after the event took effect, not before it
	// For is how long a Pause, Delay, Outage or Down lasts, and how long after the event a Stop comes. Time is
	// virtual in a simulation, and real on real servers.
	For time.Duration
	// Code depends on Do. Answer: a Kafka error name ("NOT_ENOUGH_REPLICAS") or one of StoreErrors. Database:
	// Crashes or LosesSlot. Change: one of Changes. Down: a mode, such as Unavailable. Others: "".
	Code string
}

// Fault is one thing that goes wrong, at one place. Compare faults with ==. Make one with [ParseFault], [Draw] or
// [Enumerate].
type Fault struct {
	Verb   string // its kind, such as "crash": see Verbs
	At     Point
	Action Action
}
