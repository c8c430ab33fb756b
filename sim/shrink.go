package sim

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/cause"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
)

// Shrinking is limited by runs and not by time, so that a busy machine gives the same result.
const (
	rapidShrinks   = 60  // for rapid's own shrinking
	faultShrinks   = 200 // for removing and simplifying faults after that
	trafficShrinks = 80  // for removing input
	mostOnly       = 150 // records for which all of these are used
)

// shrink makes the faults and the input of the schedule as small as possible, and replays it.
func (r *hunt) shrink() error {
	if !r.runner.Exact {
		r.shrinkInTime()
		return nil
	}
	r.keptCause = r.whyStuck(r.shown)
	r.milderInput()
	r.fewerFaults()
	for r.lessTraffic() { // with less input, simpler faults may be enough, and the reverse
		before := r.best.Faults
		if r.fewerFaults(); slices.Equal(before, r.best.Faults) {
			break
		}
	}
	if r.shown != nil { // not for the example of a guarantee that is not claimed
		r.smallerValues()
	}
	if r.err != nil {
		return r.err
	}
	return r.again()
}

// shrinkTimeIsOver reports whether the time of -rapid.shrinktime has passed since the first call.
func (r *hunt) shrinkTimeIsOver() bool {
	if r.shrinksSince.IsZero() {
		r.shrinksSince = time.Now()
	}
	return r.rapid.ShrinkTime != nil && time.Since(r.shrinksSince) >= *r.rapid.ShrinkTime
}

// shrinkInTime shrinks a schedule whose runs take long and differ. The failure is the last run that broke the property,
// also if a later run cannot be finished.
func (r *hunt) shrinkInTime() {
	until, struck := time.Now().Add(r.runner.ShrinkFor), faultplan.Struck(r.shown.History)
	r.best.Faults = slices.DeleteFunc(slices.Clone(r.best.Faults), func(f schedule.Fault) bool { return !slices.Contains(struck, f) })
	schedule.Shrink(r.best.Faults, func(faults []schedule.Fault) bool {
		// Faults at one event are easy to read, and each further run makes the user wait: for minutes, if it is stuck.
		apart := slices.ContainsFunc(r.best.Faults, func(f schedule.Fault) bool { return f.At != r.best.Faults[0].At })
		if len(faults) == 0 || !apart || r.shown.History.TimedOut() || r.err != nil || !time.Now().Before(until) {
			return false
		}
		s := r.best
		s.Faults = faults
		return r.adopt(s)
	}, faultShrinks)
	f := r.report.Failure
	f.Schedule, f.Result, f.Broken, f.Says, f.Repeats = r.best, r.shown, r.broken(r.shown), r.w.says(f.Property), true
}

// adopt makes s the smallest schedule so far, if it breaks the property twice. One that fails only by luck would not replay.
func (r *hunt) adopt(s schedule.Schedule) bool {
	var res *Result
	for range 2 {
		if res, r.err = r.play(s); r.err != nil || len(r.broken(res)) == 0 {
			return false
		}
	}
	r.best, r.shown = s, res
	return true
}

// backlogAlone tries whether a backlog breaks the property without faults. Many faults only let records pile up.
func (r *hunt) backlogAlone() {
	worth := r.runner.Exact || !r.backlogHeld && r.runner.ShrinkFor > 0
	if s := r.best; worth && len(s.Faults) > 0 && slices.Contains(r.inputs(), schedule.Backlog) {
		s.Faults, s.Only, s.Input = nil, nil, schedule.Backlog
		if r.adopt(s) {
			r.report.FailedCells = append(r.report.FailedCells, faultplan.Way{Input: s.Input})
		}
	}
}

// preferLull tries the schedule that is aimed at a commit past the end of the log. In real time, another one has met such a commit
// only by chance, as between two rounds of a run, and its replay would hold.
func (r *hunt) preferLull() {
	if r.runner.Exact || r.plan == nil || r.best.Input == schedule.Lull || r.causeName(r.shown) != cause.TooHigh {
		return
	}
	if s, ok := r.plan.PastEnd(r.best, r.shown.History); ok {
		r.adopt(s)
	}
}

// says returns what a property requires.
func (w World) says(property string) string {
	for _, p := range w.AllProperties() {
		if p.Name == property {
			return p.Says
		}
	}
	return ""
}

// milderInput tries whether the usual input is enough.
func (r *hunt) milderInput() {
	s, budget := r.best, 1
	if s.Input = ""; r.best.Input != "" && r.fails(s, &budget) {
		r.best = s
	}
}

// smallest shrinks a schedule that breaks p, and returns the failure.
func smallest(t *testing.T, w World, p props.Property, s schedule.Schedule) (*Failure, error) {
	w.Properties = []props.Property{p}
	r := Campaign{World: w, Target: p.Name}.begin(t)
	r.property, r.found, r.best = p.Name, &s, s
	r.report.Failure = &Failure{Property: p.Name, Found: s}
	return r.report.Failure, r.shrink()
}

