package growth

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/facts/replication"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// move is a fault that a child can get.
type move struct {
	verb   string
	action schedule.Action
	// code, if set, returns the error for a request, or "" if the move has no meaning there.
	code func(request) string
	// atResponse says that it strikes when the request has taken effect.
	atResponse bool
	// then, if set, returns a second fault for the next life of the process, or nil if the move has no meaning there.
	then func(request) *schedule.Fault
	// fits says at which requests it has a meaning. Nil: at all.
	fits func(request) bool
	// weight is how often blind children get it.
	weight int
	// cost puts the moves after a mark in order: 1 comes first, and 0 never.
	cost float64
	// link is what it adds to the cost of a chain. With 0, no chain has it.
	link int
}

// The moves that most mistakes need.
const refusal, killAfter, sigterm, killBefore = 0, 1, 2, 3

// pastSession outlasts the usual timeouts of a session and of a rebalance.
const pastSession = 70 * time.Second

var brokerCrashes = schedule.Action{Do: schedule.Broker, Code: schedule.Crashes, For: 30 * time.Second}

var moves = []move{
	refusal:   {verb: "error", action: schedule.Action{Do: schedule.Answer}, code: finalError, weight: 25, cost: 1, link: 2},
	killAfter: {verb: "crash", action: schedule.Action{Do: schedule.Kill, After: true}, fits: changes, weight: 20, cost: 1, link: 3},
	// Soon after a request, most programs wait for input, and so shut down in order.
	sigterm: {verb: "stop", action: schedule.Action{Do: schedule.Stop, For: 200 * time.Millisecond}, fits: isRunning, weight: 8, cost: 1.5, link: 3},

	killBefore: {verb: "crash", action: schedule.Action{Do: schedule.Kill}, weight: 8, cost: 3},

	{verb: "crash", action: schedule.Action{Do: schedule.Kill}, then: staysAway, weight: 8, cost: 1.5},
	{verb: "crash", action: schedule.Action{Do: schedule.Kill}, then: missesCoordinator, fits: isOfMember, weight: 6, cost: 3},
	{verb: "lose", action: schedule.Action{Do: schedule.Lose}, atResponse: true, fits: changes, weight: 6, cost: 4, link: 2},
	{verb: "error", action: schedule.Action{Do: schedule.Answer}, code: retriableError, weight: 3},
	{verb: "error", action: schedule.Action{Do: schedule.Answer, Code: schedule.Throttled}, fits: isOfWeb, weight: 6, cost: 3, link: 2},
	{verb: "error", action: schedule.Action{Do: schedule.Answer, Code: schedule.CutOff}, atResponse: true, fits: hasBody, weight: 3, cost: 4},
	{verb: "down", action: schedule.Action{Do: schedule.Down, Code: schedule.Unavailable, For: 3 * time.Minute}, weight: 8, cost: 3},
	{verb: "down", action: schedule.Action{Do: schedule.Down, Code: schedule.Unavailable, For: 10 * time.Second}, weight: 4, link: 3},
	{verb: "stop", action: schedule.Action{Do: schedule.Stop}, fits: isRunning, weight: 4, cost: 5},
	{verb: "pause", action: schedule.Action{Do: schedule.Pause, For: pastSession}, weight: 6, cost: 4},
	{verb: "evict", action: schedule.Action{Do: schedule.Evict}, fits: isOfMember, weight: 6, cost: 4},
	{verb: "deploy", action: schedule.Action{Do: schedule.Deploy}, fits: mayBeReplaced, weight: 2},
	{verb: "delay", action: schedule.Action{Do: schedule.Delay, For: 70 * time.Second}, weight: 2},
	{verb: "outage", action: schedule.Action{Do: schedule.Outage, For: time.Minute}, weight: 2},
	{verb: "broker", action: brokerCrashes, weight: 1},
}

// staysAway lets a process come back so late that another replica takes over.
func staysAway(r request) *schedule.Fault {
	if r.Restart == nil {
		return nil
	}
	return &schedule.Fault{Verb: "pause", At: *r.Restart, Action: schedule.Action{Do: schedule.Pause, For: pastSession}}
}

// missesCoordinator lets the broker of the group fail while a process joins again.
func missesCoordinator(r request) *schedule.Fault {
	joins := schedule.Point{Proc: r.At.Proc, Life: r.At.Life + 1, Kind: model.Request, Op: "JoinGroup", Nth: 1}
	return &schedule.Fault{Verb: "broker", At: joins, Action: brokerCrashes}
}

func finalError(r request) string {
	if replication.Reads(r.At.Op) { // a stream can only break
		return ""
	}
	return schedule.Finals(r.At)[0]
}

func retriableError(r request) string {
	if r.At.Op == "Produce" { // the first one needs acks=all
		return "NOT_LEADER_FOR_PARTITION"
	}
	return schedule.Retriable(r.At)
}

func isOfWeb(r request) bool       { return r.At.Op == model.HTTP }
func changes(r request) bool       { return !r.Reads }
func hasBody(r request) bool       { return r.Reads && r.Response.HasBody() }
func isRunning(r request) bool     { return !r.AtShutdown }
func isOfMember(r request) bool    { return r.OfMember }
func mayBeReplaced(r request) bool { return r.OfMember && !r.AtShutdown }

// at returns the faults of a move at a request, or nil if it has no meaning there.
func (m move) at(r request) []schedule.Fault {
	f := schedule.Fault{Verb: m.verb, At: r.At, Action: m.action}
	if m.atResponse {
		f.At = r.Response
	}
	if m.code != nil {
		f.Action.Code = m.code(r)
	}
	switch {
	case m.code != nil && f.Action.Code == "", m.fits != nil && !m.fits(r), r.AcceptedBefore && f.Rejects():
		return nil
	case m.then == nil:
		return []schedule.Fault{f}
	}
	if second := m.then(r); second != nil {
		return []schedule.Fault{f, *second}
	}
	return nil
}

// moveOf returns the index of the first move that is like a fault, or -1.
func moveOf(f schedule.Fault) int {
	return slices.IndexFunc(moves, func(m move) bool {
		if m.code != nil {
			m.action.Code = m.code(request{At: f.At})
		}
		return m.verb == f.Verb && m.action.Code == f.Action.Code && m.action.After == f.Action.After && m.action.For <= f.Action.For
	})
}
