package sim

import (
	"context"
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim/decode"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/check"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/rule"
)

// CheckHop runs a program under many schedules of faults. If a claim does not hold, it fails t with the
// smallest schedule that shows it. Otherwise the log says which other claims hold, with an example for each that
// does not. Options and t are as in [Check].
func CheckHop(t testing.TB, h Hop, opts ...Option) {
	t.Helper()
	check.Hop(t, h.internal(), opts...)
}

// Hop is a program that reads records from Kafka and does something with each. Only Run is needed.
//
// Each record that the program gets has an ID. The test decodes what the program has written into rows: records,
// objects, HTTP requests, and calls by [Env].Call. A row with the ID of a record is an effect of it. Runs without faults
// show which rows each record should have: fewer is a loss, more is a duplicate.
type Hop struct {
	// Run does what the main function of the program does, and returns when ctx ends: see Run of [Process]. [EnvOf]
	// returns more that a program can use in a simulation.
	Run func(ctx context.Context) error

	// Topic is what the program reads, or the first of several, and Group its consumer group. If they are empty, the test finds
	// them in a run without faults. If you name them, the test fails if the program uses others.
	Topic, Group string
	// Record returns a record that the program understands, with this ID of ten digits in its key, its value or a
	// header: see also [UUID] and [Int32]. The test fills in At and Topic. Default: the value {"id":"4700000001"}, and
	// one of 8 keys. Records without an ID are for the program to skip, and are not judged.
	Record func(id string, rng *rand.Rand) Input
	// Generator is Record for a generator of rapid. A failure then shrinks the values too. Its saved schedule has them.
	Generator func(id string) *rapid.Generator[Input]
	// Input makes the records from samples instead, such as {File: "orders.jsonl", ID: "order_id"}. Give samples for each
	// topic that the program reads: see docs/guides/topics.md.
	Input []Samples
	// Records is how many records a run has in each topic, default 40, or up to 50 with more samples.
	// They come one every half second, in bursts, or all at once.
	// If the program flushes by a slow timer, they are spread over three of its periods. If it flushes only by size, a run has more.
	// If you leave it out, some runs get a flood of about a thousand. A program that waits for a full batch gets one anyway.
	// With [Samples].Entity, it counts entities.
	Records int
	// With adds unusual records to each run: [Tombstones], [Unreadable], [Unstorable], [Large], [Aborted], [Resent].
	// [Hang], [Downtime], [Wipe] and "adds-partition" add a fault instead, and [Retries] is for Request. Tombstones come anyway if
	// the samples have one, or if Config compacts the topic.
	With []string
	// Date is the time at which each simulated run begins, default 2000-01-01. Set it if the program compares the times in
	// its records with the clock. Use a fixed date: with time.Now(), a saved schedule does not repeat.
	Date time.Time

	// Request makes HTTP requests the input, instead of records: "POST /orders", or "POST :8080/orders" if the program
	// listens at several ports. Headers, an empty line and a body may follow, with {id} for the ID. The default body is
	// the value of a record. Each request is sent once, and must have its effects if it gets 2xx. The text may be an .http
	// file with a sequence of requests, such as a login, an order and its payment: see docs/guides/producers.md.
	// With [InOrder] or [LatestWins], requests with the same value for the mark {n} follow each other.
	Request string
	// Relay is a second program, such as the relay of an outbox. One process runs it, and gets faults too.
	Relay func(ctx context.Context) error
	// Pipeline replaces Run by several programs, of which one reads what another writes. The first one gets the input.
	// Claims are then about the whole, and the report says what each program guarantees: see docs/guides/pipelines.md.
	Pipeline []Program
	// Rest is for how long a program must have written nothing new before something counts as lost. If you set it, or
	// Request or Relay, commits do not matter. Default for these, and for a program that never commits: 5 minutes. You need not set it
	// for a program that flushes at least once an hour: the test measures that.
	Rest time.Duration
	// Health is the liveness probe that the program has in production: ":8088/health" for HTTP, or ":8088" for TCP. As in
	// Kubernetes, a process is probed every 10 s, and restarted after 3 failures in a row. Other times follow in parentheses:
	// ":8088/health (period=30s, threshold=10, timeout=5s, grace=1m, delay=2m)". grace is the time after each SIGTERM, and may stand
	// alone: "(grace=1m)". A startup probe comes last: ":8088/health; startup :8088/loaded (period=5s, threshold=60)".
	Health string

	// Partitions is how many partitions each topic has, default 2. Replicas is how many processes run the
	// program: default 2, or 1 for a consumer that joins no group.
	Partitions int32
	Replicas   int
	// Config has settings of each input topic, such as "retention.ms" and "cleanup.policy".
	Config map[string]string
	// Changes happen to the topics and the group while the program runs: "adds-partition",
	// "removes-records", "expires-offsets". Default: none.
	Changes []string
	// Without names risks that you accept, such as "leader" for a producer with acks=1: see [Risks].
	Without []string
	// Outage is for how long a server and the program are down. By default, a server is down for 3 minutes, or for 65 if the
	// program keeps retrying, and the program for 10. A lower value also shortens delays and pauses. It is between a second and a day.
	Outage time.Duration
	// Servers are the web services that the program calls, by address: "payments:80". All runs use the same
	// handlers, so these must not keep state.
	Servers map[string]http.Handler
	// Fakes are servers with state, by address, or by any name if they have no handler. Each run makes its own.
	Fakes map[string]func() Fake
	// Services are the databases and the schema registry of the program, such as postgres.Files("migrations") of package
	// sim/postgres. It reaches them at any address, with any login.
	Services []Service
	// FirstRows is a file of SQL for the PostgreSQL among them, with marks such as {id}. It runs once for each ID of the input,
	// before the program starts. Its rows are not effects, until the program changes them.
	FirstRows string
	// Objects is a folder with the objects that S3 has when a run begins. Its subfolders are the buckets. A file with {id}, {uuid} or
	// {int} in its path is stored once for each ID of the input. These objects are not effects, until the program changes them.
	Objects string

	// Sinks are statements about where the program writes, such as {Name: "topic logs", Role: Ignored}. What they
	// leave open is inferred, and the verdict says how.
	Sinks []Sink
	// Filters says that the program skips some records on purpose: those that have no effect without faults.
	Filters bool
	// Formats are read in addition to those of package decode.
	Formats []decode.Format

	// Claims are what the program must guarantee. Default: [AtLeastOnce], and the same state for tables of a database
	// that have no IDs. [AtLeastOnce], [AtMostOnce], [ExactlyOnce] and [OncePerEvent] replace these, and other claims add to them.
	// Whatever you claim, it must not get stuck: after faults stop, it must make progress at least every 5 minutes of virtual time.
	Claims []Claim
	// Rules say what is right, such as postgres.Rule("balances add up", query). They add to Claims. Without
	// Claims, they replace the default ones in each sink where the test finds that they notice a lost write.
	Rules []Rule
	// Strict has no effect: every test is strict. It ends as "not tested" if its verdict would rest on a guess.
	Strict bool
}

