package props

import (
	"fmt"
	"maps"
	"slices"
)

// A sequence that has ended after n requests with 2xx must have what stage n and stage n+1 both have. It may have what either has,
// because a request without 2xx may have done its work.

// tally counts rows by their kind.
type tally map[string]int

// beyond counts the rows that t has and other has not.
func (t tally) beyond(other tally) (n int) {
	for kind, rows := range t {
		n += max(rows-other[kind], 0)
	}
	return n
}

// merged has the lower or the higher count of each kind.
func merged(a, b tally, pick func(x, y int) int) tally {
	all := maps.Clone(a)
	maps.Copy(all, b)
	for kind := range all {
		all[kind] = pick(a[kind], b[kind])
	}
	return all
}

func lower(x, y int) int  { return min(x, y) }
func higher(x, y int) int { return max(x, y) }

// progress is what a sequence has in one sink, beside the stages.
type progress struct {
	kind          func(fields) string
	held          tally
	stages        []tally // by the number of requests, from 0
	before, after tally   // the request without 2xx. They are equal if all requests got 2xx
}

// staged reports whether s is a sequence whose stages are known.
func (j judge) staged(s *source) bool {
	return len(s.sequence) > 0 && s.accepted <= len(j.Stages) && len(j.Stages) > 0
}

// progress tells the rows of a sequence apart, so that "paid" does not pass for "created". It returns nil if only their number
// can be judged: sequences differ without faults, or this one has a row that no stage has.
func (j judge) progress(s *source, sink string) *progress {
	known, last := j.learnt(sink), j.stage(len(j.Stages), sink)
	held, _ := s.in(sink)
	if known.Latest || known.Uncounted || j.remembers(sink) || j.has(s, sink) != len(held) {
		return nil
	}
	var all []fields
	for n := range j.Stages {
		rows := j.stage(n+1, sink)
		if all = append(all, rows.Rows...); len(rows.Rows) != rows.Most {
			return nil
		}
	}
	p := &progress{kind: kindsOf(all, held, known.Carried), held: tally{}}
	count := func(rows []fields) tally {
		t := tally{}
		for _, f := range rows {
			t[p.kind(f)]++
		}
		return t
	}
	if own, _ := j.expected(s); own.Rows != nil && !maps.Equal(count(own.Rows[sink]), count(last.Rows)) {
		return nil
	}
	for _, r := range held {
		if p.held[p.kind(r.Fields)]++; count(all)[p.kind(r.Fields)] == 0 {
			return nil
		}
	}
	for n := range len(j.Stages) + 1 {
		p.stages = append(p.stages, count(j.stage(n, sink).Rows))
	}
	p.before, p.after = p.stages[s.accepted], p.stages[min(s.accepted+1, len(j.Stages))]
	return p
}

// missing counts the rows that requests with 2xx lack.
func (p *progress) missing() int {
	size := func(t tally) int { return t.beyond(nil) }
	n := max(merged(p.before, p.after, lower).beyond(p.held), min(size(p.before), size(p.after))-size(p.held))
	older := merged(p.before, p.after, higher)
	if p.before.beyond(p.held) > 0 && p.after.beyond(p.held) > 0 && slices.ContainsFunc(p.stages, func(t tally) bool {
		return t.beyond(older) > 0 && maps.Equal(t, p.held) // a row was not updated
	}) {
		return max(n, 1)
	}
	return n
}

// counts is what [judge.compare] has found in a sink.
type counts struct {
	least, most, missing int
	extra                []*row
}

// inStages corrects counts that hold for a whole sequence.
func (j judge) inStages(f *Fate, s *source, sink string, c counts) (least, most, missing int, extra []*row) {
	held, _ := s.in(sink)
	before, after, p := j.stage(s.accepted, sink), j.stage(s.accepted+1, sink), j.progress(s, sink)
	switch {
	case !s.failed() && p != nil:
		c.missing = max(c.missing, p.missing())
	case !s.failed():
	case p != nil:
		left := merged(p.before, p.after, higher)
		c = counts{least: min(before.Least, after.Least), most: left.beyond(nil), missing: p.missing()}
		for _, r := range held {
			kind := p.kind(r.Fields)
			if left[kind]--; left[kind] < 0 && (p.before[kind]+p.after[kind] > 0 || len(held) > c.most) {
				c.extra = append(c.extra, r)
			}
		}
	default:
		has, possible := j.has(s, sink), min(c.least, before.Most, after.Most)
		c.least, c.most = min(c.least, before.Least, after.Least), max(c.most, before.Most, after.Most)
		if c.missing, c.extra = max(c.least-has, 0), held[min(c.most, len(held)):]; c.missing == 0 && has < possible && j.due(s) {
			f.Unknown, f.Doubt = true, f.seen("%s in %s, and without faults sequences that end there differ in that", plural(has, "row"), sink)
		}
	}
	return c.least, c.most, c.missing, c.extra
}

