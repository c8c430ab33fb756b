package hop

import (
	"cmp"
	"math/rand/v2"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/servers/rows"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file makes World.Input of a hop. A schedule chooses the shape of the input, such as bursts or a flood. Without one it is
// steady: one record after the other. Package input does the work, by an [input.Plan].

// The input begins when the program has had time to join its group. Steady records are inputGap apart.
const inputBegins, inputGap = 5 * time.Second, 500 * time.Millisecond

// input returns the steady input, without the records of With.
func (h Hop) input(topic string) func(*rand.Rand) []engine.Input {
	h.With = nil
	return h.shaped(topic, h.timing.Stamp(schedule.Schedule{}))
}

// shaped returns the input in the shape of a schedule.
func (h Hop) shaped(topic string, s schedule.Schedule) func(*rand.Rand) []engine.Input {
	return func(rng *rand.Rand) (all []engine.Input) {
		return h.plan(topic, s, rng).Draw()
	}
}

// plan describes the input for a schedule: how many records there are, when they come, and how each is made.
func (h Hop) plan(topic string, s schedule.Schedule, rng *rand.Rand) input.Plan {
	timing := policy.TimingOf(s)
	p := input.Plan{
		Topic: topic, Turns: h.source.Turns(), Records: h.recordsOf(s), With: h.With, Shape: s.Input, Seed: s.Seed,
		Times: timing.Arrivals, FillsBatches: s.Batch > 0, NeedsAll: h.makesWholeFloods,
		Begin: inputBegins, Span: cmp.Or(s.Trickles(), time.Duration(h.Records)*inputGap), Reader: h.reader(), Postpones: s.Postpones,
		Limit: h.Config["max.message.bytes"], SharesKeys: h.source != nil && len(h.source.Further) > 0,
		Record: func(n int) engine.Input {
			if !h.makesRecord(n) {
				return h.source.Record(rows.ID(n), n)
			}
			drawn := h.makeRecord(rows.ID(n), rng) // also if it is replaced, so that later records stay the same
			return h.source.Complete(scenario.SavedOr(s, n, drawn), rows.ID(n), n)
		},
	}
	if s.Input == schedule.PartialBatch {
		p.With = nil
	}
	return p
}

// recordsOf returns how many records the run of a schedule has. That is at most mostRecords, even if the schedule was saved when
// the program had a larger batch.
func (h Hop) recordsOf(s schedule.Schedule) int {
	return min(h.recordsFor(s.Input, policy.TimingOf(s)), h.mostRecords())
}

// usualRecords returns how many records a usual run has in all topics.
func (h Hop) usualRecords() int { return h.Records * h.source.Turns() }

// extraIDs returns how many IDs the records of Hop.With need.
func (h Hop) extraIDs() int { return input.Plan{With: h.With, Turns: h.source.Turns()}.ExtraIDs() }

// recordsFor returns how many records a run has with a shape of input, in all topics.
func (h Hop) recordsFor(shape string, timing policy.Timing) int {
	return timing.RecordsInTurns(shape, h.Records, h.flood, int(h.Partitions), h.source.Turns())
}
