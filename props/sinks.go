package props

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/baseline"
	"github.com/hopcheck/hopcheck/props/internal/explain"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Role says what the rows of a sink mean for their records.
type Role string

// The roles.
const (
	Results     Role = "result"      // a record must have its rows there
	DeadLetters Role = "dead-letter" // a row there excuses missing results
	Ignored     Role = "ignored"     // logs, metrics, markers
	// Temporary is for a sink from which the program removes all that it writes there, such as an outbox. If you state
	// it, the sink must be empty at the end: see [Left].
	Temporary Role = "temporary"
)

// Sink is a statement about a place where a program writes. Only Name is needed: the rest is inferred if it is left
// out.
type Sink struct {
	// Name is as a verdict prints it: "topic invoices", "objects lake/*.json", "POST payments:80/charges",
	// "table charges". The first word and the end of a path can be left out, and * stands for any text.
	//
	// With the role [DeadLetters], it can name a state of rows: "table outbox where status = 'FAILED'". That excuses only a record
	// that a server has refused for good.
	Name string `json:"name"`
	// Role is what its rows mean. If you give some sinks the role [Results], each record needs a row in one of these.
	Role Role `json:"role,omitempty"`
	// Rows is how many rows each record must have there. It implies the role [Results].
	Rows int `json:"rows,omitempty"`
	// Latest says that the sink keeps only the latest row of each key or path, so overwriting is no loss.
	Latest bool `json:"latest,omitempty"`
	// Varying are fields that may differ from a run without faults, such as a number of attempts. "source" includes
	// "source.lsn".
	Varying []string `json:"varying,omitempty"`
	// Key names the field or the header of a request that has its idempotency key: "payment.key". The server carries out
	// only the first request with each key.
	Key string `json:"key,omitempty"`
	// Link names the field that has an ID which a program has made up for the record: "order_id". Another row must have
	// both IDs. [NoLink] says that no field does.
	Link string `json:"link,omitempty"`
	// Expires says that the program or its database may delete rows there, as old ones of an inbox. They must still be written.
	Expires bool `json:"expires,omitempty"`
}

// NoLink in [Sink].Link forbids a link.
const NoLink = baseline.NoLink

func (s Sink) inner() baseline.Statement {
	return baseline.Statement{Name: s.Name, Role: string(s.Role), Rows: s.Rows, Latest: s.Latest, Varying: s.Varying, Key: s.Key, Link: s.Link, Expires: s.Expires}
}

func sinkOf(s baseline.Statement) Sink {
	return Sink{s.Name, Role(s.Role), s.Rows, s.Latest, s.Varying, s.Key, s.Link, s.Expires}
}

// Names reports whether s is about the sink or place with this name. Both may have a control character as it is, or as
// reports show it: see [model.Printable].
func (s Sink) Names(name string) bool { return baseline.Names(s.Name, name) }

// notAName fits a list, a URL, a condition without "where", and a topic with a character that Kafka forbids.
var notAName = regexp.MustCompile(`^\s|\s$|^(\S+ )?\S+, |^(\w+ )?https?://|^(table|collection) .*[=<>']|^\S+ (\S+ )?(=|is) |^topic .*[^\w.*-]`)

// CheckName returns an error if no sink can have the Name.
func (s Sink) CheckName() error {
	switch name, state, found := baseline.CutState(s.Name); {
	case notAName.MatchString(name):
		return fmt.Errorf(`%q cannot be the name of a sink. Name one as the verdict prints it, such as "topic invoices" or "POST pay:80/charges". `+
			`Dead letters can also be "table outbox where status = 'FAILED'"`, s.Name)
	case found && s.Role != DeadLetters:
		return fmt.Errorf(`%q: only a statement about dead letters can have "where"`, s.Name)
	case found && !baseline.ValidState(state):
		return fmt.Errorf(`%q: after "where", want conditions such as status = 'FAILED', status in (8, 9), tries >= 10 or failed_at is not null, `+
			`joined by "and"`, s.Name)
	}
	return nil
}

