package claims

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// The report of a pipeline has a table, [cover.Flow], with a row for each program and one for the whole. Each row has the
// strongest guarantee that the runs support, such as "at least once", and the reason why it is no stronger.

// Flow returns what each program of a pipeline guarantees. breakers has, by the name of each broken property, a schedule that breaks it.
// incomplete says that the campaign has not tested all cells of its fault table.
func (t *Tally) Flow(breakers map[string]schedule.Schedule, incomplete bool) *cover.Flow {
	p := t.Behaviour.Pipeline
	facts := flowFacts{t, breakers, incomplete}
	f := &cover.Flow{Whole: facts.row(wholePipeline, func(k props.Kind) string { return k.Of(t.Behaviour.Subject()) })}
	f.Whole.Name = "end to end"
	f.Whole.Reads = []string{t.Behaviour.Input()}
	for _, s := range t.Behaviour.Streams {
		f.Whole.Reads = append(f.Whole.Reads, "topic "+s.Topic)
	}
	for _, topic := range t.Behaviour.Joins {
		f.Whole.Reads = append(f.Whole.Reads, "topic "+topic)
	}
	for _, s := range p.Steps {
		if !p.Link(s.Sink) && t.Behaviour.HasSink(func(h props.Holding) bool { return h.Name == s.Sink && IsJudged(h) }) {
			f.Whole.Writes = collection.Including(f.Whole.Writes, s.Sink)
		}
	}
	for _, hop := range p.Hops {
		row := facts.row(hop.Name, func(k props.Kind) string { return k.OfHop(hop.Name) })
		row.Name = hop.Name
		row.Reads = hop.Reads
		row.Writes = p.Writes(hop.Name)
		f.Hops = append(f.Hops, row)
		for _, d := range t.Seen.Hops.Deeds {
			// That a program has absorbed one duplicate is not worth a note if it has passed on another.
			isOutweighed := d.Kind != props.PassesOn && t.Seen.Hops.saw(d, props.PassesOn)
			if d.Hop == hop.Name && !isOutweighed {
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

// row says what a program, or the wholePipeline, guarantees. propertyOf returns the name of its property of a kind.
func (f flowFacts) row(hop string, propertyOf func(props.Kind) string) cover.Hop {
	broke := func(kind props.Kind) bool {
		_, found := f.breakers[propertyOf(kind)]
		return found
	}
	loses := broke(props.KindLost) || broke(props.KindStuck)
	repeats := broke(props.KindDuplicate)
	hasWrongSum := broke(props.KindTotals)

	doubtOnLosses := f.doubtAbout(hop, props.KindLost)
	doubtOnDuplicates := f.doubtAbout(hop, props.KindDuplicate, props.KindTotals)
	if hop != wholePipeline {
		doubtOnLosses = cmp.Or(doubtOnLosses, f.whyNotCleared(hop, props.KindLost, props.KindStuck))
		doubtOnDuplicates = cmp.Or(doubtOnDuplicates, f.whyNotCleared(hop, props.KindDuplicate, props.KindTotals))
	}

	// A failure rules out one guarantee. The row names the other one only if that was fully tested.
	row := f.firstFailure(propertyOf)
	switch {
	case loses && (repeats || hasWrongSum):
		row.Guarantee = cover.Nothing
	case loses && (f.incomplete || doubtOnDuplicates != ""):
		row.Guarantee = "not " + string(AtLeastOnce)
	case repeats && (f.incomplete || doubtOnLosses != ""):
		row.Guarantee = "not " + string(ExactlyOnce)
	case hasWrongSum && !repeats: // a sum does not say whether it has lost something
		row.Guarantee = "not " + string(ExactlyOnce)
	case loses:
		row.Guarantee = string(AtMostOnce)
	case doubtOnLosses != "":
		return cover.Hop{Guarantee: AnswerUnknown, Why: doubtOnLosses}
	case f.incomplete:
		row.Guarantee = "not fully tested"
	case repeats || doubtOnDuplicates != "":
		row.Guarantee = string(AtLeastOnce)
		row.Why = cmp.Or(row.Why, "duplicates are not judged: "+doubtOnDuplicates)
	default:
		row.Guarantee = string(ExactlyOnce)
	}
	return row
}

// firstFailure returns a row with only the reason and the schedule of a failure, a loss before a duplicate. It is empty if nothing broke.
func (f flowFacts) firstFailure(propertyOf func(props.Kind) string) cover.Hop {
	for _, failure := range []struct {
		kind props.Kind
		does string
	}{
		{props.KindLost, "lost a record"},
		{props.KindStuck, "got stuck"},
		{props.KindDuplicate, "repeated a record"},
		{props.KindTotals, "ended with a wrong sum"},
	} {
		if s, found := f.breakers[propertyOf(failure.kind)]; found {
			return cover.Hop{Schedule: &s, Why: failure.does + " when the test " + cmp.Or(schedule.NamedSentences(s.Faults), "caused no fault")}
		}
	}
	return cover.Hop{}
}

// whyNotCleared says why a program that has broken no property of some kinds may still be at fault, or returns "".
func (f flowFacts) whyNotCleared(hop string, kinds ...props.Kind) string {
	if f.Seen.Hops.Faults[hop] == 0 {
		return "no fault has struck it"
	}
	var wholeFailed, someProgramFailed bool
	for property := range f.breakers {
		kind := props.KindOf(property)
		if slices.Contains(kinds, kind) && property == kind.Of(f.Behaviour.Subject()) {
			wholeFailed = true
		}
		isOfProgram := strings.HasPrefix(property, kind.OfHop(""))
		if isOfProgram && (kind == props.KindLost || slices.Contains(kinds, kind)) { // a loss explains a wrong sum too
			someProgramFailed = true
		}
	}
	if wholeFailed && !someProgramFailed {
		return "the whole has failed, and it is not known in which program"
	}
	return ""
}
