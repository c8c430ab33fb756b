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
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// InOrder returns the world in which one replica gets the records one by one, in an order.
func (p *Paces) InOrder(order []int) scenario.World {
	w := p.At(BacklogPace)
	draw := w.Input
	w.Input = func(rng *rand.Rand) []scenario.Input {
		return Ordered(draw(rng), int(w.Hop.Partitions), w.Identify, order)
	}
	return w
}

// Ordered returns some input at [SlowPace], in an order of [props.Delivery.Orders]. The order within a partition stays, so that
// a program which mixes that up is not excused.
func Ordered(all []scenario.Input, partitions int, identify tap.Identify, order []int) []scenario.Input {
	partition, known := partitionOf(all, partitions)
	if !known {
		return SlowPace.Of(all, partitions)
	}
	ids := make([]string, len(all))
	turn := make(map[string]int)
	for i, in := range all {
		id, _ := identify(tap.Raw{Topic: in.Topic, Key: in.Key, Value: in.Value, Headers: in.Headers})
		if id != "" && in.Kind != model.InputAborted {
			ids[i] = slices.Max(strings.Split(id, props.And))
			turn[ids[i]] = 0
		}
	}
	for rank, id := range slices.Sorted(maps.Keys(turn)) {
		turn[id] = slices.Index(order, rank)
	}
	turns := make([]int, len(all))
	places := make([]int, len(all))
	last := make(map[int]int)
	for i, in := range all {
		last[partition(in)] = max(last[partition(in)], turn[ids[i]])
		turns[i] = last[partition(in)]
		places[i] = i
	}
	slices.SortStableFunc(places, func(a, b int) int { return cmp.Compare(turns[a], turns[b]) })
	ordered := make([]scenario.Input, len(all))
	for i, from := range places {
		ordered[i] = all[from]
	}
	return spaced(ordered, slowGapFor(len(all)))
}

// partitionOf returns the partition of each input. It is not known if some record has neither a key nor a lane.
func partitionOf(all []scenario.Input, partitions int) (_ func(scenario.Input) int, known bool) {
	byKey := kgo.StickyKeyPartitioner(nil).ForTopic("")
	return func(in scenario.Input) int {
		if in.Lane > 0 {
			return int(in.Lane) % partitions
		}
		return byKey.Partition(&kgo.Record{Key: in.Key}, partitions)
	}, !slices.ContainsFunc(all, func(in scenario.Input) bool { return in.Key == nil && in.Lane == 0 })
}