// fails reports whether a schedule breaks the property. It returns false when the budget is used up.
func (r *hunt) fails(s schedule.Schedule, budget *int) bool {
	if *budget--; r.err != nil || *budget < 0 || r.shrinkTimeIsOver() {
		return false
	}
	res, err := r.play(s)
	if err != nil {
		r.err = err
		return false
	}
	return len(r.broken(res)) > 0 && (r.keptCause == "" || r.whyStuck(res) == r.keptCause)
}

// whyStuck returns the cause of a run that makes no more progress, or "". Shrinking must keep it: with only one record, a
// consumer or a relay that has stopped looks like one that waits for the next.
func (r *hunt) whyStuck(res *Result) string {
	if name := r.causeName(res); halts(r.property) || name == cause.Stalls {
		return name
	}
	return ""
}

// causeName returns the cause of what a run breaks, as far as it shows without further runs, or "".
func (r *hunt) causeName(res *Result) string {
	if res == nil || len(r.broken(res)) == 0 {
		return ""
	}
	if told := story.Tell(res.History, r.broken(res)[0], r.calm...); told != nil && told.Cause != nil {
		return told.Cause.Name
	}
	return ""
}

// fewerFaults removes and simplifies faults. It also tries to replace several faults by one crash a little
// earlier.
func (r *hunt) fewerFaults() {
	budget := faultShrinks
	fails := func(faults []schedule.Fault) bool {
		s := r.best
		s.Faults = faults
		return r.fails(s, &budget)
	}
	r.best.Faults = schedule.Shrink(r.best.Faults, fails, faultShrinks)
	if one := lone(r.best.Faults, fails); one != nil {
		r.best.Faults = schedule.Shrink(one, fails, faultShrinks)
	}
	if r.err != nil || len(r.best.Faults) < 2 {
		return
	}
	res, err := r.play(r.best)
	if err != nil {
		r.err = err
		return
	}
	for _, f := range earlierCrashes(res.History) {
		if one := []schedule.Fault{f}; fails(one) {
			r.best.Faults = schedule.Shrink(one, fails, faultShrinks)
			return
		}
	}
}

// lessTraffic removes input that is not needed, and reports whether there was any.
func (r *hunt) lessTraffic() bool {
	traffic, err := r.w.Draw(r.best)
	if err != nil {
		r.err = err
		return false
	}
	all := r.best.Only
	for i := range traffic.size() {
		if r.best.Only == nil {
			all = append(all, i)
		}
	}
	budget := min(trafficShrinks, trafficShrinks*mostOnly/max(len(all), 1)) // long runs get fewer
	only := schedule.Fewest(all, func(only []int) bool {
		s := r.best
		s.Only = only
		return len(only) > 0 && r.fails(s, &budget) && r.needsFaults(s)
	})
	if len(fmt.Sprint("only", only)) >= schedule.MaxLine {
		return false // a file cannot hold it
	}
	r.best.Only = only
	return len(only) < len(all)
}

// needsFaults reports whether a broken rule holds for the same input without faults. A rule may expect records that
// were removed, such as "created" before "paid". Then it breaks for another reason than before.
func (r *hunt) needsFaults(s schedule.Schedule) bool {
	if props.KindOf(r.property) != props.KindRule || len(s.Faults) == 0 {
		return true
	}
	budget := 1
	s.Faults = nil
	return !r.fails(s, &budget) && !r.shrinkTimeIsOver() // after that time, fails runs nothing
}

// again runs the smallest schedule twice and fills in the failure.
func (r *hunt) again() error {
	f := r.report.Failure
	f.Schedule = r.best
	for range 2 {
		res, err := r.play(r.best)
		if err != nil {
			return err
		}
		digest := res.History.Digest()
		f.Repeats = digest == f.Schedule.Digest
		if broken := r.broken(res); len(f.Broken) == 0 { // keep the first run that breaks it
			f.Result, f.Broken, f.Schedule.Digest = res, broken, digest
		}
	}
	f.Says = r.w.says(f.Property)
	return nil
}

// lone looks for a single fault that is enough, one step simpler than one of faults. Often, the first fault only
// causes the restart after which the second one strikes. It returns nil if no fault does.
func lone(faults []schedule.Fault, fails func([]schedule.Fault) bool) []schedule.Fault {
	if len(faults) < 2 {
		return nil
	}
	for _, f := range faults {
		for _, simpler := range f.Simpler() {
			if one := []schedule.Fault{simpler}; fails(one) {
				return one
			}
		}
	}
	return nil
}

// back is how many boundary events before a crash are tried as its place.
const back = 3

// earlierCrashes returns single crashes that kill the same lives as in the history, a little earlier. Often a
// crash needs another fault only because that fault causes the event of the crash, and any event near it would do.
func earlierCrashes(h *model.History) []schedule.Fault {
	type life struct {
		proc   string
		number int
	}
	last := make(map[life][]model.Event)
	var out []schedule.Fault
	for _, e := range h.Events() {
		at := life{e.Proc, e.Life}
		switch {
		case e.Kind == model.Crash:
			before := last[at]
			for i := len(before) - 1; i >= max(0, len(before)-back); i-- {
				out = append(out, schedule.CrashAfter(schedule.PointOf(&before[i])))
			}
		case e.Kind.Boundary() && e.Outcome != model.NotDone:
			last[at] = append(last[at], e)
		}
	}
	return out
}
