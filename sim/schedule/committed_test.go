package schedule

import (
	"slices"
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/model"
)

// TestFetchWithACommittedRecord has a topic with the prefix of a run, as in live mode.
func TestFetchWithACommittedRecord(t *testing.T) {
	for committed, want := range map[int64]int{5: 0, 6: 1} {
		p := NewPlan([]Fault{MustFault(`crash p/0 life 1 before reply Fetch 1 among "Fetch with records (after its commit)"`)})
		p.Rename = func(e *model.Event) {
			e.Parts = slices.Clone(e.Parts)
			e.Parts[0].Topic = strings.TrimPrefix(e.Parts[0].Topic, "run-")
		}
		p.See(&model.Event{Proc: "p/0", Life: 1, Kind: model.Request, Op: "OffsetCommit", Parts: []model.Part{{Topic: "run-orders", Offset: committed}}})
		next := []model.Part{{Topic: "run-orders", Records: []model.Record{{ID: "a", Offset: 5}}}}
		if got := p.Meet(model.Event{Proc: "p/0", Life: 1, Kind: model.Reply, Op: "Fetch", Nth: 7, Parts: next}); len(got) != want {
			t.Errorf("after a commit of offset %d: %v", committed, got)
		}
	}
}
