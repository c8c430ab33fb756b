package supervise

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/proc"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Timers are exact for some time after a program has done something, and before a fault ends.
const exactAfterWork, exactBeforeEnd = 6 * time.Second, 3 * time.Second

// exactTimeAfter returns for how long timers must stay exact after an event. What a Kafka client does by itself needs none:
// heartbeats, empty fetches, and its own retries.
func exactTimeAfter(e *model.Event) time.Duration {
	switch {
	case e.Kind == model.Pause: // another replica has only the last seconds of it to take over
		f, _ := schedule.ParseFault(e.Note) // the note is from our own schedule
		return f.Action.For + exactAfterWork
	case e.Kind.Injected(), e.Kind == model.Start, e.Kind == model.Call, e.Op == "SyncGroup", e.Delivers(), writes(e):
		return exactAfterWork
	}
	return 0
}

// repeatsCommit reports whether an event commits only what is committed already. Idle clients for Java and Python do that every 5 s.
func repeatsCommit(v *model.View, e *model.Event) bool {
	isNew := func(p model.Part) bool { return p.Offset != v.Committed(e.Group, p.Topic, p.Partition) }
	return e.Kind == model.Request && e.CommitsOffsetsAtOnce() && !slices.ContainsFunc(e.Parts, isNew)
}

// shutdowns has the end of the grace period of each process that runs after its SIGTERM. Timers are exact until then.
type shutdowns map[model.Incarnation]time.Duration

func (s *shutdowns) apply(e *model.Event, checks health.Checks) {
	switch e.Kind {
	case model.Stop:
		if *s == nil {
			*s = make(shutdowns)
		}
		(*s)[e.Incarnation()] = e.At + checks.Grace(props.HopOf(e.Proc))
	case model.Exit, model.Crash:
		delete(*s, e.Incarnation())
	}
}

func (s shutdowns) until() (last time.Duration) {
	for _, end := range s {
		last = max(last, end)
	}
	return last
}

func writes(e *model.Event) bool { return schedule.Decides(e.Kind, e.Op) && e.Outcome != model.NotDone }

// slowAfter is for how long records must have waited for a write, until a program with no known period counts as a slow sink.
const slowAfter = time.Minute

// collecting knows since when a slow sink waits for its next flush.
type collecting struct {
	isSlow, mayBeSlow bool
	since             time.Duration // its last write or start, or the first delivery after that
	hasRecords        bool
}

func (c *collecting) apply(e *model.Event) {
	switch {
	case e.Proc == engine.Feeder, e.CommitsOffsetsAtOnce():
	case e.Kind == model.Start, writes(e):
		c.since, c.hasRecords = e.At, false
	case e.Delivers() && !c.hasRecords:
		c.since, c.hasRecords = e.At, true
	}
}

// onlyGoesOn reports whether an event just adds to the records that wait for a flush. Some sinks commit these at once.
func (c *collecting) onlyGoesOn(e *model.Event) bool {
	waitsForFlush := c.hasRecords && (c.isSlow || c.mayBeSlow && e.At-c.since > slowAfter)
	return waitsForFlush && (e.Proc == engine.Feeder || e.Delivers() || e.CommitsOffsetsAtOnce())
}

// rush is a time of long jumps, between two times since the run began.
type rush struct{ from, until time.Duration }

// rushIfIdle lets time pass in long jumps, until the programs do something again.
func (r *run) rushIfIdle() {
	if r.isInQuietTime() {
		return
	}
	now := proc.Now() - r.Began
	until, isAllowed := r.idleTimeAt(now)
	next, begin := rush{max(r.look.exactUntil, r.look.shutdowns.until()), until}, clock.Rush
	if r.FollowsClock {
		begin = clock.LongRush
	}
	switch {
	case next == r.rushing && now < until:
	case now >= next.from && until-now > exactBeforeEnd && isAllowed():
		r.rushing = next
		begin(until - now)
	default:
		r.stopRushing()
	}
}

// isInQuietTime reports whether the feeder decides about the jumps.
func (r *run) isInQuietTime() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.Rushes && !r.fed
}

// idleTimeAt returns until when the programs may have nothing to do: in a probe, in a fault, or until the next flush of a slow sink.
// isAllowed reports whether that time may pass in long jumps. Call it only if it then does.
//
// A sink that may count its sleeps gets them for one period only. If it flushes after 600 sleeps of 100 ms, it then does so after at
// most 120 s, and not after 600 jumps of 2 s.
func (r *run) idleTimeAt(now time.Duration) (until time.Duration, isAllowed func() bool) {
	r.mu.Lock()
	faultsEnd := r.calm
	r.mu.Unlock()
	flushIsDue, mayWait := r.look.collecting.since+r.Schedule.Period, func() bool { return r.SkipsIdleTime(false) }
	switch hasRecords := r.look.tracker.Advance.At > 0; {
	case hasRecords && r.AwaitsFlush != nil && r.AwaitsFlush(now):
		return r.Safety + r.Liveness, func() bool { return true }
	case r.SkipsIdleTime == nil:
		return 0, nil
	case now < faultsEnd+exactAfterWork:
		return faultsEnd - exactBeforeEnd, func() bool { return r.SkipsIdleTime(true) }
	case !hasRecords || r.Schedule.Period == 0:
		return 0, nil
	case r.FollowsClock && now > flushIsDue+exactAfterWork:
		return flushIsDue + r.Safety, mayWait
	}
	return flushIsDue, mayWait
}

func (r *run) stopRushing() {
	if r.rushing != (rush{}) {
		r.rushing = rush{}
		clock.Rush(0)
	}
}
