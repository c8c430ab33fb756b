package sim

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/draw"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/internal/run"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/rows"
	"github.com/hopcheck/hopcheck/sim/rule"
	"github.com/hopcheck/hopcheck/sim/serve"
	"github.com/hopcheck/hopcheck/sim/support/halt"
	"github.com/hopcheck/hopcheck/sim/support/probe"
	"github.com/hopcheck/hopcheck/sim/tap"
)

// Sink is a statement about a place where a program writes. Only Name is needed:
//
//	Name    string   // as a verdict prints it: "topic invoices", "table charges"
//	Role    Role     // what its rows mean, such as DeadLetters or Ignored
//	Rows    int      // how many rows each record must have there
//	Latest  bool     // it keeps only the latest row of each key, so overwriting is no loss
//	Varying []string // fields that may differ from a run without faults
//	Key     string   // the field or header with the idempotency key of a request
//	Link    string   // the field with an ID that the program has made up for the record
//	Expires bool     // the program or its database may delete rows there
//
// [props.Sink] has the details: go doc props.Sink
type Sink = props.Sink

// Role says what the rows of a sink mean for their records.
type Role = props.Role

// The roles of a [Sink].
const (
	Results     = props.Results     // a record must have its rows there
	DeadLetters = props.DeadLetters // a row there excuses missing results
	Ignored     = props.Ignored     // logs, metrics, markers
	Temporary   = props.Temporary   // it must be empty at the end, as an outbox
)

// NoLink says in [Sink].Link that no field links its rows to records.
const NoLink = props.NoLink

// Samples say what the records of a topic look like. Each field may be left out:
//
//	Topic   string   // needed if the program reads several
//	File    string   // JSON lines, a JSON array, or the output of kcat -J
//	Value   string   // one value instead of a file, with marks such as {id}
//	ID      string   // where a sample gets the ID: "order.id", "key" or "header:NAME"
//	Key     string   // replaces the key of a sample
//	Headers []string // "name=value"
//	Lookup  bool     // the program looks things up in this topic, so its records come first
//	Entity  string   // samples with the same value in this field are the events of one entity
//
// [input.Samples] has the details: go doc sim/input.Samples
type Samples = input.Samples

// Header is a header of a record.
type Header = tap.Header

// Related is a record that belongs to an [Input], in another topic: see [engine.Related].
type Related = engine.Related

// UUID returns the ID that [Hop].Record gets as a UUID. The test also finds its 16 bytes.
func UUID(id string) string { return rows.UUID(id) }

// Int32 returns the ID that [Hop].Record gets as a number that fits into 32 bits.
func Int32(id string) int32 { return rows.Int32(id) }

// Service is a server that each run gets anew, such as a database of package sim/postgres.
type Service = serve.Service

// Question is what only the author of a program can say: see [props.Question].
type Question = props.Question

// Rule says what is right for a program: see package rule, and Rule of package sim/postgres.
type Rule = rule.Rule

// Status is how a test has ended.
type Status = verdict.Status

// The statuses.
const (
	Held      = verdict.Held      // no property broke, and the runs have tested something
	Broken    = verdict.Broken    // a run broke a property
	NotTested = verdict.NotTested // it means nothing that no property broke
)

// Facts are for commands that add up results of their own. The method Decide returns their [Status], and the reason for
// [NotTested]. Every verdict on a test comes from that method.
//
// For Hopcheck's commands.
type Facts = verdict.Facts

// Interruption says why a campaign has ended early, and which runs were open. If [Runner.Play] returns one as its error,
// the campaign reports what it has found so far. That is never [Held].
type Interruption = halt.Error

// The kinds of input for [Hop].With.
const (
	Tombstones = model.InputTombstones // a record without a value
	Unreadable = model.InputUnreadable // a record to skip, or to make a dead letter of
	Unstorable = model.InputUnstorable // valid JSON that a database may refuse, such as the character 0 in a text
	Large      = model.InputLarge      // a record of 512 KiB
	Aborted    = model.InputAborted    // records of aborted transactions, which must have no effect
	Resent     = model.InputResent     // events that are at two offsets
)

// ErrNoServer is the error that a program gets when it uses a server that the simulation does not have.
var ErrNoServer = run.ErrNoServer

// ErrNotTested is the cause of an error if a program runs, but what it claims cannot be judged.
var ErrNotTested = verdict.ErrNotTested

// NewGroups reports whether the program of a [Hop] reads its input in a new consumer group at each start. The input must
// then wait for its first Fetch: it cannot be blamed for earlier records.
//
// For Hopcheck's commands.
func (w World) NewGroups() bool { return w.hop.newGroups }

// Probe returns the description of a run at [ProbePace], and nil for other runs.
//
// For Hopcheck's commands.
func (w World) Probe() *probe.Probe { return w.hop.probe }

// Source returns what makes the records of a hop, for a caller that chooses their IDs. It is nil in other worlds.
//
// For Hopcheck's commands.
func (w World) Source() *input.Source { return w.hop.source }

// Page returns the picture of a history, with the verdicts of w. Its headline is about the named property, or if
// that is "" about the one that was broken first. If w has no name, there are no verdicts.
func (w World) Page(h *model.History, property string) draw.Page { return pageOf(w, h, property) }
