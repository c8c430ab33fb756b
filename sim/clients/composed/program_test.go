package composed

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pgregory.net/rapid"

	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/clients/internal/client"
)

// program is a consumer, as a list of its parts.
type program struct {
	Client   string
	Replicas int
	Commits  string
	Batch    int    // the most records that it handles together
	OnError  string // what it does when a write fails
	Async    bool   `json:",omitzero"` // it does not wait for what it produces
	Filters  bool   `json:",omitzero"` // it skips trial orders
	Rejects  bool   `json:",omitzero"` // invalid orders become dead letters
	Sums     bool   `json:",omitzero"` // it also adds each order to a balance, which has no IDs
	AllAcks  bool   `json:",omitzero"` // its producer has acks=all, whatever the default of its client
	Swallows string `json:",omitzero"` // when it takes an error for success
	States   bool   // its Hop says all that a user can say; otherwise nothing
	Sinks    []sink `json:"-"`

	// A program has either sinks or a job. All that it can state about a job is the rule.
	Job        string `json:",omitzero"`
	Mistake    string `json:",omitzero"`
	Database   string `json:",omitzero"`
	Guard      string `json:",omitzero"`
	Signs      bool   `json:",omitzero"` // a row that many orders change has the ID of the last one
	Log        string `json:",omitzero"` // the topic that gets a line if an order fails
	LogsAll    bool   `json:",omitzero"` // it also gets one if an order succeeds
	RelayEvery int    `json:",omitzero"` // seconds
	KeepsSent  bool   `json:",omitzero"` // rows of the outbox are marked as sent, and not deleted

	// These are for a program of a flow.
	Name   string   `json:",omitzero"` // in a pipeline. It is also its group
	Reads  []string `json:",omitzero"` // default: the input topic
	Serves bool     `json:",omitzero"` // it takes HTTP requests instead. To commit is to answer with 200
	Joins  string   `json:",omitzero"` // where a record waits for its partner
}

// When a program commits.
const (
	afterWriting  = "after writing"
	beforeWriting = "before writing"
	byTimer       = "by timer"
)

// What a program does when a write fails.
const (
	exits        = "exits"
	retriesWrite = "retries the write"
	retriesBatch = "retries the batch"
	retriesLater = "retries in the background"
	goesOn       = "goes on"
	parks        = "writes dead letters"
	reports      = "reports it and goes on"
)

// sink is a place that a program writes to, and what it writes there.
type sink struct {
	Name     string
	Purpose  string
	Store    string
	Entries  string
	Per      string // what one write has
	Format   string
	Wrappers []string `json:",omitzero"`
	Extra    string   `json:",omitzero"`
	Express  bool     `json:",omitzero"` // only express orders go here
	Twice    bool     `json:",omitzero"` // by mistake, each row of an express order is written twice
	Step     string   `json:",omitzero"` // only this step goes here
	Joined   bool     `json:",omitzero"` // it is written when both partners are there
}

// What a sink is for.
const (
	results     = "results"
	trail       = "audit trail" // of all orders, also of those that are skipped
	deadLetters = "dead letters"
	errorReport = "error reports"
)

// What one write has.
const (
	perRow   = "row"
	perOrder = "order"
	perBatch = "batch"
)

func (p program) String() string {
	lines := []string{string(must(json.Marshal(p)))}
	for _, s := range p.Sinks {
		lines = append(lines, string(must(json.Marshal(s))))
	}
	return strings.NewReplacer(`"`, "", ",", ", ", ":", ": ").Replace(strings.Join(lines, "\n  "))
}

// rejects reports whether an order should become a dead letter.
func (p program) rejects(o order) bool { return p.Rejects && o.Invalid }

// bills reports whether an order should have results.
func (p program) bills(o order) bool { return !p.rejects(o) && !(p.Filters && o.Trial) }

// due returns the entries that an order should have in a sink if nothing fails.
func (p program) due(s sink, o order) []string {
	if s.Purpose == trail || s.Purpose == deadLetters && p.rejects(o) ||
		s.Purpose == results && p.bills(o) && (o.Express || !s.Express) && (s.Step == "" || s.Step == o.Step) {
		return s.entriesOf(o)
	}
	return nil
}

// uniform draws each number below limit about equally often. rapid.IntRange prefers small ones.
func uniform(t *rapid.T, limit int) (n int) {
	for i, set := range rapid.SliceOfN(rapid.Bool(), 16, 16).Draw(t, "bits") {
		if set {
			n |= 1 << i
		}
	}
	return n % limit
}

func pick[T any](t *rapid.T, choices ...T) T { return choices[uniform(t, len(choices))] }

