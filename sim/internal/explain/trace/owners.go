package trace

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/facts/replication"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
)

// hand is what one process works on, from its start to its end.
type hand struct {
	open    []delivered     // not committed yet
	opened  map[*Record]int // how often a record is among those
	done    []*Record       // what its last commit has passed
	current []*Record       // of its last read or write
	inTx    []*Record       // of its writes since the last end of a transaction
	// did counts the steps of each shape since the delivery of a record. The shape "" counts all but chores.
	did map[*Record]map[string]int
	// leads has the shapes with which the work for a record has begun.
	leads  map[string]bool
	wrote  map[*Record]bool  // the events of entities for which it has written since their delivery
	tried  map[*Record]*Step // the last write that was guessed to be for an event
	failed *Step             // its last failed step, if no write has worked and no record has come since
	early  bool              // its last read or write was for a record that is committed

	statements statements // of the whole run
}

// delivered is a record at a position, which may be in a topic for retries.
type delivered struct {
	*Record
	at model.Position
}

// findOwners gives each step its records, and each record its steps. The first pass finds what the program polls, and the
// statements for each event of an entity.
func (r *Run) findOwners() {
	const often = 3
	idle, known := make(map[string]int), statements{}
	r.follow(known, func(s *Step, h *hand) {
		if len(h.open) == 0 && !s.Named && !s.Effective() && s.Applied() && (s.Role == Read || s.Role == Write) {
			idle[s.Shape]++
		}
	})
	for shape, n := range idle {
		// A program that commits first also works with no record open, but only once or twice for each.
		r.Polled[shape] = n >= often && (n > often*len(r.Records) || r.beforeInput(shape))
	}
	for _, one := range r.Records {
		one.Guessed = false
	}
	r.follow(known, func(s *Step, _ *hand) {
		for _, one := range s.Records {
			one.Steps = append(one.Steps, s)
		}
	})
}

// beforeInput reports whether a process takes a step before it has got any record, or long after the last one.
func (r *Run) beforeInput(shape string) bool {
	fed := make(map[model.Incarnation]*Step)
	for _, s := range r.Steps {
		last := fed[s.Incarnation()]
		if s.Shape == shape && (last == nil || (s.At-last.At).Seconds() > 5) {
			return true
		}
		if s.Role == Delivery || s.Role == Commit || s.Role == Upset {
			fed[s.Incarnation()] = s
		}
	}
	return false
}

// follow sets the records of each step, and then calls seen.
func (r *Run) follow(known statements, seen func(*Step, *hand)) {
	hands := make(map[model.Incarnation]*hand)
	waiting := r.byPartition()
	for i, s := range r.Steps {
		h := hands[s.Incarnation()]
		if h == nil {
			h = &hand{
				opened: map[*Record]int{}, did: map[*Record]map[string]int{}, leads: map[string]bool{},
				wrote: map[*Record]bool{}, tried: map[*Record]*Step{}, statements: known,
			}
			hands[s.Incarnation()] = h
		}
		switch s.Records, s.Named = nil, true; s.Role {
		case Upset:
		case Delivery:
			r.deliver(s, h)
			h.failed = nil
		case Commit:
			r.commit(s, h, waiting)
		default:
			if r.work(s, h, r.Steps[i+1:]); s.Failed() {
				h.failed = s
			} else if s.Role == Write {
				h.failed = nil
			}
		}
		seen(s, h)
	}
}

func (r *Run) deliver(s *Step, h *hand) {
	from := int64(0) // a broker returns whole batches, which may begin before the offset that was asked for
	if s.Of != 0 {
		for _, p := range r.event(s.Of).Parts {
			if p.Topic == s.Part.Topic && p.Partition == s.Part.Partition {
				from = p.Offset
			}
		}
	}
	for _, got := range s.Part.Records {
		at := position(s.Part.Topic, s.Part.Partition, got)
		one := r.at[at]
		if !slices.Contains(r.inputTopics(), at.Topic) {
			one = r.byID[cmp.Or(got.ID, r.linked[at.String()])]
		}
		if one == nil || at.Offset < from {
			continue
		}
		if h.holds(one) {
			h.close(func(open model.Position) bool { return open == at })
		}
		delete(h.wrote, one)
		delete(h.tried, one)
		s.Records, h.open, h.did[one] = append(s.Records, one), append(h.open, delivered{one, at}), map[string]int{}
		h.opened[one]++
	}
	s.Records = with(nil, s.Records...)
}

// close removes the open records at some positions, and returns them.
func (h *hand) close(such func(model.Position) bool) (closed []*Record) {
	h.open = slices.DeleteFunc(h.open, func(d delivered) bool {
		if !such(d.at) {
			return false
		}
		closed = append(closed, d.Record)
		h.opened[d.Record]--
		return true
	})
	return closed
}

// byPartition returns the records of each partition, in their order. The offset of each key is 0.
func (r *Run) byPartition() map[model.Position][]*Record {
	all := make(map[model.Position][]*Record)
	for _, one := range slices.SortedStableFunc(slices.Values(r.Records), func(a, b *Record) int { return cmp.Compare(a.Offset, b.Offset) }) {
		in := model.Position{Topic: one.Topic, Partition: one.Partition}
		all[in] = append(all[in], one)
	}
	return all
}

