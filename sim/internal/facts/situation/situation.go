// Package situation says what a request is: where it goes, and what has come before it in its process. The plan of a
// campaign reads that from a history. A run reads it as the requests come, so that a fault finds its request whatever
// its number is.
package situation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// What has come before a request. These labels end the names of rows.
const (
	Retry      = " (retry)"
	Shutdown   = " (shutdown)"
	Rebalance  = " (rebalance)"
	AfterError = " (after an error)"
	// Start is true until the process sends a request with a record, or a commit.
	Start = " (start)"
	// Restart is true of each process but the first of its replica.
	Restart = " (restart)"
	// Takeover is true once a process that has had records gets a new assignment, as when another member is gone.
	Takeover = " (takeover)"
)

// Turns are the labels of the requests of one kind for one record, such as a debit and a credit. The last one is also
// that of all later requests.
var Turns = []string{" (first for its record)", " (second for its record)", " (later for its record)"}

// Deliveries names the responses to Fetch that have records. They have their own numbers, because time decides how many others come.
const Deliveries = "Fetch with records"

// Labels are all labels. The last is "", which every request has.
var Labels = slices.Concat([]string{Retry, Shutdown, Rebalance, AfterError, Start, Restart, Takeover}, OfProgress, Turns, []string{""})

// Cut splits "Produce invoices (retry)" into its kind and its label, which may be "".
func Cut(row string) (kind, label string) {
	label = Labels[slices.IndexFunc(Labels, func(label string) bool { return strings.HasSuffix(row, label) })]
	return strings.TrimSuffix(row, label), label
}

// Situation is that of one request.
type Situation struct {
	// Phase is Shutdown, Rebalance or "". It began with the event Since.
	Phase string
	Since int64
	// Repeats is the Seq of the error after which the request is sent again, or 0.
	Repeats int64
	// Follows is the Seq of the error that another request for its record has got, as before a compensation. It is 0 once
	// that request is repeated.
	Follows int64
	// ID is that of its newest record, or "". Turn counts the earlier requests of its kind for that record.
	ID   string
	Turn int
	// Topics are those from which its process has fetched its records. A call without IDs, such as COMMIT, has those of the last event with some.
	Topics []string

	starts, restarted, tookOver bool
	progress                    [4]bool // by the labels in OfProgress
}

// Has reports whether a label is true of the request. "" always is.
func (s Situation) Has(label string) bool {
	switch label {
	case "", s.Phase:
		return true
	case Start:
		return s.starts
	case Restart:
		return s.restarted
	case Takeover:
		return s.tookOver
	case Retry:
		return s.Repeats != 0
	case AfterError:
		return s.Follows != 0 && s.Repeats == 0
	case Committed, Overtaken, Unwritten, Written:
		return s.progress[slices.Index(OfProgress, label)]
	}
	return s.ID != "" && label == Turns[s.Turn]
}

// Process follows one incarnation.
type Process struct {
	records  progress
	topics   []string     // see followTopics
	works    bool         // see Start
	tookOver bool         // see Takeover
	assigned []model.Part // in a KIP-848 group
	phase    string
	since    int64
	abort    int64 // the Seq of the EndTxn that aborted its last transaction. It is 0 after a commit or a JoinGroup
	turns    map[subject]int
	failed   map[subject]int64  // the errors after which no retry has come
	troubled map[string]trouble // by ID
	unsent   map[number]*request
	open     map[int64]*request // by Seq
}

// subject is what a request of some kind is about: a record, or else a key or offsets.
type subject struct{ kind, about string }

type number struct {
	op  string
	nth int
}

type request struct {
	names, ids []string
	subjects   []subject
}

// trouble is the last error for a record.
type trouble struct {
	names []string // of the request
	seq   int64
}

// NewProcess returns one that has done nothing.
func NewProcess() *Process {
	return &Process{
		turns: map[subject]int{}, failed: map[subject]int64{}, troubled: map[string]trouble{},
		unsent: map[number]*request{}, open: map[int64]*request{},
		records: newProgress(),
	}
}

// Rewind is the request by which a program goes back to its committed offsets.
const Rewind = "OffsetFetch"

// Rewinds reports whether the next event is such a request after an aborted transaction. It has the label AfterError.
func (p *Process) Rewinds(e *model.Event) bool {
	return p.abort != 0 && e.Kind == model.Request && e.Op == Rewind
}

