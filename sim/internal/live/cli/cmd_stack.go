package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/local"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/screen"
	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

func (p *program) upCommand() *cobra.Command {
	var o local.Options
	c := &cobra.Command{
		Use:     "up",
		Example: "--brokers 1\n--kafka-only --install",
		Short:   "Start a local stack of real servers",
		Long: "Up starts Apache Kafka, PostgreSQL and an S3 server as processes of this\n" +
			"machine, which listen on 127.0.0.1 only, waits until each answers, and prints\n" +
			"the environment to use: eval \"$(live up)\". They run until `live down`.\n\n" +
			"The first time it fetches Kafka with Maven and builds the S3 server, into the\n" +
			"cache folder of the user. KAFKA_HOME, JAVA_HOME and POSTGRES_HOME are used where\n" +
			"they are set.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return p.up(c.Context(), o) },
	}
	p.addDir(c)
	c.Flags().IntVar(&o.Brokers, "brokers", 3,
		fmt.Sprintf("brokers of the Kafka cluster, 1 to %d", local.MaxBrokers))
	c.Flags().StringVar(&o.Kafka, "kafka", local.DefaultKafka, "version of Kafka to fetch")
	c.Flags().BoolVar(&o.KafkaOnly, "kafka-only", false,
		"start no PostgreSQL and no S3 server: enough for worlds that store nothing")
	c.Flags().BoolVar(&o.Install, "install", false,
		"install Debian's packages of what is missing, as root")
	return c
}

func (p *program) up(ctx context.Context, o local.Options) error {
	if o.Brokers < 1 || o.Brokers > local.MaxBrokers {
		return exit.Wrong("--brokers %d: want 1 to %d", o.Brokers, local.MaxBrokers)
	}
	began := time.Now()
	clear, tell := p.gauge()
	if !screen.Terminal(p.err) { // in a log each step is a line
		tell = func(doing string) { fmt.Fprintln(p.err, "live:", doing) }
	}
	o.Dir, o.Tell = p.dir, tell
	s, err := local.Up(ctx, o)
	clear()
	if err != nil && ctx.Err() != nil && errors.Is(err, context.Canceled) {
		return exit.With(exit.Undecided, errors.New("interrupted; what was started is stopped: "+
			"`live up` starts it again, `live down` removes it"))
	}
	if err != nil {
		return exit.Failed(err)
	}
	st, err := s.State()
	if err != nil {
		return exit.Failed(err)
	}
	return p.printUp(st, s.Dir(), time.Since(began))
}

func (p *program) envCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "env",
		Short: "Print the environment variables of the local stack",
		Long:  "Env prints the variables that lead to the local stack: eval \"$(live env)\".",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			s, err := local.Open(p.dir)
			if err != nil {
				return exit.Failed(err)
			}
			st, err := s.State()
			if err != nil {
				return exit.Failed(err)
			}
			return p.printUp(st, s.Dir(), time.Since(st.Since))
		},
	}
	p.addDir(c)
	return c
}

// titles are the names of the servers for users.
var titles = map[local.Kind]string{
	local.Kafka: "Apache Kafka", local.Postgres: "PostgreSQL", local.S3: "versitygw (S3)",
}

// environmentLine is what `up --json` prints.
type environmentLine struct {
	Kind  string            `json:"kind"` // environment
	Dir   string            `json:"dir"`
	WallS float64           `json:"wall_s"`
	Env   map[string]string `json:"env"`
}

// printUp prints the environment as shell commands, and the rest as shell comments.
func (p *program) printUp(st local.State, dir string, took time.Duration) error {
	l := environmentLine{
		Kind: "environment", Dir: dir, WallS: milli(took.Seconds()), Env: make(map[string]string),
	}
	// %q keeps a line break in the name of a folder from ending the comment.
	text := fmt.Sprintf("# up for %.1f s in %q; `live down` stops it", took.Seconds(), dir)
	for _, srv := range st.Servers {
		text += fmt.Sprintf("\n# %s: %s %s at %s", srv.Name, titles[srv.Kind], srv.Version, srv.Address)
	}
	for _, v := range st.Environment() {
		l.Env[v.Name] = v.Value
		text += fmt.Sprintf("\nexport %s=%s", v.Name, fit.ShellWord(v.Value))
	}
	return p.say(l, text)
}

