package cli

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/cmd/live/internal/proc"
	"github.com/hopcheck/hopcheck/cmd/live/internal/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/target"
	"github.com/hopcheck/hopcheck/cmd/live/internal/worlds"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	simulated "github.com/hopcheck/hopcheck/sim/worlds"
)

func (p *program) runCommand() *cobra.Command {
	var f runFlags
	c := &cobra.Command{
		Use:     "run [PACKAGE --run TEST]",
		Example: "--world landing --for 10m\n--schedule out/landing-1.schedule",
		Short:   "Run worlds on real servers, with processes that are killed",
		Long: "Run starts every process of a world as a process of the operating system, kills\n" +
			"them by SIGKILL at the boundary events that a schedule names or that are drawn\n" +
			"from the seed, then reads what is really there and judges it by the properties of\n" +
			"the simulated world. The servers are those of HOPCHECK_BROKERS and the variables\n" +
			"beside it or, without, the local stack.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if (len(args) == 1) != (f.test != "") {
				return exit.Wrong("a package and its test belong together: live run ./billing --run TestBilling")
			}
			if len(args) == 1 {
				return p.runHop(c.Context(), f, args[0])
			}
			if !c.Flags().Changed("seed") { // a short one: people type it again
				var b [4]byte
				_, _ = rand.Read(b[1:]) // never fails
				f.seed = uint64(binary.BigEndian.Uint32(b[:]))
			}
			return p.run(c.Context(), f)
		},
	}
	p.addDir(c)
	fl := c.Flags()
	fl.StringSliceVar(&f.worlds, "world", nil, "world to run: "+strings.Join(worlds.List(), ", "))
	fl.StringVar(&f.test, "run", "", "test of PACKAGE that calls sim.CheckHop: run its program")
	fl.StringVar(&f.mutant, "mutant", "", "run a wrong program of the example: `simrun list` has them")
	fl.DurationVar(&f.lasting, "for", 0, "go on with other faults and input until something breaks, or so long")
	fl.StringVar(&f.schedule, "schedule", "", "file with what goes wrong, as simrun saves it")
	fl.Uint64Var(&f.seed, "seed", 0, "seed for faults and input (default: drawn)")
	fl.IntVar(&f.crashes, "crashes", 3, "SIGKILLs to draw from the seed")
	fl.IntVar(&f.pauses, "pauses", 0, "processes to stop by SIGSTOP for 40 s, long enough to be "+
		"replaced, and to continue")
	fl.IntVar(&f.outages, "outages", 0, "times that no process reaches a broker for some seconds")
	fl.StringVar(&f.events, "events", "", "how many events flow in, or a file of them (default: "+
		"200, with --schedule those of simulation)")
	fl.Float64Var(&f.rate, "rate", 0, "events a second (default: all within 20 s, with "+
		"--schedule as in simulation)")
	f.addBounds(c)
	_ = c.RegisterFlagCompletionFunc("world", cobra.FixedCompletions(worlds.List(), cobra.ShellCompDirectiveNoFileComp))
	return c
}

// addBounds adds the flags of every command that runs worlds.
func (f *runFlags) addBounds(c *cobra.Command) {
	fl := c.Flags()
	fl.StringVar(&f.out, "out", "run", "folder for what runs leave behind, one folder for each")
	fl.BoolVar(&f.keep, "keep", false, "keep topics, groups and objects, for live audit")
	fl.BoolVar(&f.yes, "yes", false, "use servers of another machine")
	fl.DurationVar(&f.safety, "safety", 0, "how long faults may strike (default: as the world "+
		"says, mostly 2m)")
	fl.DurationVar(&f.liveness, "liveness", 0, "in which all must drain after that (default: as "+
		"the world says, mostly 5m)")
}

// run runs the worlds one after the other.
func (p *program) run(ctx context.Context, f runFlags) error {
	all, err := f.plans()
	if err != nil {
		return err
	}
	for i := range all {
		if err := p.locate(&all[i], f.yes); err != nil {
			return err
		}
	}
	allHeld := true
	ends := time.Now().Add(f.lasting)
	for i, o := range all {
		if f.lasting > 0 { // each world gets an equal part of the time
			one := time.Until(ends) / time.Duration(len(all)-i)
			held, err := p.campaign(ctx, f, o, time.Now().Add(one))
			if err != nil {
				return err
			}
			allHeld = allHeld && held
			continue
		}
		v, err := p.runOne(ctx, o, f.keep)
		if err == nil && f.scouts(o) && len(v.Broken) == 0 {
			at := o.Target
			if o, err = f.after(o, v); err == nil {
				o.Target = at
				v, err = p.runOne(ctx, o, f.keep)
			}
		}
		if err != nil {
			return err
		}
		allHeld = allHeld && len(v.Broken) == 0
	}
	return heldOrBroken(allHeld)
}

func heldOrBroken(allHeld bool) error {
	if allHeld {
		return nil
	}
	return exit.With(exit.Broken, nil)
}

// locate gives a run the servers that its world uses.
func (p *program) locate(o *supervise.Options, yes bool) (err error) {
	o.Target, err = servers(p.dir, yes, o.Needs)
	return err
}

// servers finds the servers that are needed. It refuses servers of another machine unless yes is set.
func servers(
	dir string, yes bool, needs func(target.Target) target.Needs,
) (target.Target, error) {
	t, err := target.Find(dir)
	if err != nil {
		return t, exit.Failed(err)
	}
	t = t.Only(needs(t))
	t.Anywhere = yes
	if err := t.Allow(yes); err != nil {
		return t, exit.With(exit.Misused, err)
	}
	return t, nil
}

