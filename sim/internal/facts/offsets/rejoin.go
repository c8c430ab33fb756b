package offsets

import (
	"time"

	"github.com/hopcheck/hopcheck/model"
)

const (
	// joinsIn is how long a member may take to join again. With a heartbeat every 3 or 5 s, that allows for two rebalances.
	joinsIn = 15 * time.Second
	// commitsIn is how long it may then take to commit. Most timers for commits have 5 s.
	commitsIn = 6 * time.Second
)

// Rejoin finds out for how long a run must go on after a pause, so that [Backwards] sees what the member commits when it has
// joined again. That matters only if another process has committed for its group meanwhile. The zero value is ready to use. It is
// not safe for concurrent use.
type Rejoin struct {
	members map[model.Incarnation]*member
}

type member struct {
	group                     string
	paused, overtaken, joined bool
	until                     time.Duration
}

// Apply takes the next event of a run.
func (r *Rejoin) Apply(e *model.Event) {
	commits := e.Kind == model.Reply && e.CommitsOffsetsAtOnce()
	if commits {
		for who, other := range r.members {
			other.overtaken = other.overtaken || other.paused && other.group == e.Group && who != e.Incarnation()
		}
	}
	switch m := r.members[e.Incarnation()]; {
	case m == nil && e.Assigns():
		if r.members == nil {
			r.members = make(map[model.Incarnation]*member)
		}
		r.members[e.Incarnation()] = &member{group: e.Group}
	case m == nil:
	case e.Kind == model.Crash || e.Kind == model.Exit:
		delete(r.members, e.Incarnation())
	case e.Kind == model.Pause:
		*m = member{group: m.group, paused: true}
	case e.Kind == model.Resume:
		if m.paused = false; m.overtaken {
			m.until = e.At + joinsIn
		}
	case e.Assigns() && !m.joined && e.At < m.until:
		m.joined, m.until = true, e.At+commitsIn
	}
}

// Until returns when the run can end, as a time since it began. It is 0 if no member was paused.
func (r *Rejoin) Until() (until time.Duration) {
	for _, m := range r.members {
		until = max(until, m.until)
	}
	return until
}