// commit gives a step the records that it passes. waiting has those that no commit has passed yet, as in [Run.byPartition].
func (r *Run) commit(s *Step, h *hand, waiting map[model.Position][]*Record) {
	passes := func(at model.Position) bool {
		if s.OfHTTPRequest() {
			return at == position(s.Part.Topic, 0, s.Part.Records[0])
		}
		return at.Topic == s.Part.Topic && at.Partition == s.Part.Partition && at.Offset < s.Part.Offset
	}
	s.Records = with(s.Records, h.close(passes)...)
	if len(s.Records) > 0 {
		// A commit before the work, or by a timer, does not end the work for a record.
		h.done = with(only(h.done, func(one *Record) bool { return h.did[one][""] == 0 && !one.SharesPartition(s.Records[0]) }), s.Records...)
	}
	// It also passes those that this process has never got, or whose commit has failed.
	in := model.Position{Topic: s.Part.Topic, Partition: s.Part.Partition}
	left, from := waiting[in], 0
	if s.OfHTTPRequest() {
		request := position(s.Part.Topic, 0, s.Part.Records[0])
		from, _ = slices.BinarySearchFunc(left, request.Offset, func(one *Record, offset int64) int { return cmp.Compare(one.Offset, offset) })
	}
	to := from
	for to < len(left) && passes(left[to].Position) {
		to++
	}
	s.Records = with(nil, append(s.Records, left[from:to]...)...)
	if s.Commits() {
		copy(left[to-from:], left[:from]) // requests end nearly in their order, so this moves few
		waiting[in] = left[to-from:]
	}
}

// with adds the records that are new. A batch may have 10,000, so add them in one call.
func with(all []*Record, more ...*Record) []*Record {
	known := map[*Record]bool{nil: true}
	for _, one := range all {
		known[one] = true
	}
	for _, one := range more {
		if !known[one] {
			all, known[one] = append(all, one), true
		}
	}
	return all
}

func (r *Run) work(s *Step, h *hand, next Steps) {
	for _, one := range r.named(s) {
		s.Records = append(s.Records, h.eventOf(one, s))
	}
	if s.Role == Seal {
		if r.Hop.Request != "" && len(s.Records) > 0 { // other requests have their own transactions at the same time
			h.inTx = nil
		}
		s.Records, h.inTx = with(s.Records, h.inTx...), nil
		return
	}
	if model.Verb(s.Op) == "begin" {
		h.inTx = nil
	}
	if s.Role == Chore && !s.Failed() {
		s.Records = nil
		return
	}
	// An object or a row that is written again may still have the IDs of earlier records.
	s.Records = prefer(s.Records, func(one *Record) bool { return h.holds(one) || !slices.ContainsFunc(one.Steps, s.Meets) })
	if s.Named = len(s.Records) > 0; !s.Named {
		s.Records = r.infer(s, h, next)
	}
	s.Records = only(s.Records, func(one *Record) bool { return !h.onlyCopies(s, one) })
	if s.Role == Chore {
		return
	}
	if len(s.Records) > 0 {
		h.current, h.early = s.Records, !h.holds(s.Records[0])
	}
	if s.Role == Write && (s.Kind == model.Call && s.Op != model.HTTP || s.TxnID != "") && model.DatabaseOf(s.Op) != model.Redis {
		if h.inTx = with(h.inTx, s.Records...); s.Failed() && s.disconnected() { // the next COMMIT is of another connection
			h.inTx = slices.DeleteFunc(h.inTx, func(one *Record) bool { return slices.Contains(s.Records, one) })
		}
	}
	for _, one := range s.Records {
		if did := h.did[one]; did != nil && s.Applied() {
			h.leads[s.Shape] = h.leads[s.Shape] || did[""] == 0
			did[s.Shape]++
			did[""]++
		}
	}
}

// named returns the records whose IDs some steps have.
func (r *Run) named(steps ...*Step) (all []*Record) {
	for _, s := range steps {
		ids := s.ids()
		if len(ids) == 0 {
			ids = r.linkedIDs(s)
		}
		for _, id := range ids {
			all = append(all, r.byID[id])
		}
	}
	return with(nil, all...)
}

// linkedIDs returns the IDs of the records to which a pipeline links the rows of a write.
func (r *Run) linkedIDs(s *Step) (ids []string) {
	if s.Kind == model.Call {
		return r.writes[s.Seq]
	}
	if s.Op != "Produce" || s.Response == nil || s.answeredPart() == nil {
		return nil
	}
	for _, appended := range s.answeredPart().Records {
		if id := r.linked[position(s.Part.Topic, s.Part.Partition, appended).String()]; id != "" {
			ids = append(ids, id)
		}
	}
	return ids
}

// Has reports whether a step has the ID of a record.
func (s *Step) Has(one *Record) bool { return one.ID != "" && slices.Contains(s.ids(), one.ID) }

func (s *Step) ids() (all []string) {
	if s.Lake != nil && !s.PutsDataFile() { // logs and manifests have the lowest and the highest ID of each file
		return s.Lake.IDs
	}
	parts := s.Parts
	if replication.Reads(s.Op) && s.Response != nil {
		parts = s.Response.Parts
	}
	if s.Part != nil {
		parts = []model.Part{*s.Part}
	}
	for _, p := range parts {
		for _, one := range p.Records {
			all = append(all, strings.Split(one.ID, props.And)...)
		}
	}
	for _, row := range s.Rows {
		all = append(all, strings.Split(row.ID, props.And)...)
	}
	if s.Role == Read && model.Verb(s.Op) == "" {
		all = append(all, rows.Reader{}.IDs("", []byte(s.Key))...)
	}
	return slices.DeleteFunc(all, func(id string) bool { return id == "" })
}