// runOne runs one world, prints the result and, unless keep is set, removes what the run has made.
func (p *program) runOne(
	ctx context.Context, o supervise.Options, keep bool,
) (supervise.Verdict, error) {
	began := time.Now()
	clear, tell := p.gauge()
	o.Tell = func(doing string) { tell(o.Choice.String() + " " + o.ID + ": " + doing) }
	v, err := play(ctx, o)
	clear()
	if err != nil {
		if _, none := o.Folder.Manifest(); none == nil { // the run had begun
			err = fmt.Errorf("%w; `live audit --run %s` judges what there is, `live clean --run %s` "+
				"removes it", err, o.ID, o.ID)
		}
		return v, err
	}
	if err := p.printRun(o.Manifest, o.Folder, o.Schedule.Seed, v, began); err != nil || keep {
		return v, err
	}
	err = p.clean(ctx, o.ID, o.Target)
	if err != nil && len(v.Broken) > 0 { // the broken property is more important
		fmt.Fprintln(p.err, "live:", err)
		err = nil
	}
	return v, err
}

// play runs a world to its end and judges it.
func play(ctx context.Context, o supervise.Options) (v supervise.Verdict, err error) {
	return judged(ctx, o, supervise.Run(ctx, o))
}

// judged judges a run, unless err says that it failed.
func judged(ctx context.Context, o supervise.Options, err error) (v supervise.Verdict, _ error) {
	if err == nil {
		v, err = supervise.Judge(ctx, o.Folder, o.World, o.Target)
	}
	switch {
	case err == nil:
		return v, nil
	case ctx.Err() != nil:
		return v, exit.With(exit.Undecided, errors.New("interrupted"))
	}
	return v, exit.Failed(fmt.Errorf("run %s of %s: %w", o.ID, o.Choice, err))
}

// processCommand runs one process of a run until it ends. `live run` calls it, users do not.
func (p *program) processCommand() *cobra.Command {
	var l proc.Life
	c := &cobra.Command{
		Use: "process", Hidden: true, Args: cobra.NoArgs,
		Short: "Be one process of a run (`live run` starts it)",
		RunE: func(c *cobra.Command, _ []string) error {
			if l.Folder == "" || l.Proc == "" || l.Number < 1 {
				return exit.Wrong("`live run` starts processes")
			}
			return l.Run(c.Context())
		},
	}
	c.Flags().StringVar((*string)(&l.Folder), "run", "", "folder of the run")
	c.Flags().StringVar(&l.Proc, "proc", "", "replica, such as landing/0")
	c.Flags().IntVar(&l.Number, "life", 0, "which life of it, from 1")
	c.Flags().DurationVar(&l.Away, "away", 0, "until when the brokers are away, by the machine's clock")
	c.Flags().BoolVar(&l.Healed, "healed", false, "faults have ended")
	return c
}

func (p *program) labCommand() *cobra.Command {
	f := runFlags{simulated: true}
	c := &cobra.Command{
		Use:   "lab",
		Short: "Show what may be claimed of each hop, with evidence from real servers",
		Long: "Lab plays five schedules, and prints what the servers hold then: two offsets for two sends\n" +
			"and one for a retried batch; one event at two offsets after a kill;\n" +
			"one object after a kill between put and commit;\n" +
			"an aborted transaction under both isolation levels; a producer that is fenced. The\n" +
			"servers are those of HOPCHECK_BROKERS and the variables beside it or, without, the\n" +
			"local stack.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return p.lab(c.Context(), f) },
	}
	p.addDir(c)
	f.addBounds(c)
	return c
}

// labLine is what lab --json prints of each claim.
type labLine struct {
	Kind     string   `json:"kind"` // claim
	Hop      int      `json:"hop"`
	Claim    string   `json:"claim"`
	Shown    bool     `json:"shown"`
	Evidence []string `json:"evidence"`
	Title    string   `json:"title"` // the earlier name of Claim
	TookS    float64  `json:"took_s"`
}

// labSum is the last line of lab --json.
type labSum struct {
	Kind    string  `json:"kind"`    // lab
	Verdict string  `json:"verdict"` // shown, not shown
	Folder  string  `json:"folder"`  // it has the folder of each run
	WallS   float64 `json:"wall_s"`
}

// lab shows the claims one after the other.
func (p *program) lab(ctx context.Context, f runFlags) error {
	all, began := true, time.Now()
	for _, l := range simulated.Labs() {
		started := time.Now()
		o, err := f.planned(l.Schedule)
		if err == nil {
			err = p.locate(&o, f.yes)
		}
		if err != nil {
			return err
		}
		v, err := p.runOne(ctx, o, f.keep)
		if err != nil {
			return err
		}
		lines, shown := l.Show(v.History)
		all = all && shown && len(v.Broken) == 0
		line := labLine{"claim", l.Hop, l.Claim, shown, lines[1:], l.Claim, milli(time.Since(started).Seconds())}
		if err := p.say(line, strings.Join(lines, "\n")+"\n"); err != nil {
			return err
		}
	}
	sum := labSum{"lab", "shown", f.out, milli(time.Since(began).Seconds())}
	if !all {
		sum.Verdict = "not shown"
	}
	if err := p.say(sum, fmt.Sprintf("lab: %s after %.0f s; evidence in %s", sum.Verdict, sum.WallS, sum.Folder)); err != nil {
		return err
	}
	return heldOrBroken(all)
}
