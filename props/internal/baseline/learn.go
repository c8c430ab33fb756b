package baseline

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
	"github.com/hopcheck/hopcheck/props/internal/observe"
)

// study compares runs without faults.
type study struct {
	ref           *Reference
	before        map[string]*Learnt // from another input, or nil
	runs, shorter []*Run
	tails         []*Run     // at most one: a run with only the last records of the input
	samples       [][]sample // by rank
}

// sample is a record in a run that shows what its rows should be.
type sample struct {
	run *Run
	rec *record
}

// lesson is the part of a study that is about one sink.
type lesson struct {
	*study
	*Learnt
	name  string
	first *Sink   // in the first run
	all   []*Sink // in each run
	fresh bool    // nothing was known of it
}

// Learn adds to the baseline of a program what some runs agree on: see props.Delivery.LearnWithTail.
func Learn(p Program, tail *model.History, runs []*model.History) *Reference {
	known := p.Ref
	s := &study{before: known.Sinks, ref: &Reference{
		Folders: known.Folders, Owners: known.Owners, Either: known.Either, Links: known.Links, Ordered: known.Exact,
		Sinks: map[string]*Learnt{}, States: map[string]State{}, Fixed: map[string]State{},
	}}
	for name, known := range s.before {
		s.ref.Sinks[name] = new(*known)
		s.ref.Sinks[name].Direct = false // other records may get redirects
	}
	if p.Ref, p.Plain, p.Always = s.ref, false, nil; len(runs) == 0 {
		return s.ref
	}
	s.read(&p, tail, runs)
	s.findSinks()
	s.findSamples()
	for _, k := range s.runs[0].Sinks {
		l := s.lesson(k.Name)
		l.findRows()
		l.findTopics()
		l.findUneven()
		l.findDecided()
		l.findMemory()
		l.findCommon()
		l.findUnread()
		l.findState()
		l.findTrails()
		l.findDirect()
		l.findPhases()
		if l.findUnjoined(); s.before == nil {
			l.Unlinked, _ = s.linkFor(k)
		}
	}
	s.findAlternatives()
	s.findAnonymous()
	s.findMostIDs(known.MostIDs)
	s.ref.Exact = true
	return s.ref
}

func (s *study) read(p *Program, tail *model.History, runs []*model.History) {
	size := func(run *Run) [2]int {
		return [2]int{len(run.Records), len(p.Entries(run.History))}
	}
	all := list.Map(runs, func(h *model.History) *Run { return Read(p, h) })
	s.runs = list.Filter(all, func(run *Run) bool { return size(run) == size(all[0]) })
	if s.shorter = list.Without(all, s.runs); tail != nil {
		s.tails = list.Filter([]*Run{Read(p, tail)}, func(run *Run) bool { return len(run.Records) < len(all[0].Records) })
	}
}

// each applies to all runs what has just been learnt.
func (s *study) each(update func(*Run)) {
	for _, run := range slices.Concat(s.runs, s.shorter, s.tails) {
		update(run)
	}
}

func (s *study) lesson(name string) lesson {
	s.ref.Sinks[name] = cmp.Or(s.ref.Sinks[name], new(Learnt))
	all := list.Map(s.runs, func(run *Run) *Sink { return run.Sink(name) })
	return lesson{s, s.ref.Sinks[name], name, all[0], all, s.before[name] == nil}
}

// findSinks finds the names of the sinks, the records of their rows, and how they keep them.
func (s *study) findSinks() {
	if s.before == nil { // other names and owners would not fit what is known
		for folder := s.varyingFolder(); folder != ""; folder = s.varyingFolder() {
			s.ref.Folders = append(s.ref.Folders, folder)
			s.each((*Run).nameSinks)
		}
		s.findOwners()
		s.findLinks()
		s.findUnwritten()
	}
	for _, name := range list.Set(list.Map(s.runs, func(run *Run) []string { return list.Map(run.Sinks, (*Sink).String) })...) {
		s.lesson(name).findKeeping()
	}
	if s.each((*Run).findSinks); s.before == nil {
		findMarkers(s.runs[0])
		s.each((*Run).findSinks)
	}
}

// findUnwritten adds the stated results of a service that stores its requests, and writes to no topic and to no stated sink. They are
// no fallback then, so each request lacks its row there.
func (s *study) findUnwritten() {
	first := s.runs[0]
	stores := list.Any(first.Sinks, func(k *Sink) bool { return observe.Owners(k.Rows) != nil })
	delivers := func(k *Sink) bool { return k.Is("topic") || k.Stated.Results() }
	if first.Request == "" || !stores || list.Any(s.runs, func(run *Run) bool { return list.Any(run.Sinks, delivers) }) {
		return
	}
	for _, stated := range list.Filter(first.Statements, Statement.Results) {
		s.ref.Sinks[stated.Name] = &Learnt{IDs: true, Most: 1}
	}
}

