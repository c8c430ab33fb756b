package campaign

import (
	"slices"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestEstimate(t *testing.T) {
	of := func(f ...schedule.Fault) schedule.Schedule { return schedule.Schedule{Faults: f} }
	refusal, kill := schedule.Fault{Verb: "error"}, schedule.Fault{Verb: "crash"}
	outage := schedule.Fault{Verb: "down", Action: schedule.Action{For: 3 * time.Minute}}
	after := func(runs int, waits bool, queued schedule.Schedule) time.Duration {
		e := estimate{shares: func(schedule.Schedule) bool { return true }, waits: waits}
		for range runs {
			e.ended(of(refusal))
		}
		return e.left(time.Duration(runs)*time.Second, slices.Repeat([]schedule.Schedule{queued}, 20), 10).Round(time.Second)
	}
	for name, c := range map[string][2]time.Duration{
		"too few runs":                {after(2, false, of(refusal)), 0},
		"the same runs":               {after(10, false, of(refusal)), 23 * time.Second},
		"restarts with more faults":   {after(10, false, of(refusal, kill)), 46 * time.Second},
		"outages on a jumping clock":  {after(10, false, of(outage)), 23 * time.Second},
		"two turns on the real clock": {after(10, true, of(outage)), 6*time.Minute + 23*time.Second},
	} {
		if c[0] != c[1] {
			t.Errorf("%s: %v, want %v", name, c[0], c[1])
		}
	}
}
