package faultplan

import (
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The columns of the table.
const (
	killed     = "killed"
	sigterm    = "SIGTERM"
	refused    = "refused"
	noResponse = "no response"
	late       = "late"
	paused     = "paused"
	rebalance  = "rebalance"
	down       = "down"
	slow       = "slow"
	race       = "race"
	deploy     = "deploy"
	change     = "change"
	broker     = "broker"
)

var columns = []string{killed, sigterm, refused, noResponse, late, paused, rebalance, down, slow, race, deploy, change, broker}

// level says how often a recipe is used.
type level int

const (
	always level = iota // with each input, and on each error path
	usual               // with two inputs; on error paths only with recipe.handlers
	extra               // with one input, and only in a simulation. In real time, another recipe must find its mistake
	single              // with one input, also in real time. Of the error paths that it leads to, only handlers get rows
)

// recipe is one schedule for a cell.
type recipe struct {
	column string
	level  level
	of     class
	// faults are lines of a schedule, with semicolons between them and the placeholders of [target.fill]. If one of
	// these has no value for a request, the recipe is not used there.
	faults string
	// cluster says that it is among clusterRecipes.
	cluster bool
	// core says that a kind of write or commit gets it in each test, however short: see core.go.
	core bool
	// prolongs says that the fault gets another run, for the quiet time, if the program is still trying at its end: see lasting.go.
	prolongs bool
	// quick replaces faults if there is no time to wait for a session timeout. It is mostly "".
	quick string
	// lasts is the value of the placeholder $time, and twice that of $half. short is its value where minutes are too long: see [Options.timeOf].
	lasts, short time.Duration
	// settable says that Options.Outage replaces lasts. It only shortens other times.
	settable bool
	// onRequest is the verb of the faults, if a campaign uses it only on request: see [OnRequest].
	onRequest string
	// at chooses the request. Nil: one with the highest stake.
	at func([]*step) *step
	// fits says at which requests the faults have a meaning. Nil: at all.
	fits func(target) bool
	// needs is what must happen while the fault lasts. Nil: it is enough that the fault strikes its request.
	needs *condition
	// handlers says that dead letters, retry topics and compensations get the recipe. Package growth has the other error paths.
	handlers bool
	// repeats says that the retries after a recipe of the level single get its error too, because other code may send them.
	repeats bool
	// input replaces that of the run at which the recipe was aimed, unless it is "".
	input string
	// flowing says that input must go on coming after the fault. alone says that other replicas must be spared.
	flowing, alone bool
	// trickles says that input must come during the whole fault, and after it. anyInput says that only some input has a request that fits.
	trickles, anyInput bool
	// atMidnight says that a day ends during the fault. duringFlush says that records come during it: see slow.go.
	atMidnight, duringFlush bool
	// whileCollecting says that it strikes between two flushes of a slow program.
	whileCollecting bool
	// successor is atRestart or atTakeover if the recipe ends a process so that the one which goes on with its work meets faults.
	successor string
	// inRecovery says that the requests with which such a successor recovers get the recipe.
	inRecovery bool
	// after is set if the recipe only follows certain faults. It returns its request in the run of such a goal, and otherwise nil.
	after func(goal, *run) *step
}

// OnRequest returns the verbs that a campaign uses only if the user asks for them. For downtime, that is so only on the
// real clock.
func OnRequest() (verbs []string) {
	for _, r := range recipes {
		if r.onRequest != "" && !slices.Contains(verbs, r.onRequest) {
			verbs = append(verbs, r.onRequest)
		}
	}
	return verbs
}

// rejects reports whether the recipe is one of the main ones with a final error.
func (r *recipe) rejects() bool { return r.level == always && r.column == refused }

// leadsOn reports whether further faults are added to those of the recipe. Not so if it is costly, or combines two already.
func (r *recipe) leadsOn() bool {
	return r.onRequest == "" && !r.duringFlush && (r.level != single || !strings.Contains(r.faults, ";"))
}

func first(all []*step) *step { return all[0] }
func last(all []*step) *step  { return all[len(all)-1] }

// firstWithInput leaves out the requests with which a program sets itself up, unless there are no others.
func firstWithInput(all []*step) *step {
	return all[max(slices.IndexFunc(all, func(s *step) bool { return s.stake >= withInput }), 0)]
}

// The faults that show whether a program gives up after some retries: a final error each time, or the error that it has had.
const refusedAgain, refusedAlike = "$refusals", "$repeats"

const killedBefore, killedAfter = "crash $me before $event", "crash $me after $event"

// The group forgets the process at once, and its replica comes back late. So another replica gets its partitions.
const killedAndReplaced = "evict $replaceable at $answer; crash $me before $answer; pause $restarted for $time"

const peerJoinsLate = "$latecomer"

const lateResponse = "delay $me $answer by $time"

const poisoned = "down $me at $event for $time " + schedule.Poison

const leaderFails = "leader $me at $event"

const conflicting = "error $me $event conflict"

// recipes are in the order in which they run: those that find most mistakes come first.
var recipes = append([]recipe{
	{column: killed, of: writes | commits, faults: killedAfter, inRecovery: true, core: true},
	{column: killed, of: writes | commits, faults: "wipe $me after $event", onRequest: "wipe"},
	// A backlog may be done at the first commit. Then no later record needs the state.
	{column: killed, of: commits, faults: "wipe $me after $event", onRequest: "wipe", flowing: true},
	{column: late, of: writes, faults: "delay $me $event by $commit; crash $me before $event", needs: commitsChance, inRecovery: true, core: true},
	{column: killed, of: writes | commits, faults: killedBefore, core: true},
	{column: refused, of: writes | reads, faults: "error $me $event $final", inRecovery: true, core: true},
	{column: sigterm, of: writes, faults: "stop $running at $event", inRecovery: true},
	{column: refused, of: writes, faults: refusedAgain},

	{column: refused, level: usual, of: writes | commits | reads, faults: "error $me $event $retriable"},
	{column: refused, level: usual, of: writes, faults: "error $me $statement conflict"},
	{column: refused, level: usual, of: writes, faults: "error $me $locking deadlock"},
	{column: change, level: usual, of: writes | commits, faults: "change $me at $event adds-partition"},
	{column: change, level: usual, of: writes | commits, faults: "change $member at $event expires-offsets"},
	{column: change, level: usual, of: writes | commits, faults: "$behind change $member at $event removes-records"},
	{column: sigterm, level: usual, of: writes | commits, faults: "stop $running at $cause $meanwhile", flowing: true},
	{column: rebalance, level: usual, of: writes | commits, faults: "$rejoin", flowing: true},
	{column: rebalance, level: usual, of: writes | commits, faults: peerJoinsLate, flowing: true, alone: true},
	{column: noResponse, level: usual, of: writes | commits | reads, faults: "lose $me $answer", handlers: true, inRecovery: true},
	{column: noResponse, level: single, of: writes | reads, faults: "timeout $me at $event for $time", lasts: 70 * time.Second},
	{
		column: paused, level: usual, of: writes | commits, faults: "pause $me at $event for $time", alone: true, needs: replacement,
		quick: "evict $replaceable at $event; pause $me at $event for $time", lasts: 50 * time.Second, short: 8 * time.Second,
	},
	{column: rebalance, level: usual, of: writes | commits, faults: "evict $member at $event"},
	// A member that is told so but not removed would hold up its group for a session timeout.
	{column: refused, level: usual, of: commits, faults: "error $me $event $final", quick: "evict $member at $event"},
	{column: late, level: usual, of: commits, faults: "delay $me $event by $commit; crash $me after $event"},
	{
		column: down, level: usual, of: writes | commits | reads, faults: "down $me at $event for $time unavailable",
		lasts: engine.UsualOutage, short: shortOutage, settable: true, handlers: true, inRecovery: true, prolongs: true,
	},
	{
		column: slow, level: usual, of: writes | commits | reads, faults: "delay $me $event by $time",
		lasts: 70 * time.Second, short: 5 * time.Second, needs: overtaker, handlers: true, inRecovery: true,
	},
	{column: deploy, level: usual, of: writes | commits, faults: "deploy $member at $event", flowing: true},

	{column: killed, level: extra, of: writes | commits, faults: killedBefore, at: first},
	{column: killed, level: extra, of: writes | commits, faults: killedAfter, at: first},
	{column: refused, level: extra, of: writes, faults: "error $me $event $final", at: first},
	{column: refused, level: single, of: writes, faults: "error $me $event $forbidden", at: last},
	{column: sigterm, level: single, of: reads, faults: "stop $running at $event"},
	{column: down, level: single, of: writes | reads, faults: "down $me at $event for $time throttled", lasts: time.Minute},
	{column: down, level: single, of: writes | reads, faults: "down $me at $event for $time refuses", lasts: time.Minute},
	{column: down, level: single, of: writes | reads, faults: "down $me at $event for $time hangs", lasts: engine.UsualOutage, settable: true},
	{column: down, level: extra, of: writes, faults: "database $me at $event crashes"},

	{column: broker, level: usual, of: writes, faults: leaderFails, handlers: true, fits: target.needsLeaderFault},

	{column: refused, level: single, of: writes, faults: "error $me $event read-only", fits: target.firstWrite},
	{
		column: refused, level: single, of: writes, faults: "down $me at $event for $time partial-bulk",
		lasts: time.Minute, short: shortOutage, fits: target.Bulk,
	},
	{
		column: down, level: single, of: writes | reads, faults: "down $me at $event for $time closed-port",
		lasts: time.Minute, short: 5 * time.Second, fits: target.dials,
	},
	{column: noResponse, level: single, of: reads, faults: "error $me $answer cut-off"},
	{column: noResponse, level: single, of: writes | reads, faults: "hang $me at $event", onRequest: "hang"},

	{column: refused, level: single, of: reads, faults: "error $me $event deadlock", fits: target.locks},
	{column: refused, level: single, of: reads, faults: conflicting, fits: target.locks},
	{column: refused, level: single, of: writes, faults: "error $me $event partial-1", fits: outlasts(1)},
	{column: refused, level: single, of: writes, faults: "error $me $event partial-2", fits: outlasts(2)},
	{column: refused, level: single, of: writes, faults: "error $me $event partial-3", fits: outlasts(3)},

	{column: refused, level: single, of: writes, faults: "error $me $event internal", fits: target.hasInternalErrors},
	{column: noResponse, level: single, of: writes, faults: "error $me $answer internal", fits: target.atMongo},

	{
		column: killed, level: single, of: commits, faults: "downtime $me before $event for $time",
		lasts: usualDowntime, settable: true, onRequest: "downtime",
	},
	{
		column: killed, level: single, of: writes, faults: "downtime $me after $event for $time",
		lasts: usualDowntime, settable: true, onRequest: "downtime",
	},

	{column: refused, level: usual, of: writes | reads, faults: refusedAlike},
	// The first write creates its row. The delay is below the 5 s for which many programs wait.
	{
		column: race, level: single, of: writes, faults: "delay $me $event by $time", lasts: 4500 * time.Millisecond,
		at: first, fits: target.races, alone: true, needs: competitor, anyInput: true, // only some input shows several calls at once
	},
	// After 45 s of an outage, a circuit breaker is open, or partitions are paused. Then SIGTERM comes, or the partitions of
	// another replica, whose session has ended.
	{
		column: sigterm, level: single, of: writes, faults: "down $me at $event for $time unavailable; stop $me at $event plus $half",
		lasts: 90 * time.Second, short: shortOutage, fits: target.firstAtServer, alone: true,
	},
	{
		column: rebalance, level: single, of: writes, faults: "down $me at $event for $time unavailable; pause $replaceable at $event for $time",
		lasts: 90 * time.Second, fits: target.firstAtServer, alone: true,
	},
	{column: refused, level: usual, of: writes, faults: "error $me $event invalid", fits: target.mayViolateConstraint},
	// Queues and buffers fill up.
	{
		column: down, level: single, of: writes, faults: "down $me at $event for $time unavailable",
		lasts: time.Minute, short: shortOutage, input: schedule.Flood, fits: target.firstOfAll, at: firstWithInput,
	},
	{column: refused, level: single, of: writes | reads, faults: "error $me $event unauthorized", fits: target.hasCredentials},
	{
		column: refused, level: single, of: writes | reads, faults: "error $me $event refused",
		fits: target.hasStatedRefusal, handlers: true, repeats: true,
	},

	// A client that takes a stored commit of a table for a failed one commits again, or deletes its files.
	{column: noResponse, level: single, of: writes, faults: "error $me $answer $retriable", fits: target.commitsOverHTTP},
	{column: refused, level: single, of: writes, faults: conflicting, fits: target.commitsWithCondition},

	{
		column: down, level: single, of: starts, faults: "down $me at $event for $time refuses",
		lasts: engine.UsualOutage, short: shortOutage, settable: true, fits: target.atKafka,
	},
	{
		column: down, level: single, of: starts, faults: "down $me at $event for $time closed-port",
		lasts: engine.UsualOutage, short: shortOutage, settable: true, fits: target.dials,
	},
	{
		column: down, level: single, of: starts, faults: "down $me at $event for $time unavailable",
		lasts: engine.UsualOutage, short: shortOutage, settable: true, fits: target.hasOwnErrors,
	},
	{column: noResponse, level: single, of: starts, faults: "down $me at $event for $time hangs", lasts: engine.UsualOutage, settable: true},

	{column: refused, level: single, of: eachRecord, faults: "error $me $event $refusal"},
	// A branch may give up only after its retries.
	{column: down, level: single, of: eachRecord, faults: "down $me at $event for $time unavailable", lasts: time.Minute},

	// An hour and a day end between a delivery and its repetition.
	{
		column: killed, level: single, of: writes, faults: "downtime $me after $event for $time", lasts: usualDowntime, settable: true,
		onRequest: "downtime", atMidnight: true, fits: target.isForMidnight, needs: dayEnds,
	},
	// A program that uploads in the background gets records meanwhile. Many clients give up after 60 s.
	{
		column: slow, level: single, of: writes, faults: "delay $me $event by $time", lasts: 50 * time.Second,
		input: schedule.Lull, duringFlush: true, fits: target.hasRecords, at: firstWithInput, needs: inputMeanwhile,
	},
	// A member joins while records wait. A cooperative rebalance moves only some partitions, and the others are not read again.
	{column: deploy, level: single, of: writes, faults: "deploy $member at $cause", whileCollecting: true, fits: target.hasRecords, at: firstWithInput},
	{column: rebalance, level: single, of: writes, faults: "$newcomer", whileCollecting: true, fits: target.hasRecords, flowing: true, alone: true},

	{column: killed, level: single, of: writes | commits, faults: killedAfter, at: withPast, successor: atRestart},
	// A program may trust a marker of a clean shutdown that is still there after its next crash.
	{column: sigterm, level: single, of: commits, faults: "stop $running at $event", at: withPast, successor: atRestart, fits: target.mayRecover},
	{
		column: killed, level: single, of: writes | commits, faults: killedAndReplaced,
		lasts: 70 * time.Second, short: 8 * time.Second, at: withPast, successor: atTakeover, fits: target.isForTakeover, alone: true,
	},
	// The program's own timeout ends first. Many are 60 s or less.
	{
		column: noResponse, level: single, of: writes | commits, faults: lateResponse,
		lasts: 70 * time.Second, fits: target.takesEffect,
	},
	// The client gives a commit up, and goes on. Then that commit moves the offset back, and a restart repeats what it has passed.
	{
		column: late, level: extra, of: commits, faults: "delay $me $event by $time; stop $me at $event plus $after",
		lasts: 70 * time.Second, at: first, fits: target.mustNotRepeat,
	},

	// A program may go on with a part of its state if it cannot read all in time.
	{
		column: down, level: single, of: restores, faults: "outage $me at $event for $time",
		lasts: engine.UsualOutage, short: shortOutage, settable: true, inRecovery: true,
	},
	{column: killed, level: single, of: restores, faults: killedAfter, inRecovery: true},

	{column: killed, level: single, of: commits, faults: killedAfter, after: commitDespiteRefusal},
	{column: killed, level: single, of: commits, faults: killedAndReplaced, lasts: 70 * time.Second, short: 8 * time.Second, after: commitOfLatecomer, alone: true},

	{column: refused, level: single, of: writes, faults: poisoned, lasts: engine.UsualOutage, fits: target.mayBePoisoned, prolongs: true},
	// A group without offsets that starts at the end skips these records after its restart.
	{
		column: killed, level: single, of: writes | commits, faults: "crash $me before $cause",
		input: schedule.NewGroup, fits: target.firstOfProgram, at: first,
	},
}, clusterRecipes...)

// byLikelihood has the kinds of fault, those first that production has most often. "final" is an error that a retry
// does not cure. A failing leader is last, so that a loss by acks=1 hides no other mistake.
var byLikelihood = []string{
	"crash", "broker", "down", "outage", "stop", "deploy", "database", "revoke", "evict", "pause", "delay", "lose", "timeout", "error", "downtime", "wipe",
	"hang", "change", "final", "reject", "leader",
}

// applies reports whether a column has a meaning for a kind of request.
func (p *Plan) applies(column string, s *step) bool {
	if s.Op == situation.Rewind {
		return column == slow
	}
	if s.class == starts {
		return column == down || column == noResponse
	}
	if s.class == restores {
		return column == down || column == killed
	}
	switch column {
	case broker:
		return s.Op == "Produce" || s.Kind == model.Request && s.class == commits && s.path == ""
	case race:
		return s.Kind == model.Call && s.class == writes
	case change:
		return s.class != reads && len(p.Changes) > 0 && s.path == ""
	case sigterm:
		return s.path != atShutdown
	case rebalance, deploy:
		return s.class != reads && p.members[s.Proc] && (column == rebalance || s.path != atShutdown)
	case killed, late:
		return s.class != reads
	}
	return true
}
