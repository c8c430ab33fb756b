package campaign

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// MaxExplored is the greatest number of faults in a schedule of an [Exploration].
const MaxExplored = 2

// Exploration runs one world under every schedule of one fault, or of up to two. sim.Exploration explains their order, and the fields.
type Exploration struct {
	World          scenario.World
	Mutant, Target string
	Seed           uint64
	Faults         int
	Limit          int
	Progress       func(*Report) bool
}

// Explored is what an exploration found. sim.Explored explains the fields.
type Explored struct {
	Report
	Ran  [MaxExplored + 1]int `json:"ran"`
	Of   [MaxExplored + 1]int `json:"of"`
	Idle int                  `json:"idle,omitempty"`
	Next []Next               `json:"next,omitempty"`
}

// Next says how many schedules there are that have the fault First and one more.
type Next struct {
	First *schedule.Fault `json:"first,omitempty"`
	Of    int             `json:"of"`
}

// Part selects some of the schedules that Next counts: those with the numbers From to To-1, counted from 0.
type Part struct {
	Next
	From int `json:"from"`
	To   int `json:"to"`
}

// Exhausted reports whether every schedule was run, and nothing broke.
func (x *Explored) Exhausted() bool {
	return x.Failure == nil && x.Ran[0] > 0 && x.Ran[1] >= x.Of[1] &&
		x.Ran[2] >= x.Of[2]
}

// Run runs the exploration. For t and the error, see [Campaign.Run].
func (e Exploration) Run(t *testing.T) (*Explored, error) { return e.runWith(t, nil) }

// runWith also adds the runs to a tally, unless that is nil.
func (e Exploration) runWith(t *testing.T, tally *claims.Tally) (*Explored, error) {
	x, err := e.newExplorer(t, tally)
	if err != nil {
		return nil, err
	}
	err = x.runWithFaults(nil)
	for n := 0; err == nil && n < len(x.explored.Next); n++ { // Next grows with every single fault
		next := x.explored.Next[n]
		err = x.runPart(Part{Next: next, To: next.Of})
	}
	return x.finish(err)
}

// RunParts runs some of the schedules, so that several processes can share an exploration. First call it without
// parts: it runs the schedule without faults. Next of the result counts the schedules with one fault. Divide them
// into parts, and run these in any process. Next of their results counts the schedules with two faults.
func (e Exploration) RunParts(t *testing.T, parts []Part) (*Explored, error) {
	x, err := e.newExplorer(t, nil)
	if err != nil {
		return nil, err
	}
	if len(parts) == 0 {
		err = x.runWithFaults(nil)
	}
	for i := 0; err == nil && i < len(parts); i++ {
		err = x.runPart(parts[i])
	}
	return x.finish(err)
}

// explorer is a running exploration.
type explorer struct {
	player        *schedulePlayer
	reportBuilder *reportBuilder
	seed          uint64
	maxFaults     int
	explored      Explored
	finding       *finding // nil until a run fails
}

func (e Exploration) newExplorer(t *testing.T, tally *claims.Tally) (*explorer, error) {
	if err := simulate.CanRun(); err != nil {
		return nil, err
	}
	if e.Faults == 0 {
		e.Faults = 1
	}
	if e.Faults < 0 || e.Faults > MaxExplored {
		return nil, fmt.Errorf("exploring world %s: %d faults in a schedule; want 1 or %d",
			e.World.Name, e.Faults, MaxExplored)
	}
	c := Campaign{
		World: e.World, Mutant: e.Mutant, Target: e.Target, Seed: e.Seed, Progress: e.Progress, Schedules: max(e.Limit, 0), Tally: tally,
	}
	p := c.newSimulatedPlayer(t)
	return &explorer{player: p, reportBuilder: c.newReportBuilder(p), seed: e.Seed, maxFaults: e.Faults}, nil
}

func (x *explorer) mustStop() bool { return x.finding != nil || x.reportBuilder.schedulesLeft() <= 0 }

// runPart runs a part, until something breaks or the limit is reached.
func (x *explorer) runPart(part Part) error {
	if x.mustStop() || part.From >= part.To {
		return nil
	}
	var first []schedule.Fault
	if part.First != nil {
		first = append(first, *part.First)
	}
	res, err := x.player.play(x.player.newSchedule(x.seed, first...))
	if err != nil {
		return err
	}
	added := following(x.player.world, res, first)
	if len(added) != part.Of || part.To > part.Of {
		return fmt.Errorf("exploring world %s: %d schedules add a fault to %v, and %d did "+
			"when it ran before: the program keeps something between runs", x.player.world.Name,
			len(added), first, part.Of)
	}
	for i := part.From; i < part.To && !x.mustStop(); i++ {
		if err := x.runWithFaults(append(slices.Clip(first), added[i])); err != nil {
			return err
		}
	}
	return nil
}

