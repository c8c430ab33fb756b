package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"

	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/target"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/disk"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/trust"
	"github.com/hopcheck/hopcheck/sim/internal/live/runtimes/nodetimers"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
)

// Command is a program and its arguments.
type Command struct {
	Args []string `json:"args"`
	// State is a folder for the program's files. It outlives the program's processes, but not the run.
	State string `json:"state"`
	// Volumes are its own folders at other paths.
	Volumes disk.Volumes `json:"volumes,omitzero"`
	// Files says where it may write, if it is isolated.
	Files disk.Files `json:"created,omitzero"`
	// Test says that the program is the binary of a Go test that calls [sim.CheckHop]. It reaches its servers by
	// any address. Dir is the folder of its package. For another program, it is an absolute path or "".
	Test bool   `json:"test,omitempty"`
	Dir  string `json:"dir,omitempty"`
	// Replicas is how many run at once, 0 for one.
	Replicas int `json:"replicas,omitempty"`
	// Board is the folder of the switchboard that has Ports, and the usual ports of Fronts.
	Board string `json:"board,omitempty"`
	Ports Ports  `json:"ports,omitzero"`
	// Isolation says how its connections are decided, by the guard at the socket Guard. Without these, they are not.
	Isolation sandbox.Level   `json:"isolation,omitempty"`
	Guard     string          `json:"guard,omitempty"`
	Network   sandbox.Network `json:"network,omitempty"`
	// NoProxy are hosts, or "*", that it must not reach through the proxy of a front.
	NoProxy []string `json:"no_proxy,omitempty"`
	// Trust has the CA of its servers. NoTLS asks it to use no TLS for Kafka.
	Trust trust.Folder `json:"trust,omitempty"`
	NoTLS bool         `json:"no_tls,omitempty"`
	// Withheld are variables of the test that the program must not get.
	Withheld []string `json:"withheld,omitempty"`
	// Partitions is how many partitions a topic gets if the program asks for it and it does not exist.
	Partitions int32 `json:"partitions"`
	// Fronts lead to its other servers.
	Fronts []Front `json:"fronts,omitempty"`
	// Request is as in [sim.Hop], and goes to Port, or to a free one. Relay is a shell command for a second program,
	// which Replicas counts too.
	Request string      `json:"request,omitempty"`
	Port    string      `json:"port,omitempty"`
	Relay   string      `json:"relay,omitempty"`
	Health  HealthCheck `json:"health,omitzero"`
	// Members replace Args by several programs. Replicas counts the processes of all.
	Members []Member `json:"members,omitempty"`
	member  *Member  // that runs, or the relay
	before  int      // replicas of other programs, whose listeners come first
	// SmallIDs says that the IDs of records may be numbers of 32 bits.
	SmallIDs bool `json:"small_ids,omitempty"`
	// FirstID is the number in the ID of the first record. Each round begins IDsPerRound later, unless that is 0.
	FirstID     int `json:"first_id,omitempty"`
	IDsPerRound int `json:"ids_per_round,omitempty"`
	// Keys are the fields and headers of its HTTP requests that have an idempotency key.
	Keys []string `json:"keys,omitempty"`
	// ShortLifetimes asks its pools to replace their connections soon.
	ShortLifetimes bool              `json:"short_lifetimes,omitempty"`
	Java           Java              `json:"java,omitzero"`
	Python         Python            `json:"python,omitzero"`
	Node           nodetimers.Script `json:"node,omitempty"`
	// Target is where it runs. The run's manifest has it.
	Target target.Target `json:"-"`
}

// StateName is the environment variable with the folder State.
const StateName = "HOPCHECK_DIR"

// World is the name of the world in which a program runs.
const World = "program"

// World returns the program as a world of which nothing more is known.
func (c Command) World() scenario.World {
	w := hop.Hop{Settings: c.hop()}.Draft(World)
	w.ReadBy(c.Reader())
	return w
}