// Sends takes a request or call before [Process.See] does, and returns its situation among the requests of each kind.
func (p *Process) Sends(e *model.Event, kinds []string) (all []Situation) {
	r, common := &request{names: Names(e), ids: e.RecordIDs()}, Situation{Phase: p.phase, Since: p.since}
	p.unsent[number{e.Op, e.Nth}] = r
	p.works = p.works || len(r.ids) > 0 || e.CommitsOffsetsAtOnce()
	common.Topics = p.topicsOf(e, r.ids)
	common.starts = !p.works
	common.restarted = e.Life > 1
	common.tookOver = p.tookOver
	if p.Rewinds(e) {
		common.Follows = p.abort
	}
	for _, id := range r.ids {
		if t := p.troubled[id]; slices.Equal(t.names, r.names) {
			delete(p.troubled, id)
		} else {
			common.Follows = max(common.Follows, t.seq)
		}
	}
	for _, kind := range kinds {
		s, about := common, p.subjectOf(e, kind, r.ids)
		s.Repeats, r.subjects = p.failed[about], append(r.subjects, about)
		delete(p.failed, about)
		s.progress = p.records.sends(kind, r.ids)
		for _, id := range r.ids { // an object may have older records too
			if turn := min(p.turns[subject{kind, id}], len(Turns)-1); s.ID == "" || turn < s.Turn {
				s.ID, s.Turn = id, turn
			}
			p.turns[subject{kind, id}]++
		}
		all = append(all, s)
	}
	return all
}

// subjectOf follows one record of a batch through all retries. So 12 refusals hit that record 12 times, and not two records 6 times.
func (p *Process) subjectOf(e *model.Event, kind string, ids []string) subject {
	for i, id := range ids {
		if s := (subject{kind, id}); p.failed[s] != 0 || i == len(ids)-1 {
			return s
		}
	}
	if e.Kind == model.Call {
		return subject{kind, e.Key}
	}
	var offsets []int64
	for _, part := range e.Parts {
		offsets = append(offsets, part.Offset)
	}
	return subject{kind, fmt.Sprint(offsets)}
}

// See takes each event of the process, as the history has it.
func (p *Process) See(e *model.Event) {
	p.records.see(e)
	p.followTopics(e)
	if e.Kind == model.Request || e.Kind == model.Call {
		if n := (number{e.Op, e.Nth}); p.unsent[n] != nil {
			p.open[e.Seq] = p.unsent[n]
			delete(p.unsent, n)
		}
	} else if r := p.open[e.Of]; r != nil {
		delete(p.open, e.Of)
		p.answered(r, e)
	}
	heartbeat := e.Kind == model.Reply && IsHeartbeat(e.Op)
	switch {
	case e.Kind == model.Reply && e.Op == "Fetch" && len(p.troubled) > 0:
		for _, id := range e.RecordIDs() { // their processing begins again
			delete(p.troubled, id)
		}
	case e.Op == "EndTxn" && e.Note == "abort":
		p.abort = e.Seq
	case e.Op == "EndTxn" || e.Op == "JoinGroup":
		p.abort = 0
	case e.Kind == model.Stop || p.phase == Shutdown:
		p.phase = Shutdown
	case heartbeat && (e.Err != "" || p.revokes(e)):
		p.phase, p.since = Rebalance, e.Seq
	case e.Op == "OffsetFetch" || heartbeat:
		p.phase = "" // not before: a cooperative consumer gives up partitions after SyncGroup
	}
	if e.Assigns() && len(p.records.fetched) > 0 {
		p.tookOver = true
	}
	if assigns(e) {
		p.assigned = e.Parts
	}
}

// IsHeartbeat reports whether a request is the heartbeat of a classic group or of a KIP-848 group.
func IsHeartbeat(op string) bool { return op == "Heartbeat" || op == "ConsumerGroupHeartbeat" }

func assigns(e *model.Event) bool { return e.Op == "ConsumerGroupHeartbeat" && e.Note == "assignment" }

// revokes reports whether a response takes a partition from a member of a KIP-848 group.
func (p *Process) revokes(e *model.Event) bool {
	return assigns(e) && slices.ContainsFunc(p.assigned, func(had model.Part) bool {
		return !slices.ContainsFunc(e.Parts, func(has model.Part) bool { return has.Topic == had.Topic && has.Partition == had.Partition })
	})
}

func (p *Process) answered(r *request, response *model.Event) {
	if !Failed(response) {
		return
	}
	for _, s := range r.subjects {
		p.failed[s] = response.Seq
	}
	for _, id := range r.ids {
		p.troubled[id] = trouble{r.names, response.Seq}
	}
}

// Failed reports whether a response is an error for the program. That an object or a row is missing is an answer.
func Failed(e *model.Event) bool {
	return e.Outcome == model.Unknown || e.Err != "" && e.Outcome != model.Done ||
		e.Op == model.HTTP && (strings.HasPrefix(e.Note, "5") || strings.HasPrefix(e.Note, "429")) ||
		slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Err != "" })
}
