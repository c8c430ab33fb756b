package cli

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/target"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/cmd/simrun/screen"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

func (p *program) execCommand() *cobra.Command {
	t := trial{patience: firstPatience, usual: true}
	var file, claims, brokers, record, input, id string
	var kills int
	var yes bool
	c := &cobra.Command{
		Use:     "exec [flags] -- COMMAND [ARGUMENT...]",
		Example: "-- python billing.py\n--sink 'cat invoices.txt' -- node billing.js",
		Short:   "Test a Kafka consumer in any language",
		Long: "Exec runs a Kafka consumer, unchanged, with a broker and an S3 server of its own. It finds out\n" +
			"what the program reads and where it writes, kills it when it commits or writes, starts it\n" +
			"again, and says which records are lost.",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return exit.Wrong("no program: live exec -- python billing.py")
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			if _, err := exec.LookPath(args[0]); err != nil {
				return exit.Wrong("no program %q: %w", args[0], errors.Unwrap(err))
			}
			if t.values = []string{record}; !strings.Contains(record, idMark) {
				return exit.Wrong("--record has no %s where the ID of a record belongs", idMark)
			}
			if (input == "") != (id == "") {
				return exit.Wrong("--input and --id belong together")
			}
			if input != "" {
				var err error
				if t.values, err = templates(input, id); err != nil {
					return err
				}
			}
			if min(t.records, int(t.hop.Partitions), t.hop.Replicas, kills, t.workers) < 1 {
				return exit.Wrong("--records, --partitions, --replicas, --kills and --workers: want 1 or more")
			}
			if brokers != "" {
				at, err := target.Named(brokers)
				if err == nil {
					err = at.Allow(yes)
				}
				if err != nil {
					return exit.Wrong("--brokers: %w", err)
				}
				t.brokers = &at
			}
			for _, name := range strings.Split(claims, ",") {
				claim := sim.Claim(strings.ReplaceAll(name, "-", " "))
				if all := append(sim.Claims(), sim.SameState); !slices.Contains(all, claim) {
					return exit.Wrong("--claim %s: want one of %q, with - for each blank", name, all)
				}
				t.hop.Claims = append(t.hop.Claims, claim)
			}
			t.command = args
			return p.exec(c.Context(), &t, file, kills, shell(os.Args[0])+" exec "+changed(c.Flags()))
		},
	}
	fl := c.Flags()
	fl.SetInterspersed(false)
	fl.StringVar(&record, "record", `{"id":"`+idMark+`"}`, "value of each record, with "+idMark+" in the place of its ID")
	fl.StringVar(&input, "input", "", "file with values of records, a JSON object on each line, instead of --record")
	fl.StringVar(&id, "id", "", "field of these values that gets the ID of each record: order_id, or order.id")
	c.MarkFlagsMutuallyExclusive("record", "input")
	fl.StringVar(&t.sink, "sink", "", "shell command that prints a line for each result, if the program writes neither to a "+
		"topic nor to S3")
	fl.StringVar(&claims, "claim", "at-least-once", "guarantee to test: at-least-once, at-most-once, exactly-once, in-order, "+
		"latest-wins or same-state, several with commas")
	statementFlags(fl, &t.hop)
	fl.StringVar(&t.hop.Topic, "from", "", "topic to fill, if the program reads several")
	fl.StringVar(&t.hop.Group, "group", "", "consumer group to judge, if the program has several")
	fl.IntVar(&t.records, "records", 40, "records in each run, more if the program commits by a timer")
	fl.Int32Var(&t.hop.Partitions, "partitions", 2, "partitions of each topic")
	fl.IntVar(&t.hop.Replicas, "replicas", 1, "processes that run the program, in one group")
	fl.StringVar(&brokers, "brokers", "", "test on this Kafka cluster, host:port, instead of a broker of its own. The names of "+
		"topics and groups get a prefix there")
	fl.BoolVar(&yes, "yes", false, "use brokers of another machine")
	fl.IntVar(&t.workers, "workers", runtime.NumCPU(), "runs at once, if the program takes the address of the broker from its "+
		"environment")
	fl.IntVar(&kills, "kills", 10, "most runs with a kill, unless one breaks the guarantee")
	fl.DurationVar(&t.limit, "for", 0, "run for this long instead of a number of kills")
	c.MarkFlagsMutuallyExclusive("kills", "for")
	fl.StringVar(&file, "schedule", "", "run this schedule alone, which an earlier run has saved")
	fl.StringVar(&t.out, "out", "exec", "folder for the files of a run that breaks the guarantee")
	return c
}

var bare = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// shell quotes words for a shell.
func shell(words ...string) string {
	var all []string
	for _, w := range words {
		if !bare.MatchString(w) {
			w = "'" + strings.ReplaceAll(w, "'", `'\''`) + "'"
		}
		all = append(all, w)
	}
	return strings.Join(all, " ")
}

