package sim

import (
	"cmp"
	"math"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/rapidcheck"
	"github.com/hopcheck/hopcheck/sim/internal/workerpool"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/shard"
)

// Campaign is a series of runs of one world. First each kind of write and commit meets each kind of fault, which fills
// a table. Then come random schedules. It stops at the first broken property, and then shrinks the schedule: it removes
// what is not needed to break the property.
type Campaign struct {
	World World
	// Mutant names the mistake of a program that is wrong on purpose. Schedule files record it.
	Mutant string
	// Target is the name of a property. If it is set, other broken properties are ignored.
	Target string
	// Seed decides which schedules are drawn.
	Seed uint64
	// Schedules is how many to run. Default: all that the table needs, and in a simulation 30 or more random ones.
	Schedules int
	// Progress, if set, is called after every run with the report so far. If it returns false, the campaign ends.
	Progress func(*Report) bool
	// Asked, if set, gets each question of a hop as soon as a run has raised it, until a run fails. The conclusion has them all.
	Asked func(Question)
	// KeepGoing fills the table even after a failure. The report has all Problems. Its Failure is that of a saved
	// schedule, or else the likeliest one of the first problem.
	KeepGoing bool
	// Part is for campaigns that share their work. Default: the whole.
	Part CampaignPart
	// For ends a simulated campaign after so much real time. Without Schedules, it runs until then.
	For time.Duration
	// Outage, if set, replaces [Hop].Outage. It also works for other worlds.
	Outage time.Duration
	// EveryFault replaces the random schedules of a simulation by all single faults, as an [Exploration] has them.
	EveryFault bool
	// Shard is the part to run: some kinds of fault in the table, and a share of Schedules. Default: the whole.
	Shard shard.Shard
	// Saved are played first. In a simulation, [Search] follows for each that holds with another digest than it records.
	Saved []Saved
	// First are tried before the table, but not with For or Shard. If they hold, they change nothing.
	First FailedCells
	// Replay, if set, is played instead of all else.
	Replay *Saved

	log     func(format string, args ...any) // nil: none
	rapid   rapidcheck.Flags                 // of a test
	workers int
	crew    *workerpool.Crew // nil: this process works alone
	tally   *Tally           // nil until it runs, and if it tests no hop
	// replaysInput says that Replay needs no fault: it tests a shape of input, such as a flood, whose right results are known.
	replaysInput bool
	// replaysStart says that a fault of Replay has struck a start, where no record is being processed yet.
	replaysStart bool
	// explores says that the runs are those of [Explore], which need not show World.Sometimes.
	explores bool
}

// CampaignPart is one half of a campaign. Both begin with runs without faults.
//
// For Hopcheck's commands.
type CampaignPart string

// The parts of a campaign.
const (
	TableOnly CampaignPart = "table"
	DrawsOnly CampaignPart = "draws"
)

// Run runs the campaign. A broken property is not an error: see Report.Conclusion. An error is [ErrKeepsState], or
// means that a run could not be finished. Run needs t for virtual time, and does not fail it. Do not call it
// concurrently.
func (c Campaign) Run(t *testing.T) (*Report, error) {
	if err := canRun(); err != nil {
		return nil, err
	}
	c.World.hop.outage = c.outage()
	return c.RunOn(simulator(t, c.World))
}

// RunOn is [Campaign.Run] with another way to play schedules, such as on real servers.
//
// For Hopcheck's commands.
func (c Campaign) RunOn(runner Runner) (*Report, error) {
	if c.tally == nil && c.Target == "" { // with a target, nothing is known of the other claims
		c.tally = c.World.tally()
	}
	r := c.beginOn(runner)
	if err := r.w.checkRisks(); err != nil {
		return nil, err
	}
	if r.tally != nil && !runner.Exact {
		r.report.InHand = new(InHand)
	}
	run := r.savedAndNew
	if c.Replay != nil {
		run = r.replay
	}
	defer r.keepForHalt()()
	err := run()
	if f := r.report.Failure; err == nil && f != nil && runner.Repeats != nil {
		f.Repeats = runner.Repeats(f)
	}
	if err == nil {
		r.searchBound(r.report.Failure)
	}
	if err := r.unlessInterrupted(err); err != nil {
		return nil, err
	}
	return r.finish(), nil
}

// finish gives the report its conclusion, and the failure its story.
func (r *hunt) finish() *Report {
	r.report.excuse()
	if f := r.report.Failure; f != nil {
		r.explain(f)
		f.Others, f.KeptGoing = r.others(f), r.KeepGoing
	}
	if r.runner.Doubts != nil && r.report.Failure == nil {
		r.report.Doubts = r.runner.Doubts()
	}
	r.closeBounds()
	r.report.Conclusion = r.conclude(r.report)
	r.report.Conclusion.Warnings = append(r.report.Conclusion.Warnings, r.unfired...)
	return r.report
}

// savedAndNew plays the saved schedules, and then new ones. After a failure, these can only fill the table.
func (r *hunt) savedAndNew() error {
	saved, err := r.savedFirst()
	if err != nil {
		return err
	}
	r.began = time.Now()
	if saved == nil {
		if err := r.tableAndDraws(); err != nil || r.found == nil {
			return err
		}
		r.preferLikeliest()
		r.report.Failure.Table = r.report.Table
		r.preferLull()
		r.preferOneRecord()
		r.preferEveryday()
		r.backlogAlone()
		err := r.shrink()
		r.shrunk = err == nil && r.err == nil
		return err
	}
	if r.KeepGoing {
		r.Part, r.EveryFault = TableOnly, false
		err = r.tableAndDraws()
	}
	r.report.Failure, saved.Table = saved, r.report.Table
	return err
}

