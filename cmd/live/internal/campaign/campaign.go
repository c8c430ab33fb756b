package campaign

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/shard"
)

// Options are what a user says about a campaign. The zero value runs the whole table.
type Options struct {
	// Schedules is how many to run, with the first one, which has no faults. For is how long to start new ones.
	// If they leave room after the table, random schedules follow.
	Schedules int
	For       time.Duration
	Seed      uint64
	Without   []string
	KeepGoing bool
	Workers   int // runs at once
	Shard     shard.Shard
	// Replay is a schedule that runs instead of a campaign.
	Replay *schedule.Schedule
	// Saved run before a campaign.
	Saved []Saved
	// Tell is called with what is being done. It must be set.
	Tell func(doing string)
}

// Subject is what a campaign tests.
type Subject struct {
	World  sim.World
	Mutant string
	// Inputs, Draw and ShrinkFor are as in [sim.Runner].
	Inputs    []string
	Draw      func(seed uint64, a schedule.Alphabet) ([]schedule.Fault, error)
	ShrinkFor time.Duration
	// Play runs a schedule. Several calls may run at once.
	Play func(context.Context, schedule.Schedule) (*Run, error)
	// Accept gets each run that counts. If the run broke a property, no other one goes on, and Accept may judge it again.
	Accept func(context.Context, *Run) error

	// playIn, if set, replaces Play for runs that may have company.
	playIn func(context.Context, schedule.Schedule, *worker) (*Run, error)
	drop   func(*Run)           // gets the other runs
	see    func(*model.History) // gets the runs that the report counts
	hop    *props.Delivery      // nil for a world
}

// Outcome is what a campaign has shown.
type Outcome struct {
	*sim.Report
	// Failed is the run of the Failure.
	Failed *Run
	// Runs counts schedules, without the first one of a campaign. InHand counts their faults, for a hop.
	Runs   int
	InHand InHand
	// Untested says why it means nothing that no property broke, or is nil.
	Untested error
	Saved    []SavedResult
	Warnings []string
	Took     time.Duration
}

// Test runs a campaign.
func (s Subject) Test(ctx context.Context, o Options) (*Outcome, error) {
	r := newRunner(ctx, s, o)
	defer r.pool.close()
	run := r.savedFirst
	if o.Replay != nil {
		run = r.replay
	}
	if err := run(); err != nil {
		if !errors.As(err, new(exit.Error)) { // those of runs have a status
			err = exit.With(exit.Misused, err)
		}
		return nil, err
	}
	out := &r.out
	switch out.Took = time.Since(r.began); {
	case out.Failure != nil:
		out.Failed, out.Untested = r.broken[out.Failure.Result.History], nil
		return out, out.Failed.draw(out.Failure)
	case s.hop != nil && out.InHand.Faults == 0 && o.Schedules != 1:
		out.Untested = errors.New("no fault struck while a record was being processed")
	}
	return out, nil
}

func (r *runner) campaign() (err error) {
	w := r.World.Synced()
	w.Without = slices.Compact(slices.Sorted(slices.Values(slices.Concat(w.Without, r.Without))))
	w.Changes = slices.DeleteFunc(slices.Clone(w.Changes), func(c string) bool { return c == schedule.ExpiresOffsets })
	w.Evidence = []props.Evidence{{Name: "runs", Count: func(h *model.History) int {
		r.count(h)
		return 1
	}}}
	c := sim.Campaign{
		World: w.Synced(), Mutant: r.Mutant, Seed: r.Seed, Schedules: r.Schedules, KeepGoing: r.KeepGoing, Shard: r.Shard,
		Progress: func(so *sim.Report) bool {
			r.out.Report = so
			return so.Schedules == 1 || !r.late() // at least one run has a fault
		},
	}
	if c.Schedules > 0 {
		c.Schedules += r.Shard.Of() - 1 // each has a run without faults
	}
	if r.For > 0 && c.Schedules == 0 {
		c.Schedules = math.MaxInt
	}
	r.out.Report, err = c.RunOn(sim.Runner{
		Play: r.playAll, AtOnce: r.atOnce(), Inputs: r.Inputs, Draw: r.Draw, ShrinkFor: r.ShrinkFor,
	})
	if err == nil {
		r.out.Runs, r.out.Untested = r.out.Schedules-1, r.out.Report.Untested(w)
	}
	return err
}

// atOnce returns how many schedules the pool gets: enough that a run which goes on finds one for its next round.
func (r *runner) atOnce() int {
	const spare = 8
	if r.playIn == nil {
		return max(r.Workers, 1)
	}
	return r.Workers + spare
}

func (r *runner) replay() error {
	s := *r.Replay
	if err := s.Check(r.World.Procs()); err != nil {
		return err
	}
	all, err := r.playAll([]schedule.Schedule{s})
	if err != nil {
		return err
	}
	r.replayed(s, all[0])
	return nil
}

// replayed makes one run the outcome.
func (r *runner) replayed(s schedule.Schedule, result *sim.Result) {
	r.count(result.History)
	r.out.Runs, r.out.Report = 1, &sim.Report{Failure: (&sim.Replayed{Result: result}).Failure(r.World, s)}
	for _, f := range result.Unfired {
		r.out.Warnings = append(r.out.Warnings, unfired(f))
	}
}

func (r *runner) count(h *model.History) {
	if r.hop != nil {
		r.out.InHand.add(h, r.hop)
	}
	if r.see != nil {
		r.see(h)
	}
}