// World returns the world in which [CheckHop] tests the program. Use it to add properties, or to run one schedule.
// Before a schedule, [Run] may run the program without faults, with the same input. The error says why the program
// cannot be tested.
func (h Hop) World(t *testing.T) (World, error) {
	w, err := h.internal().World(t)
	return World(w.ForUser()), err
}

func (h Hop) internal() hop.Hop { return hop.Hop{Settings: hop.Settings(h)} }

// Program is one of [Hop].Pipeline.
//
//	// Name has lower case letters, digits and "-". Its processes are "billing/0" and so on.
//	Name string
//	Run  func(ctx context.Context) error
//	// Replicas is how many processes run it, default 1.
//	Replicas int
//	// Claims are about what this program reads and writes itself: [AtLeastOnce], [AtMostOnce] or [ExactlyOnce].
//	Claims []Claim
//	// Health is its liveness probe, as in [Hop].
//	Health string
type Program = hop.Program

// Fake stands in for a server during one run: see [Hop].Fakes.
//
//	// Handler answers the requests to the address of the fake. Leave it out for a fake that the program reaches by
//	// [Env].Call.
//	Handler http.Handler
//	// Holds returns what the fake has stored. It is called when the run has ended. The test then judges these rows,
//	// and not the requests to Handler, or without a Handler not the calls. It may be nil.
//	Holds func() Tables
type Fake = hop.Fake

// Tables are the rows of a fake, by the names of its tables. The table "charges" is the sink "table charges". Each is
// a slice or a map of values that encoding/json can write, or a string or []byte with the content of a file.
type Tables = map[string]any

// Service is a server that each run gets anew, such as a database of package sim/postgres.
type Service = serve.Service

// Rule says what is right for a program: see package rule, and Rule of package sim/postgres.
type Rule = rule.Rule

// Hang is a fault for [Hop].With: a connection to a database or a web service stays open, and never answers again. A
// program without a timeout is then stuck.
const Hang = scenario.Hang

// Downtime is a fault: all replicas of a program are killed, and stay down for 10 minutes, or for [Hop].Outage. A simulation
// has it unless Without names it. On the real clock, With must name it.
const Downtime = scenario.Downtime

// Wipe is a fault of `live exec --with`: a process is killed, and starts again with empty folders of --state. A simulation
// has no files, and refuses it.
const Wipe = scenario.Wipe

// Retries is for [Hop].With and [Hop].Request: the caller repeats a request that got no response, up to five times, with the
// same headers and the same body. Claim [ExactlyOnce] to test an idempotency key.
const Retries = hop.Retries

// Risks returns what Without of a [Hop] or a [World] can name: each verb of a schedule, the inputs "bursts", "backlog", "flood",
// "quiet" and "gaps" (offset gaps), and the faults with the words "read-only", "closed-port", "partial-bulk", "hangs", "throttled"
// and "unauthorized". The others are:
//
//	rejection       a write gets a final error, such as INVALID_RECORD or the status 400
//	partial         a database applies only the first writes of a call
//	fencing         the commit of a transaction gets a final error, as after its timeout
//	tombstones      those that samples or a compacted topic would bring
//	start           a server is down while the program starts
//	each-record     the faults for the writes of each record
//	lull            the kill after a commit past the end of the log. Such a commit then only gets a warning
//	midnight        a day ends between a delivery and its repetition
//	partial-batch   a program that flushes only by size leaves its last records waiting
//	recovery        a fault for a process that has restarted or taken over
//	late-response   a write or a commit succeeds, but its response is delayed
//	new-group       a group has no offsets yet, so it may start at the end
//	poison          a server refuses one record each time that it comes
//	leaderless      some partitions have no leader for minutes
//	partial-topic   some partitions refuse each request for minutes
//	denied          a right is missing, as for a topic
//	trickle         input goes on during the faults of brokers and partitions, and after them
//	wide            each topic has 24 partitions
//	narrow          each topic has one partition, so a replica gets none
//	hot-partition   all records of a flood go to one partition
//	near-limit      a large record only just fits into its topic
//
// Without can also name the untested cells in a row of the fault table, as the verdict prints them. "topic:refunds" is a topic that
// gets no input, and "empty:blocked_users" a table or a bucket in which the program finds nothing.
func Risks() []string { return scenario.Risks() }
