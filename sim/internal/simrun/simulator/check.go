package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/model/check"
	"github.com/hopcheck/hopcheck/model/specs"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/screen"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/spelling"
)

// checking has the flags of `simrun check`.
type checking struct {
	bug         string
	bugs, small bool
	set         setting
	options     check.Options
	memory      int // MiB
	lasting     time.Duration
	lift        bool
}

// The verdicts.
const (
	held      = "held"
	broken    = "broken"
	undecided = "undecided"
)

// checked is the result for one specification, as --json prints it.
type checked struct {
	Kind     string `json:"kind"` // "spec"
	Name     string `json:"name"`
	Property string `json:"property"` // the description of the broken one
	Witness  string `json:"witness"`  // the counterexample in one line
	specs.Report
	Lift  *lift   `json:"lift,omitempty"`
	WallS float64 `json:"wall_s"`
}

func checkCommand() *cobra.Command {
	var k checking
	exact := false
	c := &cobra.Command{
		Use:     "check [SPEC]... [--bug NAME | --bugs] [--set NAME=N]...",
		Example: "landing\nlanding --bug commit-first",
		Short:   "Check the examples' models, and print the shortest counterexample",
		Long: "A specification is a small state machine that models a program. Check visits\n" +
			"every state that it can reach within its bounds, and checks its properties.\n" +
			"With --bug, a property must break, and check prints the shortest steps to that.\n" +
			"`simrun list specs` shows the specifications, their bugs and their parameters.\n" +
			"--lift turns the counterexample into a schedule, and runs it and similar ones on\n" +
			"the Go program that has the same bug.",
		RunE: func(c *cobra.Command, args []string) error {
			if exact {
				k.options.Engine = check.Exact
			}
			return k.run(c, args)
		},
	}
	f := c.Flags()
	f.StringVar(&k.bug, "bug", "", "add this known bug to the specification")
	f.BoolVar(&k.bugs, "bugs", false, "also check every known bug: each must break a property")
	f.Var(&k.set, "set", "set a parameter, as in records=6; may be repeated")
	f.BoolVar(&k.small, "small", false, "small bounds: a second or so each")
	f.BoolVar(&exact, "exact", false, "store whole states instead of their hashes")
	f.IntVar(&k.options.Workers, "workers", runtime.NumCPU(), "goroutines of one search")
	f.IntVar(&k.memory, "memory", check.DefaultMemory>>20, "memory limit of one search, in MiB")
	f.DurationVar(&k.lasting, "for", 0, "give up on a search after this long")
	f.BoolVar(&k.lift, "lift", false, "reproduce the counterexample on the Go program with the same bug")
	return c
}

// setting has the values of --set by parameter.
type setting map[string]int

func (s *setting) Set(word string) error {
	name, value, ok := strings.Cut(word, "=")
	n, err := strconv.Atoi(value)
	if !ok || err != nil {
		return errors.New("want NAME=NUMBER, as in records=6")
	}
	if _, twice := (*s)[name]; twice {
		return fmt.Errorf("%s is set twice", name)
	}
	if *s == nil {
		*s = make(setting)
	}
	(*s)[name] = n
	return nil
}

func (s *setting) String() string { return "" }
func (s *setting) Type() string   { return "NAME=NUMBER" }

// target is one search: a specification, with a bug or without.
type target struct {
	specs.Entry
	bug string
	set map[string]int
}

// run explores one target after the other.
func (k checking) run(c *cobra.Command, named []string) error {
	targets, err := k.targets(named)
	if err != nil {
		return err
	}
	ctx := c.Context()
	var all []checked
	g := screen.NewGauge(c.ErrOrStderr())
	defer g.Clear()
	for _, t := range targets {
		began := time.Now()
		r, err := t.Check(t.set, t.bug, k.optionsOf(ctx, g, t))
		if err != nil {
			return exit.Wrong("%w", err)
		}
		one := checked{Kind: "spec", Name: r.Spec, Property: r.Broken, Report: r}
		for _, s := range r.Steps {
			one.Witness = strings.TrimSpace(one.Witness + " " + s.String())
		}
		if k.lift && t.bug != "" && ctx.Err() == nil {
			if one.Lift, err = liftOne(ctx, r); err != nil {
				return exit.With(exit.NotRun, fmt.Errorf("lifting %s with %s: %w", r.Spec, r.Bug, err))
			}
		}
		one.WallS = time.Since(began).Round(time.Millisecond).Seconds()
		if all = append(all, one); ctx.Err() != nil {
			break
		}
	}
	g.Clear()
	if asJSON, _ := c.Flags().GetBool("json"); asJSON {
		err = screen.JSON(c.OutOrStdout(), all...)
	} else {
		_, err = io.WriteString(c.OutOrStdout(), k.text(screen.Colours(c.OutOrStdout()), all))
	}
	if err != nil {
		return exit.Failed(err)
	}
	return exit.With(k.status(all, len(targets)), nil)
}