// runWithFaults runs one schedule, and counts those that add a fault to it.
func (x *explorer) runWithFaults(faults []schedule.Fault) error {
	if len(faults) == 0 {
		x.explored.Of[0] = 1
	}
	s := x.player.newSchedule(x.seed, faults...)
	res, err := x.player.play(s)
	if err != nil {
		return err
	}
	if len(faults) == 0 {
		x.reportBuilder.report.Events = eventKinds(x.player.world.Alphabet(res.History))
	}
	x.explored.Ran[len(faults)]++
	if len(res.Unfired) > 0 {
		x.explored.Idle++
	}
	x.finding = x.reportBuilder.addRunAndNoteFinding(s, res)
	if x.finding != nil || len(faults) == x.maxFaults {
		return nil
	}
	next := Next{Of: len(following(x.player.world, res, faults))}
	if len(faults) > 0 {
		next.First = &faults[0]
	}
	x.explored.Next = append(x.explored.Next, next)
	x.explored.Of[len(faults)+1] += next.Of
	return nil
}

// finish shrinks and explains the failure, if there is one, and returns the result. err is that of the runs.
func (x *explorer) finish(err error) (*Explored, error) {
	var failure *Failure
	if err == nil && x.finding != nil {
		failure, err = x.dropNeedlessFault(*x.finding)
	}
	report, err := x.reportBuilder.finalReport(failure, err)
	if err != nil {
		return nil, err
	}
	failureExplainer{player: x.player}.explain(report.Failure)
	x.explored.Report = *report
	return &x.explored, nil
}

// dropNeedlessFault removes one of two faults if the other alone breaks the property, and replays the schedule. It shrinks no
// further, because simpler schedules were run before.
func (x *explorer) dropNeedlessFault(f finding) (*Failure, error) {
	if len(f.schedule.Faults) > 1 {
		for _, fault := range f.schedule.Faults {
			single := x.player.newSchedule(x.seed, fault)
			res, err := x.player.play(single)
			if err != nil {
				return nil, err
			}
			if breaksProperty(res, f.property) {
				f.schedule = single
				break
			}
		}
	}
	return replayTwice(x.player, f)
}

// following returns every fault that can be added to the faults of the run res, in the order of
// [schedule.Enumerate]. They are at events after all of these faults have struck. If one did not strike, there are
// none.
func following(w scenario.World, res *simulate.Result, faults []schedule.Fault) []schedule.Fault {
	h := res.History
	struck := make(map[string]schedule.Point)
	for _, f := range faults {
		struck[f.String()] = f.At
	}
	type life struct {
		proc   string
		number int
	}
	places := make(map[schedule.Point]bool)
	dead := make(map[life]bool) // responses to a dead process can still come, but no fault matters there
	for i := range h.Events() {
		e := &h.Events()[i]
		delete(struck, e.Note) // this event may say that a fault struck
		switch {
		case e.Kind == model.Crash:
			dead[life{e.Proc, e.Life}] = true
		case e.Kind.Boundary() && len(struck) == 0 && !dead[life{e.Proc, e.Life}]:
			places[schedule.PointOf(e)] = true
		}
	}
	for _, f := range faults {
		delete(places, f.At)
	}
	var all []schedule.Fault
	for f := range schedule.Enumerate(w.Alphabet(h), w.FaultOptions(simulate.ServerCanCrash(res))) {
		if places[f.At] && !w.AcceptsFault(f) {
			all = append(all, f)
		}
	}
	return all
}

// Explore plays the saved schedules, and if they hold, all others with so many faults.
func (c Campaign) Explore(t *testing.T, faults int) (*Explored, error) {
	p := c.newSimulatedPlayer(t)
	saved := c.newReportBuilder(p)
	f, err := runSavedSchedules(p, saved, c.Saved, c.KeepGoing)
	failureExplainer{player: p}.explain(f)
	x := &Explored{Report: Report{Failure: f}}
	if f == nil && err == nil {
		x, err = Exploration{World: c.World, Seed: c.Seed, Faults: faults, Limit: c.Schedules}.runWith(t, c.Tally)
	}
	if err != nil {
		return nil, err
	}
	x.Saved = saved.report.Saved
	x.excuse()
	return x, nil
}

// Says returns one line about how far the exploration went.
func (x *Explored) Says() string {
	far := "all there are"
	if !x.Exhausted() {
		far = "not all there are"
	}
	out := fmt.Sprintf("%s run, %s: %d of %d with one fault", message.Count(x.Schedules, "schedule"),
		far, x.Ran[1], x.Of[1])
	if x.Of[2] > 0 {
		out += fmt.Sprintf(", %d of %d with two", x.Ran[2], x.Of[2])
	}
	if x.Idle > 0 {
		out += fmt.Sprintf("; %d had a fault whose event did not come", x.Idle)
	}
	return out
}
