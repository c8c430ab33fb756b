package faultplan

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/crashes"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// states has the crash states that the runs of a hop have shown.
type states struct {
	reader crashes.Reader
	// enough says that they show all that the program keeps, so they can replace other kills.
	enough     bool
	incomplete bool // it is known that they do not
	moments    int
	all        []*state
	known      map[crashes.Target]*state  // nil for one that the bound has cut
	counts     map[string]*[urgencies]int // by the topic of a state
}

// urgency orders the kills in states.
type urgency int

const (
	early     urgency = iota // a record is committed, and lacks a result
	usualOne                 // a state of a run without faults
	overtaken                // a pair whose later record is further
	usualPair
	recovered // a state that only faults lead to
	urgencies
)

// mostStates bounds those of each urgency, for each topic.
const mostStates = 48

// state is one, or a pair.
type state struct {
	crashes.Target
	urgency
	calm, sure bool // a run without faults has it; see Span.Sure
	foreign    bool // another shard kills there
	arrows     []arrow

	trial   *Trial // that is planned for it
	tried   []schedule.Schedule
	waiting []kill // for further tries
	// crash is what a kill there has done, or "". It is from the runs with the fewest faults.
	crash  string
	faults int
}

// arrow is a request that leads to a state.
type arrow struct {
	from    crashes.State
	request string
}

// seeStates notes the states of a run and those that its kills have met, and plans kills for the others.
func (p *Plan) seeStates(t *Trial, in *run, o Outcome) {
	if p.namer.delivery.Topic == "" || !slices.Contains(p.Verbs, "crash") {
		return
	}
	first, fates, lost := p.states == nil, make(map[string]*props.Fate), make(map[string]bool)
	if first {
		p.states = &states{reader: crashes.Reader{Delivery: p.namer.delivery, Procs: p.Procs}, known: map[crashes.Target]*state{}, counts: map[string]*[urgencies]int{}}
	}
	for i, f := range o.Records {
		if f.Lost || f.Repeated || f.Partial || f.Doubt != "" {
			fates[f.ID], lost[f.ID] = &o.Records[i], f.Lost || f.Doubt != ""
		}
	}
	seen := p.states.reader.Read(o.History, lost)
	if p.states.moments += seen.Moments; first {
		p.states.incomplete = seen.Incomplete || p.Disk
		// A program that commits with nothing stored may have a journal on disk.
		p.states.enough = !p.states.incomplete &&
			!slices.ContainsFunc(seen.Spans, func(s crashes.Span) bool { return s.State.Early && len(s.State.Facts()) == 1 })
	}
	spans := make(map[*state][]*crashes.Span)
	for i := range seen.Spans {
		span := &seen.Spans[i]
		end := &in.events[span.To-1]
		met := end.Kind == model.Crash && end.Note != ""
		if span.Lost && !met {
			continue
		}
		if s := p.stateOf(span, t); s != nil {
			if s.addArrow(span, in); met {
				s.meet(in, o, fates[span.ID])
			} else if s.crash == "" {
				spans[s] = append(spans[s], span)
			}
		}
	}
	if len(o.Broken) > 0 || t.final() || t.depth >= mostDepth {
		spans = nil
	}
	p.planKills(t, in, spans)
}

// stateOf returns the state of a span, or nil if it gets no kill. Faults would multiply the pairs, so they add only overtaken ones.
func (p *Plan) stateOf(span *crashes.Span, t *Trial) *state {
	all, calm := p.states, len(t.Schedule.Faults) == 0
	s, known := all.known[span.Target]
	if !known {
		s = &state{Target: span.Target, urgency: recovered, foreign: calm && !p.Shard.Has(0)}
		switch {
		case span.Overtaken:
			s.urgency = overtaken
		case span.Pair() && !calm:
			return nil
		case span.Pair():
			s.urgency = usualPair
		case span.State.Early:
			s.urgency = early
		case calm:
			s.urgency = usualOne
		}
		counts := cmp.Or(all.counts[span.State.Topic], new([urgencies]int))
		all.counts[span.State.Topic] = counts
		if counts[s.urgency]++; counts[s.urgency] > mostStates {
			s = nil
		} else {
			all.all = append(all.all, s)
		}
		all.known[span.Target] = s
	}
	if s != nil {
		s.calm, s.sure = s.calm || calm, s.sure || span.Sure
	}
	return s
}

