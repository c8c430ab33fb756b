package gotest

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// confirmed is what earlier runs of a campaign have shown, so that no wait is paid for twice. It is safe for concurrent use.
type confirmed struct {
	byFaults bool // the campaign lists all problems, so a failure stands only for those with the same kinds of fault

	mu       sync.Mutex
	late     time.Duration   // the longest wait that has mended a run
	asked    map[string]bool // questions
	failures []string        // see name
}

func (k *confirmed) lateness() time.Duration {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.late
}

func (k *confirmed) addLateWrite(after time.Duration) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.late = max(k.late, after)
}

func (k *confirmed) questions() map[string]bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return maps.Clone(k.asked)
}

func (k *confirmed) addQuestions(all []sim.Question) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.asked == nil {
		k.asked = make(map[string]bool)
	}
	for _, q := range all {
		k.asked[q.Asks] = true
	}
}

// name returns the same text for failures of which one confirms the others. A loss at a change of the leader does not end a
// campaign, so it confirms only its like.
func (k *confirmed) name(s schedule.Schedule, b props.Broken) string {
	var verbs []string
	for _, f := range s.Faults {
		if k.byFaults || f.Verb == "leader" {
			verbs = append(verbs, f.Verb)
		}
	}
	return fmt.Sprint(b.Property, slices.Compact(verbs))
}

// addFailure notes what a run that counts has broken.
func (k *confirmed) addFailure(r *campaign.Run) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, b := range r.Broken {
		k.failures = append(k.failures, k.name(r.Schedule, b))
	}
}

// hasFailure reports whether a run fails, and only in ways that are confirmed.
func (k *confirmed) hasFailure(s schedule.Schedule, broken []props.Broken) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return len(broken) > 0 && !slices.ContainsFunc(broken, func(b props.Broken) bool { return !slices.Contains(k.failures, k.name(s, b)) })
}
