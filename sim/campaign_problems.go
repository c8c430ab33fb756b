package sim

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// symptom is one problem as one run shows it.
type symptom struct {
	Problem         // the first of Broken has the witness
	res     *Result // nil if a likelier run shows the problem
	nth     int
}

// key is the same for all symptoms of a problem.
func (s symptom) key() string {
	switch {
	case s.Cause != nil:
		return "cause " + s.Cause.Name
	case halts(s.Broken[0]):
		return "it halts"
	}
	return s.Broken[0]
}

// halts reports whether a property is one of those that a stuck program breaks.
func halts(property string) bool {
	return slices.Contains([]props.Kind{props.KindStuck, props.KindDrains, props.KindCrashLoop}, props.KindOf(property))
}

// echoes reports whether a property usually breaks along with another one, as a sum does with a lost record.
func echoes(property, other string) bool {
	if kind := props.KindOf(property); confirm.OfState(kind) || kind == props.KindRule || kind == props.KindPartial {
		return !halts(other)
	}
	return halts(property) && halts(other)
}

// diagnose notes the problems that the last counted run shows, if the campaign keeps going.
func (r *hunt) diagnose(res *Result, s schedule.Schedule, cells []faultplan.Cell) {
	if !r.KeepGoing || len(res.Broken) == 0 {
		return
	}
	for _, found := range r.symptomsOf(res, s) {
		for _, c := range cells {
			found.Cells = append(found.Cells, CellName(c))
		}
		r.symptoms = append(r.symptoms, found)
	}
	slices.SortStableFunc(r.symptoms, func(a, b symptom) int {
		return slices.Compare(faultplan.Rarity(a.Schedule), faultplan.Rarity(b.Schedule))
	})
	r.report.Problems = nil
	places := make(map[string]int)
	for i, one := range r.symptoms {
		at, known := places[one.key()]
		if one.Cause == nil && hasDowntime(one.Schedule) && !known { // it is a kill too, but may hide the cause
			at = slices.IndexFunc(r.report.Problems, func(p Problem) bool { return slices.Contains(p.Broken, one.Broken[0]) })
			known = at >= 0
		}
		if known {
			p := &r.report.Problems[at]
			p.Broken, p.Cells, r.symptoms[i].res = withNew(p.Broken, one.Broken), withNew(p.Cells, one.Cells), nil
			p.Witnesses = joined(p.Witnesses, one.Witnesses)
			continue
		}
		places[one.key()], one.Cells = len(places), withNew(nil, one.Cells)
		if one.res != nil {
			one.History = one.res.History
		}
		r.report.Problems = append(r.report.Problems, one.Problem)
	}
}

// withNew returns a list with those of more that it lacks.
func withNew[T comparable](list, more []T) []T {
	for _, v := range more {
		if !slices.Contains(list, v) {
			list = append(slices.Clip(list), v)
		}
	}
	return list
}

// joined returns a new map with the entries of both. Those of the first win.
func joined(first, second map[string]string) map[string]string {
	all := maps.Clone(second)
	maps.Copy(all, first)
	return all
}

// symptomsOf returns a symptom for each property that a run breaks. An echo without a cause has none of its own.
func (r *hunt) symptomsOf(res *Result, s schedule.Schedule) (all []symptom) {
	broken := slices.DeleteFunc(slices.Clone(res.Broken), func(b props.Broken) bool { return b.Property != cmp.Or(r.Target, b.Property) })
	if len(broken) == 0 {
		return nil
	}
	tell := r.storiesOf(res, s)
	for _, name := range withNew([]string{leading(res.History, broken)}, Verdict(broken)) {
		b := broken[slices.IndexFunc(broken, func(b props.Broken) bool { return b.Property == name })]
		p := Problem{Story: tell(b), Broken: []string{name}, Schedule: s, Witness: b.Witness, Witnesses: map[string]string{name: b.Witness}}
		if p.Story != nil {
			p.Cause = p.Story.Cause
		}
		all = append(all, symptom{p, res, r.report.Schedules})
	}
	for i := len(all) - 1; i >= 0; i-- {
		name := all[i].Broken[0]
		other := slices.IndexFunc(all, func(o symptom) bool { return o.Broken[0] != name && echoes(name, o.Broken[0]) })
		if all[i].Cause == nil && other >= 0 {
			all[other].Broken = withNew(all[other].Broken, all[i].Broken)
			all[other].Witnesses = joined(all[other].Witnesses, all[i].Witnesses)
			all = slices.Delete(all, i, i+1)
		}
	}
	return all
}

// storiesOf returns a function that explains what a run breaks, or returns nil.
func (r *hunt) storiesOf(res *Result, s schedule.Schedule) func(props.Broken) *story.Story {
	if _, ofHop := props.DeliveryIn(res.History); !ofHop {
		return func(props.Broken) *story.Story { return nil }
	}
	without, _ := calmer(s)
	input := fmt.Sprint(without.Seed, " ", without.Input)
	if r.compared == nil {
		r.compared = make(map[string][]*model.History)
	}
	if r.compared[input] == nil {
		r.compared[input] = r.withoutFaults(s)
	}
	if r.runner.Exact && r.runner.Locate != nil { // some causes show only in the lines. In real time, they take too long
		r.runner.Locate(&Failure{Schedule: s, Result: res, Broken: res.Broken}, nil)
	}
	return func(b props.Broken) *story.Story {
		return r.agreeWithTable(story.Tell(res.History, b, r.compared[input]...), s)
	}
}

// preferLikeliest makes the likeliest run of the first problem the failure. A loss by acks=1 replaces no other failure.
func (r *hunt) preferLikeliest() {
	if len(r.symptoms) > 0 {
		if first := r.symptoms[0]; weakAcks(first.res.History) == "" {
			r.property = first.Broken[0]
			r.fail(first.res, first.Schedule, first.nth)
		}
	}
}