func (p *program) statusCommand() *cobra.Command {
	c := &cobra.Command{
		Use:   "status",
		Short: "Say which servers of the local stack run and answer",
		Long: "Status asks every server of the local stack. Its status is 0 where all answer\n" +
			"and 3 where one does not, or there is no stack.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return p.status(c.Context()) },
	}
	p.addDir(c)
	return c
}

// serverLine is a server as `status --json` prints it. What does not apply is left out.
type serverLine struct {
	Kind    string `json:"kind"` // server
	Name    string `json:"name"`
	Version string `json:"version"`
	Address string `json:"address"`
	PID     int    `json:"pid,omitempty"`
	Running bool   `json:"running"`
	Answers bool   `json:"answers"`
	Says    string `json:"says,omitempty"` // why it does not answer
}

func (p *program) status(ctx context.Context) error {
	s, err := local.Open(p.dir)
	if err != nil {
		return exit.Failed(err)
	}
	all, err := s.Status(ctx)
	if err != nil {
		return exit.Failed(err)
	}
	t := screen.Table{Head: []string{"server", "program", "address", "process>", "state"}}
	status := 0
	for _, h := range all {
		l := serverLine{
			Kind: "server", Name: h.Server.Name, Version: h.Server.Version,
			Address: h.Server.Address, PID: h.PID, Running: h.PID != 0,
		}
		state := "answers"
		switch {
		case h.PID == 0:
			state = "does not run"
		case h.Answer != nil:
			l.Says = h.Answer.Error()
			state = "does not answer: " + l.Says
		default:
			l.Answers = true
		}
		if !l.Answers {
			status = exit.NotRun
		}
		if p.json {
			err = errors.Join(err, screen.JSON(p.out, l))
		}
		t.Row("", l.Name, titles[h.Server.Kind]+" "+l.Version, l.Address, fmt.Sprint(l.PID), state)
	}
	if !p.json {
		err = exit.Failed(t.Print(p.out, screen.Colours(p.out), ""))
	}
	if err != nil {
		return err
	}
	return exit.With(status, nil)
}

func (p *program) downCommand() *cobra.Command {
	keep := false
	c := &cobra.Command{
		Use:   "down",
		Short: "Stop the local stack and remove its data",
		Long: "Down stops the servers that `live up` started, and nothing else, and removes\n" +
			"their data. Where nothing is up it says so and has status 0.",
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return p.down(c.Context(), keep) },
	}
	p.addDir(c)
	c.Flags().BoolVar(&keep, "keep", false, "keep data and logs; live up starts on them again")
	return c
}

// downLine is what `down --json` prints.
type downLine struct {
	Kind    string   `json:"kind"` // down
	Dir     string   `json:"dir"`
	Stopped []string `json:"stopped,omitempty"`
	Gone    []string `json:"gone,omitempty"` // servers that had ended before
	Kept    bool     `json:"kept,omitempty"` // the data
}

func (p *program) down(ctx context.Context, keep bool) error {
	s, err := local.Open(p.dir)
	if local.Absent(err) {
		return p.say(downLine{Kind: "down", Dir: p.dir}, "nothing is up in "+p.dir)
	}
	if err != nil {
		return exit.Failed(err)
	}
	before, _ := s.State() // Down says what is wrong with it
	stopped, err := s.Down(ctx, keep)
	if err != nil && ctx.Err() != nil {
		return exit.With(exit.Undecided, errors.New("interrupted: run `live down` again"))
	}
	if err != nil {
		return exit.Failed(err)
	}
	text := "stopped " + strings.Join(stopped, ", ")
	if len(stopped) == 0 {
		text = "nothing ran"
	}
	if keep {
		text += "; data and logs are in " + s.Dir()
	}
	l := downLine{Kind: "down", Dir: s.Dir(), Stopped: stopped, Kept: keep}
	for _, server := range before.Servers {
		if !slices.Contains(stopped, server.Name) {
			l.Gone = append(l.Gone, server.Name)
		}
	}
	return p.say(l, text)
}
