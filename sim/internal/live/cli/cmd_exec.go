package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/target"
	"github.com/hopcheck/hopcheck/sim/internal/live/config/options"
	"github.com/hopcheck/hopcheck/sim/internal/live/exec"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/worker"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// longWait is a variable for the tests, which have many programs that lose records.
var longWait = exec.LongWait()

func (p *program) execCommand() *cobra.Command {
	t := exec.Program{Config: exec.Config{LongWait: longWait}}
	var o runner.Options
	var file, claims, brokers, with string
	var records inputFlags
	var kills int
	var databases databaseFlags
	var yes bool
	var services serviceFlags
	var rules ruleFlags
	var several pipeline
	c := &cobra.Command{
		Use:     "exec [flags] -- COMMAND [ARGUMENT...]",
		Example: "-- python billing.py\n--sink 'cat invoices.txt' -- node billing.js",
		Short:   "Test a Kafka consumer in any language",
		Long: "Exec runs a Kafka program, unchanged, with servers of its own. It aims faults at\n" +
			"each kind of write and commit, and says which records are lost or repeated.\n" +
			"Without a command, it reads hopcheck.yaml, which `live init` writes.",
		RunE: func(c *cobra.Command, args []string) error {
			if t.Guesses = several.guesses; !several.whole() {
				if err := findProgram(several.dir, args[0]); err != nil {
					return t.WithGuesses(err)
				}
			}
			if err := records.setOn(&t); err != nil {
				return err
			}
			if min(t.Hop.Records, int(t.Hop.Partitions), t.Hop.Replicas) < 1 || c.Flags().Changed("kills") && kills < 1 {
				return exit.Wrong("--records, --partitions, --replicas and --kills: want 1 or more")
			}
			if brokers != "" {
				at, err := target.Named(brokers)
				if err == nil {
					err = at.Allow(yes)
				}
				if err != nil {
					return exit.Wrong("--brokers: %w", err)
				}
				t.Brokers = &at
			}
			var err error
			if t.Hop.Claims, err = parseClaims(claims); err != nil {
				return exit.Wrong("--%w", err)
			}
			services.web = append(services.web, several.stubs()...)
			if err := cmp.Or(several.shareVariables(services.web), services.apply(&t), rules.apply(&t.Hop)); err != nil {
				return err
			}
			if err := readRequest(c.Flags(), &t); err != nil {
				return err
			}
			if err := checkHealth(t.Hop.Health, t.Hop.Replicas, t.Hop.Request != ""); err != nil {
				return exit.Wrong("--%w", err)
			}
			if with != "" {
				t.Hop.With = strings.Split(with, ",")
			}
			err = checkCampaign(c.Flags(), o)
			if err == nil {
				o.Replay, err = p.execSchedule(c.Flags(), file)
			}
			if err != nil {
				return err
			}
			if kills > 0 {
				o.Schedules = 1 + kills
			}
			t.Command, t.Hop.Without, t.NoFlood = args, o.Without, c.Flags().Changed("records")
			t.FixedPartitions = c.Flags().Changed("partitions")
			t.Given = c.Flags().Changed
			if !t.Given("records") {
				t.Hop.Records = input.DefaultRecords(t.Hop.Input, input.Options{Topic: t.Hop.Topic})
			}
			defer allowGarbage(100, 24<<20)() // each worker holds the history of up to 20 rounds
			var opened servers.Campaign
			defer opened.Close()
			open := func(prepared []json.RawMessage) error {
				opened.Shared, t.Prepared = prepared, opened.Share
				return databases.openAll(c.Context(), &t, o, &several, &opened)
			}
			if worker.Is() {
				return t.RunAsWorker(c.Context(), open)
			}
			talk := p.openConsole(filepath.Join(t.Out, logFile), t.WaitStatus.Longest)
			talk.printed = len(several.builds(c.Flags().Lookup("build").Value.String()))
			for _, text := range several.warnings {
				talk.note(text)
			}
			t.Start.Omissions = several.omissions
			if err = open(nil); err != nil {
				err = p.endExec(c.Context(), &t, nil, t.WithGuesses(err), nil)
			} else {
				err = p.exec(c.Context(), &t, o, repeated(c))
			}
			if err != nil && p.reported.line == nil && harness.In(err) == nil { // see [program.reportFailedExec]
				talk.finish(err.Error())
			}
			return err
		},
	}
	fl := c.Flags()
	fl.SetInterspersed(false)
	records.add(fl)
	fl.StringVar(&t.Sink, "sink", "", "shell command that prints a line for each result that the test cannot see, as in a file or "+
		"a server of your own. The test already sees topics, S3, its databases and the services of --web")
	fl.StringVar(&claims, "claim", "", "guarantee to test: at-least-once, at-most-once, exactly-once, in-order, "+
		"latest-wins, same-state, once-per-event, all-or-nothing, no-poison-pill or no-needless-duplicates, several with commas "+
		"(default: at-least-once, and same-state for tables without IDs. If a rule would detect a lost write in a sink, "+
		"it replaces this default there)")
	fl.StringVar(&with, "with", "", "what to add, with commas. Unusual records: tombstones, unreadable, unstorable, large, aborted, resent. "+
		"Faults: hang, adds-partition, wipe (empties --state), downtime (on the real clock). retries repeats a request that got no response")
	databases.add(fl, &t.Migrate)
	fl.StringVar(&t.Objects, "objects", "", "`folder` with the objects that S3 has when a run begins. Its subfolders are the buckets")
	fl.StringVar(&t.Hop.FirstRows, "first-rows", "", "`file` of SQL, or COLLECTION.json, with rows that must exist before a run. It is loaded once for each input record, with {id} for its ID")
	fl.StringVar(&t.Reset, "reset", "", "shell command that restores the first state of your own database before each run, so that "+
		"the sums that --sink prints can be compared")
	fl.StringArrayVar(&t.State, "state", nil, "`FOLDER` in which the program keeps state, relative to --dir. Each run and each replica gets its own, empty at first")
	rules.declare(fl)
	statementFlags(fl, &t.Hop)
	producerFlags(fl, &t)
	healthFlag(fl, &t.Hop.Health)
	services.declare(fl)
	fl.StringVar(&t.Hop.Topic, "from", "", "topic that gets the input, if the program reads several and --input names no topic")
	fl.StringVar(&t.Hop.Group, "group", "", "consumer group to judge, if the program has several")
	fl.IntVar(&t.Hop.Records, "records", 40, "input records for each topic in a run. The test may send more if the file of samples is long, "+
		"or if the program commits by a timer")
	fl.Int32Var(&t.Hop.Partitions, "partitions", 2, "partitions of each topic")
	fl.IntVar(&t.Hop.Replicas, "replicas", 1, "processes that run the program, in one group")
	fl.StringVar(&brokers, "brokers", "", "test on this Kafka cluster, host:port, instead of a broker of its own. The names of "+
		"topics and groups get a prefix there")
	fl.BoolVar(&yes, "yes", false, "confirm that the test may use brokers on another machine")
	addStatedDefaults(fl)
	campaignFlags(fl, &o)
	fl.Var(&o.Shard, "shard", "run this part of the fault table, and write its result for live merge")
	fl.Uint64Var(&o.Seed, "seed", 1, "seed for bursts of input, and for the random runs after the table")
	fl.IntVar(&kills, "kills", 0, "how many runs to make (default: the whole fault table). Each kind of write gets a kill and a refusal, even beyond this limit")
	c.MarkFlagsMutuallyExclusive("kills", "for")
	fl.StringVar(&file, "schedule", "", "replay only this saved schedule")
	fl.StringVar(&t.Out, "out", "exec", "folder for the report, the log, and the files of a run that breaks the guarantee")
	addProgramStartFlags(fl, &t.Start)
	addIsolationFlags(fl, &t.Start)
	p.addClockFlagAndReexec(c, &t.Start)
	p.withBuild(c, &several)
	p.withHost(c, &several)
	withSecrets(c)
	withTimeout(c)
	p.withResults(c, &t, &o, &several)
	return c
}

