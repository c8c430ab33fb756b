package trace

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// Run is a history, sorted by record.
type Run struct {
	History *model.History
	Audit   model.Audited
	Hop     props.Delivery
	Records []*Record // in the order of their appends
	Steps   Steps     // of all processes
	// Polled are the shapes of the steps that the program also repeats while it has no record, as a relay does.
	Polled map[string]bool
	// Faulty says that a fault has struck. Unfinished is the alert that the input was not processed in time, or nil.
	Faulty     bool
	Unfinished *model.Event

	group string // whose commits say where the program goes on, or ""
	byID  map[string]*Record
	at    map[model.Position]*Record
	keys  map[string]bool
	// linked has the IDs of the records in the topics between programs, by position. They may have only a made-up one.
	linked map[string]string
	writes map[int64][]string // the same for the rows that a call has written, by its Seq
}

// Record is an input record, or an HTTP request that is input.
type Record struct {
	model.Position
	ID, Key, Digest string
	Class           string            // such as [model.InputUnreadable]
	Fields          map[string]string // as in [model.SinkRow]
	Steps           Steps             // without those of the role Upset

	// Entity has the events of its entity, with itself, or is nil. Guessed says that some write may be for another of them.
	Entity  []*Record
	Guessed bool

	form     string // of its ID: see rows.InForm
	appended int64
}

// Done returns the first commit that has passed the record, or nil.
func (r *Record) Done() *Step { return r.Steps.Where((*Step).Commits).First() }

// SharesPartition reports whether another record is in the same partition of the same topic.
func (r *Record) SharesPartition(other *Record) bool {
	return r.Topic == other.Topic && r.Partition == other.Partition
}

// AppendedAt returns when a record came.
func (r *Run) AppendedAt(one *Record) time.Duration { return r.event(one.appended).At }

// Of sorts a history of a hop.
func Of(h *model.History, hop props.Delivery) *Run {
	r := &Run{
		History: h, Hop: hop, Audit: model.Audit(h), Polled: map[string]bool{},
		byID: map[string]*Record{}, at: map[model.Position]*Record{}, keys: map[string]bool{},
	}
	r.Faulty = r.LastEvent(func(e *model.Event) bool { return e.Kind.Injected() }) != nil
	r.Unfinished = h.RunAlert(model.NotDrained)
	for _, topic := range r.inputTopics() {
		r.readInput(topic)
	}
	slices.SortStableFunc(r.Records, func(a, b *Record) int { return cmp.Compare(a.appended, b.appended) })
	r.joinEvents()
	r.readLinks()
	r.readGroup()
	r.readSteps()
	r.readProduced()
	r.readOvershoots()
	r.nameTables()
	r.readChanges()
	r.readTransactions()
	r.groupTransactions(model.SQL)
	r.groupTransactions(model.Mongo)
	r.findOwners()
	return r
}

func (r *Run) readInput(topic string) {
	for e := range model.Inputs(r.History, topic) {
		at := position(e.Topic, e.Partition, *e.Record)
		if r.at[at] != nil {
			continue
		}
		id := slices.Max(strings.Split(e.Record.ID, props.And)) // it may refer to earlier records
		one := r.byID[id]                                       // an event that was sent twice has one story
		if one == nil || one.Digest != e.Record.Digest {
			one = &Record{Position: at, ID: id, Key: e.Record.Key, Digest: e.Record.Digest, Class: e.Record.Class, appended: e.Event.Seq}
			if one.Digest == tap.Digest(nil) && at.Topic != model.HTTPRequests {
				one.Class = model.InputTombstones
			}
			r.Records = append(r.Records, one)
		}
		if r.at[at], r.keys[one.Key] = one, one.Key != ""; id != "" && r.byID[id] == nil {
			r.byID[id] = one
		}
	}
	for _, log := range r.Audit.Topic(topic) {
		e := r.event(log.Seq)
		for _, row := range e.Rows {
			if one := r.at[log.Position(row.Offset)]; one != nil && one.Fields == nil {
				one.Fields, one.form = row.Fields, e.Setting
			}
		}
	}
}

