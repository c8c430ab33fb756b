package trace

import (
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
)

// infer returns the records for which a process takes a step without an ID. next are the steps of the run after it.
// The signs are, from the surest: the IDs in its transaction, a Kafka key, and that a program takes its records in turn.
func (r *Run) infer(s *Step, h *hand, next Steps) []*Record {
	if retry := r.retryThatOvertook(s); retry != nil {
		return retry.Records
	}
	var ofRows []*Record
	for _, c := range s.Changes {
		for _, id := range c.ids() {
			ofRows = append(ofRows, r.byID[id])
		}
	}
	ofRows = with(nil, ofRows...)
	if r.Polled[s.Shape] || len(ofRows) > 0 && (len(h.open) == 0 || h.early && slices.ContainsFunc(ofRows, h.isCurrent)) {
		return ofRows
	}
	held := h.near()
	if ofTx := r.named(s.tx...); len(ofTx) > 0 {
		held = ofTx
	}
	held = prefer(held, s.hasKeyOf)
	held = prefer(held, func(one *Record) bool {
		return slices.ContainsFunc(s.tx, func(in *Step) bool { return in.hasKeyOf(one) })
	})
	begins := (h.leads[s.Shape] || s.Role == Chore) && !h.retries(s)
	if current := only(held, h.isCurrent); len(current) > 0 && !begins || len(held) == 0 {
		return current
	}
	if ahead := only(r.named(leadsTo(s, next)...), func(one *Record) bool { return slices.Contains(held, one) }); len(ahead) > 0 {
		return ahead
	}
	shape := s.Shape
	if s.Role == Chore {
		shape = ""
	}
	return []*Record{slices.MinFunc(held, func(a, b *Record) int { return h.did[a][shape] - h.did[b][shape] })}
}

// retryThatOvertook returns the try by which a process has repeated a delayed call after its own timeout, or nil.
func (r *Run) retryThatOvertook(s *Step) *Step {
	if s.delay == nil || !s.Failed() {
		return nil
	}
	return r.Steps.Where(s.IsOvertakenBy).Where(func(other *Step) bool {
		return other.Proc == s.Proc && other.Key == s.Key && other.Repeats(s)
	}).First()
}

// retries reports whether a step that fails is another try: the step before has failed too, and then the process has paused.
func (h *hand) retries(s *Step) bool {
	const pause = 50 * time.Millisecond
	return s.Failed() && h.failed != nil && h.failed.Response != nil && s.At-h.failed.Response.At >= pause
}

// near returns the records that a process may be working on. What was committed may still wait for its work. Of a long poll,
// it returns only those around the first one that has not begun, in each partition.
func (h *hand) near() (some []*Record) {
	const around = 25
	all := only(h.done, func(one *Record) bool { return len(h.open) == 0 || h.did[one][""] == 0 || h.isCurrent(one) && h.early })
	all = slices.Grow(all, len(h.open))
	for _, d := range h.open {
		all = append(all, d.Record)
	}
	for len(all) > 0 {
		n := 1
		for n < len(all) && all[n].SharesPartition(all[0]) {
			n++
		}
		next := sort.Search(n, func(i int) bool { return h.did[all[i]][""] == 0 })
		some, all = append(some, all[max(next-around, 0):min(next+around, n)]...), all[n:]
	}
	return some
}

// leadsTo returns the first step with an ID that soon follows the first step for a record, or none. That step is for the same
// record, unless something has failed or begun again in between.
func leadsTo(s *Step, next Steps) Steps {
	const soon = 30
	for _, later := range next[:min(len(next), soon)].Where(s.With) {
		switch {
		case later.Role == Delivery:
		case s.Failed() || !later.Works() || later.Shape == s.Shape:
			return nil
		case len(later.ids()) > 0:
			return Steps{later}
		case later.Failed():
			return nil
		}
	}
	return nil
}

func (h *hand) holds(one *Record) bool { return h.opened[one] > 0 }

func (h *hand) isCurrent(one *Record) bool { return slices.Contains(h.current, one) }

// prefer returns the records that fit, or all if none does.
func prefer(all []*Record, fits func(*Record) bool) []*Record {
	if some := only(all, fits); len(some) > 0 {
		return some
	}
	return all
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
	return model.Verb(s.Op) == "" && Mention(s.Key, one.Key) >= 0 || slices.ContainsFunc(s.Rows, inRow) ||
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
