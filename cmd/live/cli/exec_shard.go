package cli

import (
	"cmp"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/cmd/internal/merge"
	"github.com/hopcheck/hopcheck/cmd/live/internal/exec"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim"
)

func (p *program) mergeCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "merge FOLDER...",
		Example: "results",
		Short:   "Add up the shards of live exec or go test",
		Long:    "Merge gives one verdict and one table. If a shard is missing or ended early, that is never \"held\".",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(_ *cobra.Command, paths []string) error { return merge.Print(p.out, paths, p.json) },
	}
}

// saveShard writes the result of a shard. If out is nil, the file marks the shard as unfinished.
func saveShard(t *exec.Program, o campaign.Options, out *campaign.Outcome) error {
	if o.Shard.Of() == 1 {
		return nil
	}
	c := sim.Campaign{World: t.DiscoveredHop().World, Seed: o.Seed, Schedules: o.Schedules, For: o.For, Outage: o.Outage, Shard: o.Shard}
	return exit.Failed(c.ShardResult(filepath.Base(t.Out), cmp.Or(out, new(campaign.Outcome)).Report, nil).Save(t.Out))
}
