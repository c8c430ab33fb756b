package exec

import (
	"slices"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestOutpaced(t *testing.T) {
	const took = 5 * time.Minute
	for name, c := range map[string]struct {
		input             string
		lastWrite, jumped time.Duration
		want              bool
	}{
		"its work needs the processor": {schedule.Flood, took - time.Second, time.Minute, true},
		"its work is waiting":          {schedule.Flood, took - time.Second, 4 * time.Minute, false},
		"it spins without a write":     {schedule.Flood, time.Second, 0, false},
		"it has the usual input":       {schedule.Steady, took - time.Second, 0, false},
	} {
		h := new(model.History)
		h.Append(model.Event{At: c.lastWrite, Proc: "program/0", Life: 1, Kind: model.Return, Op: model.HTTP, Outcome: model.Done})
		h.Append(model.Event{At: took, Kind: model.Alert, Op: engine.NotDrained})
		if got := outpaced(schedule.Schedule{Input: c.input}, h, took, c.jumped); got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

func TestNoGapsForOldKafkaPython(t *testing.T) {
	const want = "offset gaps need transactions, and kafka-python 2.0.2 may deliver their markers as records"
	p := Program{first: &attempt{seen: new(activity), Run: new(campaign.Run)}}
	p.Hop.Partitions, p.first.History = 2, new(model.History)
	p.first.History.Append(model.Event{Proc: "program/0", Op: "Fetch", Setting: "client=kafka-python;id=kafka-python-2.0.2"})
	p.learn(func(*discovered) {})
	all, omits := p.inputs()
	if slices.Contains(all, schedule.Gaps) || !slices.Contains(omits, cover.Omission{What: schedule.Gaps, Kind: cover.NotPossible, Why: want}) {
		t.Errorf("the inputs are %q, without %q", all, omits)
	}
}
