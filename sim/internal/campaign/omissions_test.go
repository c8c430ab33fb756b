package campaign

import (
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func TestOmitsBecomeOmissions(t *testing.T) {
	stated := cover.Omission{What: scenario.Wipe, Kind: cover.NeedsSetting, Why: "--state"}
	p := Campaign{}.newPlayer(Runner{
		Inputs:    []string{schedule.Flood, schedule.Gaps},
		Omissions: []cover.Omission{stated},
		Omits:     map[string]string{schedule.Flood: "unknown results", schedule.Gaps: "", schedule.Quiet: "too long"},
	})
	want := []cover.Omission{
		stated,
		{What: schedule.Flood, Kind: cover.LivenessOnly, Why: "unknown results"},
		{What: schedule.Quiet, Kind: cover.NotPossible, Why: "too long"},
	}
	if got := p.runner.Omissions; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