// changed returns the flags that were set, to repeat the command with another schedule.
func changed(all *pflag.FlagSet) (text string) {
	all.Visit(func(f *pflag.Flag) {
		if several, ok := f.Value.(*statementFlag); ok {
			for _, value := range several.given {
				text += shell("--"+f.Name+"="+value) + " "
			}
		} else if f.Name != "schedule" {
			text += shell("--"+f.Name+"="+f.Value.String()) + " "
		}
	})
	return text
}

// execLine is what exec --json prints.
type execLine struct {
	Kind    string   `json:"kind"` // exec
	Topic   string   `json:"topic"`
	Group   string   `json:"group"`
	Sinks   []string `json:"sinks"`
	Verdict string   `json:"verdict"` // held, broken, not tested
	Broken  []string `json:"broken,omitempty"`
	Witness string   `json:"witness,omitempty"`
	Runs    int      `json:"runs"`
	Kills   int      `json:"kills"` // that struck while a record was being processed
	Fault   string   `json:"fault,omitempty"`
	File    string   `json:"file,omitempty"`
	Page    string   `json:"page,omitempty"` // the picture of the history
	Again   string   `json:"again,omitempty"`
	WallS   float64  `json:"wall_s"`
	// Holdings are the sinks after the run that broke a claim, or else without faults.
	Holdings []props.Holding `json:"holdings,omitempty"`
	Answers  []sim.Answer    `json:"answers,omitempty"`
	Unless   string          `json:"unless,omitempty"` // the flag that corrects an inference on which the verdict rests
	Why      string          `json:"why,omitempty"`    // it was not tested
}

// exec tests a program and prints what it guarantees. again is the command line without the program.
func (p *program) exec(ctx context.Context, t *trial, file string, kills int, again string) error {
	var given *schedule.Schedule
	if file != "" {
		s, err := schedule.Load(file)
		if err == nil && s.World != programs.World {
			err = fmt.Errorf("%s is of world %s: `live run --schedule` plays it", file, s.World)
		}
		if err != nil {
			return exit.Wrong("%w", err)
		}
		given = &s
	}
	clear, tell := p.gauge()
	defer clear()
	t.tell = func(string) { tell("without faults") }
	found, calm, err := t.find(ctx)
	clear()
	l := execLine{Kind: "exec", Topic: found.Topic, Group: found.Group, Verdict: held, Holdings: found.Holdings}
	for _, sink := range found.Sinks { // scripts know the lines of --sink as objects
		l.Sinks = append(l.Sinks, strings.Replace(sink, printedSink, "objects", 1))
	}
	if errors.Is(err, sim.ErrNotTested) {
		return p.notTested(l, helpfulFlags.Replace(err.Error()))
	}
	if err != nil {
		return err
	}
	defer calm.forget()
	if !p.json {
		fmt.Fprintf(p.out, "%s reads %s as group %s and writes %s\nwithout faults: %d records, %d stored, %.1f s\n%s",
			shell(t.command...), found.Topic, model.Printable(found.Group), strings.Join(found.Sinks, " and "), t.records,
			calm.seen.written, calm.seen.last.Sub(calm.seen.began).Seconds(), holdingLines(found.Holdings))
	}
	began := time.Now()
	if err := calm.judgeAgain(found.World); err != nil {
		return err
	}
	if calm.Broken = props.Judge(calm.History, found.World.Properties); len(calm.Broken) > 0 {
		return p.caught(calm, found, l, nil, again)
	}
	if t.limit > 0 {
		kills = 1 + int(t.limit/time.Second)*t.workers // more than there is time for
	}
	plans := t.plan(calm, found, kills)
	if given != nil {
		plans = [][]schedule.Fault{given.Faults}
	}
	if t.records != t.hop.Records {
		if err := t.referAgain(ctx, found); err != nil {
			return err
		}
	}
	tally := found.Tally()
	t.tell = func(string) { tell(fmt.Sprintf("run %d of %d: %s", l.Runs+1, len(plans), where(plans[l.Runs]))) }
	for faults, a := range t.playAll(ctx, found.World, plans, &err) {
		if err := t.confirm(ctx, found, a); err != nil {
			return err
		}
		clear()
		if given != nil {
			for _, f := range a.Unfired {
				fmt.Fprintf(p.err, "this fault did not strike, because its event did not come: %s\n", f)
			}
		}
		l.Runs++
		l.Kills += inHand(a.History, found)
		l.WallS = milli(time.Since(began).Seconds())
		if len(a.Broken) > 0 {
			return p.caught(a, found, l, faults, again+"--schedule="+shell(string(a.folder)+"/schedule")+" ")
		}
		for _, b := range props.Judge(a.History, found.World.Measured) {
			tally.Broke(b.Property, t.words(b.Witness))
		}
		tally.Add(a.History)
		if t.limit > 0 && time.Since(began) > t.limit {
			break
		}
	}
	if err != nil {
		return err
	}
	return p.holds(found, l, tally)
}

