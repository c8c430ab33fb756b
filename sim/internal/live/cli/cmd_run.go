package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	simulated "github.com/hopcheck/hopcheck/sim/internal/example/worlds"
	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/target"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/proc"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/worlds"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
)

func (p *program) runCommand() *cobra.Command {
	var f runFlags
	c := &cobra.Command{
		Use:     "run [PACKAGE --run TEST]",
		Example: "--world landing --for 10m\n--schedule out/landing-1.schedule",
		Short:   "Run a Go test or a world on real servers, and kill its processes",
		Long: "Run starts every process of a world as a process of the operating system, kills\n" +
			"them by SIGKILL at the boundary events that a schedule names or that are drawn\n" +
			"from the seed, then reads what is really there and judges it by the properties of\n" +
			"the simulated world. The servers are those of HOPCHECK_BROKERS and the variables\n" +
			"beside it or, without, the local stack.",
		Args: cobra.MaximumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			for _, name := range append([]string{f.test}, f.worlds...) {
				forgetPage(runPage(f.out, name), name)
			}
			if (len(args) == 1) != (f.test != "") {
				return exit.Wrong("a package and its test belong together: live run ./billing --run TestBilling")
			}
			if err := f.check(c.Flags()); err != nil {
				return err
			}
			f.again, f.counted = p.pasteable(repeated(c))+" ", slices.ContainsFunc([]string{"crashes", "pauses", "outages"}, c.Flags().Changed)
			if len(args) == 1 {
				if !c.Flags().Changed("seed") {
					f.Seed = 1 // as in the test
				}
				return p.testPackage(c.Context(), f, args[0], c.Flags().Changed)
			}
			if !c.Flags().Changed("seed") { // a short one: people type it again
				var b [4]byte
				_, _ = rand.Read(b[1:]) // never fails
				f.Seed = uint64(binary.BigEndian.Uint32(b[:]))
			}
			return p.run(c.Context(), f)
		},
	}
	p.addDir(c)
	fl := c.Flags()
	fl.StringSliceVar(&f.worlds, "world", nil, "world to run: "+strings.Join(worlds.List(), ", "))
	fl.StringVar(&f.test, "run", "", "test of PACKAGE that calls sim.CheckHop: run its program")
	fl.StringVar(&f.mutant, "mutant", "", "run the wrong program of the example with this `name`, from simrun list mutants")
	campaignFlags(fl, &f.Options)
	fl.StringVar(&f.schedule, "schedule", "", "file with what goes wrong, as simrun saves it")
	fl.Uint64Var(&f.Seed, "seed", 0, "seed for faults and input (default: drawn, for a PACKAGE that of its test)")
	fl.IntVar(&f.crashes, "crashes", 3, "for a PACKAGE, runs to make instead of the whole table; for a world, SIGKILLs to "+
		"draw from the seed")
	fl.IntVar(&f.pauses, "pauses", 0, "processes to stop by SIGSTOP for 40 s, long enough to be "+
		"replaced, and to continue")
	fl.IntVar(&f.outages, "outages", 0, "times that no process reaches a broker for some seconds")
	fl.StringVar(&f.events, "events", "", "how many events flow in, or a file of them (default: "+
		"200, with --schedule those of simulation)")
	fl.Float64Var(&f.rate, "rate", 0, "events a second (default: all within 20 s, with "+
		"--schedule as in simulation)")
	f.addBounds(c)
	withTimeout(c)
	_ = c.RegisterFlagCompletionFunc("world", cobra.FixedCompletions(worlds.List(), cobra.ShellCompDirectiveNoFileComp))
	return c
}

