package main

import (
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/cmd/simrun/cli"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/cmd/simrun/screen"
	"github.com/hopcheck/hopcheck/model/check"
	"github.com/hopcheck/hopcheck/model/specs"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// What check offered in an earlier release. docs/releases/0.1.0.md has the replacements.

// earlier has the deprecated flags of check.
type earlier struct {
	format, graph string
	bound         int
}

func (k *checking) deprecatedFlags(c *cobra.Command) {
	f := c.Flags()
	f.BoolVar(&k.options.Actions, "actions", false, "print how often each action was taken (deprecated)")
	f.StringVar(&k.format, "format", "text", "counterexample as text or mermaid (deprecated)")
	f.StringVar(&k.graph, "graph", "", "only write all states and steps to this .dot, .aut or .json file (deprecated)")
	cli.Number(c, &k.bound, "bound", 10_000, 1, 1<<30, "the most states of --graph (deprecated)")
	c.MarkFlagsMutuallyExclusive("lift", "graph")
	c.PreRunE = func(c *cobra.Command, _ []string) error {
		if k.format != "text" && k.format != "mermaid" {
			return exit.Wrong("--format %s: want text or mermaid", k.format)
		}
		// That release accepted these, so they are not errors.
		idle := func(when bool, why string, flags ...string) {
			for _, name := range flags {
				if when && f.Changed(name) {
					fmt.Fprintf(c.ErrOrStderr(), "simrun: --%s has no effect %s\n", name, why)
				}
			}
		}
		idle(k.graph == "", "without --graph", "bound")
		idle(k.graph != "", "with --graph", "actions", "format", "json", "for", "memory", "workers", "exact")
		idle(f.Changed("json"), "with --json", "format")
		return nil
	}
}

// specNamed is [specs.Named], and also knows "twophase-8": twophase with 8 as its first parameter.
func specNamed(name string) (specs.Entry, error) {
	number, ok := strings.CutPrefix(name, "twophase-")
	n, err := strconv.Atoi(number)
	if !ok || err != nil {
		return specs.Named(name)
	}
	plain, err := specs.Named("twophase")
	if err != nil {
		return plain, err
	}
	with := func(set map[string]int) map[string]int {
		all := map[string]int{plain.Params[0].Name: n}
		maps.Copy(all, set)
		return all
	}
	e := plain
	e.Name, e.Params = name, plain.Params[1:] // so that --small leaves the number alone
	e.Check = func(set map[string]int, bug string, o check.Options) (specs.Report, error) {
		return plain.Check(with(set), bug, o)
	}
	e.Graph = func(w io.Writer, g specs.GraphOptions) error {
		g.Set = with(g.Set)
		return plain.Graph(w, g)
	}
	return e, nil
}

func (k checking) writeGraph(out io.Writer, targets []target) error {
	if len(targets) != 1 {
		return exit.Wrong("--graph %s: name one specification, with one --bug at most", k.graph)
	}
	t, format := targets[0], specs.Format(strings.TrimPrefix(filepath.Ext(k.graph), "."))
	var refused error
	err := schedule.WriteFile(k.graph, func(w io.Writer) error {
		refused = t.Graph(w, specs.GraphOptions{Set: t.set, Bug: t.bug, Bound: k.bound, Format: format})
		return refused
	})
	if refused != nil {
		return exit.Wrong("--graph %s: %w", k.graph, refused)
	}
	if err == nil {
		_, err = fmt.Fprintln(out, "wrote", k.graph)
	}
	return exit.Failed(err)
}

// actions lists how often each action was taken, if the search counted that.
func actions(r specs.Report) string {
	if len(r.Actions) == 0 {
		return ""
	}
	text := fmt.Sprintf("\nactions of %s:\n", strings.TrimSpace(r.Spec+" "+r.Bug))
	for _, a := range r.Actions {
		if a.Fault {
			a.Action += " (fault)"
		}
		text += fmt.Sprintf("  %12s  %s\n", screen.Thousands(int(a.Steps)), a.Action)
	}
	return text
}

// mermaid draws counterexamples, with a lane for each process and a note for each step. Other results are comments.
func mermaid(all []checked) string {
	var b strings.Builder
	plain := strings.NewReplacer(";", ",", "#", "no. ", "\n", " ").Replace // these end a statement
	for _, r := range all {
		if r.Verdict == broken {
			fmt.Fprintf(&b, "sequenceDiagram\n  %%%% %s %s\n", r.Spec, r.Bug)
			lane := "world"
			for _, s := range r.Steps {
				if lane = "world"; s.Who >= 0 {
					lane = fmt.Sprint("p", s.Who)
				}
				fmt.Fprintf(&b, "  Note over %s: %s\n", lane, plain(s.String()))
			}
			fmt.Fprintf(&b, "  Note over %s: broken: %s\n", lane, plain(r.Broken))
		} else {
			fmt.Fprintf(&b, "%%%% %s: %s, there is no counterexample\n", r.Spec, r.Verdict)
		}
		more := actions(r.Report)
		if r.Lift != nil {
			more += r.Lift.text(screen.Colours(&b), r.Report)
		}
		for line := range strings.Lines(more) {
			b.WriteString("%% " + line)
		}
	}
	return b.String()
}
