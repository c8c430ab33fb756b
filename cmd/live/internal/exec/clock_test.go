package exec

import (
	"strings"
	"testing"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/sim"
)

func TestVerdictTellsStretching(t *testing.T) {
	out := &campaign.Outcome{Report: &sim.Report{Conclusion: new(sim.Conclusion)}}
	said := func() string { return strings.Join(out.Conclusion.Warnings, "") + out.Bounds.Lines() }
	if warnOfSlowedThreads(out, ""); said() != "" {
		t.Errorf("without stretching: %s", said())
	}
	if warnOfSlowedThreads(out, "node"); !strings.HasSuffix(said(), "--clock real\n  left out: exact sleeps in node") {
		t.Errorf("got %q", said())
	}
}
