package engine

import (
	"context"
	"net"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// Process is a program under test. Each of its replicas is started again when it dies.
type Process struct {
	Name     string
	Replicas int // default 1
	// Reader: the history has a note "seen" for each record that the process polls. props.NoAbortedVisible needs
	// it.
	Reader bool
	// Last: the process starts after all input is processed and faults have ended, to read and report the result.
	// The run ends when it returns nil.
	Last bool
	// Spared: random schedules have no faults for it. A saved schedule can.
	Spared bool
	// Run does what the main function of the program does. It is called for each start. If it returns nil, its
	// work is done, and it is not started again. After an error or a panic it is started again.
	//
	// At a SIGTERM, ctx ends. Run then has its grace period to return, and is started again even if it returns nil. At a
	// simulated kill, ctx ends too. Deferred functions run, but nothing that they send arrives.
	Run func(ctx context.Context, env Env) error
}

// Env has what a process can use in a run. Each start gets a new one.
type Env struct {
	// Prefix begins the names of topics, groups and transactional ids of this run: see [Env.Of]. It is
	// empty in a simulation.
	Prefix string
	// Kafka are options for franz-go clients. Append them after your own. On real servers they are required. In a
	// simulation, they are only needed for [Process.Reader], and for properties about sends and acknowledgements,
	// such as props.AckedIsStored.
	Kafka []kgo.Opt
	// Objects is an object store.
	Objects tap.Store
	// Call makes a call to a database or another server of your own. A schedule can kill the process there, and
	// lose or delay the call. See [boundary.Life.Call].
	Call func(ctx context.Context, c tap.Call) error
	// Outside is what World.Outside returned for this run. OnEnd registers a function that is called when the process
	// ends, also by a kill. Use it to close what the process has open in Outside, such as a transaction. It must
	// not block.
	Outside any
	OnEnd   func(f func())
	// Inbox has the requests of World.Asks.
	Inbox Inbox

	dialOwn func(port string) (net.Conn, error) // see [OwnPorts]. It is no exported field, because users have this type

	Incarnation
	Notes
}

// Of returns the name that a topic, a group or a transactional id has in this run. In a simulation it is the name
// itself. On real servers it has a prefix, so that a run touches nothing else. Keys of objects need no Of.
func (e Env) Of(name string) string { return e.Prefix + name }

// Inbox has the requests of applications to a process. A request comes again if the process dies before it
// answers, or if the answer is not [model.Done]. It is safe for concurrent use.
type Inbox interface {
	// Next waits for the next request. It returns false when all requests are done, when ctx ends, and when the
	// process is dead.
	Next(ctx context.Context) (Ask, bool)
	// Answer tells the caller the outcome of its request.
	Answer(a Ask, o model.Outcome)
}

type envKey struct{}

// EnvOf returns the [Env] of a program that Hop.Run runs. Pass the context of Run, or one made from it. With any
// other context, such as in production, all fields are zero. On real servers some are, too. So check that a
// function is not nil before you call it.
func EnvOf(ctx context.Context) Env {
	env, _ := ctx.Value(envKey{}).(Env)
	return env
}

// WithEnv returns a context in which [EnvOf] finds env.
func WithEnv(ctx context.Context, env Env) context.Context {
	return context.WithValue(ctx, envKey{}, env)
}

// WithOwnPorts returns env with the function for [OwnPorts].
func WithOwnPorts(env Env, dial func(port string) (net.Conn, error)) Env {
	env.dialOwn = dial
	return env
}

// OwnPorts returns a function that connects to a port at which the process of env listens.
func OwnPorts(env Env) func(port string) (net.Conn, error) { return env.dialOwn }
