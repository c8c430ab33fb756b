package simulate

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// The right result of a program may depend on the order in which it takes records from different partitions, and a fault changes
// that order. So before a difference from the baseline counts, package policy asks for a baseline run with the order of the failed
// run.
//
// An order lists records by their rank, which is the place of their ID among all sorted IDs. With {2, 0, 1}, the third record
// comes first.

// InOrder returns the world in which one replica gets the records one by one, in an order.
func (p *Paces) InOrder(order []int) scenario.World {
	w := p.At(input.BacklogPace)
	draw := w.Input
	w.Input = func(rng *rand.Rand) []engine.Input {
		return Ordered(draw(rng), int(w.Hop.Partitions), w.Identify, order)
	}
	return w
}

// Ordered returns some input at [input.SlowPace], in an order of [props.Delivery.Orders]. The order within a partition stays, so that
// a program which mixes that up is not excused. It drops the records that are [policy.LeftOut].
func Ordered(records []engine.Input, partitions int, identify tap.Identify, order []int) []engine.Input {
	var all []engine.Input
	var turns []int // the place of each in the order: 0 without a rank, and -1 if the order lacks it
	for i, rank := range ranksOf(records, identify) {
		switch {
		case rank == noRank:
			all, turns = append(all, records[i]), append(turns, 0)
		case !slices.Contains(order, policy.LeftOut(rank)):
			all, turns = append(all, records[i]), append(turns, slices.Index(order, rank))
		}
	}
	partition, known := partitionOf(all, partitions)
	if !known {
		return AtPace(input.SlowPace, all, partitions, 0)
	}
	latestTurn := make(map[int]int) // by partition
	indexes := make([]int, len(all))
	for i, in := range all {
		turns[i] = max(turns[i], latestTurn[partition(in)]) // no record overtakes another of its partition
		latestTurn[partition(in)] = turns[i]
		indexes[i] = i
	}
	slices.SortStableFunc(indexes, func(a, b int) int { return cmp.Compare(turns[a], turns[b]) })
	ordered := make([]engine.Input, len(all))
	for i, from := range indexes {
		ordered[i] = all[from]
	}
	return spaced(ordered, slowGapFor(len(all)))
}

// noRank is for an input that has no ID, or is aborted.
const noRank = -1

// ranksOf returns the rank of each input.
func ranksOf(all []engine.Input, identify tap.Identify) []int {
	ids := make([]string, len(all))
	rankByID := make(map[string]int)
	for i, in := range all {
		id, _ := identify(tap.Raw{Topic: in.Topic, Key: in.Key, Value: in.Value, Headers: in.Headers})
		if id != "" && in.Kind != model.InputAborted {
			ids[i] = slices.Max(strings.Split(id, props.And)) // its other IDs refer to earlier records
			rankByID[ids[i]] = 0
		}
	}
	for rank, id := range slices.Sorted(maps.Keys(rankByID)) {
		rankByID[id] = rank
	}
	rankByID[""] = noRank
	ranks := make([]int, len(all))
	for i, id := range ids {
		ranks[i] = rankByID[id]
	}
	return ranks
}

// partitionOf returns a function that gives the partition of an input. known is false if some record has neither a key nor an Input.Lane,
// so that the producer chooses.
func partitionOf(all []engine.Input, partitions int) (partition func(engine.Input) int, known bool) {
	byKey := kgo.StickyKeyPartitioner(nil).ForTopic("")
	partition = func(in engine.Input) int {
		if in.Lane > 0 {
			return int(in.Lane) % partitions
		}
		return byKey.Partition(&kgo.Record{Key: in.Key}, partitions)
	}
	return partition, !slices.ContainsFunc(all, func(in engine.Input) bool { return in.Key == nil && in.Lane == 0 })
}