func (r *Run) readLinks() {
	if r.Hop.Pipeline == nil {
		return
	}
	r.linked, r.writes = make(map[string]string), make(map[int64][]string)
	for id, effects := range r.Hop.Effects(r.History) {
		for _, e := range effects {
			r.linked[e.Place] = max(r.linked[e.Place], id)
			for _, seq := range []int64{e.Since, r.event(e.Seq).Of} { // its first write and its last
				r.writes[seq] = slices.Compact(slices.Sorted(slices.Values(append(r.writes[seq], id))))
			}
		}
	}
}

// position returns where a record is. An HTTP request has its ID for an offset.
func position(topic string, partition int32, one model.Record) model.Position {
	if topic == model.HTTPRequests {
		id, _ := strconv.ParseInt(one.ID, 10, 64) // it only names the request
		return model.Position{Topic: topic, Offset: id}
	}
	return model.Position{Topic: topic, Partition: partition, Offset: one.Offset}
}

func (r *Run) event(seq int64) *model.Event { return &r.History.Events()[seq-1] }

func (r *Run) readSteps() {
	events, responses := r.History.Events(), make(map[int64]*model.Event)
	errorsAt := make(map[schedule.Point]bool) // the returns of MongoDB into which a fault has put an error
	for i := range events {
		if e := &events[i]; e.Of != 0 {
			responses[e.Of] = e
		}
	}
	delays := make(map[schedule.Point]*model.Event)
	for _, s := range schedule.Strikes(r.History) {
		if s.Fault.Action.Do == schedule.Delay && s.At.Kind == model.Call {
			delays[s.At] = s.Note
		}
		if model.DatabaseOf(s.At.Op) == model.Mongo && s.Fault.Action.Do == schedule.Answer && !s.Fault.Closes() {
			errorsAt[s.At] = true
		}
	}
	last := make(map[model.Incarnation]*Step)
	known := make(map[string]bool) // idempotency keys
	for i := range events {
		e := &events[i]
		if e.Proc == "" || e.Proc == engine.Feeder {
			continue
		}
		for _, s := range byItems(r.stepsOf(e), responses[e.Seq]) {
			if s.Response == nil {
				s.Response = responses[e.Seq]
			}
			s.delay = delays[schedule.PointOf(e)]
			s.erred = s.Response != nil && errorsAt[schedule.PointOf(s.Response)]
			if key := s.IdempotencyKey(); key != "" && s.Applied() {
				s.dropped, known[s.Key+key] = known[s.Key+key], true
			}
			if before := last[e.Incarnation()]; before != nil && e.Kind == model.Crash {
				before.killed = true
			}
			if s.Shape, last[e.Incarnation()] = r.shape(s), s; r.Hop.Pipeline != nil {
				s.Shape = props.HopOf(e.Proc) + ": " + s.Shape
			}
			r.Steps = append(r.Steps, s)
		}
	}
}

// stepsOf returns the steps that an event begins. Most events begin none.
func (r *Run) stepsOf(e *model.Event) Steps {
	one := func(role Role) Steps { return Steps{{Event: e, Role: role}} }
	switch e.Kind {
	case model.Crash, model.Stop, model.Exit, model.Pause, model.Resume, model.Fault:
		return one(Upset)
	case model.Call:
		return one(roleOf(e))
	case model.Note:
		if e.OfHTTPRequest() {
			return Steps{{Event: e, Response: e, Part: &e.Parts[0], Role: map[string]Role{"ask": Delivery, "answer": Commit}[e.Op]}}
		}
	case model.Reply:
		if e.Op == "Fetch" && e.Outcome != model.Unknown {
			return perPartition(e, Delivery).Where(func(s *Step) bool { return len(s.Part.Records) > 0 && r.reads(s.Part.Topic) })
		}
	case model.Request:
		switch {
		case e.Op == "Produce":
			return perPartition(e, Write)
		case e.CommitsOffsets():
			return perPartition(e, Commit).Where(func(s *Step) bool {
				return r.Hop.Pipeline != nil || e.Group == cmp.Or(r.Hop.GroupOf(s.Part.Topic), r.group) || !r.Hop.Judges(s.Part.Topic)
			})
		case e.Op == "EndTxn":
			return one(Seal)
		case e.Op == "LeaveGroup", e.Op == "ConsumerGroupHeartbeat" && e.Generation < 0:
			return one(Upset)
		}
	}
	return nil
}

