package campaign

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/collection"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// problemList groups the failed runs of a table by their cause. The zero value is ready to use.
type problemList struct {
	occurrences      []problemOccurrence         // the likeliest first
	baselinesByInput map[string][]*model.History // by seed and shape
}

// problemOccurrence is one problem as one run shows it.
type problemOccurrence struct {
	Problem                    // the first of Broken has the witness
	result    *simulate.Result // nil if a likelier run shows the problem
	runNumber int
}

// problemKey is the same for all occurrences of a problem.
func (s problemOccurrence) problemKey() string {
	switch {
	case s.Cause != nil:
		return "cause " + s.Cause.Name
	case isLivenessProperty(s.Broken[0]):
		return "it halts"
	}
	return s.Broken[0]
}

// isLivenessProperty reports whether a property is one of those that a stuck program breaks.
func isLivenessProperty(property string) bool {
	return slices.Contains([]props.Kind{props.KindStuck, props.KindDrains, props.KindCrashLoop}, props.KindOf(property))
}

// isConsequenceOf reports whether a property usually breaks along with another one, as a sum does with a lost record.
func isConsequenceOf(property, other string) bool {
	if kind := props.KindOf(property); confirm.OfState(kind) || kind == props.KindRule || kind == props.KindPartial {
		return !isLivenessProperty(other)
	}
	return isLivenessProperty(property) && isLivenessProperty(other)
}

// add takes the occurrences of a run that counts for some cells. It returns all problems so far, the likeliest first.
func (l *problemList) add(occurrences []problemOccurrence, runNumber int, cells []faultplan.Cell) (problems []Problem) {
	for _, one := range occurrences {
		one.runNumber = runNumber
		for _, c := range cells {
			one.Cells = append(one.Cells, CellName(c))
		}
		l.occurrences = append(l.occurrences, one)
	}
	slices.SortStableFunc(l.occurrences, func(a, b problemOccurrence) int {
		return slices.Compare(faultplan.Rarity(a.Schedule), faultplan.Rarity(b.Schedule))
	})
	indexByKey := make(map[string]int)
	for i, one := range l.occurrences {
		at, known := indexByKey[one.problemKey()]
		if one.Cause == nil && hasDowntime(one.Schedule) && !known { // it is a kill too, but may hide the cause
			at = slices.IndexFunc(problems, func(p Problem) bool { return slices.Contains(p.Broken, one.Broken[0]) })
			known = at >= 0
		}
		if known {
			p := &problems[at]
			p.Broken = collection.AppendMissing(p.Broken, one.Broken)
			p.Cells = collection.AppendMissing(p.Cells, one.Cells)
			p.Witnesses = collection.MergeMaps(p.Witnesses, one.Witnesses)
			l.occurrences[i].result = nil
			continue
		}
		indexByKey[one.problemKey()] = len(problems)
		one.Cells = collection.AppendMissing(nil, one.Cells)
		if one.result != nil {
			one.History = one.result.History
		}
		problems = append(problems, one.Problem)
	}
	return problems
}

// problemOccurrencesIn returns an occurrence for each property in broken. One that has no cause and only follows from another gets none.
func problemOccurrencesIn(
	s schedule.Schedule, res *simulate.Result, broken []props.Broken, tell func(props.Broken) *story.Story,
) (all []problemOccurrence) {
	for _, name := range collection.AppendMissing([]string{leading(res.History, broken)}, Verdict(broken)) {
		b := broken[slices.IndexFunc(broken, func(b props.Broken) bool { return b.Property == name })]
		p := Problem{Story: tell(b), Broken: []string{name}, Schedule: s, Witness: b.Witness, Witnesses: map[string]string{name: b.Witness}}
		if p.Story != nil {
			p.Cause = p.Story.Cause
		}
		all = append(all, problemOccurrence{Problem: p, result: res})
	}
	for i := len(all) - 1; i >= 0; i-- {
		name := all[i].Broken[0]
		other := slices.IndexFunc(all, func(o problemOccurrence) bool { return o.Broken[0] != name && isConsequenceOf(name, o.Broken[0]) })
		if all[i].Cause == nil && other >= 0 {
			all[other].Broken = collection.AppendMissing(all[other].Broken, all[i].Broken)
			all[other].Witnesses = collection.MergeMaps(all[other].Witnesses, all[i].Witnesses)
			all = slices.Delete(all, i, i+1)
		}
	}
	return all
}

// violationExplainer returns a function that explains what a run breaks, or returns nil.
func (l *problemList) violationExplainer(e failureExplainer, s schedule.Schedule, res *simulate.Result) func(props.Broken) *story.Story {
	if _, ofHop := props.DeliveryIn(res.History); !ofHop {
		return func(props.Broken) *story.Story { return nil }
	}
	without, _ := simulate.BaselineOf(s)
	input := fmt.Sprint(without.Seed, " ", without.Input)
	if l.baselinesByInput == nil {
		l.baselinesByInput = make(map[string][]*model.History)
	}
	if l.baselinesByInput[input] == nil {
		l.baselinesByInput[input] = e.baselineFor(s)
	}
	// Some causes show only in the lines of code. In real time, these take too long.
	if runner := e.player.runner; runner.Exact && runner.Locate != nil {
		runner.Locate(&Failure{Schedule: s, Result: res, Broken: res.Broken}, nil)
	}
	return func(b props.Broken) *story.Story {
		return e.explainViolation(s, res.History, b, l.baselinesByInput[input])
	}
}

// likeliestFinding returns the likeliest run of the first problem, or nil. A loss by acks=1 gives nil, since it replaces no other failure.
func (l *problemList) likeliestFinding() *finding {
	if len(l.occurrences) == 0 || isPostponed(l.occurrences[0].Schedule, l.occurrences[0].result.History) {
		return nil
	}
	first := l.occurrences[0]
	return newFinding(first.Schedule, first.result, first.Broken[0], first.runNumber)
}
