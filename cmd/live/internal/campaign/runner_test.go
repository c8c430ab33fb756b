package campaign

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/live/internal/supervise"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// TestTogether plays three schedules at once. The second one breaks a property in some of its runs.
func TestTogether(t *testing.T) {
	for name, c := range map[string]struct {
		breaks    []bool
		keepGoing bool
		want      string
	}{
		"holds":         {[]bool{false}, false, "broken [0 0 0], 3 workers, 0 warnings"},
		"breaks alone":  {[]bool{true, true}, false, "broken [0 1], 3 workers, 0 warnings"},
		"needs luck":    {[]bool{true, false, true}, false, "broken [0 1], 3 workers, 0 warnings"},
		"was disturbed": {[]bool{true, false, false}, false, "broken [0 0], 1 workers, 1 warnings"},
		"keeps going":   {[]bool{true, true}, true, "broken [0 1 0], 3 workers, 0 warnings"},
	} {
		t.Run(name, func(t *testing.T) {
			var open atomic.Int32 // runs that are neither accepted nor dropped
			r := &runner{
				ctx: t.Context(), broken: make(map[*model.History]*Run),
				Options: Options{Workers: 3, KeepGoing: c.keepGoing, Tell: func(string) {}},
			}
			r.drop = func(*Run) { open.Add(-1) }
			r.Accept = func(context.Context, *Run) error { open.Add(-1); return nil }
			r.Play = func(ctx context.Context, s schedule.Schedule) (*Run, error) {
				open.Add(1)
				run := &Run{Verdict: supervise.Verdict{History: new(model.History)}}
				if s.Seed == 2 {
					if c.breaks[0] {
						run.Broken = []props.Broken{{Property: "lost/orders"}}
					}
					c.breaks = c.breaks[1:]
				}
				return run, ctx.Err()
			}
			results, err := r.playAll([]schedule.Schedule{{Seed: 1}, {Seed: 2}, {Seed: 3}})
			var broken []int
			for _, res := range results {
				broken = append(broken, len(res.Broken))
			}
			got := fmt.Sprintf("broken %v, %d workers, %d warnings", broken, r.Workers, len(r.out.Warnings))
			if err != nil || got != c.want || open.Load() != 0 || len(c.breaks) > 0 {
				t.Errorf("%s, want %s; %d runs left over, %d not played, %v", got, c.want, open.Load(), len(c.breaks), err)
			}
		})
	}
}
