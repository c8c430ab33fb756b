package sim

import (
	"context"
	"math/rand/v2"
	"net"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// World describes a test: the topics, the programs, the input, and the properties that must hold. A run does not
// change it. Its functions are called from one run at a time.
type World struct {
	Name string
	// Says is one line for people: what the world is.
	Says string

	Topics []Topic
	// Groups are the consumer groups whose committed offsets are read at the end of a run.
	Groups    []string
	Processes []Process
	// Input returns the records that the test writes to topics, and when. It must depend on rng
	// alone.
	Input func(rng *rand.Rand) []Input
	// Asks returns requests to the programs, for those that do something when they are asked to, such as
	// producers. They take them from [Env.Inbox]. It must depend on rng alone.
	Asks func(rng *rand.Rand) []Ask

	// Properties must hold in every run. Sometimes must be seen in at least
	// one run.
	Properties []props.Property
	Sometimes  []props.Sometimes
	// Drained reports whether all input is processed. It is called again and again, with the state so
	// far. Nil: as soon as all input is written and all requests are answered. A consumer needs it, or
	// the run may end before it has read everything.
	Drained func(v *model.View) bool
	// Rest lets a run also wait until the programs have written nothing new for some time: see [Hop].Rest.
	Rest engine.Patience

	// Outside returns a fake of a server that the programs use, such as a database. It is called when a run
	// begins, and the fake stays until the run ends, whatever process dies. Programs find it in
	// [Env.Outside]. It may have these methods:
	//
	//   - Audit() []model.Event returns what the server holds at the end of the run. Properties find
	//     these events in the history, with the kind [model.Observe].
	//   - Crash(how string) (lsn string) crashes the server and brings it back, when the fault
	//     "database" strikes. How is [schedule.Crashes] or [schedule.LosesSlot]. What processes
	//     have open in the server is gone. Lsn is the confirmed position of its replication
	//     slot, "" if it has none.
	//   - Apply(*model.Event) is called with each event of the history, before Drained is
	//     asked: see [model.View].
	//
	// These methods are called from one goroutine, while all processes wait.
	Outside func() any
	// Services are servers that each run gets anew, at any address: see [Hop].Services.
	Services []Service
	// First is what the stores hold when a run begins, or nil. A [Hop] sets it.
	First *engine.First
	// Date is the time at which each simulated run begins: see [Hop].Date.
	Date time.Time

	// hop is zero in a world that a user has written.
	hop hopAdditions

	Naming
	Faults
	Servers
	Summary

	// These are the fields of Naming, Faults, Servers and Summary again, so that a literal can name them directly.
	// Set each in either place: see [World.Synced].
	Identify         tap.Identify
	Describe         tap.Describe
	Classify         tap.Classify
	Verbs            []string
	MaxFaults        int
	Safety, Liveness time.Duration
	Brokers          int
	BrokerConfigs    map[string]string
	Stored           map[string][]byte
	ListPage         int
	OnServers        func(w World) World
	Evidence         []props.Evidence
	Walked           func(h *model.History) map[string]int

	// Promises is another name for Properties.
	//
	// Deprecated: Use Properties.
	Promises []props.Property

	// synced is what Synced last returned. It shows which of two fields has changed since. Nil: the zero World.
	synced *World
}

// Naming describes records and objects for the properties. Every field may be nil.
type Naming struct {
	// Identify returns the ID of a record. Nil: a digest of its value, so equal values count as copies.
	Identify tap.Identify
	// Describe returns the records in an object, and numbers for properties of your own. Nil: properties do not
	// see what objects contain.
	Describe tap.Describe
	// Classify returns why the application rejects a record, or "" if it accepts it. The second result is a name
	// under which properties of your own can count the record, or "".
	Classify tap.Classify
	// Rows decodes what the sinks hold at the end, and HTTP requests. Nil: the history has only IDs.
	Rows *rows.Reader
}

// Faults says what may go wrong, and for how long.
type Faults struct {
	// Verbs are the kinds of fault to use, such as "crash" and "lose": see [schedule.Verbs]. Empty: [schedule.DefaultVerbs],
	// without "database" if Outside cannot crash, and without "change" if there are no Changes.
	Verbs []string
	// Changes may happen to the topics and groups that processes use: see [schedule.Changes].
	// Default: none.
	Changes []string
	// MaxFaults bounds the faults of one drawn schedule. Default 4. Below that, it bounds those of the table too.
	MaxFaults int
	// Safety is how long faults may happen, in virtual time; default 2 minutes. After that, all input must be
	// processed within Liveness; default 5 minutes. Faults do not end while a sink is down.
	Safety, Liveness time.Duration
	// Without names risks that you accept, so that a campaign does not try them: see [Risks].
	Without []string
}

// Servers are the brokers and the object store of a run.
type Servers struct {
	// Brokers is the number of brokers, default 1. BrokerConfigs are broker settings that package kfake of
	// franz-go knows.
	Brokers       int
	BrokerConfigs map[string]string
	// Stored are the objects that exist when a run begins, by key. ListPage is how many keys one
	// page of a listing has, 0: as many as the program asks for.
	Stored   map[string][]byte
	ListPage int
	// OnServers returns w with other properties for real servers, for example with longer times. Nil: the same.
	OnServers func(w World) World
	// Closing returns the last events of a history on real servers, after the audit. Nil: there are none.
	Closing func(h *model.History) []model.Event
}

// Summary is what a campaign adds up over its runs.
type Summary struct {
	// Measured are properties that may break: the campaign goes on, and its report says which held.
	Measured []props.Property
	// Evidence is only counted for the report.
	Evidence []props.Evidence
	// Walked returns how often a run took each step of a model of the program, by the name of the step: see
	// package model/check. It is called after the properties. Nil: there is no model.
	Walked func(h *model.History) map[string]int
}

// Topic is a topic of a world.
type Topic struct {
	Name       string
	Partitions int32
	Configs    map[string]string
}

// Service is a server that each run gets anew, such as a database of package sim/postgres.
type Service = serve.Service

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
	// At a SIGTERM, ctx ends. Run then has 30 seconds to return, and is started again even if it returns nil. At a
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
	// lose or delay the call. See [tap.Life.Call].
	Call func(ctx context.Context, c tap.Call) error
	// Outside is what World.Outside returned for this run. OnEnd registers a function that is called when the process
	// ends, also by a kill. Use it to close what the process has open in Outside, such as a transaction. It must
	// not block.
	Outside any
	OnEnd   func(f func())
	// Inbox has the requests of World.Asks.
	Inbox Inbox

	dialOwn func(port string) (net.Conn, error)

	Incarnation
	Notes
}

