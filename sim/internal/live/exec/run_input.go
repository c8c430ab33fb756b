package exec

import (
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

const (
	slowInputDuration   = 2 * time.Second // for all records at [input.SlowPace]
	steadyInputDuration = 5 * time.Second // for steady records and bursts: clients send a heartbeat every 3 s
)

// runInput makes the records of a run, for each of its rounds.
type runInput struct {
	setup          *runSetup
	activity       *programActivity // is told which records to expect
	source         *input.Source
	plan           input.Plan  // what all rounds share
	hasRounds      bool        // the run may get further ones
	recordIDReader rows.Reader // for the IDs of all rounds
}

func newRunInput(setup *runSetup, a *programActivity, hasRounds bool) *runInput {
	s, source := setup.spec.Schedule, setup.world.Hop.Source
	if setup.world.Hop.Probe != nil {
		source = source.OnlyFirst()
	}
	partitions := int(setup.config.Hop.Partitions)
	flood := input.FloodSize(partitions) + 1 // so one batch has an odd size
	plan := input.Plan{
		Topic: source.Topic, Turns: source.Turns(), SharesKeys: len(source.Further) > 0, With: setup.discovered.profile().EdgeCaseRecordKinds(s),
		Records: policy.TimingOf(s).RecordsInTurns(s.Input, setup.discovered.RecordsPerRun, flood, partitions, source.Turns()),
	}
	if probe := setup.world.Hop.Probe; probe != nil {
		plan.Records, plan.With = len(probe.Arrivals), nil
	}
	return &runInput{setup: setup, activity: a, source: source, plan: plan, hasRounds: hasRounds}
}

// chooseRecordIDs reserves the IDs of all rounds, and tells the command of them. Each run has new ones, because the program's output may
// still have those of earlier runs. Their last digits stay, for programs that look at them.
func (in *runInput) chooseRecordIDs(command *programs.Command, reserveIDs func(n int) int, earlierOutput []byte) {
	command.SmallIDs = in.source.Small() || strings.Contains(in.setup.config.Hop.Request, "{int}")
	n := in.plan.Records + in.plan.ExtraIDs()
	if in.hasRounds {
		n = maxRoundsPerRun * roundUpToRecordIDBlock(n)
	}
	in.recordIDReader = command.Reader()
	for range maxRecordIDs / roundUpToRecordIDBlock(n) {
		in.recordIDReader.First, in.recordIDReader.Count = reserveIDs(roundUpToRecordIDBlock(n)), n
		if len(in.recordIDReader.IDs("", earlierOutput)) == 0 {
			break
		}
	}
	command.FirstID = in.recordIDReader.First
	command.IDsPerRound = roundUpToRecordIDBlock(in.plan.Records)
}

// inputOfFirstRound returns the input of the first round. Lookups come before its records.
func (in *runInput) inputOfFirstRound() (traffic scenario.Traffic) {
	traffic.Inputs = in.recordsOfRound(0, in.setup.spec.Schedule, in.setup.spec.Pace)
	traffic.Lookups = slices.Clone(in.source.Fixed())
	if len(in.source.Lookups) > 0 {
		for i := range traffic.Inputs {
			traffic.Inputs[i].At += input.Lag
		}
	}
	return traffic
}

// mustAwaitFirstFetch reports whether the times of the records must count from the program's first fetch. So the second half of a
// join comes after the program has read the first.
func (in *runInput) mustAwaitFirstFetch() bool {
	s := in.setup.spec.Schedule
	hasPauses := s.InputPauses() > 0 || s.Input == schedule.Lull
	return inputDuration(s, in.setup.spec.Pace) > 0 || hasPauses || len(in.source.Further) > 0
}

// inputDuration returns the time within which the records come. By default they all come at once, because a program that
// commits too much shows that only with several records in hand.
func inputDuration(s schedule.Schedule, pace input.Pace) time.Duration {
	switch {
	case pace == input.SlowPace:
		return slowInputDuration
	case slices.Contains([]string{schedule.Steady, schedule.Bursts, schedule.Mixed, schedule.Gaps, schedule.Wide, schedule.Narrow}, s.Input):
		return steadyInputDuration
	}
	return s.Trickles()
}

// orderedInputDuration returns the time within which the records come if they have a given order.
func (in *runInput) orderedInputDuration() time.Duration {
	span := slowInputDuration
	if in.setup.spec.SlowerInput {
		span = max(4*slowInputDuration, 2*in.setup.discovered.TimeBetweenWrites*time.Duration(in.setup.discovered.RecordsPerRun*in.source.Turns()))
	}
	return min(span, in.setup.startOptions.progressTimeout()/2)
}

// planOfRound returns the plan with the IDs of a round, and the shape of its schedule.
func (in *runInput) planOfRound(number int, s schedule.Schedule) input.Plan {
	plan := in.plan
	plan.Reader = in.recordIDReader
	plan.Reader.First += number * roundUpToRecordIDBlock(plan.Records)
	plan.Reader.Count = plan.Records + plan.ExtraIDs()
	plan.Record = func(i int) engine.Input { return in.source.Record(rows.ID(plan.Reader.First+i), i) }
	if slices.Contains(append(schedule.Shapes(), schedule.Mixed, schedule.Gaps, schedule.Lull, schedule.Trickle), s.Input) {
		plan.Shape = s.Input // with other input, the producer chooses the partitions
	}
	plan.Postpones = s.Postpones
	return plan
}

// recordsOfRound returns the records of a round with their times, and lets the run wait for them.
func (in *runInput) recordsOfRound(number int, s schedule.Schedule, pace input.Pace) (all []engine.Input) {
	plan := in.planOfRound(number, s)
	if probe := in.setup.world.Hop.Probe; probe != nil {
		return probe.Input(plan)
	}
	all = plan.Draw()
	if in.setup.isBaselineRun() {
		all = simulate.BaselineInput(all, slices.Contains(in.setup.config.Hop.Claims, claims.OncePerEvent))
	}
	span := inputDuration(s, pace)
	first, timing := plan.Reader.First, policy.TimingOf(s)
	if partitions := int(in.setup.config.Hop.Partitions); in.setup.spec.RecordOrder != nil {
		all = simulate.Ordered(all, partitions, plan.Reader.Identify, in.setup.spec.RecordOrder)
		span, timing.Period = in.orderedInputDuration(), 0 // a batch keeps their order
	} else {
		all = simulate.AtPace(pace, all, partitions, in.setup.world.Hop.EventsApart)
	}
	if pace == input.TailPace {
		first += plan.Records - len(all)
	}
	for i, at := range timing.Arrivals(s.Input, len(all), span, s.Seed) {
		// A new group that has skipped records commits past them only if more come after its restart.
		if s.Input == schedule.NewGroup && len(s.Faults) > 0 && i >= max(len(all)-input.Keys, len(all)/2) {
			at += 2*in.setup.discovered.StartupTime + minWriteTimeout + byClock(0, engine.Restart(1))
		}
		if s.InputPauses() > 0 {
			at += all[i].At
		}
		if in.setup.config.Hop.Request != "" && span+s.InputPauses() > 0 {
			at += in.setup.discovered.StartupTime
		}
		if span == 0 {
			all[i] = input.Together(all[i])
		}
		all[i].At = at
	}
	for i, left := 0, len(all); i < plan.Records && left > 0; i++ {
		if !slices.Contains(in.setup.spec.RecordOrder, policy.LeftOut(i)) {
			in.activity.hasWriteByRecordID[rows.ID(first+i)] = false
			left--
		}
	}
	return all
}

// idBlock is how many IDs differ only in their last digits.
const idBlock = 100

func roundUpToRecordIDBlock(n int) int { return (n + idBlock - 1) / idBlock * idBlock }

const maxRecordIDs = 9_000_000

// recordIDAllocator hands out the IDs of records, in the main process. It is safe for concurrent use.
type recordIDAllocator struct{ nextID atomic.Int64 }

// reserve returns the first of n IDs that no other run has.
func (a *recordIDAllocator) reserve(n int) int {
	a.nextID.CompareAndSwap(0, time.Now().UnixMilli()/500*idBlock%maxRecordIDs)
	return int((a.nextID.Add(int64(n)) - int64(n)) % maxRecordIDs)
}
