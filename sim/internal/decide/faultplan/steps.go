package faultplan

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/facts/inhand"
	"github.com/hopcheck/hopcheck/sim/internal/facts/replication"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// class says what a request does.
type class int

const (
	writes class = 1 << iota
	commits
	reads
	starts     // the first request to a server: see start.go
	eachRecord // only of recipes: see records.go
	restores   // the first Fetch by which a restarted process reads its state from a topic: see restore.go
)

// Why a request is not an ordinary one. It ends the name of its row.
const (
	retry       = situation.Retry
	atShutdown  = situation.Shutdown
	inRebalance = situation.Rebalance
	afterError  = situation.AfterError
	atStart     = situation.Start
	atRestart   = situation.Restart
	atTakeover  = situation.Takeover
)

// mostSends is how many requests are told apart for one record in a protocol that we do not read.
const mostSends = 6

// turnsOf returns how many requests without IDs are told apart. All statements in a protocol that we do not read are of
// one kind, and COMMIT is the last of them.
func turnsOf(e *model.Event) int {
	if e.Op == serve.Sends {
		return mostSends
	}
	return len(situation.Turns)
}

// step is a request at which faults can be aimed.
type step struct {
	*model.Event
	situation situation.Situation
	kind      string // it ends with topic, if that is not ""
	topic     string // the one among several streams that it is for
	part      int    // the index of its kind among those of the event
	row       string // kind and path
	path      string // retry, atShutdown, inRebalance, afterError, atStart, atRestart, atTakeover or ""
	class     class
	// turn counts the earlier requests of its kind for the same record.
	turn int
	// cause is the response that led to it: the Fetch with its record, or the error before a retry. It may be nil.
	cause *model.Event
	// record is the input that it is about, if that is known.
	record *inhand.Fetched
	// isForOwnInput says that its process has fetched that record, or has got the HTTP request with its ID.
	isForOwnInput bool
	// ids are those of all records that it is for.
	ids []string
	// stake is higher if a fault here is more likely to show a mistake.
	stake int
	// crowded says that its process waits for another call. healed says that faults have ended.
	crowded, healed bool
	// awaited says that the next run must wait for it: see [schedule.Fault.Awaited].
	awaited bool
	// duringProbe says that a health check waits for its process.
	duringProbe bool
	// commitsBefore counts the earlier commits of its process that have moved an offset, and partitionsBefore their partitions.
	commitsBefore, partitionsBefore int
}

// process is what one incarnation has done so far.
type process struct {
	*situation.Process
	inHand    inhand.Process
	asked     map[string]bool // the IDs of its HTTP requests
	fetch     *model.Event    // the last one with records
	open      *model.Event    // the first one since the last commit
	committed map[model.Position]int64
	unnamed   map[string]int  // requests without IDs since the last Fetch or commit, by kind
	places    map[string]bool // of calls
	calls     map[int64]bool  // the steps among them that have not returned, by Seq
	commits   int             // that have moved an offset
	dead      bool
	probed    bool // a health check waits for it
}

// run is a history as a plan reads it.
type run struct {
	events  []model.Event
	steps   []*step // the requests that belong into the table
	every   []*step // also those after faults have ended
	strikes []schedule.Strike
}

