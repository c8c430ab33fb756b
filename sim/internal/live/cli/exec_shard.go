package cli

import (
	"cmp"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/sim/internal/decide/shard"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/live/exec"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/merge"
)

func (p *program) mergeCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "merge FOLDER...",
		Example: "results",
		Short:   "Combine the results of a test that was split into shards",
		Long:    "Merge gives one verdict and one table. If a shard is missing or ended early, that is never \"held\".",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(_ *cobra.Command, paths []string) error { return merge.Print(p.out, paths, p.json) },
	}
}

// saveShard writes the result of a shard.
func saveShard(t *exec.Program, o runner.Options, out *runner.Outcome) error {
	if o.Shard.Of() == 1 {
		return nil
	}
	result := shardResult(t, o, out.Report)
	result.Build = t.BuildID()
	return exit.Failed(result.Save(t.Out))
}

// saveUnfinishedShard marks a shard as one without a verdict. why may be "".
func saveUnfinishedShard(t *exec.Program, o runner.Options, why string) error {
	if o.Shard.Of() == 1 {
		return nil
	}
	result := shardResult(t, o, nil)
	result.Settings = "" // they follow from discovery, and must not keep a merge from saying what has failed
	result.Says = cmp.Or(why, result.Says)
	return exit.Failed(result.Save(t.Out))
}

func shardResult(t *exec.Program, o runner.Options, report *campaign.Report) shard.Result {
	c := campaign.Campaign{World: t.DiscoveredHop().World, Seed: o.Seed, Schedules: o.Schedules, For: o.For, Outage: o.Outage, Shard: o.Shard}
	return c.ShardResult(filepath.Base(t.Out), report, nil)
}
