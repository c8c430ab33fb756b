package exec

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Two shortcuts save time: a faster clock, and the abort of a dead process's transaction. Either can harm a correct
// program, such as one that commits that transaction after its restart. So no failure rests on them.
type shortcuts struct {
	misled atomic.Int64 // runs that failed only with them
	failed sync.Map     // schedules that failed with them, by their text
}

// mostMisled is after how many such runs the shortcuts are left out.
const mostMisled = 3

// playQuickly plays a schedule with shortcuts, and again without them if it fails. In a pool, it may go on with others.
func (t *Program) playQuickly(ctx context.Context, w sim.World, s schedule.Schedule, in *campaign.Worker) (*attempt, error) {
	a := new(attempt)
	if _, failed := t.shortcuts.failed.Load(s.String()); !failed && t.shortcuts.misled.Load() < mostMisled {
		a.clock, a.aborts = t.FastClock, func() { a.aborted.Store(true) }
	}
	if in != nil {
		a.series = &series{Worker: in, current: s}
	}
	_, err := t.playAs(ctx, a, w, sim.UsualPace, s)
	if in != nil && a.series.number > 0 || err == nil && len(a.Broken) == 0 && !a.end.stopped || ctx.Err() != nil || a.clock == "" && !a.aborted.Load() {
		return a, a.endRounds(err)
	}
	t.shortcuts.failed.Store(s.String(), true)
	a.Forget()
	failed := !a.end.stopped
	if a, err = t.play(ctx, w, sim.UsualPace, s); err == nil && len(a.Broken) == 0 && !a.Late && failed {
		t.shortcuts.misled.Add(1)
	}
	return a, err
}

func (s *shortcuts) warnings() []string {
	if s.misled.Load() == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%d of the runs failed with a faster clock, or after the test had aborted the transaction of a "+
		"dead process. They held without that, so they do not count", s.misled.Load())}
}