func oneIn(t *rapid.T, n int) bool { return uniform(t, n) == 0 }

func names[T any](table map[string]T) []string { return slices.Sorted(maps.Keys(table)) }

// consumer draws the parts that every program has.
func consumer(t *rapid.T) program {
	return program{Client: pick(t, names(client.Open)...), Replicas: pick(t, 1, 1, 2), Batch: pick(t, 1, 3, 5)}
}

// programs composes programs that state everything, or nothing.
func programs(states bool) *rapid.Generator[program] {
	return rapid.Custom(func(t *rapid.T) program {
		p := consumer(t)
		p.States, p.Commits = states, pick(t, afterWriting, afterWriting, beforeWriting, byTimer)
		p.OnError = pick(t, exits, retriesWrite, retriesBatch, goesOn, parks, parks, reports)
		p.Async, p.Filters, p.Rejects, p.Sums = oneIn(t, 6), oneIn(t, 5), oneIn(t, 5), oneIn(t, 5)
		side := func(name, purpose string, stores ...string) {
			p.Sinks = append(p.Sinks, sink{
				Name: name, Purpose: purpose, Store: pick(t, stores...), Entries: "one", Per: perOrder,
				Format: "JSON lines", Extra: pick(t, "", "time"),
			})
		}
		if oneIn(t, 4) {
			side("audit", trail, "topic", "POST")
		}
		for i, name := range []string{"invoices", "ledger", "shipments"}[:pick(t, 1, 1, 1, 2, 2, 3)] {
			p.Sinks = append(p.Sinks, resultSink(t, name, states, i > 0 && oneIn(t, 3)))
		}
		switch {
		case p.OnError != parks && !p.Rejects:
		case oneIn(t, 3):
			side(pick(t, "orders-dlq", "orders.DLT", "dead-orders"), deadLetters, "topic")
		default:
			side("parked", deadLetters, "topic", "new objects", "POST")
		}
		if p.OnError == reports {
			side("errors", errorReport, "POST", "topic")
		}
		return p
	})
}

func resultSink(t *rapid.T, name string, states, express bool) sink {
	possible := slices.DeleteFunc(names(stores), func(name string) bool { return stores[name].mirror || stores[name].stated && !states })
	s := sink{
		Name: name, Purpose: results, Express: express, Store: pick(t, append(possible, "topic", "topic", "topic")...),
		Entries: pick(t, append(names(entries), "one")...), Format: pick(t, names(formats)...),
	}
	s.Per = pick(t, stores[s.Store].per...)
	if oneIn(t, 2) {
		s.Extra = pick(t, names(extras)...)
	}
	for range pick(t, 0, 0, 1, 1, 2) {
		s.Wrappers = append(s.Wrappers, pick(t, names(wrappers)...))
	}
	if stores[s.Store].text {
		s.Format, s.Wrappers = "JSON document", nil
	}
	s.Twice = states && s.rows() > 0 && !stores[s.Store].latest && oneIn(t, 12) // only a statement can show it
	return s
}

// rows returns how many rows each billed order has in the sink, or 0 if that depends on the order.
func (s sink) rows() int {
	if s.Express {
		return 0
	}
	return len(entries[s.Entries](order{}))
}

// hop returns the program as its author would give it to a test.
func (p program) hop(l *ledger) sim.Hop {
	h := sim.Hop{
		Records: 8, Replicas: p.Replicas, Record: l.record, Fakes: l.fakes(p), Run: p.main(l),
	}
	h.Services = slices.Concat(l.sqlServices(p), l.redis(p))
	switch {
	case p.Job != "" && p.States:
		h.Rules = []sim.Rule{p.rule()}
	case p.Job != "":
		h.Claims = []sim.Claim{jobs[p.Job].claim}
	case p.States:
		p.state(&h)
	}
	return h
}

// state adds all that the author can say about the sinks.
func (p program) state(h *sim.Hop) {
	h.Topic, h.Group, h.Filters = input, group, p.Filters
	if p.Sums {
		h.Claims = []sim.Claim{sim.AtLeastOnce, sim.SameState}
	}
	for _, s := range p.Sinks {
		stated := sim.Sink{Name: fmt.Sprintf(stores[s.Store].name, s.Name), Role: sim.Ignored}
		switch s.Purpose {
		case results, trail:
			stated.Role, stated.Rows, stated.Latest = sim.Results, s.rows(), stores[s.Store].latest
		case deadLetters:
			stated.Role = sim.DeadLetters
		}
		h.Sinks = append(h.Sinks, stated)
	}
}