func (s *state) addArrow(span *crashes.Span, in *run) {
	if span.Before.Program == "" || span.Before == s.State || slices.ContainsFunc(s.arrows, func(a arrow) bool { return a.from == span.Before }) {
		return
	}
	if step := in.stepAt(span.From); step != nil && step.class != reads {
		s.arrows = append(s.arrows, arrow{span.Before, step.kind})
	} else if in.events[span.From-1].Op == "answer" {
		s.arrows = append(s.arrows, arrow{span.Before, "response"})
	}
}

// meet notes what became of a record whose process was killed in the state. fate is nil if nothing went wrong for it.
func (s *state) meet(in *run, o Outcome, fate *props.Fate) {
	// Only these say which record they are about, or are about order alone.
	ofRecords := []props.Kind{props.KindLost, props.KindDuplicate, props.KindNeedless, props.KindPartial, props.KindReordered, props.KindStale}
	if s.State.Untouched() { // its record has not changed any value
		ofRecords = append(ofRecords, props.KindValues)
	}
	other := func(name string) bool { return !slices.Contains(ofRecords, props.KindOf(name)) }
	crash := cover.Safe
	switch {
	case fate != nil && fate.Lost:
		crash = cover.Lost
	case fate != nil && fate.Partial:
		crash = cover.Half
	case fate != nil && fate.Repeated:
		crash = cover.Repeated
	case fate != nil, !s.State.Finished() && slices.ContainsFunc(slices.Concat(o.Broken, o.Unclaimed), other):
		crash = cover.Unknown
	}
	faults := 0 // a delay or an error can repeat a record without the kill
	for _, k := range in.strikes {
		faults += 1 + int(min(k.Fault.Action.For, 1))
	}
	if s.crash == "" || faults < s.faults && s.crash != cover.Lost {
		s.crash, s.faults = crash, faults
	} else if faults == s.faults || crash == cover.Lost {
		s.crash = cover.WorseCrash(s.crash, crash)
	}
}

// summary returns the states for the table, or nil.
func (all *states) summary(oneProgram bool) *cover.Crashes {
	if all == nil || len(all.all) == 0 {
		return nil
	}
	c := &cover.Crashes{Moments: all.moments, Incomplete: all.incomplete, Cut: len(all.known) - len(all.all)}
	for _, counts := range all.counts {
		c.CutEarly += max(counts[early]-mostStates, 0)
	}
	named := func(s crashes.State) cover.State {
		return cover.State{Program: map[bool]string{false: s.Program}[oneProgram], Topic: s.Topic, Facts: s.Facts(), Early: s.Early}
	}
	for _, s := range all.all {
		one := named(s.State)
		one.Crash, one.Usual, one.Serious = s.crash, s.calm, s.sure
		for _, a := range s.arrows {
			one.From = append(one.From, cover.Arrow{State: named(a.from).String(), Request: a.request})
		}
		if s.Pair() {
			c.Pairs = append(c.Pairs, cover.Pair{First: one.String(), Next: named(s.Next).String(), Killed: s.crash != ""})
		} else {
			c.States = append(c.States, one)
		}
	}
	return c
}

// stepAt returns the request with a Seq, or nil.
func (r *run) stepAt(seq int64) *step {
	if i, found := slices.BinarySearchFunc(r.every, seq, func(s *step, seq int64) int { return cmp.Compare(s.Seq, seq) }); found {
		return r.every[i]
	}
	return nil
}
