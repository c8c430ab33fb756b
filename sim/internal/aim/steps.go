package aim

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/support/replication"
)

// class says what a request does.
type class int

const (
	writes class = 1 << iota
	commits
	reads
)

// Why a request is not an ordinary one. It ends the name of its row.
const (
	retry       = " (retry)"
	atShutdown  = " (shutdown)"
	inRebalance = " (rebalance)"
)

// mostTurns is how many requests of one kind are told apart for one record, such as a debit and a credit.
const mostTurns = 3

// mostSends is the same for a protocol that we do not read.
const mostSends = 6

// turnsOf returns how many requests without IDs are told apart. All statements in a protocol that we do not read are of
// one kind, and COMMIT is the last of them.
func turnsOf(e *model.Event) int {
	if e.Op == serve.Sends {
		return mostSends
	}
	return mostTurns
}

// step is a request at which faults can be aimed.
type step struct {
	*model.Event
	kind  string
	row   string // kind and path
	path  string // retry, atShutdown, inRebalance or ""
	class class
	// turn counts the earlier requests of its kind for the same record.
	turn int
	// cause is the response that led to it: the Fetch with its record, or the error before a retry. It may be nil.
	cause *model.Event
	// record is the input that it is about, if that is known.
	record *fetched
	// stake is higher if a fault here is more likely to show a mistake.
	stake int
}

// fetched is an input record in a process.
type fetched struct {
	model.Position
	by *model.Event
}

// process is what one incarnation has done so far.
type process struct {
	records   map[string]*fetched // by ID
	fetch     *model.Event        // the last one with records
	open      *model.Event        // the first one since the last commit
	committed map[model.Position]int64
	turns     map[[2]string]int       // by kind and ID
	unnamed   map[string]int          // requests without IDs since the last Fetch or commit, by kind
	places    map[string]bool         // of calls
	failed    map[string]*model.Event // the last response, if it is an error, by kind
	path      string
	since     int64 // the Seq at which path began
	dead      bool
}

// steps returns the requests of a run that belong into the table, until faults end. Most faults cause a rebalance, so
// its requests get rows of their own only if asked.
func (p *Plan) steps(h *model.History, rebalances bool) (all []*step) {
	processes := make(map[model.Incarnation]*process)
	kinds := make(map[int64][]string) // by the Seq of a request
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Kind == model.Heal && !p.RealTime { // there, faults end at once when the last one has struck
			break
		}
		if !slices.Contains(p.Procs, e.Proc) {
			continue
		}
		in := processes[e.Incarnation()]
		if in == nil {
			in = &process{
				records: map[string]*fetched{}, committed: map[model.Position]int64{}, turns: map[[2]string]int{},
				unnamed: map[string]int{}, places: map[string]bool{}, failed: map[string]*model.Event{},
			}
			processes[e.Incarnation()] = in
		}
		in.follow(e, kinds[e.Of], p.namer.keys)
		if c := classOf(e); c != 0 && !in.dead && !e.Late() {
			kinds[e.Seq] = p.namer.names(e)
			for _, kind := range kinds[e.Seq] {
				s := in.step(e, kind, c)
				if s.path == inRebalance && !rebalances {
					s.path = ""
				}
				s.kind = p.prefix(e.Proc) + kind
				s.row = s.kind + s.path
				all = append(all, s)
			}
		}
	}
	return all
}

// prefix begins the rows of a process, if the world has several programs.
func (p *Plan) prefix(proc string) string {
	if len(p.replicas(proc)) == len(p.Procs) {
		return ""
	}
	return program(proc) + ": "
}

func program(proc string) string { return proc[:strings.LastIndex(proc, "/")] }

