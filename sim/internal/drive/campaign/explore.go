package campaign

import (
	"fmt"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// An exploration plays every schedule of one fault, or of up to two, where other campaigns choose some. All have the same input. It
// begins with the saved schedules and the run without faults, and enumeration.go has the others. It fills no table.

// MaxExplored is the greatest value of Campaign.Explores.
const MaxExplored = 2

// explore is [Campaign.Run] for an exploration. Its report has no Conclusion.
func (c Campaign) explore(t *testing.T) (*Report, error) {
	if c.Explores < 0 || c.Explores > MaxExplored {
		return nil, fmt.Errorf("exploring world %s: %d faults in a schedule; want 1 or %d", c.World.Name, c.Explores, MaxExplored)
	}
	p := c.newSimulatedPlayer(t)
	saved, builder := c.newReportBuilder(p), c.newReportBuilder(p) // the saved schedules do not count for the limit
	failure, err := runSavedSchedules(p, saved, c.Saved, c.KeepGoing)
	if failure == nil && err == nil {
		failure, err = c.runEnumerated(p, builder)
	}
	report, err := builder.finalReport(failure, err)
	if err != nil {
		return nil, err
	}
	failureExplainer{player: p}.explain(report.Failure)
	report.Saved = saved.report.Saved
	report.excuseUnservedRequests()
	return report, nil
}

// runEnumerated plays the schedules of an exploration, until one breaks a property.
func (c Campaign) runEnumerated(p *schedulePlayer, builder *reportBuilder) (*Failure, error) {
	s := p.newSchedule(c.Seed)
	res, err := p.play(s)
	if err != nil {
		return nil, err
	}
	builder.report.Events = eventKinds(p.world.Alphabet(res.History))
	found := builder.addRunAndNoteFinding(s, res)
	if found == nil {
		found, err = c.newJobRunner(c.newRandomSchedules(p, baselineRuns{firstResult: res})).runBatches(builder, 0)
	}
	c.WorkerPool.Close()
	if found == nil || err != nil {
		return nil, err
	}
	return dropNeedlessFault(p, *found)
}

// dropNeedlessFault removes one of two faults if the other alone breaks the property, and replays the schedule. It shrinks no
// further, because simpler schedules were run before.
func dropNeedlessFault(p *schedulePlayer, f finding) (*Failure, error) {
	if len(f.schedule.Faults) > 1 {
		for _, fault := range f.schedule.Faults {
			single := p.newSchedule(f.schedule.Seed, fault)
			res, err := p.play(single)
			if err != nil {
				return nil, err
			}
			if breaksProperty(res, f.property) {
				f.schedule = single
				break
			}
		}
	}
	return replayTwice(p, f)
}

// Exhausted reports whether an exploration has run every schedule, and nothing broke.
func (r *Report) Exhausted() bool {
	return r.Failure == nil && r.Schedules > 0 && r.Singles >= r.SinglesOf && r.Pairs >= r.PairsOf
}

// ExploredText returns one line about how far an exploration went.
func (r *Report) ExploredText() string {
	extent := "all there are"
	if !r.Exhausted() {
		extent = "not all there are"
	}
	text := fmt.Sprintf("%s run, %s: %d of %d with one fault", fit.Count(r.Schedules, "schedule"), extent, r.Singles, r.SinglesOf)
	if r.PairsOf > 0 {
		text += fmt.Sprintf(", %d of %d with two", r.Pairs, r.PairsOf)
	}
	if r.Missed > 0 {
		text += fmt.Sprintf("; %d had a fault whose event did not come", r.Missed)
	}
	return text
}
