package campaigns

import (
	"context"
	"slices"
	"testing"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/internal/testkit/simtest"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// TestLateResponseIsForTheSameTopic has a consumer for each topic. One of them goes on while the other waits for a response.
func TestLateResponseIsForTheSameTopic(t *testing.T) {
	orders, refunds := stage("sales", "orders", sends("ledger"), commits), stage("refunds", "refunds", commits, sends("ledger"))
	both := func(ctx context.Context) error {
		ctx, stop := context.WithCancel(ctx)
		defer stop()
		ended := make(chan error, 2)
		go func() { ended <- orders.Run(ctx) }()
		go func() { ended <- refunds.Run(ctx) }()
		return <-ended
	}
	w, err := simtest.HopWorld(t, sim.Hop{Run: both, Replicas: 1, Input: []sim.Samples{
		{Topic: "orders", Value: `{"id":"ORD-1001"}`}, {Topic: "refunds", Value: `{"id":"REF-3001"}`},
	}})
	if err != nil {
		t.Fatal(err)
	}
	r, played := counted(t, campaign.Campaign{World: w}, campaign.Runner{})
	if r.Failure == nil || r.Failure.Story.Cause == nil || r.Failure.Story.Cause.Name != cause.CommitsFirst {
		t.Fatalf("the failure is %v", r.Failure)
	}
	isExperiment := func(f schedule.Fault) bool {
		return f.Action.For == cause.ResponseDelay && f.At.Among == "Produce ledger for topic refunds"
	}
	if last := played[len(played)-1]; !slices.ContainsFunc(last.Faults, isExperiment) {
		t.Errorf("the last run is\n%s", last)
	}
	t.Log(r.Failure.Story.Text(120))
}
