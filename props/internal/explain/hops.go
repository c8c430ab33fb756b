package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/copies"
	"github.com/hopcheck/hopcheck/props/internal/diff"
	"github.com/hopcheck/hopcheck/props/internal/excuse"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Deed is what one program of a pipeline has done with a record: see props.Deed.
type Deed struct {
	baseline.Step
	Finding
	Kind, From, Shares, PutsBackFor, ID string
}

// What a hop can do with a record, beside losing and repeating it.
const (
	stuck    = "stuck"
	passesOn = "passes-on"
	absorbs  = "absorbs"
)

func (d Deed) String() string {
	if d.PutsBackFor != "" {
		return d.Hop + " puts the record back into a topic that " + d.PutsBackFor + " reads too"
	} else if d.Shares != "" {
		return d.Hop + " never gets the record, because it shares " + d.Shares
	} else if d.Kind == excuse.Duplicate && d.From != "" {
		return d.From + " repeats a record, and " + d.Hop + " repeats it further"
	}
	return strings.NewReplacer("HOP", d.Hop, "FROM", d.From).Replace(map[string]string{
		excuse.Lost: "HOP gets the record, and loses it", stuck: "HOP does not finish the record",
		excuse.Partial:   "HOP gets the request, and makes only some of its writes",
		excuse.Duplicate: "HOP gets the record once, and repeats it", excuse.Totals: "HOP gets each record once, and ends with other values",
		passesOn: "FROM repeats a record, and HOP does not absorb that", absorbs: "FROM repeats a record, and HOP absorbs that",
	}[d.Kind])
}

type step = baseline.Step

// Deeds says where in its pipeline each loss and each duplicate of a run begins and ends.
func Deeds(run *baseline.Run) (all []Deed) {
	compares, reader := excuse.Compares(run), sync.OnceValue(func() *copies.Reader { return copies.Read(run) })
	for _, v := range excuse.Records(run) {
		all = append(append(all, losses(v)...), repetitions(v, compares, reader)...)
	}
	if compares {
		return withTotals(run, all)
	}
	return all
}

// HalfDone returns the deed of the hop that has made some writes of a failed request, and not others. It returns nil if
// several hops write those sinks.
func HalfDone(run *baseline.Run, id string) *Deed {
	v := list.Find(excuse.Records(run), func(v *verdict) bool { return v.ID == id && v.Partial && v.Lacks.Kind == diff.Partial })
	if v == nil {
		return nil
	}
	for _, made := range v.Lacks.Having {
		for _, lacking := range v.Lacks.Sinks {
			if writers := list.Set(run.Pipeline.Writers(made.Name), run.Pipeline.Writers(lacking.Name)); len(writers) == 1 {
				deed := missing(v, excuse.Partial, "reached", writers[0], lacking.Name)
				return &deed
			}
		}
	}
	return nil
}

// feeding returns the earlier steps of other hops from which a step gets its records. If it is not known what its hop
// reads, as with logical replication, that is the last of them.
func feeding(p *baseline.Pipeline, s step) []step {
	hop := list.Find(p.Hops, func(h baseline.Hop) bool { return h.Name == s.Hop })
	earlier := list.Filter(p.Steps[:slices.Index(p.Steps, s)], func(e step) bool { return e.Hop != s.Hop })
	if hop.Name != "" && hop.Reads == nil {
		return earlier[max(len(earlier)-1, 0):]
	}
	return list.Filter(earlier, func(e step) bool { return slices.Contains(hop.Reads, e.Sink) })
}

// writtenBy counts those among some rows that a step has written.
func writtenBy(run *baseline.Run, s step, rows []*row) int {
	alone := len(run.Pipeline.Writers(s.Sink)) == 1
	return len(list.Filter(rows, func(r *row) bool { return r.Sink == s.Sink && (alone || baseline.HopOf(run.Writer(r)) == s.Hop) }))
}

// missing describes a record that has got somewhere, and that a hop has not written to any of some sinks.
func missing(v *verdict, kind, got, hop string, sinks ...string) Deed {
	s := SubjectOf(v)
	f := finding([]int64{s.seq}, "%s has %s %s, and is missing in %s", s.name(), got, hop, List(sinks)).of(s.Position)
	f.Sinks = sinks
	return Deed{Step: step{Hop: hop, Sink: sinks[0]}, Kind: kind, ID: v.ID, Finding: f}
}

