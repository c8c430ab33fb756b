package sim_test

import (
	"context"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// TestStackOfAHop wants the calls of this module in the stack of a panic as the releases wrote them. The stack is part
// of the digest, so any other name or line would change saved schedules.
func TestStackOfAHop(t *testing.T) {
	for request, want := range map[string]string{
		"":             "sim.Hop.run hop.go:202",
		"POST /orders": "sim.Hop.serving.func1 hop_requests.go:80 < sim.Hop.run hop.go:202",
	} {
		w := sim.Hop{Request: request, Run: func(context.Context) error { panic("at once") }}.Draft("panics")
		res, err := sim.Run(t, w, schedule.Schedule{World: w.Name})
		if err != nil {
			t.Fatal(err)
		}
		exits := events(res.History, "program/0", model.Exit)
		if len(exits) == 0 {
			t.Fatalf("request %q: the program did not end", request)
		}
		if _, ours, _ := strings.Cut(exits[0].Note, " < "); ours != want {
			t.Errorf("request %q: stack %q, want it to end with %q", request, exits[0].Note, want)
		}
	}
}