// tableAndDraws plays new schedules until one breaks a property.
func (r *hunt) tableAndDraws() error {
	if err := r.scout(); err != nil {
		return err
	}
	if r.plan != nil {
		r.failedFirst()
		r.fillTable()
		r.errorAlone()
	}
	switch {
	case !r.runner.Exact:
		r.drawInexact()
	case r.long():
		r.runBatches()
	case r.draws() > 0:
		r.draw(r.Seed, r.draws())
	}
	r.crew.End()
	if r.err != nil {
		return r.err
	}
	r.closeTable()
	return nil
}

// closeTable puts the table into the report, when no more schedules are added.
func (r *hunt) closeTable() {
	if f := r.postponed; f != nil && r.found == nil {
		r.fail(f.Result, f.Found, f.Nth)
	}
	if r.plan != nil {
		r.report.Table = r.plan.Table()
		r.report.Table.Settings, r.report.Table.Without = r.settings, r.w.Without
		r.report.Table.Strict = r.tally != nil && r.tally.d.Strict
	}
}

// room returns how many more schedules may run.
func (r *hunt) room() int {
	switch {
	case r.err != nil || r.report.Stopped, r.tally != nil && r.tally.blocked() != "":
		return 0
	case r.Schedules == 0:
		return math.MaxInt
	}
	return r.Shard.Share(r.Schedules) - r.report.Schedules
}

func (c Campaign) begin(t *testing.T) *hunt { return c.beginOn(simulator(t, c.World)) }

func (c Campaign) beginOn(runner Runner) *hunt {
	c.World.hop.outage = c.outage()
	if runner.Omits == nil {
		runner.Omits = make(map[string]string)
	}
	for _, o := range runner.Omissions {
		runner.Omits[o.What] = o.Why
	}
	return &hunt{
		Campaign: c, runner: runner, w: c.World.WithDefaults(), began: time.Now(), asked: make(map[string]bool),
		report: &Report{
			World: c.World.Name, Mutant: c.Mutant, Seed: c.Seed,
			Kills: make(map[string]int), Seen: make(map[string]int),
			Evidence: make(map[string]int), Walked: make(map[string]int),
			Measured: make(map[string]Counterexample),
		},
	}
}

// hunt is a running campaign.
type hunt struct {
	Campaign
	runner Runner
	w      World
	scouted
	began    time.Time
	report   *Report
	plan     *faultplan.Plan // nil: there is no table
	settings cover.Settings
	records  recordChoice
	// keptBefore is the value of the variable kept when the batches began.
	keptBefore uint64
	asked      map[string]bool // the questions that Asked has got
	failing    bool            // a run has broken a property, so no answer can lead to "held"
	unfired    []string        // warnings about the faults of a replay

	err          error
	property     string
	found        *schedule.Schedule // as drawn
	best         schedule.Schedule  // the smallest so far
	shrinks      int
	shrinksSince time.Time // see shrinkTimeIsOver
	noShrinking  bool
	keptCause    string  // see whyStuck
	shown        *Result // the run of best, if runs are not exact
	firstShown   *Result // the run of found
	shrunk       bool
	savedFailure *Failure // the first one of a saved schedule, or of a similar one
	// postponed is the first loss by acks=1. It would hide other mistakes, so it counts only if there are none.
	postponed  *Failure
	leaderHeld bool // a run has lost a write by acks=1, and no record

	// triedEveryday says that the final errors of the failure were replaced, and atAnyError that a record was lost then too.
	triedEveryday, atAnyError bool

	backlogHeld bool                        // in a run without faults
	symptoms    []symptom                   // the likeliest first
	compared    map[string][]*model.History // runs without faults, by seed and input
}

// scouted is what the runs without faults have shown.
type scouted struct {
	alphabet schedule.Alphabet
	calm     []*model.History // of those that held
	crashes  bool             // whether the server in World.Outside can crash
	singles  []schedule.Fault // for EveryFault
	origin   string           // names the first run and the properties. A process that gets another one tests something else
}

func (r *hunt) schedule(seed uint64, faults []schedule.Fault) schedule.Schedule {
	return schedule.Schedule{World: r.w.Name, Mutant: r.Mutant, Seed: seed, Faults: faults}
}

// judge counts a run, and reports whether it breaks a property that the campaign looks for.
func (r *hunt) judge(res *Result, s schedule.Schedule) bool {
	shrinking := r.found != nil
	broken := r.broken(res)
	if s.Input = cmp.Or(res.Input, s.Input); !shrinking {
		r.count(res, s)
	} else {
		r.shrinks++
	}
	if len(broken) == 0 {
		return false
	}
	if !shrinking {
		r.fail(res, s, r.report.Schedules)
	}
	if len(s.Faults) <= len(r.best.Faults) {
		r.best = s
	}
	return true
}

// fail makes the nth run the failure of the campaign.
func (r *hunt) fail(res *Result, s schedule.Schedule, nth int) {
	r.property = leading(res.History, r.broken(res))
	r.found, r.best, r.shown, r.firstShown = &s, s, res, res
	r.report.Failure = &Failure{Property: r.property, Promise: r.property, Found: s, Nth: nth}
}

// broken returns the broken properties that the campaign looks for.
func (r *hunt) broken(res *Result) []props.Broken {
	target := r.Target
	if target == "" {
		target = r.property
	}
	var out []props.Broken
	for _, b := range res.Broken {
		if target == "" || b.Property == target {
			out = append(out, b)
		}
	}
	return out
}
