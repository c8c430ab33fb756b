package claims

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/internal/collection"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// programObservations are what the runs have shown of the programs of a pipeline.
type programObservations struct {
	Faults map[string]int // by program
	Deeds  []props.Deed   // each kind once, of records that a program has got twice
}

func (s *programObservations) add(more programObservations) {
	collection.AddCounts(&s.Faults, more.Faults)
	for _, d := range more.Deeds {
		if d.From != "" && !s.saw(d, d.Kind) {
			s.Deeds = append(s.Deeds, d)
		}
	}
}

// saw reports whether a deed of some kind was between the same two programs as d.
func (s *programObservations) saw(d props.Deed, kind props.Kind) bool {
	return slices.ContainsFunc(s.Deeds, func(seen props.Deed) bool { return seen.Hop == d.Hop && seen.From == d.From && seen.Kind == kind })
}

// hopsIn returns what one run shows.
func (b Behaviour) hopsIn(h *model.History) programObservations {
	if b.Pipeline == nil {
		return programObservations{}
	}
	s := programObservations{Faults: make(map[string]int), Deeds: b.Deeds(h)}
	for i := range h.Events() {
		if e := &h.Events()[i]; e.Kind.Injected() {
			s.Faults[props.HopOf(e.Proc)]++
		}
	}
	return s
}

// doubtAbout says why it is not known whether a program, or for "" the whole, has properties of some kinds. It returns "" if
// the runs show that.
func (t *Tally) doubtAbout(hop string, kinds ...props.Kind) string {
	b := t.Behaviour
	has := func(such func(props.Holding) bool) bool { return b.ProgramWrites(hop, such) }
	if hop == "" {
		has = func(such func(props.Holding) bool) bool {
			return b.HasSink(func(h props.Holding) bool { return such(h) && !b.Pipeline.Link(h.Name) })
		}
	}
	asked := slices.IndexFunc(t.Seen.Questions, func(q props.Question) bool {
		if hop != "" && slices.Contains(kinds, props.KindTotals) && b.aboutHigherSum(q) { // props.OfHop says who has caused it
			return false
		}
		return slices.ContainsFunc(q.About, func(k props.Kind) bool { return slices.Contains(kinds, k) }) && b.concernsHop(q, hop)
	})
	switch {
	case !b.UsesBaseline():
		return "only rules are stated. Add a claim"
	case !has(IsJudged) && has(LacksIDs):
		return "no row that it writes has the ID of a record, or a made-up ID that an earlier row has beside it. Put the ID into a field " +
			"that is passed on, or say what is right in a rule"
	case !has(IsJudged):
		return "it writes nothing that can be judged"
	case asked >= 0:
		return t.Seen.Questions[asked].Seen
	case slices.Contains(kinds, props.KindLost) && t.Seen.Doubt != "":
		return t.Seen.Doubt
	case slices.Contains(kinds, props.KindDuplicate) && has(IsUncounted):
		return "it is not known how many rows a record should have"
	case slices.Contains(kinds, props.KindTotals) && has(HasTotals) && t.Seen.Compared == 0:
		return "no run could be compared"
	}
	return ""
}

// aboutHigherSum reports whether a question only asks if a sum may be higher than without faults.
func (b Behaviour) aboutHigherSum(q props.Question) bool {
	return slices.Equal(q.About, []props.Kind{props.KindDuplicate}) && len(q.Yes) == 1 &&
		b.HasSink(func(h props.Holding) bool { return h.Name == q.Yes[0].Sink.Name && HasTotals(h) })
}

// concernsHop reports whether a question may be about a program: it names one of its sinks, or no sink of any program.
func (b Behaviour) concernsHop(q props.Question, hop string) bool {
	named := slices.DeleteFunc(slices.Clone(b.Pipeline.Steps), func(s props.Step) bool { return !strings.Contains(q.Seen+q.Asks, s.Sink) })
	return hop == "" || len(named) == 0 || slices.ContainsFunc(named, func(s props.Step) bool { return s.Hop == hop })
}

// hopAnswers returns one for each claim of a single program.
func (t *Tally) hopAnswers() (all []Answer) {
	for _, hop := range cmp.Or(t.Behaviour.Pipeline, new(props.Pipeline)).Hops {
		for _, c := range hop.Claims {
			a := Answer{Claim: claimOf(hop.Name, Claim(c)), Claimed: true, Verdict: AnswerHeld}
			if why := t.doubtAbout(hop.Name, kindsOf[Claim(c)]...); why != "" {
				a.Verdict, a.More = AnswerUnknown, ": "+why
			}
			all = append(all, a)
		}
	}
	return all
}

