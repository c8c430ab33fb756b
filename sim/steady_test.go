package sim

import (
	"context"
	"runtime"
	"runtime/debug"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/effort"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestSettingsComeBack(t *testing.T) {
	const procs, percent, limit = 3, 150, 5 << 30
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(procs))
	defer debug.SetGCPercent(debug.SetGCPercent(percent))
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(limit))
	back := func(after string) {
		p, g, l := runtime.GOMAXPROCS(0), debug.SetGCPercent(percent), debug.SetMemoryLimit(-1)
		if p != procs || g != percent || l != limit {
			t.Errorf("after %s: GOMAXPROCS %d, GOGC %d, memory limit %d", after, p, g, l)
		}
	}
	w := World{Name: "idle", Processes: []Process{{Name: "idle", Run: func(ctx context.Context, env Env) error {
		if p, g := runtime.GOMAXPROCS(0), debug.SetGCPercent(-1); p != 1 || g != -1 {
			t.Errorf("in a run: GOMAXPROCS %d, GOGC %d", p, g)
		}
		_, err := env.Objects.Put(ctx, "key", nil)
		return err
	}}}}
	Check(t, w, Schedules(2))
	back("Check")
	Explore(t, w, 1, Schedules(2))
	back("Explore")
	CheckHop(t, Hop{Run: Bill, Replicas: 1, Claims: []claims.Claim{claims.InOrder}}, effort.Pick([]Option{Schedules(5)}, nil)...)
	back("CheckHop")
	t.Run("Run", func(t *testing.T) {
		if _, err := Run(t, w, schedule.Schedule{World: w.Name}); err != nil {
			t.Fatal(err)
		}
	})
	back("a test that calls Run")
}