// Incarnation says which replica this is, and which start of it.
type Incarnation struct {
	// Instance names the replica, and stays the same after a restart: use it for a transactional ID. It is
	// "landing-0" for the replica that schedules and histories call "landing/0". Replica counts from 0. Life
	// counts the starts of this replica, from 1. In a simulation, os.Hostname returns Instance.
	Instance      string
	Replica, Life int
	// Rand depends on the seed of the run, the replica and the life. It is not safe for concurrent use.
	Rand *rand.Rand
}

// Notes are functions that write into the history of the run.
type Notes struct {
	// Alert says that the program called an operator.
	Alert func(what, detail string)
	// Report writes what the process found into the history, for properties and people.
	Report func(op string, counts []model.Count, note string)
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

// Input is a record that the test writes to a topic.
type Input struct {
	At         time.Duration // virtual ns since the run began
	Topic      string
	Key, Value []byte
	// Lane, if above 0, chooses the partition: Lane modulo the number of partitions. Otherwise the key does.
	Lane int32 `json:",omitempty"`
	// Kind is "", or a kind of [Hop].With. With [Aborted], the record is written in a transaction that aborts.
	Kind    string   `json:",omitempty"`
	Headers []Header `json:",omitempty"`
	// Related are its partners in other topics, for a program that joins them.
	Related []Related `json:",omitempty"`
	// Timestamp is that of the Kafka record. Zero is the time at which it is sent. A [Hop] sets it itself.
	Timestamp time.Time `json:",omitzero"`
}

// Ask is a request of an application to a process.
type Ask struct {
	Process    string        // which process; "": the first one of the world
	At         time.Duration // virtual ns since the run began
	Topic      string        // the topic that it is about, if there are several
	ID         string
	Key, Value []byte
	// Again: the request comes a second time after it was done, as from a caller that never got the response.
	Again bool
	// Once: the request does not come again after a failure or a crash.
	Once bool `json:",omitempty"`
	// Says is a line for the history, about the request or, for [Inbox].Answer, about its answer.
	Says    string   `json:",omitempty"`
	Headers []Header `json:",omitempty"`
	// Sequence is for the HTTP requests of a [Hop]. Leave it empty.
	Sequence engine.Sequence `json:",omitzero"`
}
