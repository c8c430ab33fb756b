package campaign

import (
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// TestFailureOfNewGroup blames the start of a group only if the run shows that it was the end.
func TestFailureOfNewGroup(t *testing.T) {
	const beginning, end = -2, -1 // as ListOffsets asks for them
	for asked, wantRisk := range map[int64]string{beginning: "", end: schedule.NewGroup} {
		h := new(model.History)
		for _, e := range []model.Event{
			{Kind: model.Reply, Op: "OffsetFetch", Parts: []model.Part{{Offset: -1}}},
			{Kind: model.Request, Op: "ListOffsets", Parts: []model.Part{{Offset: asked}}},
			{Kind: model.Reply, Op: "ListOffsets", Of: 2, Parts: []model.Part{{Offset: 5}}},
			{Kind: model.Request, Op: "Fetch", Parts: []model.Part{{Offset: 5}}},
		} {
			e.Proc, e.Life = "billing/0", 1
			h.Append(e)
		}
		f := Failure{Schedule: schedule.Schedule{Input: schedule.NewGroup}, Result: &simulate.Result{History: h}}
		if risk, why := f.Risk(); risk != wantRisk || isPostponed(f.Schedule, h) != (asked == end) {
			t.Errorf("start %d: risk %q (%s), postponed: %t", asked, risk, why, isPostponed(f.Schedule, h))
		}
	}
}
