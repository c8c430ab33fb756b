package simulate

import (
	"cmp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
)

const (
	// BaselineInputBegins is when the input begins. Even a consumer that starts at the end has joined by then.
	BaselineInputBegins = 10 * time.Second
	// slowGap is the time between two records at [input.SlowPace], unless all would take longer than slowInput.
	slowGap, slowInput = 1300 * time.Millisecond, 100 * time.Second
	// AnotherDay is how much later a run at [input.SlowPace] begins. It changes each part of a date and a time, so that a value from the
	// clock differs between baseline runs.
	AnotherDay = (401*24+7)*time.Hour + 13*time.Minute + 17*time.Second
)

// AtPace returns the input of a topic with so many partitions at a pace. The order within a partition stays. eventsApart is
// [scenario.HopSettings].EventsApart.
func AtPace(pace input.Pace, all []engine.Input, partitions int, eventsApart time.Duration) []engine.Input {
	all = slices.Clone(all)
	switch pace {
	case input.UsualPace:
		return all
	case input.HalfPace:
		all = all[:len(all)/2]
	case input.TailPace:
		skipped := len(all)*3/7 | 1 // an odd number near the half, so that "every tenth record" is another record than at other paces
		all = all[min(skipped, len(all)):]
	case input.SlowPace:
		if partition, known := partitionOf(all, partitions); known {
			slices.SortStableFunc(all, func(a, b engine.Input) int { return cmp.Compare(partition(b), partition(a)) })
		}
		for i, in := range all {
			all[i] = input.Apart(in, eventsApart)
		}
		return spaced(all, slowGapFor(len(all)))
	}
	// At all other paces, the records come at once.
	for i, in := range all {
		all[i] = input.Together(in)
	}
	return spaced(all, 0)
}

// slowGapFor returns the time between two of so many records at [input.SlowPace].
func slowGapFor(records int) time.Duration {
	return min(slowGap, slowInput/time.Duration(max(records, 1)))
}

// spaced changes the times of all, so that they come gap apart from [BaselineInputBegins] on. It returns all.
func spaced(all []engine.Input, gap time.Duration) []engine.Input {
	for i := range all {
		all[i].At = BaselineInputBegins + time.Duration(i)*gap
	}
	return all
}