func (p *Plan) replicas(proc string) []string {
	return slices.DeleteFunc(slices.Clone(p.Procs), func(other string) bool { return program(other) != program(proc) })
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

// follow takes note of an event. For a response, kinds are those of its request.
func (in *process) follow(e *model.Event, kinds []string, keys map[string]bool) {
	for _, kind := range kinds {
		if delete(in.failed, kind); failed(e) {
			in.failed[kind] = e
		}
	}
	switch {
	case e.Kind == model.Crash || e.Kind == model.Exit:
		in.dead = true
	case e.Kind == model.Reply && e.Op == "Fetch":
		for _, part := range e.Parts {
			for _, r := range part.Records {
				in.records[r.ID] = &fetched{model.Position{Topic: part.Topic, Partition: part.Partition, Offset: r.Offset}, e}
				if in.fetch, keys[r.Key] = e, true; in.open == nil {
					in.open = e
				}
				clear(in.unnamed)
			}
		}
	case e.Kind == model.Stop || in.path == atShutdown:
		in.path = atShutdown
	case e.Kind == model.Reply && e.Op == "Heartbeat" && e.Err != "":
		in.path, in.since = inRebalance, e.Seq
	case e.Op == "OffsetFetch" || e.Kind == model.Reply && e.Op == "Heartbeat":
		in.path = "" // not before: a cooperative consumer gives up partitions after SyncGroup
	}
}

// failed reports whether a response is an error for the program. That an object or a row is missing is an answer.
func failed(e *model.Event) bool {
	return e.Outcome == model.Unknown || e.Err != "" && e.Outcome != model.Done ||
		e.Op == model.HTTP && (strings.HasPrefix(e.Note, "5") || strings.HasPrefix(e.Note, "429")) ||
		slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Err != "" })
}

// What adds to the stake of a step.
const (
	amidBatch   = 1 // records of its Fetch come before it, and as much if some come after it
	usedPlace   = 2 // its object or row exists
	commitFirst = 5 // its record is committed already
	withInput   = 10
)

func (in *process) step(e *model.Event, kind string, c class) *step {
	s := &step{Event: e, class: c, path: in.path, cause: in.open}
	if c == commits {
		in.commit(s)
	} else {
		in.access(s, kind)
	}
	if s.path == inRebalance && (s.cause == nil || s.cause.Seq > in.since) {
		s.path = "" // it is not about work that was in hand
	}
	if before := in.failed[kind]; before != nil && s.path != atShutdown && repeats(e, before) {
		s.path, s.cause = retry, before
	}
	return s
}

func (in *process) commit(s *step) {
	for _, p := range s.Parts {
		if at := (model.Position{Topic: p.Topic, Partition: p.Partition}); p.Offset > in.committed[at] {
			in.committed[at], s.stake = p.Offset, withInput
		}
	}
	in.open = nil
	clear(in.unnamed)
}

func (in *process) access(s *step, kind string) {
	if in.fetch != nil {
		s.stake, s.cause = withInput, in.fetch
	}
	if place := kind + s.Key; in.places[place] {
		s.stake += usedPlace
	} else {
		in.places[place] = true
	}
	ids := idsOf(s.Event)
	if len(ids) == 0 && in.fetch != nil {
		s.turn = min(in.unnamed[kind], turnsOf(s.Event)-1)
		in.unnamed[kind]++
	}
	newest := ""
	for _, id := range ids { // an object may have older records too
		if turn := min(in.turns[[2]string{kind, id}], mostTurns-1); newest == "" || turn < s.turn {
			newest, s.turn = id, turn
		}
		in.turns[[2]string{kind, id}]++
	}
	if s.record = in.records[newest]; s.record == nil {
		return
	}
	s.cause = s.record.by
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

// repeats reports whether a request is about the same as an earlier response.
func repeats(e, before *model.Event) bool {
	if ids := idsOf(before); len(ids) > 0 && len(idsOf(e)) > 0 {
		return slices.Contains(idsOf(e), ids[len(ids)-1])
	}
	if e.Kind == model.Call {
		return e.Key == before.Key
	}
	return slices.EqualFunc(e.Parts, before.Parts, func(a, b model.Part) bool { return a.Offset == b.Offset })
}

func idsOf(e *model.Event) (ids []string) {
	for _, p := range e.Parts {
		for _, r := range p.Records {
			if r.ID != "" {
				ids = append(ids, r.ID)
			}
		}
	}
	return ids
}