// abandoned reports whether a sink that whole sequences do not write has rows of those that end where s has, such as a
// cancellation of an order that is not paid in time. That is no dead letter.
func (j judge) abandoned(s *source, sink string) bool {
	return j.staged(s) && s.failed() && j.guessed(sink, DeadLetters) && j.stage(s.accepted, sink).Most+j.stage(s.accepted+1, sink).Most > 0
}

// concludeBrokenOff judges a sequence with a request without 2xx. short are the sinks where earlier requests lack rows.
func (j judge) concludeBrokenOff(f *Fate, s *source, dead []*row, short []string) {
	sure := slices.DeleteFunc(slices.Clone(short), j.mayBeLog)
	switch {
	case f.Filtered || !j.due(s) || slices.ContainsFunc(dead, func(r *row) bool { return !j.guessed(r.Target, DeadLetters) }):
		f.lacks = ""
	case len(short) > 0 && len(dead) > 0:
		f.ask(askDeadLetters(KindLost, f.seen("%s, and a row in %s", f.lacks, dead[0].Target), dead[0].Target))
	case len(sure) > 0 && (f.fallback == "" || j.role(f.fallback) != Results):
		j.conclude(f, s, sure)
	case len(sure) == 0 && len(short) > 0:
		f.ask(j.askLog(KindLost, f.seen("%s", f.lacks), short[0]))
	case len(short) == 0 && len(dead) == 0:
		having, lacking := j.halfDone(s)
		j.concludePartial(f, s, having, lacking)
	}
}

// halfDone returns the sinks in which the request without 2xx has an effect, and those in which it lacks one.
func (j judge) halfDone(s *source) (having, lacking []string) {
	for _, sink := range j.resultSinks {
		before, after := j.stage(s.accepted, sink), j.stage(s.accepted+1, sink)
		p := j.progress(s, sink)
		if p == nil { // a further row may also be a duplicate of an earlier request
			if before.Most == 0 && j.has(s, sink) > 0 {
				having = append(having, sink)
			}
			if least, _, _ := j.allowed(s, sink); j.has(s, sink) < min(least, after.Least) {
				lacking = append(lacking, sink)
			}
			continue
		}
		if slices.ContainsFunc(slices.Collect(maps.Keys(p.held)), func(kind string) bool { return p.before[kind] == 0 && p.after[kind] > 0 }) {
			having = append(having, sink)
		}
		if p.after.beyond(p.held) > 0 {
			lacking = append(lacking, sink)
		}
	}
	return having, lacking
}

// nameRequest lets a loss or a partial write name the request of its sequence.
func (j judge) nameRequest(f *Fate, s *source) {
	if !j.staged(s) || !f.Lost && !f.Partial {
		return
	}
	nth, sinks := min(s.accepted+1, len(s.sequence)), []string(nil)
	if f.Lost {
		nth = s.accepted
		for _, sink := range f.short {
			if first := j.firstLacking(s, sink); first < nth {
				nth, sinks = first, []string{sink}
			} else if first == nth {
				sinks = append(sinks, sink)
			}
		}
	}
	x := s.sequence[max(nth, 1)-1]
	if f.appended, f.answer = x.ask.Seq, x.answer; len(sinks) > 0 && f.Overwritten == 0 {
		f.lacks = "no effect in " + list(sinks)
		if slices.ContainsFunc(sinks, func(sink string) bool { return j.has(s, sink) > j.stage(nth-1, sink).Most }) {
			f.lacks = "too few effects in " + list(sinks)
		}
	}
	f.lacks = fmt.Sprintf("%s for %s (%d of %d)", f.lacks, x.ask.Note, nth, len(j.Stages))
}

// firstLacking returns the number of the first request with 2xx whose row in a sink is missing.
func (j judge) firstLacking(s *source, sink string) int {
	p := j.progress(s, sink)
	for n := 1; n < s.accepted; n++ {
		if p == nil && j.stage(n, sink).Least > j.has(s, sink) || p != nil && merged(p.stages[n], p.before, lower).beyond(p.held) > 0 {
			return n
		}
	}
	return s.accepted
}
