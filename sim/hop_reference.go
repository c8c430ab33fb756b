package sim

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
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// Pace is how the input comes in a run without faults. What is the same at all paces must be so under faults too.
//
// For Hopcheck's commands.
type Pace int

// The paces. All but the usual one have one replica.
const (
	UsualPace   Pace = iota // as in runs with faults
	BacklogPace             // all records at once
	SlowPace                // one by one, the last partition first; in a simulation on another day, with another seed
	HalfPace                // half of the records, at once
	TailPace                // the last records, at once
	PartPace                // all sequences of HTTP requests at once; most of them stop before their last request
	ProbePace               // as [World.Probe] says, to measure when the program flushes
)

const (
	// referenceBegins is when the input begins. Even a consumer that starts at the end has joined by then.
	referenceBegins = 10 * time.Second
	// slowGap is the time between two records at [SlowPace], unless all would take longer than slowInput.
	slowGap, slowInput = 1300 * time.Millisecond, 100 * time.Second
	// anotherDay changes each part of a date and a time.
	anotherDay = (401*24+7)*time.Hour + 13*time.Minute + 17*time.Second
)

// paces makes worlds with the input of one schedule at each pace.
type paces struct {
	world World
	only  []int
	// lingers lets runs go on after their last commit. The first runs of a hop find out whether that is needed.
	lingers      bool
	oncePerEvent bool    // see [baselineInput]
	first        []Input // of the first run. Hop.Record may use the clock or a global random source
}

// pacesFor returns the paces for the records of a schedule, and a name for these records. Shapes that put the same
// records at the same offsets share both.
func pacesFor(w World, s schedule.Schedule) (p *paces, name string, err error) {
	if _, err := w.inputFor(s); err != nil {
		return nil, "", err
	}
	hasOwnOffsets := slices.Contains([]string{schedule.Flood, schedule.Gaps, schedule.PartialBatch}, s.Input)
	if !input.Spreads(s.Input) || !hasOwnOffsets && !w.hop.shapes.keyless {
		s.Input = ""
	}
	s.Faults = nil // they can postpone records
	p = &paces{world: w, only: s.Only, lingers: true}
	p.oncePerEvent = w.hop.referee != nil && w.hop.referee.ClaimsAny(claims.OncePerEvent)
	draw, err := w.inputFor(s)
	p.world.hop.inputTiming = policy.TimingOf(s)
	p.world.Input = func(*rand.Rand) []Input { return draw(trafficRand(s.Seed)) } // also in a run with another seed
	return p, fmt.Sprint(s.Seed, s.Only, s.Input, s.Records, s.Period, s.Batch), err
}

func (p *paces) at(pace Pace) World {
	w, draw := p.world, p.world.Input
	w.hop.referee, w.hop.rules, w.Rest.Expects = nil, nil, true // no judge repeats these runs
	if pace != UsualPace {
		w.Processes, w.Topics = slices.Clone(w.Processes), slices.Clone(w.Topics)
		w.Processes[0].Replicas = 1
		for i := range w.Topics {
			w.Topics[i].Configs = nil // nothing is removed before it is read
		}
	}
	if p.lingers && len(w.Services) > 0 { // a database may hold work for a relay
		w.hop.linger = engine.LongSettle
	}
	if pace == SlowPace {
		w.hop.later = anotherDay
	}
	w.Input = func(rng *rand.Rand) []Input {
		drawn := draw(rng) // for each run: some tests reset their fakes in Hop.Record
		if p.first == nil {
			for i, in := range drawn {
				if p.only == nil || slices.Contains(p.only, i) {
					p.first = append(p.first, in)
				}
			}
		}
		all := pace.Of(baselineInput(p.first, p.oncePerEvent), int(w.hop.partitions))
		if pace == SlowPace && w.hop.inputTiming.Batch > 0 { // one request for each of 20,000 records would be slow
			for i := range all {
				all[i].At = all[i].At.Truncate(time.Second / 2)
			}
		}
		return all
	}
	return w
}

// Of returns the input of a topic with so many partitions at this pace. The order within a partition stays.
func (pace Pace) Of(all []Input, partitions int) []Input {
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
			slices.SortStableFunc(all, func(a, b Input) int { return cmp.Compare(partition(b), partition(a)) })
		}
		return spaced(all, slowGapFor(len(all)))
	}
	for i, in := range all {
		all[i] = Input(input.Together(engine.Input(in)))
	}
	return spaced(all, 0)
}

func slowGapFor(records int) time.Duration {
	return min(slowGap, slowInput/time.Duration(max(records, 1)))
}

// spaced sets the times of some input.
func spaced(all []Input, gap time.Duration) []Input {
	for i := range all {
		all[i].At = referenceBegins + time.Duration(i)*gap
	}
	return all
}

// runner runs a world without faults. It may return nil for a pace that would show nothing new.
type runner = func(World, Pace) (*model.History, error)

// simulated returns the runner for the input of a seed.
func simulated(t *testing.T, seed uint64) runner {
	return func(w World, pace Pace) (*model.History, error) {
		s := w.withoutFaults(seed)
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

// play returns the histories of the runs that have processed all input.
func (p *paces) play(run runner, some ...Pace) (all []*model.History, err error) {
	for _, pace := range some {
		h, err := run(p.at(pace), pace)
		if err != nil {
			return nil, err
		}
		if h != nil && !h.TimedOut() {
			all = append(all, h)
		}
	}
	return all, nil
}

// baselineInput returns the part of some input that baseline runs get. If a hop claims "once per event", that has each event once: a
// program that repeats an effect does so without faults too.
func baselineInput(all []Input, oncePerEvent bool) (kept []Input) {
	for _, in := range all {
		same := func(first Input) bool { return bytes.Equal(first.Key, in.Key) && bytes.Equal(first.Value, in.Value) }
		if in.Kind != Resent || !oncePerEvent || !slices.ContainsFunc(kept, same) {
			kept = append(kept, in)
		}
	}
	return kept
}
