package schedule

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Swarm is a random part of the verbs and durations, for one seed. If every schedule can have every fault, few
// have, for example, three crashes and nothing else. Leaving some out for a while finds such cases (Groce et al.,
// Swarm Testing, 2012).
type Swarm struct {
	Verbs          []string // never empty
	Pauses, Delays []time.Duration
}

// DrawSwarm keeps each verb, pause and delay of o with a chance of two in three, and at least one of each. If c
// returns 0, it is kept.
func DrawSwarm(c Chooser, o Options) Swarm {
	o = o.withDefaults()
	return Swarm{
		Verbs:  keep(c, "keep verb", namesOf(verbsNamed(o.Verbs))),
		Pauses: keep(c, "keep pause", o.Pauses),
		Delays: keep(c, "keep delay", o.Delays),
	}
}

func keep[T any](c Chooser, label string, list []T) []T {
	const chances, off = 3, 2
	var kept []T
	for _, e := range list {
		if c.Intn(label, chances) != off {
			kept = append(kept, e)
		}
	}
	if len(kept) == 0 {
		kept = slices.Clone(list[:1])
	}
	return kept
}

// Narrow returns o restricted to the swarm.
func (s Swarm) Narrow(o Options) Options {
	o.Verbs, o.Pauses, o.Delays = s.Verbs, s.Pauses, s.Delays
	return o
}

// String returns the swarm in one line, for the head of a run's output.
func (s Swarm) String() string {
	durations := func(list []time.Duration) string {
		var out []string
		for _, d := range list {
			out = append(out, formatDuration(d))
		}
		return strings.Join(out, ",")
	}
	return fmt.Sprintf("verbs %s; pauses %s; delays %s",
		strings.Join(s.Verbs, ","), durations(s.Pauses), durations(s.Delays))
}