// parseClaims reads names with commas between them.
func parseClaims(names string) (parsed []claims.Claim, err error) {
	for _, name := range strings.FieldsFunc(names, func(r rune) bool { return r == ',' }) {
		claim := claims.Claim(strings.ReplaceAll(name, "-", " "))
		if all := claims.All(); !slices.Contains(all, claim) {
			return nil, fmt.Errorf("claim %s: want one of %q, with - for each blank", name, all)
		}
		parsed = append(parsed, claim)
	}
	return parsed, nil
}

// shell quotes words for a shell.
func shell(words ...string) string {
	var all []string
	for _, w := range words {
		if strings.Contains(w, " = '") && !strings.ContainsAny(w, "\"$`\\!") { // as people quote a condition of SQL
			w = `"` + w + `"`
		} else {
			w = fit.ShellWord(w)
		}
		all = append(all, w)
	}
	return strings.Join(all, " ")
}

// repeated returns the words of a command with the flags that were set, except those that a schedule replaces.
func repeated(c *cobra.Command) []string {
	words := []string{os.Args[0], c.Name()}
	c.Flags().Visit(func(f *pflag.Flag) {
		if !options.Has(f, options.FromFile) && !slices.Contains(append([]string{"schedule", "world", "mutant", "timeout"}, ofCampaign...), f.Name) {
			words = append(words, flagWords(f)...)
		}
	})
	return words
}

// flagWords returns --NAME=VALUE for each time that a flag was given.
func flagWords(f *pflag.Flag) (words []string) {
	values := []string{f.Value.String()}
	if several, ok := f.Value.(*statementFlag); ok {
		values = several.given
	} else if several, ok := f.Value.(pflag.SliceValue); ok && f.Value.Type() == "stringArray" {
		values = several.GetSlice()
	}
	for _, value := range values {
		words = append(words, "--"+f.Name+"="+value)
	}
	return words
}

