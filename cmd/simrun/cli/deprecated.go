package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/cmd/simrun/pool"
	"github.com/hopcheck/hopcheck/cmd/simrun/screen"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Flags and JSON fields of an earlier release. docs/releases/0.1.0.md has their replacements.

// FillDeprecated copies fields to their earlier names. [screen.JSON] calls it.
func (r *Result) FillDeprecated() { r.Promise = r.Property }

// FillDeprecated copies fields to their earlier names. [screen.JSON] calls it.
func (r *WorldResult) FillDeprecated() {
	r.Result.FillDeprecated()
	if r.Coverage != nil {
		r.Coverage.Actions = r.Coverage.Steps
	}
}

// readDeprecated completes a result that has only the earlier names.
func (r *WorldResult) readDeprecated() {
	r.Property = cmp.Or(r.Property, r.Promise)
	if c := r.Coverage; c != nil && c.Steps == nil {
		c.Steps = c.Actions
	}
}

// countReplay counts the one replay that confirms a failure.
func (r *Result) countReplay(f *sim.Failure) {
	r.Replays = 1
	if f.Repeats {
		r.Agreed, r.SameReplays = 1, 1
	}
}

// withPromises makes the command list accept the earlier word for properties.
func (p *program) withPromises(c *cobra.Command) *cobra.Command {
	check, run := c.Args, c.RunE
	earlier := func(args []string) bool { return len(args) == 1 && args[0] == "promises" }
	c.Args = func(c *cobra.Command, args []string) error {
		if earlier(args) {
			return nil
		}
		return check(c, args)
	}
	c.RunE = func(c *cobra.Command, args []string) error {
		if !earlier(args) {
			return run(c, args)
		}
		all := p.listProperties()
		if !p.json {
			return exit.Failed(p.printItems(all))
		}
		for i := range all {
			all[i].Kind = "promise"
		}
		return screen.JSON(p.out, all...)
	}
	return c
}

// withFormat adds --format and the ending .text to the command report.
func (p *program) withFormat(c *cobra.Command) *cobra.Command {
	format := c.Flags().String("format", "", "html, mermaid or text (deprecated: the ending of --out decides)")
	run := c.RunE
	c.RunE = func(c *cobra.Command, args []string) error {
		out := c.Flag("out").Value.String()
		if *format == "" && !strings.EqualFold(filepath.Ext(out), ".text") {
			return run(c, args)
		}
		w, page, err := p.examine(args[0], c.Flag("world").Value.String())
		if err != nil {
			return err
		}
		write := map[string]func(io.Writer) error{
			"html": page.WriteHTML, "mermaid": page.WriteMermaid,
			"text": func(to io.Writer) error { return p.writeJudged(to, w, page, judged(page, args[0])) },
		}[cmp.Or(*format, "text")]
		switch {
		case write == nil:
			return exit.Wrong("--format %s: want html, mermaid or text", *format)
		case out == "":
			return exit.Failed(write(p.out))
		}
		return exit.Failed(schedule.WriteFile(out, write))
	}
	return c
}

// repeats has the flags --times and --workers of replay.
type repeats struct{ times, workers int }

func (r *repeats) flags(c *cobra.Command) {
	Number(c, &r.times, "times", 1, 1, 10_000, "how often (deprecated: a run repeats exactly)")
	Workers(c, &r.workers)
}

// replays is what several replays of one schedule showed.
type replays struct {
	shown            *sim.Replayed // one that broke a property, if any did
	all, broke, same int
}

// replayOften runs a schedule as often as the flags say, each time in a new process.
func (p *program) replayOften(ctx context.Context, r repeats, c pool.Choice, s schedule.Schedule) (*replays, error) {
	workers, err := pool.New(r.workers)
	if err != nil {
		return nil, err
	}
	g := screen.NewGauge(p.err)
	defer g.Clear()
	var mu sync.Mutex
	sum := new(replays)
	some, ctx := errgroup.WithContext(ctx)
	for range r.times {
		some.Go(func() error {
			one, err := workers.Replay(ctx, c, s)
			if err != nil {
				return err
			}
			mu.Lock()
			defer mu.Unlock()
			if sum.broke == 0 {
				sum.shown = one
			}
			sum.all++
			sum.broke += min(1, len(one.Result.Broken))
			if one.Same {
				sum.same++
			}
			g.Show(func() string { return fmt.Sprintf("%d of %d replays", sum.all, r.times) })
			return nil
		})
	}
	return sum, some.Wait()
}

// triedSeeds adds up the campaigns of one mutant, one for each seed. It also returns the campaign with the smallest
// failure.
func triedSeeds(m Mutant, all []*subject) (*MutantResult, *subject) {
	best := all[0]
	for _, s := range all {
		f, smallest := s.found.Failure, best.found.Failure
		if f != nil && (smallest == nil || len(f.Schedule.Faults) < len(smallest.Schedule.Faults)) {
			best = s
		}
	}
	r, needed := tried(m, best), 0
	for _, s := range all {
		one := tried(m, s)
		if s != best {
			r.Schedules += one.Schedules
			r.Kills += one.Kills
			r.VirtualS += one.VirtualS
			r.WallS += one.WallS
		}
		r.Seeds++
		r.Struck += s.found.Faults
		r.KilledAt = added(r.KilledAt, s.found.Kills)
		r.Interrupted = r.Interrupted || one.Verdict == undecided
		if one.Verdict == broken {
			r.Caught++
			needed += one.Nth
			r.Mean, r.Most = float64(needed)/float64(r.Caught), max(r.Most, one.Nth)
		}
	}
	if r.Verdict == held && r.Interrupted {
		r.Verdict = undecided
	}
	if r.Seeds > 1 && r.Caught > 0 {
		r.Says = fmt.Sprintf("caught with %d of %d seeds, after %.1f schedules on average and %d at most",
			r.Caught, r.Seeds, r.Mean, r.Most)
	}
	return r, best
}
