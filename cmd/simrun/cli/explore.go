package cli

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/cmd/simrun/pool"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func (p *program) exploreCommand() *cobra.Command {
	o := order{conform: true}
	c := &cobra.Command{
		Use:     "explore --world NAME... [--faults 1|2] [--verb NAME]...",
		Example: "--world orders\n--world orders --faults 2 --verb crash",
		Short:   "Run every schedule of one fault, then of two, and say whether that was all",
		Long: "Explore runs a world with one workload, that of the seed: without faults;\n" +
			"then with one fault at each boundary event that this showed; with --faults 2\n" +
			"then with each pair of faults. It stops at the first broken property.\n" +
			"\n" +
			"The second fault of a pair stands at an event of the run with the first one,\n" +
			"after that has struck. So it reaches what the first one brings about, such\n" +
			"as the life after a crash; every pair that can strike is run, and is run\n" +
			"once, in the order in which its faults strike. Two faults at one event are\n" +
			"not tried. Durations and errors are those that run draws from.\n" +
			"\n" +
			"One fault takes a minute in small worlds. Two take hours, so bound them:\n" +
			"--verb crash leaves crashes alone, --limit ends early. With --shard, each machine\n" +
			"runs a part of the single faults, and the pairs that begin with them.\n" +
			"\n" +
			"Status 0: held, and all schedules were run. 1: a property was broken. 4: held\n" +
			"as far as it went, because of --limit or Ctrl-C.",
		Args: Args(0),
		RunE: func(c *cobra.Command, _ []string) error { return p.explore(c.Context(), o) },
	}
	p.flags(c, &o)
	Number(c, &o.faults, "faults", 1, 1, sim.MaxExplored, "most faults of a schedule, 1 or 2")
	Number(c, &o.limit, "limit", 0, 0, maxSchedules, "schedules of each world at most; 0: all")
	c.Flags().StringArrayVar(&o.verbs, "verb", nil,
		"only faults of this kind, may be repeated (default: all; see list faults)")
	complete(c, "verb", schedule.VerbNames())
	return c
}

func (p *program) explore(ctx context.Context, o order) error {
	if err := (schedule.Options{Verbs: o.verbs}).Check(); err != nil {
		return exit.Wrong("--verb: %w", err)
	}
	if len(o.worlds) == 0 && o.mutant == "" && len(p.Worlds) > 1 {
		return exit.Wrong("--world is missing: all worlds would take very long")
	}
	all, err := p.subjects(o)
	if err != nil {
		return err
	}
	for _, s := range all {
		if s.verbs, err = within(s.world, o.verbs); err != nil {
			return err
		}
	}
	began := time.Now()
	err = p.hunt(ctx, o.workers, pool.Search{Faults: o.faults, Schedules: o.limit, Shard: o.shard}, all)
	return p.conclude(ctx, o, all, began, err, nil)
}

// within returns the verbs that both the flags and the world allow; empty means all.
func within(w sim.World, verbs []string) ([]string, error) {
	if len(verbs) == 0 || len(w.Verbs) == 0 {
		return verbs, nil
	}
	both := slices.DeleteFunc(slices.Clone(w.Verbs), func(name string) bool {
		return !slices.Contains(verbs, name)
	})
	if len(both) == 0 {
		return nil, exit.Wrong("--verb %s: world %s has only the faults %s",
			strings.Join(verbs, " --verb "), w.Name, strings.Join(w.Verbs, ", "))
	}
	return both, nil
}
