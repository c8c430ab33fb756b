// Package observe is stage 1 of the judge. It reads a history into facts: the input records, and each row that has reached a server,
// with the events that wrote and removed it. It knows how servers behave, and nothing about what the program should do.
//
// Change it for a new kind of server or input, or if a write counts that has not taken effect.
package observe

import "github.com/hopcheck/hopcheck/model"

// Run has the facts of one history. It is not safe for concurrent use.
type Run struct {
	History *model.History
	Audit   model.Audited
	// Unfinished is the event that the run has not drained in time or was ended at a loss, or nil.
	Unfinished *model.Event

	Records []*Record // with an ID, each ID once, in the order of their appends
	Aborted []*Record // not among Records
	ByID    map[string]*Record
	ByKey   map[Key][]*Record // also those without an ID
	// Anonymous are the unreadable records and the tombstones without an ID. They are not among Records.
	Anonymous []*Record

	Rows      []*Row
	Responses []*Row // to HTTP requests that are input. They are in no sink, but may have IDs that the program has made up

	in       Input
	faulty   bool
	slots    map[address]*Slot
	fields   map[model.Position]Fields
	fetches  map[model.Position][]Fetch
	ends     map[model.Incarnation][]*model.Event
	rejected map[string]int64 // by ID: the last request
}

// Servers is what a history does not show of the web servers in it.
type Servers interface {
	// KeyAt names the field with the idempotency key of the requests to an address, or returns "".
	KeyAt(address string) string
	// AnswersDirectly reports whether a server sends no redirect for a request that it carries out. keys are those of the input.
	AnswersDirectly(server, path string, keys map[string]bool) bool
}

// Read reads a history.
func Read(h *model.History, in Input, servers Servers) *Run {
	run := &Run{History: h, Audit: model.Audit(h), in: in, ByID: map[string]*Record{}, ByKey: map[Key][]*Record{}, slots: map[address]*Slot{}}
	run.Unfinished = run.First(func(e *model.Event) bool {
		return e.Kind == model.Alert && e.Proc == "" && (e.Op == model.NotDrained || e.Op == model.EndedEarly)
	})
	run.faulty = run.Saw(func(e *model.Event) bool { return e.Kind.Injected() })
	run.readRequests()
	run.readRecords()
	run.readKin()
	run.readTopics()
	run.readCalls(run.readTables(), servers)
	run.readVersions()
	run.joinLakeRows()
	run.readObjects()
	return run
}

// InputKeys returns the keys of all records.
func (run *Run) InputKeys() map[string]bool {
	keys := make(map[string]bool)
	for at := range run.ByKey {
		keys[at.Key] = true
	}
	return keys
}

// Event returns an event by its Seq.
func (run *Run) Event(seq int64) *model.Event { return &run.History.Events()[seq-1] }

// Events yields all events.
func (run *Run) Events(yield func(*model.Event) bool) {
	run.First(func(e *model.Event) bool { return !yield(e) })
}

// First returns the first event that fits, or nil.
func (run *Run) First(fits func(*model.Event) bool) *model.Event {
	for events, i := run.History.Events(), 0; i < len(events); i++ {
		if fits(&events[i]) {
			return &events[i]
		}
	}
	return nil
}

// Ends returns the events at which a process is killed or exits.
func (run *Run) Ends(of model.Incarnation) []*model.Event {
	if run.ends == nil {
		run.ends = make(map[model.Incarnation][]*model.Event)
		for e := range run.Events {
			if e.Kind == model.Crash || e.Kind == model.Exit {
				run.ends[e.Incarnation()] = append(run.ends[e.Incarnation()], e)
			}
		}
	}
	return run.ends[of]
}

// Saw reports whether some event fits.
func (run *Run) Saw(fits func(*model.Event) bool) bool { return run.First(fits) != nil }

// Fetch says that a process has got a record.
type Fetch struct {
	model.Exchange
	model.Position
	ID string
}

// Fetches yields each record in the response to a Fetch.
func (run *Run) Fetches(yield func(Fetch) bool) {
	for _, x := range model.Applied(model.Requests(run.History, "Fetch")) {
		for _, p := range x.Response.Parts {
			for _, r := range p.Records {
				if !yield(Fetch{x, model.Position{Topic: p.Topic, Partition: p.Partition, Offset: r.Offset}, r.ID}) {
					return
				}
			}
		}
	}
}
