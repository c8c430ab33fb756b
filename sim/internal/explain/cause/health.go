package cause

import (
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// addHealthCheck completes a finding whose cure is a restart: a health check can do that too.
func (f *Finding) addHealthCheck(r *trace.Run) {
	if f.Name != Stops && f.Name != Stalls && f.Name != FailedStart {
		return
	}
	lastResult := r.LastEvent(func(e *model.Event) bool { return e.Op == model.Healthy || e.Op == model.Unhealthy })
	step := f.Steps.First()
	switch {
	case step != nil && props.HopOf(step.Proc) == "relay" && r.Hop.Pipeline == nil: // --health is only for the program
		f.Cure += " If a liveness probe restarts the relay in production, test both programs as a pipeline, and state the probe there."
	case lastResult == nil:
		f.Cure += " If a liveness probe restarts it in production, state that by --health or Hop.Health."
	case lastResult.Op == model.Healthy:
		f.Cure += " Or let its health check fail then: it still passes."
	}
}

// restartedWhileItStarts finds a process that its probe ends again and again, sooner than it passes that probe without faults.
func restartedWhileItStarts(c *failure) *evidence {
	restarts := c.Run.Steps.Where(func(s *trace.Step) bool { return s.IsHealthRestart() })
	if len(restarts) < often {
		return nil
	}
	last := restarts.Last()
	lived, passed := sinceStart(c.Run, last.Event), firstPass(c.Run, last.Incarnation())
	for _, calm := range c.Calm {
		if usual := firstPass(calm, model.Incarnation{Proc: last.Proc, Life: 1}); passed == nil && usual != nil && sinceStart(calm, usual) > lived {
			return shownBy(restarts[:1], "Its health check ends the process %v after each start. Without that, it first passes after %v.",
				lived.Round(time.Second), sinceStart(calm, usual).Round(time.Second))
		}
	}
	return nil
}

// firstPass returns the first probe that a process passes, or nil.
func firstPass(r *trace.Run, of model.Incarnation) *model.Event {
	for i := range r.History.Events() {
		if e := &r.History.Events()[i]; e.Op == model.Healthy && e.Incarnation() == of {
			return e
		}
	}
	return nil
}

func sinceStart(r *trace.Run, e *model.Event) time.Duration {
	start := r.LastEvent(func(s *model.Event) bool { return s.Kind == model.Start && s.Incarnation() == e.Incarnation() })
	if start == nil {
		return e.At
	}
	return e.At - start.At
}

func hasStartupProbe(c *failure) *evidence {
	return holdsIf(c.Run.LastEvent(func(e *model.Event) bool {
		return e.Op == model.Unhealthy && strings.HasPrefix(e.Note, model.StartupProbe)
	}) != nil)
}

var curesForSlowStart = choices{{hasStartupProbe, "Its startup probe is too short. Give that probe more time: raise its failureThreshold."}}