// Ended begins the error of a program that ended by itself. It is started again even after status 0, like a job
// that runs every minute.
const Ended = "the program ended by itself: "

// run runs the program until it ends. The program is a process of its own, so a panic is one of the test.
func (c Command) run(ctx context.Context) error {
	return harness.Call("the proxy of the program", func() error { return c.startAndWait(ctx) })
}

func (c Command) startAndWait(ctx context.Context) error {
	if err := cmp.Or(harness.Failed("the folder of the run", os.MkdirAll(c.State, 0o700)), c.enter()); err != nil {
		return err
	}
	env := c.env(ctx)
	a := c.newAccess(env, false)
	a.failed.Notify = EndLife
	a.obey(ctx)
	args, own, err := a.open(c.withJar(), os.Environ())
	if err != nil {
		return err
	}
	own = append(own, fmt.Sprintf("%s=%d", hop.ReplicaEnv, c.ownReplica(env)), fmt.Sprintf("%s=%d", hop.LifeEnv, env.Incarnation.Life))
	port, err := c.sendRequests(ctx)
	if err != nil {
		return err
	}
	if own, err = c.withJava(slices.Concat(own, c.lifetimes(), portVariables(port)), env.Incarnation.Replica); err != nil || ctx.Err() != nil {
		return err
	}
	if c.Isolation == sandbox.Filter { // some systems let a process read only the memory of its descendants
		sandbox.AdoptOrphans()
	}
	observed, record, err := c.Python.observe(c.Node.Environment(args, own))
	if err != nil {
		return harness.Failed("the folder of the run", err)
	}
	p, err := a.start(sandbox.Command{
		Args: args, Env: observed, Dir: c.Dir,
		Stdout: os.Stderr, Stderr: os.Stderr, // the log of this process
	})
	if machineIsFull(err) {
		return harness.Failed("the start of the program", err)
	} else if err != nil {
		return fmt.Errorf(Ended+"%w", err)
	}
	go a.watchHealth(ctx, own, port)
	defer context.AfterFunc(ctx, func() {
		_ = record.NoteStop() // otherwise its shutdown counts as work, and fewer branches are named
		terminate()
	})()
	if err = p.Wait(); ctx.Err() != nil {
		if p.AwaitOrphans(); err == nil { // they may outlive their start script, and need the tap to finish their work
			return nil
		}
	}
	return fmt.Errorf(Ended+"%w", cmp.Or(err, errors.New("exit status 0")))
}

// machineIsFull reports whether an error says that the machine has no room for another process or file.
func machineIsFull(err error) bool {
	full := []syscall.Errno{syscall.EAGAIN, syscall.ENOMEM, syscall.EMFILE, syscall.ENFILE, syscall.ENOSPC}
	return slices.ContainsFunc(full, func(e syscall.Errno) bool { return errors.Is(err, e) })
}

// lifetimes returns the variables for ShortLifetimes. Spring's pool replaces a connection after 30 minutes, and no run can
// wait for that. It takes no less than 30 s.
func (c Command) lifetimes() []string {
	const name = "SPRING_DATASOURCE_HIKARI_MAXLIFETIME"
	if !c.ShortLifetimes || os.Getenv(name) != "" {
		return nil
	}
	return []string{name + "=30000"}
}

// EndLife ends this process after a failure of the test. Its events do not say how it has ended, so its supervisor fails the run.
func EndLife(failure error) {
	fmt.Fprintf(os.Stderr, "\nlive: %s: %v\n", harness.In(failure).Part, harness.In(failure).Err) // the program may have begun a line
	os.Exit(exit.NotRun)
}

// terminate sends SIGTERM to the program and to what it has started, because a start script may not pass it on. They
// are in the process group that this process leads. This process has got the signal already.
func terminate() {
	sandbox.AdoptOrphans()
	_ = syscall.Kill(-os.Getpid(), syscall.SIGTERM) // to its own group: it cannot fail
}
