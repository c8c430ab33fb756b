package campaigns

import (
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// A broker recognizes a batch that it has stored, so an idempotent producer does not repeat it.
func TestStoredBatchIsRecognized(t *testing.T) {
	w := labellingWorld(t)
	for _, code := range []string{"OUT_OF_ORDER_SEQUENCE_NUMBER", "UNKNOWN_PRODUCER_ID", "INVALID_PRODUCER_EPOCH"} {
		for _, h := range refuseResends(t, w, "error program/0 life 1 request Produce 2 "+code) {
			if in, out := recordsAtEnd(h, "orders"), recordsAtEnd(h, "labels"); in == 0 || out != in {
				t.Errorf("%s: %d labels for %d orders", code, out, in)
			}
		}
	}
}

// A broker that has stored a batch does not refuse the same bytes when they come again.
func TestStoredBatchIsNotRefused(t *testing.T) {
	w := labellingWorld(t)
	refuseResends(t, w, "error program/0 life 1 request Produce 2 INVALID_RECORD")
	refuseResends(t, w, "error program/0 life 1 request Produce 2 MESSAGE_TOO_LARGE")
	refuseResends(t, w, "reject program/0 life 1 at request Produce 2 first")
	refuseResends(t, w, "down program/0 life 1 at request Produce 2 for 5s poison")
}

func labellingWorld(t *testing.T) scenario.World {
	t.Helper()
	w, err := simtest.HopWorld(t, sim.Hop{Run: EachParcel(labelling)})
	if err != nil {
		t.Fatal(err)
	}
	return w
}

// refuseResends checks that a fault at the second Produce strikes after a lost request, and not after a lost response.
func refuseResends(t *testing.T, w scenario.World, fault string) (runs []*model.History) {
	t.Helper()
	refusal := schedule.MustFault(fault)
	for lost, strikes := range map[string]bool{"request": true, "reply": false} {
		res, err := simulate.Run(t, w, schedule.Schedule{World: w.Name, Seed: 1, Faults: []schedule.Fault{
			schedule.MustFault("lose program/0 life 1 " + lost + " Produce 1"), refusal,
		}})
		if err != nil {
			t.Fatal(err)
		}
		struck := slices.ContainsFunc(res.History.Events(), func(e model.Event) bool { return e.Note == refusal.String() })
		if struck != strikes {
			t.Errorf("%s after a lost %s: struck %v", fault, lost, struck)
		}
		runs = append(runs, res.History)
	}
	return runs
}

func recordsAtEnd(h *model.History, topic string) (n int) {
	for _, log := range model.Audit(h).Topic(topic) {
		n += len(log.Records)
	}
	return n
}