func (k checking) targets(named []string) ([]target, error) {
	switch {
	case k.options.Workers < 1 || k.memory < 1 || k.lasting < 0:
		return nil, exit.Wrong("--workers, --memory and --for must be above 0")
	case len(named) != 1 && (k.bug != "" || len(k.set) > 0):
		return nil, exit.Wrong("--bug and --set: name the one specification that they are about")
	case k.bug != "" && k.bugs:
		return nil, exit.Wrong("--bug names one mistake and --bugs means all: want one of them")
	case k.lift && k.bug == "" && !k.bugs:
		return nil, exit.Wrong("--lift: want --bug with the name of the mistake, or --bugs")
	}
	all := specs.All()
	if len(named) > 0 {
		all = nil
	}
	for _, name := range named {
		e, err := specs.Named(name)
		if err != nil {
			var names []string
			for _, e := range specs.All() {
				names = append(names, e.Name)
			}
			return nil, exit.Wrong("%w%s", err, spelling.DidYouMean(name, names))
		}
		all = append(all, e)
	}
	var targets []target
	for _, e := range all {
		bugs := []specs.Bug{{Name: k.bug}}
		if k.bugs {
			bugs = append(bugs, e.Bugs...)
		}
		for _, b := range bugs {
			t := target{e, b.Name, k.set}
			if k.small {
				t.set = e.Small()
				for _, known := range e.Bugs {
					if known.Name == b.Name {
						maps.Copy(t.set, known.Set) // without these it could not be found
					}
				}
				maps.Copy(t.set, k.set)
			}
			targets = append(targets, t)
		}
	}
	return targets, nil
}

func (k checking) optionsOf(ctx context.Context, g *screen.Gauge, t target) check.Options {
	began, o := time.Now(), k.options
	o.Memory, o.Every = int64(k.memory)<<20, 100_000
	o.Clock = func() time.Duration { return time.Since(began) }
	o.Stop = func() bool { return ctx.Err() != nil || k.lasting > 0 && time.Since(began) > k.lasting }
	o.Progress = func(at check.Progress) {
		g.Show(func() string {
			return fmt.Sprintf("%s %s: %s states, %s/s, %s to go, depth %d, %d MiB", t.Name, t.bug,
				fit.Thousands(int(at.States)), fit.Thousands(int(at.Rate)), fit.Thousands(int(at.Queue)),
				at.Depth, at.Bytes>>20)
		})
	}
	return o
}

// status returns the exit status. With --bugs, a specification with a bug must break a property: else the bug was
// not found. In all other cases, a broken property is a failure, even with --bug.
func (k checking) status(all []checked, wanted int) int {
	status := 0
	if len(all) < wanted {
		status = exit.Undecided
	}
	for _, r := range all {
		bad := r.Verdict == broken
		if k.bugs && r.Bug != "" {
			bad = r.Verdict == held
		}
		switch {
		case bad:
			return exit.Broken
		case r.Verdict == undecided || r.Lift != nil && r.Lift.missed():
			status = exit.Undecided
		}
	}
	return status
}

// text returns the results for the terminal: a table and the counterexamples.
func (k checking) text(colour screen.Palette, all []checked) string {
	var b strings.Builder
	t := screen.Table{Head: []string{
		"specification", "bug", "states>", "transitions>", "depth>", "steps>", "seconds>", "states/s>", "verdict",
	}}
	below := ""
	for _, r := range all {
		steps, verdict := "", r.Verdict
		if r.Verdict == broken {
			steps = fmt.Sprint(len(r.Steps))
		}
		if k.bugs && r.Bug != "" {
			verdict = map[string]string{broken: "found", held: "not found", undecided: undecided}[verdict]
		}
		t.Row("", r.Spec, r.Bug, fit.Thousands(int(r.States)), fit.Thousands(int(r.Transitions)),
			fmt.Sprint(r.Depth), steps, fmt.Sprintf("%.1f", r.Seconds), fit.Thousands(int(r.Rate)), verdict)
		if r.Collision > 1e-6 && r.Verdict == held {
			below += fmt.Sprintf("%s: a hash collision hid a state with a probability of %.1g\n",
				r.Spec, r.Collision)
		}
		if !k.bugs || r.Bug == "" || len(all) <= 2 { // else the table is enough
			below += counterexample(colour, r.Report)
		}
		if r.Lift != nil {
			below += r.Lift.text(colour, r.Report)
		}
	}
	_ = t.Print(&b, colour, "") // a Builder returns no errors
	return b.String() + below
}

// counterexample says why a check did not hold.
func counterexample(colour screen.Palette, r specs.Report) string {
	name := r.Spec
	if r.Bug != "" {
		name += " with " + r.Bug
	}
	switch r.Verdict {
	case held:
		return ""
	case undecided:
		return "\n" + colour.Doubt(screen.Fold(fmt.Sprintf(
			"undecided: %s: %s; covered %s states to depth %d, %s more were waiting", name, r.Why,
			fit.Thousands(int(r.States)), r.Depth, fit.Thousands(int(r.Queue))), ""))
	}
	text := "\n" + colour.Bad(screen.Fold("broken: "+name+": "+r.Broken, ""))
	if r.Why != "" {
		text += screen.Fold(r.Why, "  ")
	}
	for _, s := range r.Steps {
		text += screen.Fold(s.String(), "  ") + colour.Faint(screen.Fold(s.State, "       "))
	}
	if r.Mutant == "" || !r.Liftable {
		return text
	}
	text += fmt.Sprintf("as a schedule, of the mutant %s:\n", r.Mutant)
	if len(r.Lifted) == 0 {
		text += "    no faults\n"
	}
	for _, line := range r.Lifted {
		text += "    " + line + "\n"
	}
	if r.LiftedEnd != "" {
		text += fmt.Sprintf("  and, if later steps repair the damage:\n    %s\n", r.LiftedEnd)
	}
	return text
}