// read finds the requests of a trial's run.
func (p *Plan) read(t *Trial, h *model.History) *run {
	r, healed := &run{events: h.Events(), strikes: strikes(h)}, false
	p.namer.hasFaults = len(r.strikes) > 0
	processes := make(map[model.Incarnation]*process)
	for i := range r.events {
		e := &r.events[i]
		if healed = healed || e.Kind == model.Heal; healed && !p.RealTime && p.namer.delivery.Topic == "" {
			break // a world that is no hop may now read its results
		}
		if !slices.Contains(p.Procs, e.Proc) {
			continue
		}
		if slices.Contains(joins, e.Op) {
			p.members[e.Proc] = true
		}
		in := processes[e.Incarnation()]
		if in == nil {
			in = &process{
				Process: situation.NewProcess(), committed: map[model.Position]int64{},
				asked: map[string]bool{}, unnamed: map[string]int{}, places: map[string]bool{}, calls: map[int64]bool{},
			}
			processes[e.Incarnation()] = in
		}
		c := classOf(e)
		if in.Rewinds(e) {
			c = reads
		}
		if c != 0 && !in.dead && !e.Late() {
			kinds := p.namer.names(e)
			for part, of := range in.Sends(e, kinds) {
				s := &step{Event: e, situation: of, kind: p.prefix(e.Proc) + kinds[part], part: part, class: c, healed: healed}
				if s.topic = p.streamOf(of); s.topic != "" {
					s.kind += situation.ForTopic + s.topic
				}
				s.duringProbe = in.probed
				in.complete(s, r.events)
				r.every = append(r.every, s)
				if !healed || p.RealTime || p.lateHandler(t, s) { // in real time, faults end as soon as the last one has struck
					r.steps = append(r.steps, s)
				}
			}
		}
		in.follow(e, p.namer.keys)
	}
	r.dropReadsOfHealthCheck()
	p.nameRows(t, r.steps)
	return r
}

// streamOf returns the topic that a request is for, if the program has several streams. One for several is for the first of them.
func (p *Plan) streamOf(s situation.Situation) string {
	if d := &p.namer.delivery; d.Streams != nil && len(s.Topics) > 0 && d.Judges(s.Topics[0]) {
		return s.Topics[0]
	}
	return ""
}

// dropReadsOfHealthCheck leaves out the kinds of read that come only during probes, such as GET /ping. No record depends on them.
func (r *run) dropReadsOfHealthCheck() {
	isWork := make(map[string]bool) // by kind
	for _, s := range r.every {
		if !s.duringProbe || s.class != reads || s.situation.ID != "" {
			isWork[s.kind] = true
		}
	}
	ofProbe := func(s *step) bool { return !isWork[s.kind] }
	r.steps = slices.DeleteFunc(r.steps, ofProbe)
	r.every = slices.DeleteFunc(r.every, ofProbe)
}

// lateHandler reports whether a request after the end of faults is a write that only a fault has caused. A run waits for it if a
// fault is aimed there.
func (p *Plan) lateHandler(t *Trial, s *step) bool {
	r := p.row(s.kind)
	return t.depth > 0 && s.class == writes && s.path == "" && s.situation.ID != "" && (r == nil || r.handler)
}

// nameRows gives each step its row. Most faults cause a rebalance or an error, so the requests after these get rows of their own
// only if the trial is about that.
func (p *Plan) nameRows(t *Trial, steps []*step) {
	retried := make(map[int64]bool)
	for _, s := range steps {
		retried[s.situation.Repeats] = true
	}
	for _, s := range steps {
		switch usual := p.row(s.kind); {
		case s.path == inRebalance && !t.beginsWith(rebalance):
			s.path = ""
		case s.path != "" || s.class != writes || usual == nil || usual.handler:
		case s.situation.Has(afterError) && !retried[s.situation.Follows] && t.beginsWith(refused): // it does not just begin again
			s.path = afterError
		}
		s.row = s.kind + s.path
	}
}

// prefix begins the rows of a process, if the world has several programs.
func (p *Plan) prefix(proc string) string {
	if len(p.Replicas(proc)) == len(p.Procs) {
		return ""
	}
	return program(proc) + ": "
}

// program returns the name of a process without the number of its replica, if it has one.
func program(proc string) string {
	if i := strings.LastIndex(proc, "/"); i >= 0 {
		return proc[:i]
	}
	return proc
}

func classOf(e *model.Event) class {
	switch decides := schedule.Decides(e.Kind, e.Op); {
	case e.Kind == model.Request && schedule.Commits(e.Op), e.Kind == model.Call && e.Op == replication.Confirm:
		return commits
	case e.Kind == model.Request && decides:
		return writes
	case e.Kind != model.Call || schedule.Frequent(e.Op) || !schedule.ValidName(e.Op):
		return 0
	case !decides || e.Meaning().Does == model.Reads:
		return reads
	}
	return writes
}

