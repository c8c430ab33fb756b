package crashes

import (
	"cmp"
	"strconv"
)

// stage is the state of a record from one event on.
type stage struct {
	State
	holder   *process
	from, to int64
	writes   int
	lost     bool
}

// note adds the present state of a record to its life, if that is new.
func (r *record) note(seq int64) {
	now := stage{State: State{Program: r.program, Topic: r.stream, Committed: r.committed != ""}, holder: r.holder, from: seq}
	for _, k := range r.sinks {
		switch now.writes += k.most; {
		case k.most == 0 && k.open:
			now.facts += "uncommitted in " + k.name + "\n"
		case k.most == 0 && k.inFile:
			now.facts += "written, but in no version of " + k.name + "\n"
		case k.most == 0:
		case k.rows == 0:
			now.facts += "removed from " + k.name + "\n"
		case k.most == 1:
			now.facts += "in " + k.name + "\n"
		default:
			now.facts += "in " + k.name + " (write " + strconv.Itoa(k.most) + ")\n"
		}
	}
	now.facts = cmp.Or(now.facts+r.committed, received)
	if n := len(r.life); n == 0 || r.life[n-1].State != now.State || r.life[n-1].holder != now.holder {
		r.life = append(r.life, now)
	}
}

// spans returns those of each record, and then those of pairs. last is the last event of the run.
func (rs *records) spans(last int64, lost map[string]bool) (all []Span) {
	for _, r := range rs.all {
		// In a pipeline, the programs before the one that has lost a record are done with it.
		lacks := lost[r.id] && (rs.Delivery.Pipeline == nil || r.needs == 0)
		var before State
		for i := range r.life {
			s := &r.life[i]
			if s.to = cmp.Or(s.holder.ended, last); i+1 < len(r.life) {
				s.to = min(s.to, r.life[i+1].from)
			}
			s.lost = s.Committed && lacks && s.from >= r.needs
			if s.Early = s.lost || s.Committed && s.from < r.needs; s.from < s.to {
				sure := s.Committed && s.from < r.surely && !r.guessed
				all = append(all, Span{Target: Target{State: s.State}, By: s.holder.Incarnation, From: s.from, To: s.to, ID: r.id, Before: before, Sure: sure, Lost: s.lost})
			}
			before = s.State
		}
	}
	for _, r := range rs.all {
		if r.next != nil {
			all = appendPairs(all, r.life, r.next.life)
		}
	}
	return all
}

// appendPairs adds the times in which one process has a record and the next one in different states.
func appendPairs(all []Span, first, next []stage) []Span {
	for len(first) > 0 && len(next) > 0 {
		a, b := first[0], next[0]
		if from, to := max(a.from, b.from), min(a.to, b.to); from < to && a.holder == b.holder && a.State != b.State && !b.Finished() {
			overtaken := b.writes > a.writes && !a.Finished()
			all = append(all, Span{Target: Target{a.State, b.State}, By: a.holder.Incarnation, From: from, To: to, Overtaken: overtaken, Lost: a.lost || b.lost})
		}
		if a.to <= b.to {
			first = first[1:]
		} else {
			next = next[1:]
		}
	}
	return all
}
