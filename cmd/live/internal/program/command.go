package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/cmd/live/internal/target"
	"github.com/hopcheck/hopcheck/cmd/live/internal/trust"
	"github.com/hopcheck/hopcheck/sim"
)

// Command is a program and its arguments.
type Command struct {
	Args []string `json:"args"`
	// State is a folder for the program's files. It outlives the program's processes, but not the run.
	State string `json:"state"`
	// Test says that the program is the binary of a Go test that calls [sim.CheckHop]. It reaches its servers by
	// any address. Dir is the folder of its package.
	Test bool   `json:"test,omitempty"`
	Dir  string `json:"dir,omitempty"`
	// Replicas is how many run at once, 0 for one.
	Replicas int `json:"replicas,omitempty"`
	// Board is the folder of the switchboard that has Ports, and the usual ports of Fronts.
	Board string `json:"board,omitempty"`
	Ports Ports  `json:"ports,omitzero"`
	// Trust has the CA of its servers. NoTLS asks it to use no TLS for Kafka.
	Trust trust.Folder `json:"trust,omitempty"`
	NoTLS bool         `json:"no_tls,omitempty"`
	// Partitions is how many partitions a topic gets if the program asks for it and it does not exist.
	Partitions int32 `json:"partitions"`
	// Fronts lead to its other servers.
	Fronts []Front `json:"fronts,omitempty"`
	// Request is as in [sim.Hop], and goes to Port, or to a free one. Relay is a shell command for a second program,
	// which Replicas counts too.
	Request  string `json:"request,omitempty"`
	Port     string `json:"port,omitempty"`
	Relay    string `json:"relay,omitempty"`
	relaying bool
	// SmallIDs says that the IDs of records may be numbers of 32 bits.
	SmallIDs bool `json:"small_ids,omitempty"`
	// FastClock is the library that gives it a faster clock, or "".
	FastClock string `json:"fast_clock,omitempty"`
	Java      Java   `json:"java,omitzero"`
	// Target is where it runs. The run's manifest has it.
	Target target.Target `json:"-"`
}

// StateName is the environment variable with the folder State.
const StateName = "HOPCHECK_DIR"

// World is the name of the world in which a program runs.
const World = "program"

// World returns the program as a world of which nothing more is known.
func (c Command) World() sim.World {
	w := c.hop().Draft(World)
	w.Naming = sim.NamingBy(c.Reader())
	return w.Synced()
}

// Ended begins the error of a program that ended by itself. It is started again even after status 0, like a job
// that runs every minute.
const Ended = "the program ended by itself: "

// run runs the program until it ends.
func (c Command) run(ctx context.Context) error {
	if err := os.MkdirAll(c.State, 0o700); err != nil {
		return err
	}
	env := c.env(ctx)
	kafka, store, err := c.serve(env)
	if err != nil {
		return err
	}
	own, err := c.relay(env, os.Environ())
	if err != nil {
		return err
	}
	if c.Args, err = c.relay(env, c.Args); err != nil {
		return err
	}
	args, own, err := c.openFronts(env, own)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Cancel = terminate
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr // the log of this process
	cmd.Env = append(environment(own, kafka.String(), "http://"+store.String()),
		StateName+"="+c.State, fmt.Sprintf("%s=%d", sim.ReplicaEnv, env.Incarnation.Replica),
		fmt.Sprintf("%s=%d", sim.LifeEnv, env.Incarnation.Life))
	cmd.Env = append(cmd.Env, c.security()...)
	cmd.Env = append(cmd.Env, c.clock()...)
	if cmd.Dir = c.Dir; c.Test {
		cmd.Env = append(cmd.Env, sim.BrokerEnv+"="+kafka.String())
	}
	port, err := c.sendRequests(ctx)
	if err != nil {
		return err
	}
	if cmd.Env, err = c.withJava(append(cmd.Env, port...), env.Incarnation.Replica); err != nil {
		return err
	}
	if err = c.runClocked(cmd); ctx.Err() != nil {
		awaitOrphans()
	}
	if errors.Is(err, context.Canceled) { // status 0 after SIGTERM
		return nil
	}
	if err != nil {
		return fmt.Errorf(Ended+"%w", err)
	}
	return errors.New(Ended + "exit status 0")
}

// brokerNames are the variables that programs read most.
var brokerNames = []string{
	"KAFKA_BOOTSTRAP_SERVERS", "BOOTSTRAP_SERVERS", "KAFKA_BROKERS", "SPRING_KAFKA_BOOTSTRAP_SERVERS",
}

var (
	aboutKafka = regexp.MustCompile(`(?i)kafka|broker|bootstrap`)
	addresses  = regexp.MustCompile(`^[\w.-]+:\d+(,\s*[\w.-]+:\d+)*$`)
)

// environment returns the environment of a program: every variable that seems to name brokers names ours, and
// the AWS SDKs find our object store.
func environment(own []string, broker, store string) []string {
	var all []string
	for _, v := range own {
		name, value, _ := strings.Cut(v, "=")
		if aboutKafka.MatchString(name) && addresses.MatchString(value) {
			value = broker
		}
		all = append(all, name+"="+value)
	}
	all = append(all, hostsAndPorts(own, broker)...)
	for _, name := range brokerNames {
		all = append(all, name+"="+broker)
	}
	if slices.Contains(own, target.OwnStore) {
		all = append(all, "AWS_ACCESS_KEY_ID=hopcheck", "AWS_SECRET_ACCESS_KEY=hopcheck")
	}
	region := cmp.Or(os.Getenv("AWS_REGION"), "us-east-1")
	return append(all, "AWS_ENDPOINT_URL="+store, "AWS_ENDPOINT_URL_S3="+store, "AWS_REGION="+region,
		"AWS_DEFAULT_REGION="+region, "NO_PROXY=127.0.0.1,localhost", "no_proxy=127.0.0.1,localhost",
		"PYTHONUNBUFFERED=1")
}