// exec tests a program and prints what it guarantees. again is the command line without the program.
func (p *program) exec(ctx context.Context, t *exec.Program, o runner.Options, again []string) error {
	if err := saveUnfinishedShard(t, o, ""); err != nil {
		return err
	}
	c := p.console
	tell, clear, found := c.tell, c.clear, ""
	o.Tell = func(doing string) { tell(found + doing) }
	o.Expect, o.Announce, o.Note, o.Asked = c.expect, c.warn, c.note, askEarly(flagsFor, c.warn)
	o.Found = func(b props.Broken, s schedule.Schedule) {
		found = fmt.Sprintf("a run has broken %q; ", brokenClaim(t, b.Property))
		c.announce(plainWords(t, found+"the test "+runner.Describe(s)))
	}
	outer := ctx // a refused connection does not end it
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	end, err := t.Open(c.warn, c.note, stop)
	if err != nil {
		return err
	}
	defer end()
	if t.Migrate != "" || slices.ContainsFunc(t.Members, func(m exec.Member) bool { return m.Migrate != "" }) {
		tell("migrations")
		if err := t.RunMigration(ctx); err != nil {
			if clear(); t.RefusedConnectionErr() != nil {
				return err
			}
			return p.endExec(ctx, t, nil, t.WithGuesses(err), again)
		}
	}
	t.PostponeLaterWork(o)
	for {
		if ended, err := p.discover(outer, ctx, t, tell, again); ended {
			return err
		}
		p.introduce(t)
		tell(firstRuns)
		out, err := t.Test(ctx, o)
		beginsAgain := false
		if err == nil {
			if beginsAgain, err = t.FindsLaterWork(ctx, o, out); err != nil {
				out = nil // it has not held yet
			}
		}
		if clear(); t.RefusedConnectionErr() != nil {
			return t.RefusedConnectionErr()
		}
		if found = ""; beginsAgain {
			continue
		}
		if err == nil {
			saveLCOV(t, out)
			err = saveShard(t, o, out)
		}
		return p.endExec(ctx, t, out, err, again)
	}
}

// discover plays the first runs, and reports whether they have ended the test. A refused connection ends ctx, but not outer.
func (p *program) discover(outer, ctx context.Context, t *exec.Program, tell func(string), again []string) (ended bool, _ error) {
	tell(firstRuns)
	done := 0
	err := t.Discover(ctx, func() {
		done++
		tell(fmt.Sprintf("%s (%d done)", firstRuns, done))
	})
	p.console.clear()
	diagnosis := t.Diagnosis()
	whereOutputIs := p.console.saveOutput(diagnosis.Output())
	explained := func(text string, err error) string {
		defer p.console.clear()
		return text + whereOutputIs + diagnosis.DiagnoseMissingSettings(outer, err, tell)
	}
	switch setting, _ := errors.AsType[*message.SettingError](err); {
	case t.RefusedConnectionErr() != nil:
		return true, exit.Failed(errors.New(explained(t.RefusedConnectionErr().Error(), t.RefusedConnectionErr())))
	case err == nil:
		return false, nil
	case errors.As(err, new(exit.Error)) || harness.In(err) != nil || ctx.Err() != nil:
		return true, p.endExec(ctx, t, nil, err, again)
	case setting != nil && setting.Wrong:
		return true, exit.Wrong("%s", message.WithFlags(err))
	case errors.Is(err, verdict.ErrNotTested) || diagnosis.HasUnservedRequest():
		return true, p.reportExec(t, runner.Untestable(explained(diagnosis.Explain(err), err)), again)
	}
	return true, exit.Failed(errors.New(explained(diagnosis.Explain(err), err)))
}

// introduce says what the program reads and writes.
func (p *program) introduce(t *exec.Program) {
	seen := ""
	if stored, took := t.DiscoveryWrittenCountAndTime(); stored > 0 { // else it writes only sums
		seen = fmt.Sprintf(", %d stored, %.1f s", stored, took.Seconds())
	}
	unit := map[bool]string{true: "entities", false: "records"}[t.DiscoveredHop().Delivery.Entities]
	if !p.json {
		p.console.print(p.out, strings.TrimSpace(flowLines(t)))
	}
	p.console.note(fmt.Sprintf("without faults: %d %s%s%s", t.Hop.Records*len(t.DiscoveredHop().Topics()), unit, seen, props.HoldingLines(t.DiscoveredHop().Holdings)))
}

// execSchedule loads the file of --schedule, if there is one.
func (p *program) execSchedule(fl *pflag.FlagSet, file string) (*schedule.Schedule, error) {
	if file == "" {
		return nil, nil
	}
	s, err := schedule.Load(file)
	if err == nil && s.World != programs.World {
		err = fmt.Errorf("%s is of world %s: `live run --schedule` plays it", file, s.World)
	}
	if err == nil && len(s.Records) > 0 {
		err = fmt.Errorf("%s has lines \"record\", which only Go tests use: give the records by --input", file)
	}
	if err != nil {
		return nil, exit.Wrong("%w", err)
	}
	if err := unused(fl, "with --schedule", "kills", "for", "workers"); err != nil { // older replay lines have these
		fmt.Fprintln(p.err, "live:", err)
	}
	return &s, unused(fl, "with --schedule", "seed", "without", "keep-going", "shard")
}
