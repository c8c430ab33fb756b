package campaigns

import (
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	. "github.com/hopcheck/hopcheck/sim/internal/testkit/testprograms"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// A broker recognizes a batch that it has stored, so an idempotent producer does not repeat it.
func TestStoredBatchIsRecognized(t *testing.T) {
	w, err := simtest.HopWorld(t, sim.Hop{Run: EachParcel(labelling)})
	if err != nil {
		t.Fatal(err)
	}
	for _, code := range []string{"OUT_OF_ORDER_SEQUENCE_NUMBER", "UNKNOWN_PRODUCER_ID", "INVALID_PRODUCER_EPOCH"} {
		for lost, strikes := range map[string]bool{"request": true, "reply": false} {
			refusal := schedule.MustFault("error program/0 life 1 request Produce 2 " + code)
			res, err := simulate.Run(t, w, schedule.Schedule{World: w.Name, Seed: 1, Faults: []schedule.Fault{
				schedule.MustFault("lose program/0 life 1 " + lost + " Produce 1"), refusal,
			}})
			if err != nil {
				t.Fatal(err)
			}
			struck := slices.ContainsFunc(res.History.Events(), func(e model.Event) bool { return e.Note == refusal.String() })
			if struck != strikes {
				t.Errorf("%s after a lost %s: struck %v", code, lost, struck)
			}
			if in, out := recordsAtEnd(res.History, "orders"), recordsAtEnd(res.History, "labels"); in == 0 || out != in {
				t.Errorf("%s after a lost %s: %d labels for %d orders", code, lost, out, in)
			}
		}
	}
}

// A broker that has stored a batch does not refuse the same bytes when they come again.
func TestStoredBatchIsNotRefused(t *testing.T) {
	w, err := simtest.HopWorld(t, sim.Hop{Run: EachParcel(labelling)})
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		"error program/0 life 1 request Produce 2 INVALID_RECORD",
		"error program/0 life 1 request Produce 2 MESSAGE_TOO_LARGE",
		"reject program/0 life 1 at request Produce 2 first",
		"down program/0 life 1 at request Produce 2 for 5s poison",
	} {
		for lost, strikes := range map[string]bool{"request": true, "reply": false} {
			refusal := schedule.MustFault(line)
			res, err := simulate.Run(t, w, schedule.Schedule{World: w.Name, Seed: 1, Faults: []schedule.Fault{
				schedule.MustFault("lose program/0 life 1 " + lost + " Produce 1"), refusal,
			}})
			if err != nil {
				t.Fatal(err)
			}
			if struck := slices.ContainsFunc(res.History.Events(), func(e model.Event) bool { return e.Note == refusal.String() }); struck != strikes {
				t.Errorf("%s after a lost %s: struck %v", line, lost, struck)
			}
		}
	}
}

func recordsAtEnd(h *model.History, topic string) (n int) {
	for _, log := range model.Audit(h).Topic(topic) {
		n += len(log.Records)
	}
	return n
}
