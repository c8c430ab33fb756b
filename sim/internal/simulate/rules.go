package simulate

import (
	"context"
	"testing"

	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/harness"
	"github.com/hopcheck/hopcheck/sim/support/protect"
)

// PlayForRules is [run.Play] for a world with rules. If the run comes to rest, it passes what rules see to use.
func PlayForRules(t *testing.T, w scenario.World, s schedule.Schedule, use func(protect.End) error) (*run.Result, error) {
	world := worldForRun(w, s)
	kept := new(collect.Collector)
	world.Keeper = kept
	if w.Hop.StartFakes != nil {
		world.Outside = func() any { return w.Hop.StartFakes(kept) }
	}
	res, err := playWorld(t, world, s)
	if err != nil || !w.Profile().CanCheckRules(res.History) {
		return res, err
	}
	seen, err := kept.Run(res.History, collect.Sent{Inputs: res.Traffic.Inputs, Asks: res.Traffic.Asks}, *w.Rows)
	if err != nil {
		return nil, err
	}
	var servers []rule.Server
	end := protect.End{History: res.History, Seen: seen}
	for _, service := range res.Services {
		if server, ok := service.(rule.Server); ok {
			servers = append(servers, server)
		}
		if database, ok := service.(interface {
			Undo(context.Context, string, []string) (func() error, error)
		}); ok {
			end.Undo = database.Undo
		}
	}
	return res, collect.With(servers, seen, func() error { return use(end) })
}

// playAndCheckRules is [run.Play], and adds the result of each rule to the history.
func playAndCheckRules(t *testing.T, w scenario.World, s schedule.Schedule) (*run.Result, error) {
	if len(w.Hop.Rules) == 0 {
		return playWorld(t, worldForRun(w, s), s)
	}
	return PlayForRules(t, w, s, func(end protect.End) error {
		h := end.History
		results, err := collect.Judge(context.Background(), w.Hop.Rules, end.Seen)
		for _, e := range results {
			e.At = h.Events()[h.Len()-1].At
			h.Append(e)
		}
		return noteOwnFailure(harness.Failed("a rule", err))
	})
}
