package trace

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// hand is what one process works on, from its start to its end.
type hand struct {
	open   []delivered // not committed yet
	done   []*Record   // what its last commit has passed
	latest []*Record   // of its last step with an ID
	inTx   []*Record   // of its writes since the last end of a transaction
	// did counts the steps of each shape since the delivery of a record. The shape "" counts all but chores.
	did map[*Record]map[string]int
	// leads has the shapes with which the work for a record has begun.
	leads map[string]bool
}

// delivered is a record at a position, which may be in a topic for retries.
type delivered struct {
	*Record
	at model.Position
}

// findOwners gives each step its records, and each record its steps. The first pass finds what the program polls.
func (r *Run) findOwners() {
	const often = 3
	idle := make(map[string]int)
	r.follow(func(s *Step, h *hand) {
		if len(h.open) == 0 && !s.Named && !s.Effective() && s.Applied() && (s.Role == Read || s.Role == Write) {
			idle[s.Shape]++
		}
	})
	for shape, n := range idle {
		// A program that commits first also works with no record open, but only once or twice for each.
		r.Polled[shape] = n >= often && (n > often*len(r.Records) || r.beforeInput(shape))
	}
	r.follow(func(s *Step, _ *hand) {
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
func (r *Run) follow(seen func(*Step, *hand)) {
	hands := make(map[model.Incarnation]*hand)
	passed := make(map[*Record]bool)
	for _, s := range r.Steps {
		h := hands[s.Incarnation()]
		if h == nil {
			h = &hand{did: map[*Record]map[string]int{}, leads: map[string]bool{}}
			hands[s.Incarnation()] = h
		}
		switch s.Records, s.Named = nil, true; s.Role {
		case Upset:
		case Delivery:
			r.deliver(s, h)
		case Commit:
			r.commit(s, h, passed)
		default:
			r.work(s, h)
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
		if at.Topic != r.Hop.Topic {
			one = r.byID[got.ID]
		}
		if one == nil || at.Offset < from {
			continue
		}
		if h.did[one] != nil {
			h.open = slices.DeleteFunc(h.open, func(d delivered) bool { return d.at == at })
		}
		s.Records, h.open, h.did[one] = with(s.Records, one), append(h.open, delivered{one, at}), map[string]int{}
	}
}

func (r *Run) commit(s *Step, h *hand, passed map[*Record]bool) {
	passes := func(at model.Position) bool {
		if s.OfHTTPRequest() {
			return at == position(s.Part.Topic, 0, s.Part.Records[0])
		}
		return at.Topic == s.Part.Topic && at.Partition == s.Part.Partition && at.Offset < s.Part.Offset
	}
	h.open = slices.DeleteFunc(h.open, func(d delivered) bool {
		if passes(d.at) {
			s.Records = with(s.Records, d.Record)
		}
		return passes(d.at)
	})
	if len(s.Records) > 0 {
		h.done, h.latest = s.Records, nil
	}
	for _, one := range r.Records { // also those that this process has never got, or whose commit has failed
		if !passed[one] && passes(one.Position) {
			s.Records, passed[one] = with(s.Records, one), s.Applied()
		}
	}
}

func with(all []*Record, more ...*Record) []*Record {
	for _, one := range more {
		if one != nil && !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	return all
}

func (r *Run) work(s *Step, h *hand) {
	if s.Records = r.named(s); s.Role == Seal {
		s.Records, h.inTx = with(s.Records, h.inTx...), nil
		return
	}
	if s.Op == model.SQL+"begin" {
		h.inTx = nil
	}
	// An object or a row that is written again may still have the IDs of earlier records.
	if fresh := only(s.Records, func(one *Record) bool { return h.holds(one) || !slices.ContainsFunc(one.Steps, s.Meets) }); len(fresh) > 0 {
		s.Records = fresh
	}
	if s.Named = len(s.Records) > 0; !s.Named {
		s.Records = r.infer(s, h)
	}
	if s.Role == Chore {
		if !s.Failed() {
			s.Records = nil
		}
		return
	}
	if s.Named {
		h.latest = s.Records
	}
	if s.Role == Write && (s.Kind == model.Call && s.Op != model.HTTP || s.TxnID != "") && model.DatabaseOf(s.Op) != model.Redis {
		h.inTx = with(h.inTx, s.Records...)
	}
	for _, one := range s.Records {
		if did := h.did[one]; did != nil && s.Applied() {
			h.leads[s.Shape] = h.leads[s.Shape] || did[""] == 0
			did[s.Shape]++
			did[""]++
		}
	}
}

// named returns the records whose IDs a step has.
func (r *Run) named(s *Step) (all []*Record) {
	for _, id := range s.ids() {
		all = with(all, r.byID[id])
	}
	return all
}

// Has reports whether a step has the ID of a record.
func (s *Step) Has(one *Record) bool { return one.ID != "" && slices.Contains(s.ids(), one.ID) }

func (s *Step) ids() (all []string) {
	parts := s.Parts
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
	return all
}

// infer returns the records for which a process takes a step without an ID. A program mostly takes its records in turn.
func (r *Run) infer(s *Step, h *hand) []*Record {
	var ofRows, held []*Record
	for _, c := range s.Changes {
		for _, id := range c.ids() {
			ofRows = with(ofRows, r.byID[id])
		}
	}
	for _, d := range h.open {
		held = append(held, d.Record)
	}
	isLatest := func(one *Record) bool { return slices.Contains(h.latest, one) }
	if r.Polled[s.Shape] || len(ofRows) > 0 && (len(held) == 0 || slices.ContainsFunc(ofRows, isLatest)) {
		return ofRows
	}
	// What was committed may still wait for its work.
	held = with(only(h.done, func(one *Record) bool { return len(held) == 0 || h.did[one][s.Shape] == 0 && h.early(one) }), held...)
	if byKey := only(held, s.hasKeyOf); len(byKey) > 0 {
		held = byKey
	}
	if latest := only(held, isLatest); len(latest) > 0 && s.Role != Chore && (!h.leads[s.Shape] || h.did[latest[0]][s.Shape] == 0) {
		return latest
	}
	if len(held) == 0 {
		return nil
	}
	shape := s.Shape
	if s.Role == Chore {
		shape = ""
	}
	return []*Record{slices.MinFunc(held, func(a, b *Record) int { return h.did[a][shape] - h.did[b][shape] })}
}

func (h *hand) holds(one *Record) bool {
	return slices.ContainsFunc(h.open, func(d delivered) bool { return d.Record == one })
}

// early reports whether the work for a record began only after its commit, or has not begun.
func (h *hand) early(one *Record) bool {
	return h.did[one][""] == 0 || slices.Contains(h.latest, one)
}

func only(all []*Record, fits func(*Record) bool) []*Record {
	return slices.DeleteFunc(slices.Clone(all), func(one *Record) bool { return !fits(one) })
}

// hasKeyOf reports whether a step has the Kafka key of a record.
func (s *Step) hasKeyOf(one *Record) bool {
	if one.Key == "" {
		return false
	}
	inRow := func(row model.SinkRow) bool {
		for _, value := range row.Fields {
			if value == one.Key {
				return true
			}
		}
		return false
	}
	return model.DatabaseOf(s.Op) != model.SQL && Mention(s.Key, one.Key) >= 0 || slices.ContainsFunc(s.Rows, inRow) ||
		slices.ContainsFunc(s.Changes, func(c *Change) bool { return Mention(c.Place, one.Key) >= 0 }) ||
		s.Part != nil && slices.ContainsFunc(s.Part.Records, func(sent model.Record) bool { return sent.Key == one.Key })
}

// Mention returns where a text has a name that is no part of a longer number, or -1. "key-12" does not mention "key-1".
func Mention(text, name string) int {
	digit := func(i int) bool { return i >= 0 && i < len(text) && '0' <= text[i] && text[i] <= '9' }
	for at := 0; name != ""; at++ {
		i := strings.Index(text[at:], name)
		if at += i; i < 0 {
			break
		}
		if !digit(at-1) && !digit(at+len(name)) {
			return at
		}
	}
	return -1
}