// AddFailedRun adds what a run that broke a claim shows of the programs of a pipeline.
func (t *Tally) AddFailedRun(h *model.History) { t.Seen.Hops.add(t.Behaviour.hopsIn(h)) }

// Flow returns what each program of a pipeline guarantees. breakers has a schedule for each property that some run has broken.
// incomplete says that the campaign has not filled its table.
func (t *Tally) Flow(breakers map[string]schedule.Schedule, incomplete bool) *cover.Flow {
	p := t.Behaviour.Pipeline
	found := flowFacts{t, breakers, incomplete}
	f := &cover.Flow{Whole: found.row("", func(k props.Kind) string { return k.Of(t.Behaviour.Topic) })}
	f.Whole.Name = "end to end"
	f.Whole.Reads = []string{t.Behaviour.Input()}
	for _, s := range p.Steps {
		if !p.Link(s.Sink) && t.Behaviour.HasSink(func(h props.Holding) bool { return h.Name == s.Sink && IsJudged(h) }) {
			f.Whole.Writes = collection.Including(f.Whole.Writes, s.Sink)
		}
	}
	for _, hop := range p.Hops {
		row := found.row(hop.Name, func(k props.Kind) string { return k.OfHop(hop.Name) })
		row.Name = hop.Name
		row.Reads = hop.Reads
		row.Writes = p.Writes(hop.Name)
		f.Hops = append(f.Hops, row)
		for _, d := range t.Seen.Hops.Deeds {
			if d.Hop == hop.Name && (d.Kind == props.PassesOn || !t.Seen.Hops.saw(d, props.PassesOn)) {
				f.Notes = append(f.Notes, d.String())
			}
		}
	}
	return f
}

// flowFacts are what the rows of a [cover.Flow] follow from.
type flowFacts struct {
	*Tally
	breakers   map[string]schedule.Schedule
	incomplete bool
}

// row says what a program guarantees, or for "" the whole. named returns the name of its property of a kind.
func (f flowFacts) row(hop string, named func(props.Kind) string) (row cover.Hop) {
	broke := func(kind props.Kind, does string) bool {
		s, found := f.breakers[named(kind)]
		if found && row.Schedule == nil {
			row.Schedule = &s
			row.Why = does + " when the test " + cmp.Or(schedule.NamedSentences(s.Faults), "caused no fault")
		}
		return found
	}
	lost := broke(props.KindLost, "lost a record")
	stuck := broke(props.KindStuck, "got stuck")
	repeated := broke(props.KindDuplicate, "repeated a record")
	differs := broke(props.KindTotals, "ended with a wrong sum")
	least := f.doubtAbout(hop, props.KindLost)
	most := f.doubtAbout(hop, props.KindDuplicate, props.KindTotals)
	if hop != "" {
		least = cmp.Or(least, f.unplaced(hop, props.KindLost, props.KindStuck))
		most = cmp.Or(most, f.unplaced(hop, props.KindDuplicate, props.KindTotals))
	}
	switch {
	case (lost || stuck) && (repeated || differs):
		row.Guarantee = cover.Nothing
	case (lost || stuck) && (f.incomplete || most != ""):
		row.Guarantee = "not " + string(AtLeastOnce)
	case repeated && (f.incomplete || least != ""), differs && !repeated: // a sum does not say whether it has lost something
		row.Guarantee = "not " + string(ExactlyOnce)
	case lost || stuck:
		row.Guarantee = string(AtMostOnce)
	case least != "":
		return cover.Hop{Guarantee: AnswerUnknown, Why: least}
	case f.incomplete:
		row.Guarantee = "not fully tested"
	case repeated || most != "":
		row.Guarantee = string(AtLeastOnce)
		row.Why = cmp.Or(row.Why, "duplicates are not judged: "+most)
	default:
		row.Guarantee = string(ExactlyOnce)
	}
	return row
}

// unplaced says why a program that has broken nothing may still be at fault, or returns "".
func (f flowFacts) unplaced(hop string, kinds ...props.Kind) string {
	if f.Seen.Hops.Faults[hop] == 0 {
		return "no fault has struck it"
	}
	var whole, placed bool
	for property := range f.breakers {
		kind := props.KindOf(property)
		whole = whole || slices.Contains(kinds, kind) && property == kind.Of(f.Behaviour.Topic)
		placed = placed || strings.HasPrefix(property, kind.OfHop("")) && (kind == props.KindLost || slices.Contains(kinds, kind))
	}
	if whole && !placed {
		return "the whole has failed, and it is not known in which program"
	}
	return ""
}
