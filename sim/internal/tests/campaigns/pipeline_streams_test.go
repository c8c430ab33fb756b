package campaigns

import (
	"context"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/effort"
)

// TestPipelineWithTwoStreams has a ledger that names each entry by its ID. If a refund had the ID of an order, each would hide the loss of
// the other.
func TestPipelineWithTwoStreams(t *testing.T) {
	type programs = []sim.Program
	book := stores("entries", true)
	billing, ledger := stage("billing", "orders", sends("paid"), commits), stage("ledger", "paid credits", book, commits)
	nothing := func(context.Context, *kgo.Client, *kgo.Record) error { return nil }
	for name, c := range map[string]struct {
		programs
		atFault string
	}{
		"two ways hold":    {programs{billing, stage("refunding", "refunds", sends("credits"), commits), ledger}, ""},
		"second way loses": {programs{billing, stage("refunding", "refunds", commits, sends("credits")), ledger}, "refunding"},
		"short way holds":  {programs{billing, stage("ledger", "paid refunds", book, commits)}, ""},
		"short way loses": {programs{billing, stage("ledger", "paid refunds",
			byTopic(map[string]work{"paid": nothing, "refunds": commits}), book, commits)}, "ledger"},
	} {
		t.Run(name, func(t *testing.T) {
			effort.WholeOnly(t, "short_way_loses")
			input := []sim.Samples{{Topic: "orders", Value: `{"id":"ORD-1"}`}, {Topic: "refunds", Value: `{"id":"REF-1"}`}}
			report := pipelineReport(t, sim.Hop{Pipeline: c.programs, Input: input}, "crash")
			flow, f := report.Table.Flow, report.Failure
			if got := strings.Join(flow.Whole.Reads, ", "); got != "topic orders, topic refunds" {
				t.Errorf("the whole reads %s", got)
			}
			switch {
			case c.atFault == "" && (report.Conclusion.Status != verdict.Held || flow.Whole.Guarantee != "exactly once"):
				t.Errorf("%+v%s", report.Conclusion, flow.Text(110))
			case c.atFault == "":
			case f == nil:
				t.Errorf("no failure%s", flow.Text(110))
			case f.Story.Hop != c.atFault || !strings.Contains(f.Broken[0].Witness, "refunds/") || flow.Hops[0].Guarantee != "at least once":
				t.Errorf("want a lost refund in %s: %v\n%s%s", c.atFault, f.Broken[0], f.Story.Text(110), flow.Text(110))
			}
		})
	}
}