// unconnected returns an error if the program has not connected to Kafka as it must.
func (a *attempt) unconnected() error {
	switch {
	case len(a.seen.connected) == 0 && a.brokers != nil:
		return errors.New("the program made no connection over `live exec`. It may have used a cluster directly, with its own " +
			"topics: it must take the address from the variable KAFKA_BOOTSTRAP_SERVERS")
	case len(a.seen.connected) == 0 && a.seen.ends == 0:
		return fmt.Errorf("the program made no connection to Kafka within %v. It finds a broker by the "+
			"variable KAFKA_BOOTSTRAP_SERVERS, or at localhost:9092 if nothing else listens there", connectIn)
	case a.seen.usual && a.hop.Replicas > 1:
		return errors.New("the program connects to localhost:9092, whatever its environment says: with --replicas, it must " +
			"take the address from the variable KAFKA_BOOTSTRAP_SERVERS")
	}
	return nil
}

// explained adds to an error what the user can do, and the last output of the program.
func (a *attempt) explained(err error) error {
	var silent sim.NoEffect
	if errors.As(err, &silent) {
		err = fmt.Errorf("the program reads %s, but writes no ID of its records, neither to a topic nor to S3. Each "+
			"record is such as %s. Say by --record what the program understands, and by --sink how to see what it writes "+
			"elsewhere", silent.Topic, strings.ReplaceAll(a.values[0], idMark, "4700000001"))
	}
	if len(a.seen.connected) > 0 && len(a.seen.reads) == 0 {
		err = fmt.Errorf("%w\nOnly consumer groups can be tested, not share groups", err)
	}
	if last := a.output(); last != "" {
		err = fmt.Errorf("%w\nIts last output:\n%s", err, last)
	}
	return err
}

// words replaces terms of the simulation in a text with those of the command line.
func (t *trial) words(text string) string {
	if t.hop.Replicas == 1 {
		text = strings.NewReplacer(". program/0", ". The program", "program/0", "the program").Replace(text)
	}
	return text
}

// claim returns which guarantee a program does not give if it breaks a property.
func (t *trial) claim(found sim.FoundHop, property string) string {
	switch c := found.Claims[property]; {
	case c == "":
		return "processes all records" // it is stuck
	case c == sim.AtMostOnce && !slices.Contains(t.hop.Claims, c):
		return string(sim.ExactlyOnce)
	default:
		return string(c)
	}
}

// caught prints how a run breaks a claim.
func (p *program) caught(
	a *attempt, found sim.FoundHop, l execLine, faults []schedule.Fault, again string,
) error {
	l.Verdict, l.File, l.Page, l.Witness = broken, a.folder.History(), a.folder.Picture(), a.words(a.Broken[0].Witness)
	l.Again = again + "-- " + shell(a.command...)
	a.kept = true
	for _, name := range brokenNames(a.Broken) {
		l.Broken = append(l.Broken, a.claim(found, name))
	}
	how := "even without faults"
	if len(faults) > 0 {
		how = fmt.Sprintf("run %d broke it, after %.0f s", l.Runs, l.WallS)
	}
	colour := screen.Colours(p.out)
	text := fmt.Sprintf("%s, %s\n  %s\n", colour.Bad(l.Broken[0]+": no"), how, l.Witness)
	if len(faults) > 0 {
		l.Fault = where(faults)
		text += "  the test " + l.Fault + "\n"
	}
	l.Holdings = found.Delivery.Account(a.History).Sinks
	text += holdingLines(l.Holdings)
	if c := a.Broken[0].Unless; c != nil {
		l.Unless = flagFor(*c)
		text += "  If " + c.If + ", add " + l.Unless + "\n"
	}
	text += left(l.File, l.Page) + "\n" + colour.Head("replay: "+l.Again)
	return errors.Join(p.say(l, text), exit.With(exit.Broken, nil))
}

// holds prints that no run has broken a claim, and what is known of the other guarantees.
func (p *program) holds(found sim.FoundHop, l execLine, tally *sim.Tally) error {
	if l.Kills == 0 {
		return p.notTested(l, fmt.Sprintf("not tested: in %d runs no kill struck while a record was being processed", l.Runs))
	}
	l.Holdings, l.Answers = tally.Holdings(), tally.Answers()
	if err := tally.Err(); err != nil {
		return p.notTested(l, err.Error())
	}
	var claimed, others string
	for _, a := range l.Answers {
		switch {
		case a.Claimed && a.Verdict == held:
			claimed += fmt.Sprintf("%s in %d runs; %d kills struck while a record was being processed (%.0f s)%s\n",
				screen.Colours(p.out).Good(string(a.Claim)+": held"), l.Runs, l.Kills, l.WallS, a.More)
		case a.Verdict == "no":
			others += fmt.Sprintf("%s: no, and not claimed%s\n", a.Claim, a.More)
		case a.Verdict != held || a.Claim == sim.SameState: // a few kills say little about the other claims
			others += fmt.Sprintf("%s: %s%s\n", a.Claim, a.Verdict, a.More)
		}
	}
	return p.say(l, strings.TrimSpace(claimed+others+holdingLines(l.Holdings[len(found.Holdings):])))
}

// notTested prints why there is no verdict.
func (p *program) notTested(l execLine, why string) error {
	l.Verdict, l.Why = "not tested", why
	return errors.Join(p.say(l, why), exit.With(exit.Undecided, nil))
}
