package faultplan

import (
	"fmt"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestTimesOfFaults(t *testing.T) {
	const short = "down 10s, delay 5s, down 5s, "
	for name, c := range map[string]struct {
		Options
		workers, shortened int
		want               string
	}{
		"real clock": {Options{}, 8, 6, short},
		"strict":     {Options{Long: true}, 8, 0, short + "6 in 3m0s: down 3m0s, down 3m0s, delay 1m10s, down 1m0s, down 1m0s, pause 50s, "},
		"one worker": {Options{Long: true}, 1, 5, short + "1 in 3m0s: down 3m0s, "},
		"lowered":    {Options{Long: true, Outage: 2 * time.Second}, 8, 0, "down 2s, delay 2s, down 2s, down 2s, down 2s, "},
		"jumps":      {Options{Jumps: true}, 1, 0, "down 3m0s, pause 50s, delay 1m10s, down 1m0s, down 3m0s, down 1m0s, "},
		"raised":     {Options{Jumps: true, Outage: time.Hour}, 1, 0, "down 1h0m0s, pause 50s, delay 1m10s, down 1m0s, down 1h0m0s, down 1m0s, "},
	} {
		c.Procs, c.Verbs, c.RealTime = []string{"program/0"}, []string{"down", "delay", "pause"}, true
		p, got := New(c.Options), ""
		for p.Learn(schedule.Schedule{World: "program"}, inserts()); p.Left() > 0; {
			if n, takes := p.BeginLong(c.workers); n > 0 {
				got += fmt.Sprintf("%d in %v: ", n, takes)
			}
			next, h := p.Next(nil, 1)[0], new(model.History)
			f := next.Schedule.Faults[0]
			got += fmt.Sprintf("%s %v, ", f.Verb, f.Action.For)
			h.Append(model.Event{Kind: model.Fault, Note: f.String()})
			p.Done(next, Outcome{History: h})
		}
		if got != c.want || p.shortened != c.shortened {
			t.Errorf("%s: got %s and %d shortened, want %s and %d", name, got, p.shortened, c.want, c.shortened)
		}
	}
}
