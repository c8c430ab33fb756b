package main

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/model/specs"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/example/bus"
	"github.com/hopcheck/hopcheck/sim/internal/example/mutants"
	"github.com/hopcheck/hopcheck/sim/internal/example/worlds"
	"github.com/hopcheck/hopcheck/sim/internal/simrun/cli"
)

func main() { simulator().Main() }

func simulator() *cli.Simulator {
	s := &cli.Simulator{
		Lists:    []cli.List{{Word: "specs", Items: listSpecs}},
		Commands: append(launcherCommands(), checkCommand(), eventsCommand()),
	}
	for _, e := range worlds.All() {
		w := cli.World{World: cli.Converted(e.World), Hop: e.HopText(), Claim: e.Claim}
		if e.WithEvents != nil {
			w.WithEvents = func(values [][]byte) scenario.World { return cli.Converted(e.WithEvents(values)) }
		}
		if e.Spec != "" {
			w.Steps = func() (*cli.Coverage, error) { return steps(e) }
		}
		s.Worlds = append(s.Worlds, w)
	}
	for _, m := range mutants.All() {
		s.Mutants = append(s.Mutants, cli.Mutant{Name: m.Name, Case: m.Case, Says: m.Says, World: cli.Converted(m.World), Breaks: m.Breaks})
	}
	for _, l := range worlds.Labs() {
		s.Labs = append(s.Labs, cli.Lab{Schedule: l.Schedule, Show: l.Show})
	}
	for _, g := range worlds.Guarantees() {
		s.Overview = append(s.Overview, cli.Guarantee(g))
	}
	return s
}

// exploredStates limits the exploration that finds the steps of a specification.
const exploredStates = 200_000

func steps(e worlds.Entry) (*cli.Coverage, error) {
	known, err := e.Known(exploredStates)
	if err != nil {
		return nil, err
	}
	spec, err := specs.Named(e.Spec)
	c := &cli.Coverage{Spec: e.Spec, States: known.States, Whole: known.Whole, Untold: spec.Untold}
	seen := make(map[string]bool) // a step may be a fault in some states only
	for _, taken := range known.Actions {
		if !seen[taken.Action] {
			c.Steps = append(c.Steps, cli.Step{Name: taken.Action, Fault: taken.Fault, Known: true})
		}
		seen[taken.Action] = true
	}
	return c, err
}

func listSpecs() []cli.Item {
	var all []cli.Item
	for _, e := range specs.All() {
		more := strings.Join(e.Properties, "\n")
		for _, set := range e.Params {
			more += fmt.Sprintf("\n--set %s=%d (%s).", set.Name, set.Default, set.Says)
		}
		for _, b := range e.Bugs {
			more += fmt.Sprintf("\n--bug %s: %s.", b.Name, b.Says)
		}
		all = append(all, cli.Item{Kind: "spec", Name: e.Name, Says: e.Says, More: strings.TrimSpace(more)})
	}
	return all
}

func eventsCommand() *cobra.Command {
	var lines int
	var seed uint64
	c := &cobra.Command{
		Use:   "events [--lines N] [--seed S]",
		Short: "Generate an input file for simrun run --events",
		Long: "Events prints JSON Lines for --events: course-progress events, with duplicates,\n" +
			"invalid values, non-ASCII text and timestamps out of order. The same seed gives\n" +
			"the same lines.",
		Args: cli.Args(0),
		RunE: func(c *cobra.Command, _ []string) error {
			var text strings.Builder
			for _, value := range bus.Generate(rand.New(rand.NewPCG(seed, 0x65_76_74)), lines) {
				text.Write(append(value, '\n'))
			}
			_, err := fmt.Fprint(c.OutOrStdout(), text.String())
			return err
		},
	}
	cli.Number(c, &lines, "lines", 500, 1, 100_000, "how many lines")
	c.Flags().Uint64Var(&seed, "seed", 1, "seed for the random events")
	return c
}