// losses names the hops at which a record has ended.
func losses(v *verdict) (all []Deed) {
	for _, d := range v.Withheld {
		deed := missing(v, excuse.Lost, "gone to "+d.Share.Other+" and not to", d.Share.Hop, d.Sink.Name)
		deed.Shares = model.Printable(fmt.Sprintf("the group %s with %s", d.Share.Group, d.Share.Other))
		all = append(all, deed)
	}
	if all == nil && len(v.Dead) == 0 && !v.Failed() && v.Run.Unfinished == nil {
		all = lossesAtBranches(v)
	}
	if all == nil && v.Lost {
		return lastHops(v, excuse.Lost)
	} else if all == nil && v.Lacks != nil && v.Run.Unfinished != nil {
		return lastHops(v, stuck)
	} else if all == nil && v.Partial { // a consumer owes its rows for what has reached its topic, even if the request has failed
		return list.Filter(lastHops(v, excuse.Lost), func(d Deed) bool { return readsOnlyTopics(v.Run.Pipeline, d.Hop) })
	}
	return all
}

func readsOnlyTopics(p *baseline.Pipeline, hop string) bool {
	reads := list.Find(p.Hops, func(h baseline.Hop) bool { return h.Name == hop }).Reads
	return reads != nil && list.All(reads, func(sink string) bool { return strings.HasPrefix(sink, "topic ") })
}

// lastHops follows each missing row of a record back to the last hop that has got the record.
func lastHops(v *verdict, kind string) (all []Deed) {
	p := v.Run.Pipeline
	wrote := func(s step) bool { return writtenBy(v.Run, s, v.Rows) > 0 || !v.Run.Sink(s.Sink).IDs }
	short := func(s step) bool {
		return slices.Contains(v.Lacks.Sinks, v.Run.Sink(s.Sink)) && (len(p.Writers(s.Sink)) == 1 || !wrote(s))
	}
	leadingTo := func(s step) []step { // the records of another stream may come in another way
		return list.Filter(feeding(p, s), func(from step) bool { return !v.Run.Sink(from.Sink).IsForOthers(v.Record) })
	}
	for _, s := range list.Filter(p.Steps, func(s step) bool { return short(s) && !list.Any(leadingTo(s), short) }) {
		for from := leadingTo(s); len(from) > 0 && !list.Any(from, wrote); from = leadingTo(s) {
			s = from[0]
		}
		if !list.Any(all, func(d Deed) bool { return d.Hop == s.Hop }) {
			all = append(all, missing(v, kind, "reached", s.Hop, s.Sink))
		}
	}
	return all
}

// lossesAtBranches names the programs that have got a record, and have sent it down no branch. That is a loss if the user has
// the rule of the decision. Otherwise it only places a loss that is known.
func lossesAtBranches(v *verdict) (all []Deed) {
	p := v.Run.Pipeline
	for _, d := range list.Filter(p.Decisions, func(d baseline.Decision) bool { return v.Lost || slices.Contains(v.Run.Rules, d.Rule) }) {
		for _, b := range d.Branches {
			hop := list.Find(p.Hops, func(h baseline.Hop) bool {
				return list.Without(b.From, slices.Concat(h.Reads, p.Writes(h.Name))) == nil && (list.Without(b.To, p.Writes(h.Name)) == nil || !v.Written())
			})
			if hop.Name != "" && v.Run.Reached(v.Record, b) && v.Run.OneOfEach(v.Record, b.To) == nil {
				all = append(all, missing(v, excuse.Lost, "reached", hop.Name, b.To...))
			}
		}
	}
	return all
}

func lostInPipeline(v *verdict, optional *Correction) Finding {
	s := SubjectOf(v)
	witness, about := s.name()+" has "+s.lacks, s.about
	if deeds := losses(v); deeds != nil {
		witness, about = deeds[0].Witness, deeds[0].About
	}
	witness += fmt.Sprintf(", after %v of rest", v.Run.Rest)
	return Finding{witness, []int64{s.seq, s.Overwritten}, cmp.Or(unlessLost(v), optional), about}
}