// findSamples leaves out a run in which a record has no effect, or only there a dead letter.
func (s *study) findSamples() {
	n := len(s.runs[0].Records)
	s.samples, s.ref.Records = make([][]sample, n), make([]Expected, n)
	for _, run := range s.runs {
		for _, rec := range run.Records {
			if x := (sample{run, rec}); !rec.Failed() && (run.HasResult(rec) || !x.alive()) {
				s.samples[rec.Rank], s.ref.Records[rec.Rank].Rows = append(s.samples[rec.Rank], x), map[string][]fields{}
			} else {
				s.ref.Records[rec.Rank].Silent = true
			}
		}
	}
	for rank, all := range s.samples {
		if alive := list.Filter(all, sample.alive); alive != nil {
			s.samples[rank] = alive
		} else if all != nil {
			s.ref.Mixed = true
		}
	}
}

func (x sample) alive() bool { return x.run.Effects(x.rec, DeadLetters) == nil }

// again reports whether the record was fetched twice, as after a rebalance, so that it may have too many rows.
func (x sample) again() bool { return len(x.rec.Fetches()) > 1 }

func (x sample) held(sink string) []*row { return x.run.Sink(sink).Held(x.rec) }

// rows returns a copy of the fields of each row. A sink that keeps the latest has one row without fields.
func (x sample) rows(sink string) []fields {
	all := make([]fields, x.run.Sink(sink).Count(x.rec))
	if !x.run.Sink(sink).Latest {
		copy(all, list.Map(observe.FieldsOf(x.held(sink)), maps.Clone))
	}
	return all
}

// findAlternatives finds sinks of which each record has exactly one: all that get only some records, or two of them.
func (s *study) findAlternatives() {
	if some := list.Map(list.Filter(s.runs[0].Results, func(k *Sink) bool { return k.Least == 0 }), (*Sink).String); s.before == nil {
		for i, a := range some {
			s.ref.Either = append(s.ref.Either, list.Map(some[:i], func(b string) []string { return []string{b, a} })...)
		}
		if len(some) > 2 {
			s.ref.Either = append(s.ref.Either, some)
		}
	}
	s.ref.Either = list.Filter(s.ref.Either, func(group []string) bool {
		return list.All(slices.Concat(s.samples...), func(x sample) bool { return len(x.run.OneOfEach(x.rec, group)) == 1 || !x.alive() || x.again() })
	})
}

// findMarkers finds keys in Redis without data, which the program checks: notes of the records that it has seen, or locks. They say
// nothing about the work, and a missing one does no harm. But if there is no other result, they are the result.
func findMarkers(run *Run) {
	notes, byNote := make(map[string]string), make(map[string][]*Sink)
	for e := range run.Events {
		if e.Op == model.RowVersion && e.Key == model.Redis && notes[e.Sink] != model.CheckedKey {
			notes[e.Sink] = e.Note
		}
	}
	for _, k := range list.Filter(run.Sinks, func(k *Sink) bool { return k.Rows != nil }) {
		switch note := notes[k.Rows[0].Server+k.Rows[0].Path]; {
		case (k.Role == Results || k.Role == Temporary) && note != "" && !k.Stated.Results() && withoutData(k):
			byNote[note] = append(byNote[note], k)
		case k.Role == Results, k.Stated.Role == Ignored && k.InDatabase() && !withoutData(k): // to ignore results does not make results of markers
			byNote[""] = append(byNote[""], k)
		}
	}
	markers, sets, others := byNote[model.CheckedKey], byNote[model.SetMember], byNote[""]
	// The response to SADD is a check too, but the set may as well be an index. Beside results with IDs, it hides no loss.
	if others != nil && !list.Any(others, func(k *Sink) bool { return k.IDs }) {
		markers = append(markers, sets...)
	}
	for _, k := range markers {
		k.Markers = len(others)+len(sets) > 0
	}
}

// withoutData reports whether the rows of a sink are flags, times or tokens. With IDs, each record has a place of its own. Without IDs,
// they all have the same value, which a counter has not.
func withoutData(k *Sink) bool {
	all, places := observe.FieldsOf(k.Rows), func(r *row) string { return r.Place }
	owned := list.Map(k.Rows, func(r *row) string { return r.Place + "\x00" + r.ID })
	return len(list.Set(owned)) == len(list.Set(list.Map(k.Rows, places))) && list.All(list.Filter(list.Keys(all...), observe.Inner), func(name string) bool {
		return (name == "value" || strings.HasPrefix(name, "word ")) && (k.IDs || len(list.Set(Column(all, name))) == 1)
	})
}
