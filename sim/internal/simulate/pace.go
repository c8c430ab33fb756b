package simulate

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// Pace is how the input comes in a run without faults. What is the same at all paces must be so under faults too.
type Pace int

// The paces. All but the usual one have one replica.
const (
	UsualPace   Pace = iota // as in runs with faults
	BacklogPace             // all records at once
	SlowPace                // one by one, the last partition first; in a simulation on another day, with another seed
	HalfPace                // half of the records, at once
	TailPace                // the last records, at once
	PartPace                // all sequences of HTTP requests at once; most of them stop before their last request
	ProbePace               // as HopSettings.Probe says, to measure when the program flushes
)

const (
	// BaselineInputBegins is when the input begins. Even a consumer that starts at the end has joined by then.
	BaselineInputBegins = 10 * time.Second
	// slowGap is the time between two records at [SlowPace], unless all would take longer than slowInput.
	slowGap, slowInput = 1300 * time.Millisecond, 100 * time.Second
	// AnotherDay changes each part of a date and a time.
	AnotherDay = (401*24+7)*time.Hour + 13*time.Minute + 17*time.Second
)

// Paces makes worlds with the input of one schedule at each pace.
type Paces struct {
	World scenario.World
	// WaitsForRelay lets the runs of a program with a database go on after their last commit. Discovery sets it for its later runs.
	WaitsForRelay bool
	// FirstInput is what the first run has drawn. Later runs get the same, although Hop.Record may use the clock or a global random source.
	FirstInput []scenario.Input

	only         []int // as in a schedule
	oncePerEvent bool  // see [BaselineInput]
}

// PacesFor returns the paces for the records of a schedule, and a name for these records. Shapes that put the same
// records at the same offsets share both.
func PacesFor(w scenario.World, s schedule.Schedule) (p *Paces, name string, err error) {
	if _, err := w.InputFor(s); err != nil {
		return nil, "", err
	}
	hasOwnOffsets := slices.Contains([]string{schedule.Flood, schedule.Gaps, schedule.PartialBatch}, s.Input)
	if !input.Spreads(s.Input) || !hasOwnOffsets && !w.Hop.Input.Keyless {
		s.Input = ""
	}
	s.Faults = nil // they can postpone records
	p = &Paces{World: w, only: s.Only, WaitsForRelay: true}
	p.oncePerEvent = w.Hop.Judge != nil && w.Hop.Judge.ClaimsAny(claims.OncePerEvent)
	draw, err := w.InputFor(s)
	p.World.Hop.InputTiming = policy.TimingOf(s)
	p.World.Input = func(*rand.Rand) []scenario.Input { return draw(scenario.TrafficRand(s.Seed)) } // also in a run with another seed
	return p, fmt.Sprint(s.Seed, s.Only, s.Input, s.Records, s.Period, s.Batch), err
}

// At returns the world of a baseline run at a pace. It has no judge and no rules.
func (p *Paces) At(pace Pace) scenario.World {
	w := p.World
	draw := p.World.Input
	w.Hop.Judge = nil
	w.Hop.Rules = nil
	w.Rest.Expects = true // no judge repeats these runs with a longer rest
	if pace != UsualPace {
		w.Processes = slices.Clone(w.Processes)
		w.Topics = slices.Clone(w.Topics)
		w.Processes[0].Replicas = 1
		for i := range w.Topics {
			w.Topics[i].Configs = nil // nothing is removed before it is read
		}
	}
	if p.WaitsForRelay && len(w.Services) > 0 { // a database may hold work for a relay
		w.Hop.EndWaitAfterFaults = engine.LongSettle
	}
	if pace == SlowPace {
		w.Hop.StartsLaterBy = AnotherDay
	}
	w.Hop.ForgetInput()
	w.Input = func(rng *rand.Rand) []scenario.Input {
		drawn := draw(rng) // for each run: some tests reset their fakes in Hop.Record
		if p.FirstInput == nil {
			for i, in := range drawn {
				if p.only == nil || slices.Contains(p.only, i) {
					p.FirstInput = append(p.FirstInput, in)
				}
			}
		}
		all := pace.Of(BaselineInput(p.FirstInput, p.oncePerEvent), int(w.Hop.Partitions))
		if pace == SlowPace && w.Hop.InputTiming.Batch > 0 { // one request for each of 20,000 records would be slow
			for i := range all {
				all[i].At = all[i].At.Truncate(time.Second / 2)
			}
		}
		return all
	}
	return w
}

// Of returns the input of a topic with so many partitions at this pace. The order within a partition stays.
func (pace Pace) Of(all []scenario.Input, partitions int) []scenario.Input {
	all = slices.Clone(all)
	switch pace {
	case UsualPace:
		return all
	case HalfPace:
		all = all[:len(all)/2]
	case TailPace:
		all = all[min(len(all)*3/7|1, len(all)):] // no round number, so that "every tenth record" is another
	case SlowPace:
		if partition, known := partitionOf(all, partitions); known {
			slices.SortStableFunc(all, func(a, b scenario.Input) int { return cmp.Compare(partition(b), partition(a)) })
		}
		return spaced(all, slowGapFor(len(all)))
	}
	for i, in := range all {
		all[i] = scenario.Input(input.Together(engine.Input(in)))
	}
	return spaced(all, 0)
}

func slowGapFor(records int) time.Duration {
	return min(slowGap, slowInput/time.Duration(max(records, 1)))
}

// spaced sets the times of some input.
func spaced(all []scenario.Input, gap time.Duration) []scenario.Input {
	for i := range all {
		all[i].At = BaselineInputBegins + time.Duration(i)*gap
	}
	return all
}

// BaselinePlayer runs a world without faults. It may return nil for a pace that would show nothing new.
type BaselinePlayer = func(scenario.World, Pace) (*model.History, error)

// NewBaselinePlayer returns a player that simulates with a seed.
func NewBaselinePlayer(t *testing.T, seed uint64) BaselinePlayer {
	return func(w scenario.World, pace Pace) (*model.History, error) {
		s := w.BaselineSchedule(seed)
		if pace == SlowPace {
			s.Seed = ^seed
		}
		res, err := runOnce(t, w, s)
		if err != nil {
			return nil, err
		}
		return res.History, nil
	}
}

// Play returns the histories of the runs that have processed all input.
func (p *Paces) Play(run BaselinePlayer, some ...Pace) (all []*model.History, err error) {
	for _, pace := range some {
		h, err := run(p.At(pace), pace)
		if err != nil {
			return nil, err
		}
		if h != nil && !h.TimedOut() {
			all = append(all, h)
		}
	}
	return all, nil
}

// BaselineInput returns the part of some input that baseline runs get. If a hop claims "once per event", that has each event once: a
// program that repeats an effect does so without faults too.
func BaselineInput(all []scenario.Input, oncePerEvent bool) (kept []scenario.Input) {
	for _, in := range all {
		same := func(first scenario.Input) bool {
			return bytes.Equal(first.Key, in.Key) && bytes.Equal(first.Value, in.Value)
		}
		if in.Kind != model.InputResent || !oncePerEvent || !slices.ContainsFunc(kept, same) {
			kept = append(kept, in)
		}
	}
	return kept
}
