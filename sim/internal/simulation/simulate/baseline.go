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
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// A baseline run has the records of a schedule, and no faults. [Paces] makes the world of such a run at each [input.Pace], and a
// [BaselinePlayer] plays it:
//
//	paces, _, err := PacesFor(w, s)
//	histories, err := paces.Play(NewBaselinePlayer(t, s.Seed), input.UsualPace, input.SlowPace)

// Paces makes worlds with the input of one schedule at each pace.
type Paces struct {
	World scenario.World
	// WaitsForRelay lets the runs of a program with a database go on after their last commit. Discovery sets it for its later runs.
	WaitsForRelay bool
	// FirstInput is what the first run has drawn. Later runs get the same, although Hop.Record may use the clock or a global random source.
	FirstInput []engine.Input

	only         []int // Schedule.Only: the numbers of the records that are sent, or nil for all
	oncePerEvent bool  // see [BaselineInput]
}

// PacesFor returns the paces for the records of a schedule, and a name for these records, under which their baseline is cached.
// Shapes of input that put the same records at the same offsets, such as bursts and a backlog, share both.
func PacesFor(w scenario.World, s schedule.Schedule) (p *Paces, name string, err error) {
	if _, err := w.InputFor(s); err != nil {
		return nil, "", err
	}
	// A baseline with the same partitions would lose the same records. But it is needed if values count, because they may have offsets.
	if p := w.Profile(); p.UniformResults && !p.ComparesValues && !p.Delivery.NeedsInput() {
		s.Input = cmp.Or(withUsualPartitions[s.Input], s.Input)
	}
	hasOwnOffsets := slices.Contains(append(schedule.Shapes(), schedule.Flood, schedule.Gaps, schedule.PartialBatch), s.Input)
	needsOwnBaseline := input.Spreads(s.Input) && (hasOwnOffsets || w.Hop.Input.Keyless)
	if !needsOwnBaseline {
		s.Input = ""
	}
	s.Faults = nil // they can postpone records
	p = &Paces{World: w.WithPartitionsOf(s), only: s.Only, WaitsForRelay: true}
	p.oncePerEvent = w.Hop.Judge != nil && w.Hop.Judge.ClaimsAny(claims.OncePerEvent)
	draw, err := w.InputFor(s)
	p.World.Hop.InputTiming = policy.TimingOf(s)
	p.World.Input = func(*rand.Rand) []engine.Input { return draw(scenario.TrafficRand(s.Seed)) } // also in a run with another seed
	return p, fmt.Sprint(s.Seed, s.Only, s.Input, s.Records, s.Period, s.Batch, s.OnlyCommits), err
}

// withUsualPartitions has the inputs with the same records as those that differ in their partitions.
var withUsualPartitions = map[string]string{schedule.Wide: schedule.Bursts, schedule.Narrow: schedule.Bursts, schedule.HotPartition: schedule.Flood}

// At returns the world of a baseline run at a pace. It has no judge and no rules.
func (p *Paces) At(pace input.Pace) scenario.World {
	w := p.World
	draw := p.World.Input
	w.Hop.Judge = nil
	w.Hop.Rules = nil
	w.Rest.Expects = true // wait for each record's write, because no baseline run is repeated with a longer rest
	if pace != input.UsualPace {
		w.Processes = slices.Clone(w.Processes)
		w.Topics = slices.Clone(w.Topics)
		w.Processes[0].Replicas = 1
		for i := range w.Topics {
			w.Topics[i].Configs = onlySizeLimit(w.Topics[i].Configs) // nothing is removed before it is read
		}
	}
	if p.WaitsForRelay && len(w.Services) > 0 { // a database may hold work for a relay
		w.Hop.EndWaitAfterFaults = engine.LongSettle
	}
	if pace == input.SlowPace {
		w.Hop.StartsLaterBy = AnotherDay
	}
	w.Hop.ForgetInput()
	w.Input = func(rng *rand.Rand) []engine.Input {
		drawn := draw(rng) // for each run: some tests reset their fakes in Hop.Record
		if p.FirstInput == nil {
			p.FirstInput = p.selected(drawn)
		}
		all := AtPace(pace, BaselineInput(p.FirstInput, p.oncePerEvent), int(w.Hop.Partitions), w.Hop.EventsApart)
		if pace == input.SlowPace && w.Hop.InputTiming.Batch > 0 { // one request for each of 20,000 records would be slow
			for i := range all {
				all[i].At = all[i].At.Truncate(time.Second / 2)
			}
		}
		return all
	}
	return w
}

// selected returns those of the drawn records that the schedule sends.
func (p *Paces) selected(drawn []engine.Input) (some []engine.Input) {
	for i, in := range drawn {
		if p.only == nil || slices.Contains(p.only, i) {
			some = append(some, in)
		}
	}
	return some
}

// BaselinePlayer runs a world without faults. It may return nil for a pace that would show nothing new.
type BaselinePlayer = func(scenario.World, input.Pace) (*model.History, error)

// NewBaselinePlayer returns a player that simulates with a seed.
func NewBaselinePlayer(t *testing.T, seed uint64) BaselinePlayer {
	return func(w scenario.World, pace input.Pace) (*model.History, error) {
		s := w.BaselineSchedule(seed)
		if pace == input.SlowPace {
			s.Seed = ^seed
		}
		res, err := runOnce(t, w, s)
		if err != nil {
			return nil, err
		}
		return res.History, nil
	}
}

// Play plays a baseline run at each of some paces. It returns the histories of those that have processed all input.
func (p *Paces) Play(player BaselinePlayer, some ...input.Pace) (all []*model.History, err error) {
	for _, pace := range some {
		h, err := player(p.At(pace), pace)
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
func BaselineInput(all []engine.Input, oncePerEvent bool) (kept []engine.Input) {
	for _, in := range all {
		same := func(first engine.Input) bool {
			return bytes.Equal(first.Key, in.Key) && bytes.Equal(first.Value, in.Value)
		}
		isRepetition := oncePerEvent && in.Kind == model.InputResent && slices.ContainsFunc(kept, same)
		if !isRepetition {
			kept = append(kept, in)
		}
	}
	return kept
}

// onlySizeLimit returns the settings of a topic that say which records it takes.
func onlySizeLimit(configs map[string]string) map[string]string {
	const name = "max.message.bytes"
	if configs[name] == "" {
		return nil
	}
	return map[string]string{name: configs[name]}
}