func (r *Run) reads(topic string) bool {
	return r.Hop.Pipeline != nil || r.Hop.Judges(topic) || slices.Contains(r.Hop.Reads, topic)
}

func perPartition(e *model.Event, role Role) (all Steps) {
	for i := range e.Parts {
		all = append(all, &Step{Event: e, Role: role, Part: &e.Parts[i]})
	}
	return all
}

// chores are calls that drivers make by themselves, or that only prepare others.
var chores = strings.Fields(`sql-connect sql-prepare sql-ping sql-session sql-replicate sql-begin mongo-connect mongo-ping mongo-session
	redis-hello redis-client redis-ping redis-select redis-auth redis-multi redis-unwatch redis-info`)

func roleOf(call *model.Event) Role {
	switch does := call.Meaning().Does; {
	case call.Lake != nil:
		return lakeRole(call)
	case does == model.BeginsTx || slices.Contains(chores, call.Op):
		return Chore
	case does == model.CommitsTx || model.Verb(call.Op) == "commit":
		return Seal
	case does == model.Reads || does == model.RollsBackTx:
		return Read
	}
	return Write
}

// readChanges gives each call to a database the rows that it has changed.
func (r *Run) readChanges() {
	writerOf, byResponse := model.Writers(r.History), map[*model.Event]*Step{}
	last, stored := map[[2]string]*Change{}, map[string]bool{}
	for _, s := range r.Steps {
		if s.Response != nil {
			byResponse[s.Response] = s
		}
	}
	for i := range r.History.Events() {
		switch e := &r.History.Events()[i]; {
		case e.Kind != model.Observe:
		case e.Op == model.Table:
			stored[e.Key] = e.Key != ""
		case e.Op == model.RowVersion:
			row := [2]string{e.Sink, e.Place}
			last[row] = &Change{e, last[row]}
			if s := byResponse[writerOf(e)]; s != nil && (s.Lake == nil || e.Key == model.Lake) {
				s.Changes, s.Role = append(s.Changes, last[row]), Write // a SELECT can call a function that writes
			}
		}
	}
	for _, s := range r.Steps {
		s.Stored = stored[model.DatabaseOf(s.Op)] || s.Lake != nil
	}
}

// StepOf returns the step of an event: that for the partition of a record, if there are several. Of an event that is no step otherwise,
// such as a JoinGroup, it makes one.
func (r *Run) StepOf(e *model.Event, one *Record) *Step {
	all := r.Steps.Where(func(s *Step) bool { return s.Seq == e.Seq })
	isBeside := func(s *Step) bool {
		return s.Part != nil && s.Part.Topic == one.Topic && s.Part.Partition == one.Partition
	}
	if s := cmp.Or(all.Where(isBeside).First(), all.First()); s != nil {
		return s
	}
	s := &Step{Event: e, Role: Upset, Shape: e.Op}
	r.Steps = slices.Insert(r.Steps, len(r.Steps.Before(s)), s)
	return s
}

// LastEvent returns the last event that fits, or nil.
func (r *Run) LastEvent(fits func(*model.Event) bool) *model.Event {
	for seq := int64(r.History.Len()); seq > 0; seq-- {
		if fits(r.event(seq)) {
			return r.event(seq)
		}
	}
	return nil
}
