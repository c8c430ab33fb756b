package exec

import (
	"context"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

const (
	slowInput   = 2 * time.Second // for all records at [sim.SlowPace]
	steadyInput = 5 * time.Second // for steady records and bursts: clients send a heartbeat every 3 s
)

// outlastTimer is for a program that commits by a timer, and whose writes cannot be delayed because they are not seen.
// It had processed all records before its first commit, so a kill there would lose nothing. It gets more records.
func (t *Program) outlastTimer(ctx context.Context) error {
	const most = 1000
	seen := t.first.seen
	needed := min(int((seen.committed.Sub(seen.first)+time.Second)/seen.perRecord()), most)
	if seen.visible || min(seen.committed.Sub(seen.last), seen.committed.Sub(seen.first)) < time.Second || needed <= t.discovered().Records {
		return nil
	}
	t.learn(func(b *discovered) { b.Records = needed })
	return t.replaceRuns(ctx)
}

// feed gives a run its records, and returns a reader for their IDs and those of later rounds.
func (a *attempt) feed(source *input.Source, pace sim.Pace, earlier []byte) rows.Reader {
	plan := input.Plan{Topic: source.Topic, Records: a.base.Records, With: a.base.profile().UnusualRecordKinds(a.Schedule)}
	if a.Schedule.Input == schedule.Flood {
		plan.Records = input.FloodSize(int(a.config.Hop.Partitions)) + 1 // so one batch has an odd size
	}
	a.Program.SmallIDs = source.Small() || strings.Contains(a.config.Hop.Request, "{int}")
	n := plan.Records + input.ExtraIDs(plan.With)
	if a.hasRounds {
		n = mostRounds * wholeBlocks(n)
	}
	reader := a.shared.newIDs(a.Program.Reader(), n, earlier)
	a.Program.FirstID, a.Program.IDsPerRound = reader.First, wholeBlocks(plan.Records)
	a.inputs = func(s schedule.Schedule, pace sim.Pace, round int) []sim.Input {
		plan.Reader = reader
		plan.Reader.First += round * wholeBlocks(plan.Records)
		plan.Reader.Count = plan.Records + input.ExtraIDs(plan.With)
		plan.Record = func(i int) engine.Input { return source.Record(rows.ID(plan.Reader.First+i), i) }
		return a.timed(plan, s, pace)
	}
	a.Traffic.Inputs = a.inputs(a.Schedule, pace, 0)
	pauses := a.Schedule.InputPauses() > 0 || a.Schedule.Input == schedule.Lull
	a.AwaitsFetch = spanOf(a.Schedule, pace) > 0 || pauses || a.NewGroups
	a.feedFurther(source)
	return reader
}

// spanOf returns the time within which the records come. By default they all come at once, because a program that
// commits too much shows that only with several records in hand.
func spanOf(s schedule.Schedule, pace sim.Pace) time.Duration {
	switch {
	case pace == sim.SlowPace:
		return slowInput
	case s.Input == schedule.Steady || s.Input == schedule.Bursts || s.Input == schedule.Mixed || s.Input == schedule.Gaps:
		return steadyInput
	}
	return 0
}

// orderedInputSpan returns the time within which the records come if they have a given order.
func (a *attempt) orderedInputSpan() time.Duration {
	span := slowInput
	if a.spec.SlowerInput {
		span = max(4*slowInput, 2*a.base.TimeBetweenWrites*time.Duration(a.base.Records))
	}
	return min(span, a.site.finishIn()/2)
}

// timed returns the records of a plan with their times, and lets the run wait for them.
func (a *attempt) timed(plan input.Plan, s schedule.Schedule, pace sim.Pace) (all []sim.Input) {
	if s.Input == schedule.Mixed || s.Input == schedule.Gaps || s.Input == schedule.Lull { // with other input, the producer chooses the partitions
		plan.Shape = s.Input
	}
	plan.Postpones = s.Postpones
	for _, in := range plan.Draw() {
		all = append(all, sim.Input(in))
	}
	if a.isBaselineRun() {
		all = a.config.Hop.ReferenceInput(all)
	}
	span, first := spanOf(s, pace), plan.Reader.First
	if partitions := int(a.config.Hop.Partitions); a.spec.RecordOrder != nil {
		all, span = sim.Ordered(all, partitions, plan.Reader.Identify, a.spec.RecordOrder), a.orderedInputSpan()
	} else {
		all = pace.Of(all, partitions)
	}
	if pace == sim.TailPace {
		first += plan.Records - len(all)
	}
	for i, at := range input.Times(s.Input, len(all), span, s.Seed) {
		// A new group that has skipped records commits past them only if more come after its restart.
		if a.config.NewGroup && len(s.Faults) > 0 && i >= max(len(all)-input.Keys, len(all)/2) {
			at += 2*a.base.Startup + leastPatience + byClock(0, engine.Restart(1))
		}
		if s.InputPauses() > 0 {
			at += all[i].At
		}
		if a.config.Hop.Request != "" && span+s.InputPauses() > 0 {
			at += a.base.Startup
		}
		if span == 0 {
			all[i] = sim.Input(input.Together(engine.Input(all[i])))
		}
		if all[i].At = at; i < plan.Records {
			a.seen.ids[rows.ID(first+i)] = false
		}
	}
	return all
}

// feedFurther lets lookups come first, and the second half of a join after the program has read the first.
func (a *attempt) feedFurther(source *input.Source) {
	a.AwaitsFetch = a.AwaitsFetch || len(source.Further) > 0
	for _, in := range source.Fixed() {
		a.Traffic.Lookups = append(a.Traffic.Lookups, sim.Input(in))
	}
	if len(source.Lookups) > 0 {
		for i := range a.Traffic.Inputs {
			a.Traffic.Inputs[i].At += input.Lag
		}
	}
}

// idBlock is how many IDs differ only in their last digits.
const idBlock = 100

func wholeBlocks(n int) int { return (n + idBlock - 1) / idBlock * idBlock }

// newIDs returns a reader for n IDs. Each run has new ones, because the program's output may still have those of earlier
// runs. Their last digits stay, for programs that look at them.
func (s *shared) newIDs(reader rows.Reader, n int, earlier []byte) rows.Reader {
	for range allIDs / wholeBlocks(n) {
		reader.First, reader.Count = s.reserveIDs(wholeBlocks(n)), n
		if len(reader.IDs("", earlier)) == 0 {
			break
		}
	}
	return reader
}

const allIDs = 9_000_000

// reserveIDs returns the first of n IDs that no other run has.
func (s *shared) reserveIDs(n int) int {
	if s.planner != nil {
		return s.planner.ask(report{WantsIDs: n}).FirstID
	}
	s.nextID.CompareAndSwap(0, time.Now().UnixMilli()/500*idBlock%allIDs)
	return int((s.nextID.Add(int64(n)) - int64(n)) % allIDs)
}