// Holding says what a sink holds at the end of a run, and how it is judged.
type Holding struct {
	// Name is the [Effect].Target of its rows, and Sink their Effect.Sink, if the run has any.
	Name string `json:"name"`
	Sink string `json:"-"`
	Role Role   `json:"role"`
	// Stated is the Name of the [Sink] that is about it, if there is one.
	Stated string `json:"stated,omitempty"`
	// Rows is how many it holds. Records is how many input records have been there.
	Rows    int `json:"rows"`
	Records int `json:"records"`
	// Others is how many of Rows belong to no input record, if it has IDs.
	Others int `json:"others,omitempty"`
	// IDs: its rows have IDs. Counted: it is known how many rows of a record are too many. Compared: it has values
	// for [SameTotals] or [SameValues].
	IDs      bool `json:"ids"`
	Counted  bool `json:"counted"`
	Compared bool `json:"compared"`
	// Aside: it has no IDs and may hold no results, as with lookups or metrics by POST. Only [SameValues] compares it.
	Aside bool `json:"aside,omitempty"`
	// Database: it is a table or a kind of key in a real database.
	Database bool `json:"database,omitempty"`
	// Atomic: it is a topic or a table, and the input is HTTP requests. [Partial] looks at it.
	Atomic bool `json:"atomic,omitempty"`
	// Entities: Records counts entities. Changes: their events change their rows, so [EventsInOrder] looks at it.
	Entities bool `json:"entities,omitempty"`
	Changes  bool `json:"changes,omitempty"`
	// Unsure names the rows whose loss would not be found, if it is only some: "overwritten rows".
	Unsure string `json:"unsure,omitempty"`
	// Unread says why it may have more rows.
	Unread string `json:"unread,omitempty"`
	// Inferred is what runs without faults have shown, in words. Varying are the fields that are not compared.
	Inferred []string `json:"inferred,omitempty"`
	Varying  []string `json:"varying,omitempty"`
}

// holdingsOf also has the sinks that only unusual records write to, if they have dead letters or are stated to be ignored.
func holdingsOf(run *baseline.Run) []Holding {
	all := list.Map(run.Sinks, holdingOf)
	names := list.Set(list.Keys(run.AnonymousRows), list.Keys(run.Ref.Anonymous))
	for _, name := range list.Without(names, list.Map(run.Sinks, (*baseline.Sink).String)) {
		if k := run.AnonymousIn(name); k.HasDeadLetters() || k.Stated.Role == baseline.Ignored {
			all = append(all, holdingOf(k))
		}
	}
	slices.SortStableFunc(all, func(a, b Holding) int { return strings.Compare(a.Name, b.Name) })
	return all
}

func holdingOf(k *baseline.Sink) Holding {
	c := explain.ContentsOf(k)
	h := Holding{
		Name: k.Name, Role: Role(k.Role), Stated: k.Stated.Name, Rows: c.Rows, Records: c.Records, Others: c.Others, IDs: c.IDs, Entities: c.Entities,
		Counted: k.Counted(), Compared: k.Values, Aside: k.Aside, Database: k.InDatabase(), Atomic: k.Atomic, Changes: k.Changes,
		Unsure: explain.Unsure(k), Unread: k.Unread,
	}
	if h.Inferred, h.Varying = explain.Inferred(k); k.Rows != nil {
		h.Sink = list.Last(k.Rows).Server
	}
	return h
}

// String returns one line: "topic ledger: 80 rows for 40 records (inferred: 2 rows for each record)".
func (h Holding) String() string {
	text := h.Name + ": " + explain.Contents{Rows: h.Rows, Records: h.Records, Others: h.Others, IDs: h.IDs, Entities: h.Entities}.String()
	text += map[Role]string{DeadLetters: ", dead letters", Ignored: ", ignored", Temporary: ", temporary"}[h.Role]
	if len(h.Inferred) > 0 {
		text += " (inferred: " + strings.Join(h.Inferred, "; ") + ")"
	}
	if len(h.Varying) > 0 {
		text += "; not compared: " + explain.List(h.Varying)
	}
	if h.Unread != "" && h.Role != Ignored {
		text += "; " + h.Unread
	}
	return model.Printable(text)
}

// HoldingLines returns an indented line for each sink, each after a newline.
func HoldingLines(all []Holding) (text string) {
	for _, h := range all {
		text += "\n  " + h.String()
	}
	return text
}