// follow takes note of an event.
func (in *process) follow(e *model.Event, keys map[string]bool) {
	in.See(e)
	in.inHand.See(e)
	delete(in.calls, e.Of)
	switch {
	case e.Kind == model.Crash || e.Kind == model.Exit:
		in.dead = true
	case e.Op == model.ProbeSent, e.Op == model.Healthy, e.Op == model.Unhealthy:
		in.probed = e.Op == model.ProbeSent
	case e.OfHTTPRequest():
		in.asked[e.Parts[0].Records[0].ID] = true
	case e.Kind == model.Reply && e.Op == "Fetch":
		for _, part := range e.Parts {
			for _, r := range part.Records {
				if in.fetch, keys[r.Key] = e, true; in.open == nil {
					in.open = e
				}
				clear(in.unnamed)
			}
		}
	}
}

// What adds to the stake of a step.
const (
	amidBatch   = 1 // records of its Fetch come before it, and as much if some come after it
	usedPlace   = 2 // its object or row exists
	commitFirst = 5 // its record is committed already
	withInput   = 10
)

// complete fills in what follows from the earlier events of a step's process.
func (in *process) complete(s *step, events []model.Event) {
	s.path, s.cause, s.ids = s.situation.Phase, in.open, in.inHand.RecordsOf(s.Event)
	s.commitsBefore, s.partitionsBefore = in.commits, len(in.committed)
	if s.class == commits {
		in.commit(s)
	} else {
		in.access(s)
	}
	s.isForOwnInput = s.record != nil || in.asked[s.situation.ID]
	if s.path == inRebalance && (s.cause == nil || s.cause.Seq > s.situation.Since) {
		s.path = "" // it is not about work that was in hand
	}
	if s.situation.Has(retry) && s.path != atShutdown {
		s.path, s.cause = retry, &events[s.situation.Repeats-1]
	}
	if s.Kind == model.Call {
		s.crowded, in.calls[s.Seq] = len(in.calls) > 0, true
	}
}

func (in *process) commit(s *step) {
	for _, p := range s.Parts {
		if at := (model.Position{Topic: p.Topic, Partition: p.Partition}); p.Offset > in.committed[at] {
			in.committed[at], s.stake = p.Offset, withInput
		}
	}
	if s.stake == withInput {
		in.commits++
	}
	in.open = nil
	clear(in.unnamed)
}

func (in *process) access(s *step) {
	newest := s.situation.ID
	if in.fetch != nil || newest != "" {
		s.stake, s.cause = withInput, in.fetch
	}
	if place := s.kind + s.Key; in.places[place] {
		s.stake += usedPlace
	} else {
		in.places[place] = true
	}
	switch {
	case s.Lake != nil && !s.Lake.Commit: // the program gets one result for all files of a commit
	case newest == "" && in.fetch != nil:
		s.turn = min(in.unnamed[s.kind], turnsOf(s.Event)-1)
		in.unnamed[s.kind]++
	default:
		s.turn = s.situation.Turn
	}
	if s.record = in.inHand.Fetched(newest); s.record == nil {
		return
	}
	s.cause = s.record.By
	for _, p := range s.cause.Parts {
		if p.Topic != s.record.Topic || p.Partition != s.record.Partition || len(p.Records) == 0 {
			continue
		}
		for _, edge := range []model.Record{p.Records[0], p.Records[len(p.Records)-1]} {
			if edge.ID != newest {
				s.stake += amidBatch
			}
		}
		if in.committed[model.Position{Topic: p.Topic, Partition: p.Partition}] > s.record.Offset {
			s.stake += commitFirst
		}
	}
}

// isForInput reports whether the request does more than set a process up. The end of a transaction names no record, but is for some.
func (s *step) isForInput() bool { return s.stake >= withInput || s.Op == "EndTxn" }
