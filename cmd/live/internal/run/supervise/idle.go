package supervise

import (
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
)

// IdleTracker notices when the programs of a run last did something new, as [engine.Rest] defines it. The zero value is ready to use.
type IdleTracker struct {
	LastActivity     time.Time
	activityDetector engine.Rest
}

// Apply takes the next event of the run.
func (w *IdleTracker) Apply(e *model.Event) {
	before := w.activityDetector.Until()
	w.activityDetector.Apply(e)
	if w.activityDetector.Until() != before {
		w.LastActivity = time.Now()
	}
}

// IdleTimeSince returns for how long the programs have been idle after some moment. It is 0 while a process starts.
func (w *IdleTracker) IdleTimeSince(moment time.Time) time.Duration {
	if w.activityDetector.Wait() > 0 {
		return 0
	}
	return min(time.Since(w.LastActivity), time.Since(moment))
}
