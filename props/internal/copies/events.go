package copies

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// Reader has the events of a run that decide why a record comes again. A flood may repeat thousands of records, so it sorts them once.
type Reader struct {
	run        *baseline.Run
	deliveries map[string][]*delivery // by ID
	appends    map[model.Position]*model.Event
	responses  map[int64]*model.Event
	// commits are the requests for each partition, whatever became of them. resumes are the responses that say where its group is.
	commits, resumes map[partition][]mark
	// turns are the events by which a process ends, stands still, or joins or loses its group.
	turns map[model.Incarnation][]*model.Event
	// trouble is the first fault that may hide what a process knew. Kills, SIGTERMs and deploys do not. Both may be nil.
	firstFault, trouble *model.Event
	progress            map[shift]progress
}

type partition struct {
	topic  string
	number int32
}

func partitionOf(at model.Position) partition { return partition{at.Topic, at.Partition} }

// delivery is a response to a Fetch, for one of its records.
type delivery struct {
	*model.Event
	at model.Position
}

// mark is an event with an offset of a group.
type mark struct {
	*model.Event
	offset int64
}

// Read sorts the events of a run.
func Read(run *baseline.Run) *Reader {
	r := &Reader{
		run: run, deliveries: map[string][]*delivery{}, appends: map[model.Position]*model.Event{}, responses: map[int64]*model.Event{},
		commits: map[partition][]mark{}, resumes: map[partition][]mark{}, turns: map[model.Incarnation][]*model.Event{}, progress: map[shift]progress{},
	}
	r.firstFault = run.First(func(e *model.Event) bool { return e.Kind.Injected() })
	r.trouble = run.First(func(e *model.Event) bool {
		return e.Kind == model.Pause || e.Kind == model.Fault && !strings.HasPrefix(e.Note, "deploy ")
	})
	for e := range run.Events {
		r.responses[e.Of] = e
		if isTurn(e) {
			r.turns[e.Incarnation()] = append(r.turns[e.Incarnation()], e)
		}
		for i := range e.Parts {
			r.readPart(e, &e.Parts[i])
		}
	}
	return r
}

func (r *Reader) readPart(e *model.Event, p *model.Part) {
	in := partition{p.Topic, p.Partition}
	switch {
	case e.Kind == model.Request && e.CommitsOffsets():
		r.commits[in] = append(r.commits[in], mark{e, p.Offset})
	case e.Kind != model.Reply || e.Err != "" || p.Err != "":
	case e.Op == "Produce":
		for _, one := range p.Records {
			r.appends[model.Position{Topic: p.Topic, Partition: p.Partition, Offset: one.Offset}] = r.run.Event(e.Took())
		}
	case e.Outcome == model.Unknown: // the process has not got it
	case e.Op == "OffsetFetch":
		r.resumes[in] = append(r.resumes[in], mark{e, p.Offset})
	case e.Op == "Fetch":
		r.readFetch(e, p)
	}
}

// readFetch leaves out the records before the offset that was asked for. A broker returns whole batches, and the client drops these.
func (r *Reader) readFetch(e *model.Event, p *model.Part) {
	asked := int64(0)
	if e.Of != 0 {
		asked = partFor(r.run.Event(e.Of), partition{p.Topic, p.Partition}).Offset
	}
	for _, one := range p.Records {
		if id := slices.Max(strings.Split(one.ID, observe.And)); id != "" && one.Offset >= asked {
			r.deliveries[id] = append(r.deliveries[id], &delivery{e, model.Position{Topic: p.Topic, Partition: p.Partition, Offset: one.Offset}})
		}
	}
}

func partFor(e *model.Event, in partition) model.Part {
	return list.Find(e.Parts, func(p model.Part) bool { return partition{p.Topic, p.Partition} == in })
}

func isTurn(e *model.Event) bool { return ends(e) || e.Kind == model.Pause || rejoins(e) || evicts(e) }

func ends(e *model.Event) bool {
	return e.Kind == model.Crash || e.Kind == model.Stop || e.Kind == model.Exit
}

// rejoins reports whether a member takes part in a rebalance, in either protocol.
func rejoins(e *model.Event) bool {
	return e.Kind == model.Request && e.Op == "JoinGroup" || e.Assigns()
}

// evicts reports whether a heartbeat tells a member that its group has gone on without it.
func evicts(e *model.Event) bool {
	isHeartbeat := e.Kind == model.Reply && strings.HasSuffix(e.Op, "Heartbeat")
	return isHeartbeat && e.Err != "REBALANCE_IN_PROGRESS" && slices.Contains(model.MembershipErrors(), e.Err)
}

// isCalmUntil reports whether nothing but kills, SIGTERMs and deploys has struck before an event.
func (r *Reader) isCalmUntil(seq int64) bool { return r.trouble == nil || r.trouble.Seq > seq }

// commitsPast returns the requests by which a process has tried to commit a record.
func (r *Reader) commitsPast(at model.Position, by model.Incarnation) []mark {
	return list.Filter(r.commits[partitionOf(at)], func(c mark) bool { return c.Incarnation() == by && c.offset > at.Offset })
}

// isStored reports whether a broker has stored the offset of a commit. That is not known of one in a transaction.
func (r *Reader) isStored(c mark, in partition) bool {
	response := r.responses[c.Seq]
	return c.CommitsOffsetsAtOnce() && response != nil && response.Err == "" && partFor(response, in).Err == ""
}

// findLast returns the last element that fits, or the zero value.
func findLast[T any](all []T, fits func(T) bool) (last T) {
	for _, one := range slices.Backward(all) {
		if fits(one) {
			return one
		}
	}
	return last
}
