package supervise

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/proc"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Timers are exact for some time after a program has done something, and before a fault ends.
const exactAfterWork, exactBeforeEnd = 6 * time.Second, 3 * time.Second

// exactTimeAfter returns for how long timers must stay exact after an event. What a Kafka client does by itself needs none:
// heartbeats, empty fetches, and its own retries.
func exactTimeAfter(e *model.Event) time.Duration {
	delivers := e.Op == "Fetch" && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return len(p.Records) > 0 })
	writes := schedule.Decides(e.Kind, e.Op) && e.Outcome != model.NotDone
	switch {
	case e.Kind == model.Stop:
		return engine.Grace
	case e.Kind == model.Pause: // another replica has only the last seconds of it to take over
		f, _ := schedule.ParseFault(e.Note) // the note is from our own schedule
		return f.Action.For + exactAfterWork
	case e.Kind.Injected(), e.Kind == model.Start, e.Kind == model.Call, e.Op == "SyncGroup", delivers, writes:
		return exactAfterWork
	}
	return 0
}

// rushIfIdle lets the rest of a fault or of a probe pass in long jumps, until the programs do something again.
func (r *run) rushIfIdle() {
	now := proc.Now() - r.Began
	r.mu.Lock()
	left := r.calm - now - exactBeforeEnd
	r.mu.Unlock()
	isProbe := r.RushesFrom > 0 && now >= r.RushesFrom && r.look.advance.At > 0
	if isProbe {
		left = r.Safety
	}
	isIdle := now >= r.look.exactUntil && left > exactBeforeEnd
	if !isIdle {
		r.stopRushing()
	} else if !r.rushing && (isProbe || r.SkipsFaultTime != nil && r.SkipsFaultTime()) {
		r.rushing = true
		clock.Rush(left)
	}
}

func (r *run) stopRushing() {
	if r.rushing {
		r.rushing = false
		clock.Rush(0)
	}
}
