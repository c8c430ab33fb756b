package runner

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// TestEstimate has ten runs with a refusal that took a second each, and twenty more runs in the queue.
func TestEstimate(t *testing.T) {
	of := func(f ...schedule.Fault) schedule.Schedule { return schedule.Schedule{Faults: f} }
	refusal, kill := schedule.Fault{Verb: "error"}, schedule.Fault{Verb: "crash"}
	outage := schedule.Fault{Verb: "down", Action: schedule.Action{Do: schedule.Down, For: 3 * time.Minute}}
	retries, exits := new(model.History), new(model.History)
	exits.Append(model.Event{Kind: model.Exit})
	exits.Append(model.Event{Kind: model.Start})
	after := func(runs int, e estimate, each *model.History, queued schedule.Schedule) time.Duration {
		e.shares = func(schedule.Schedule) bool { return true }
		for range runs {
			e.ended(of(refusal), each)
		}
		return e.left(time.Duration(runs)*time.Second, slices.Repeat([]schedule.Schedule{queued}, 20), 10).Round(time.Second)
	}
	slowStart := estimate{start: 3200 * time.Millisecond}
	for name, c := range map[string][2]time.Duration{
		"too few runs":                {after(2, estimate{}, retries, of(refusal)), 0},
		"the same runs, which add 6":  {after(10, estimate{}, retries, of(refusal)), 26 * time.Second},
		"quick restarts":              {after(10, estimate{}, retries, of(refusal, kill)), 40 * time.Second},
		"slow restarts":               {after(10, slowStart, retries, of(refusal, kill)), 200 * time.Second},
		"outages with several starts": {after(10, slowStart, exits, of(outage)), 75 * time.Second},
		"two turns on the real clock": {after(10, estimate{waits: true}, retries, of(outage)), 6*time.Minute + 26*time.Second},
	} {
		if c[0] != c[1] {
			t.Errorf("%s: %v, want %v", name, c[0], c[1])
		}
	}
}

func TestEstimateByFirstRun(t *testing.T) {
	e := estimate{firstRun: 20 * time.Second}
	if got := e.leftByFirstRun(25*time.Second, 5, 4); got != 35*time.Second {
		t.Errorf("five runs, four at once: %v left, want two turns of 20 s less the 5 s that have passed", got)
	}
	if got := new(estimate).leftByFirstRun(time.Second, 5, 4); got != 0 {
		t.Errorf("without a first run: %v left", got)
	}
}

func TestTimeLeftHasTheWholeCore(t *testing.T) {
	for name, limit := range map[string]Options{"--kills": {Schedules: 2}, "--for": {For: time.Second}} {
		limit.Workers = 1
		r := newRunner(t.Context(), Subject{}, limit)
		r.estimate.firstRun = 10 * time.Second
		r.soFar = &campaign.Report{Schedules: 1, Table: &cover.Table{CoreLeft: 8}, Queued: make([]schedule.Schedule, 30)}
		if left := r.timeLeft(1); left < 80*time.Second || left > 90*time.Second {
			t.Errorf("%s: %v left, want eight more runs of 10 s", name, left)
		}
	}
}

func TestNoEstimateWhileARunIsOverdue(t *testing.T) {
	var phase string
	var left time.Duration
	r := newRunner(t.Context(), Subject{Play: func(context.Context, schedule.Schedule) (*Run, error) { return runOf(), nil }}, Options{
		Workers: 1, For: time.Minute, Tell: func(p string) { phase = p }, Expect: func(l time.Duration) { left = l },
	})
	r.soFar = &campaign.Report{Schedules: 24}
	if r.announce(nil); left == 0 || phase != "testing faults, run 24" {
		t.Errorf("just after a run: %v left, %q", left, phase)
	}
	if r.playAgain(schedule.Schedule{}); left != 0 {
		t.Errorf("%v left, %q", left, phase)
	}
	r.lastEnd = r.lastEnd.Add(-2 * time.Minute)
	if r.announce(nil); left != 0 || !strings.Contains(phase, "takes longer") {
		t.Errorf("two minutes after a run: %v left, %q", left, phase)
	}
}