// repetitions says of each hop whether it has repeated a record, or has got it twice.
func repetitions(v *verdict, compares bool, reader func() *copies.Reader) (all []Deed) {
	p, subject := v.Run.Pipeline, SubjectOf(v)
	repeatOf := func(s step) *diff.Diff {
		return list.Find(slices.Concat(v.Repeats, v.UnderWay), func(d *diff.Diff) bool { return writtenBy(v.Run, s, d.Rows) >= min(len(p.Writers(s.Sink)), 2) })
	}
	for _, s := range p.Steps {
		deed := Deed{Step: s, Kind: absorbs, ID: v.ID, Finding: Finding{Seqs: []int64{subject.seq}}.of(subject.Position).in(s.Sink)}
		got, counted := 1, v.Resent == nil // the most that the hop can have got. Only a topic shows all of them
		for _, from := range list.Filter(feeding(p, s), func(from step) bool { return repeatOf(from) != nil }) {
			deed.From, counted = from.Hop, counted && v.Run.Sink(from.Sink).Is("topic")
			got *= max(1, v.Run.Sink(from.Sink).Count(v.Record))
		}
		if d := repeatOf(s); d != nil {
			processed := got - rejectedCopies(v, s.Hop)
			tooMany := func(d *diff.Diff) bool {
				return d.Kind == diff.Extra && writtenBy(v.Run, s, d.Rows) > max(processed, 0)*d.May.Size
			}
			own := counted && (deed.From == "" || list.Any(slices.Concat(v.Repeats, v.UnderWay), tooMany))
			if deed.Kind, deed.Witness = excuse.Duplicate, subject.name()+" has "+has(v.Run, d); !own {
				deed.Kind, deed.From = passesOn, cmp.Or(deed.From, "the input")
			}
			if c := reader().Needless(d); c.Reason == copies.PutBack && baseline.HopOf(c.Other) == s.Hop {
				all = append(all, putBack(deed, c))
				deed.Kind, deed.From = passesOn, baseline.HopOf(c.Event.Proc)
			}
		}
		if k := v.Run.Sink(s.Sink); deed.Kind != absorbs || deed.From != "" && (k.IDs && k.Counted() || !k.IDs && compares) {
			all = append(all, deed)
		}
	}
	gotOnce := func(hop string) bool {
		return v.Resent == nil && !list.Any(p.Steps, func(s step) bool {
			return s.Hop == hop && list.Any(feeding(p, s), func(from step) bool { return repeatOf(from) != nil })
		})
	}
	return append(all, list.Filter(repeatsBesideSteps(v), func(d Deed) bool { return gotOnce(d.Hop) })...)
}

// repeatsBesideSteps names each hop that has written a record twice to a sink that runs without faults do not use, such as a topic of
// dead letters.
func repeatsBesideSteps(v *verdict) (all []Deed) {
	subject := SubjectOf(v)
	for _, d := range v.Repeats {
		hops := list.Set(list.Map(d.Rows, func(r *row) string { return baseline.HopOf(v.Run.Writer(r)) }))
		if d.Kind == diff.Extra && len(v.Run.Pipeline.Writers(d.Sink.Name)) == 0 && len(hops) == 1 && hops[0] != "" {
			f := finding([]int64{subject.seq}, "%s has %s", subject.name(), has(v.Run, d)).of(subject.Position).in(d.Sink.Name)
			all = append(all, Deed{Step: step{Hop: hops[0], Sink: d.Sink.Name}, Finding: f, Kind: excuse.Duplicate, ID: v.ID})
		}
	}
	return all
}

// putBack returns the deed of the program that has caused the repeat of another one.
func putBack(repeat Deed, c copies.Copy) Deed {
	by := step{Hop: baseline.HopOf(c.Event.Proc), Sink: "topic " + c.Topic}
	return Deed{Step: by, Finding: repeat.Finding, Kind: excuse.Duplicate, PutsBackFor: repeat.Hop, ID: repeat.ID}
}

// rejectedCopies counts the dead letters that a hop has written in place of its results. Of two copies, one of which is a dead
// letter, only one may have results.
func rejectedCopies(v *verdict, hop string) int {
	if len(v.Kin) > 1 { // a dead letter may be that of another record with the same ID
		return 0
	}
	return len(list.Filter(v.Dead, func(r *row) bool { return baseline.HopOf(v.Run.Writer(r)) == hop && len(v.Want.Rows[r.Sink]) == 0 }))
}

// withTotals adds the hops whose sums are wrong, unless an earlier hop has lost a record or has wrong sums too.
func withTotals(run *baseline.Run, all []Deed) []Deed {
	wrong := make(map[string]bool) // by hop: its output is not what it should be
	for _, d := range all {
		wrong[d.Hop] = wrong[d.Hop] || d.Kind == excuse.Lost
	}
	for _, s := range run.Pipeline.Steps {
		if list.Any(feeding(run.Pipeline, s), func(from step) bool { return wrong[from.Hop] }) {
			wrong[s.Hop] = true
			continue
		}
		for _, v := range excuse.WrongValues(run.Sink(s.Sink), excuse.Totals) {
			deed := Deed{Step: s, Kind: excuse.Totals, Finding: wrongValue(v)}
			if deed.From = list.Find(all, func(d Deed) bool { return d.Hop == s.Hop && d.From != "" }).From; deed.From != "" {
				deed.Kind = passesOn
			}
			all, wrong[s.Hop] = append(all, deed), wrong[s.Hop] || v.Sink.LeadsOn()
		}
	}
	return all
}