// check refuses flags that would have no effect.
func (f runFlags) check(fl *pflag.FlagSet) error {
	all := []error{checkCampaign(fl, f.Options)}
	if f.crashes < 0 {
		all = append(all, exit.Wrong("%d crash faults: want 0 or more", f.crashes))
	}
	if f.schedule != "" {
		all = append(all, unused(fl, "with --schedule", append([]string{"mutant"}, ofCampaign...)...))
	}
	switch {
	case f.test != "":
		all = append(all, unused(fl, "on a test, which has its own input and the faults of the table",
			"world", "mutant", "events", "rate", "pauses", "outages"))
	case f.For == 0:
		all = append(all, unused(fl, "on a world without --for", "without", "outage", "keep-going"))
		fallthrough
	default:
		all = append(all, unused(fl, "on a world, which has one run at a time", "workers"))
	}
	return cmp.Or(all...)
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
	var worst error
	ends := time.Now().Add(f.For)
	for i, o := range all {
		test := p.runDrawn
		if f.For > 0 { // each world gets an equal part of the time
			test, f.For = p.testWorld, max(time.Until(ends)/time.Duration(len(all)-i), 1)
		}
		var end exit.Error
		switch err := test(ctx, f, o); {
		case err == nil:
		case !errors.As(err, &end) || end.Unwrap() != nil: // it is not a verdict
			return err
		case worst == nil || end.Status == exit.Broken:
			worst = err
		}
		if ctx.Err() != nil {
			return cmp.Or(worst, runner.ErrInterrupted)
		}
	}
	return worst
}

// runDrawn runs the one schedule that the flags describe.
func (p *program) runDrawn(ctx context.Context, f runFlags, o supervise.Options) error {
	v, err := p.runOne(ctx, o, f.keep)
	if err == nil && f.scouts(o) && len(v.Broken) == 0 {
		if o.Schedule, err = f.draw(o.Choice.World, reachable(o.World.Alphabet(v.History))); err != nil {
			return err
		}
		o.ID = worlds.NewID(time.Now())
		o.Folder = proc.Folder(filepath.Join(f.out, o.ID))
		v, err = p.runOne(ctx, o, f.keep)
	}
	return cmp.Or(err, heldOrBroken(len(v.Broken) == 0))
}

func heldOrBroken(allHeld bool) error {
	if allHeld {
		return nil
	}
	return exit.With(exit.Broken, nil)
}

// locate gives a run the servers that its world uses.
func (p *program) locate(o *supervise.Options, yes bool) (err error) {
	o.Target, err = findServers(p.dir, yes, o.Needs)
	return err
}

// findServers finds the servers that are needed. It refuses servers of another machine unless yes is set.
func findServers(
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
	r, err := p.play(ctx, o)
	if err == nil {
		err = p.finish(ctx, r, keep)
	}
	return r.Verdict, err
}

// play runs a world to its end and judges it. A terminal shows what the run does.
func (p *program) play(ctx context.Context, o supervise.Options) (*runner.Run, error) {
	clear, tell := p.gauge()
	defer clear()
	return playTelling(ctx, o, tell)
}

func playTelling(ctx context.Context, o supervise.Options, tell func(doing string)) (*runner.Run, error) {
	o.Tell = func(doing string) { tell(o.Choice.String() + " " + o.ID + ": " + doing) }
	r, err := runner.Play(ctx, o)
	if err != nil && ctx.Err() != nil && r.Doing != "" {
		err = fmt.Errorf("%w (%s)", err, r.Doing)
	}
	if err != nil && r.Begun() {
		err = fmt.Errorf("%w; `live audit --run %s` judges what there is, `live clean --run %s` "+
			"removes it", err, o.ID, o.ID)
	}
	return r, err
}

// finish prints the result of a run and, unless keep is set, removes what the run has made.
func (p *program) finish(ctx context.Context, r *runner.Run, keep bool) error {
	if keep {
		p.keptRun = r.ID
	}
	if err := p.printRun(r.Manifest, r.Folder, r.Schedule.Seed, r.Verdict, time.Now().Add(-r.Took)); err != nil || keep {
		return err
	}
	err := p.clean(context.WithoutCancel(ctx), r.ID, r.Target)
	if err != nil && len(r.Broken) > 0 { // the broken property is more important
		fmt.Fprintln(p.err, "live:", err)
		err = nil
	}
	return err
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
			defer allowGarbage(300, 0)() // its heap is small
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
		Short: "Show the example programs' guarantees on real servers",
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
		line := labLine{"claim", l.Hop, l.Claim, shown, lines[1:], milli(time.Since(started).Seconds())}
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
