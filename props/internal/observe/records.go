package observe

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props/internal/list"
)

// Key is the key of a record, in its partition.
type Key struct {
	Key       string
	Topic     string
	Partition int32
}

// Record is one unit of input: a record, an HTTP request, or the first of several that have one ID.
type Record struct {
	model.Position
	ID, Key   string
	Seq       int64
	Rank      int     // of its ID. Runs with the same input may have other IDs, but in the same order
	Class     string  // the kind of input that was requested, such as a large record, or ""
	Tombstone bool    // its value has no bytes
	Dropped   bool    // a server has dropped a write with its ID, because it knew the idempotency key
	Resent    *Record // its second copy, if such input was requested

	Kin    []*Record // the records with its ID, in their order, beginning with itself. Nil without entities and joins
	Events []*Record // the same, if they are those of an entity

	Response *model.Event     // if it is an HTTP request, and has one
	Sequence []model.Exchange // if it is several HTTP requests: the last try of each, and the response that counts
	Accepted int              // how many of these got 2xx

	Rows, Requests []*Row // see Run.Attribute and Row.Request

	run    *Run
	digest string
}

// EmptyDigest is the digest of a value without bytes.
const EmptyDigest = "e3b0c44298fc1c14"

// And joins the IDs of the records that one row belongs to.
const And = "+"

func (run *Run) record(e model.Entry) *Record {
	return &Record{
		Position: e.Position(), ID: slices.Max(strings.Split(e.Record.ID, And)), // it may refer to earlier records
		Key: e.Record.Key, Seq: e.Event.Seq, Class: e.Record.Class, Tombstone: e.Record.Digest == EmptyDigest, run: run, digest: e.Record.Digest,
	}
}

func (run *Run) readRecords() {
	for _, e := range run.in.Entries(run.History) {
		if e.Topic == model.HTTPRequests { // see readRequests
			continue
		}
		rec := run.record(e)
		if r := rec.InLog(); r != nil && r.Kind == model.Aborted || e.Event.AbortsInput() {
			run.Aborted = append(run.Aborted, rec)
			continue
		}
		if at := rec.PartitionKey(); rec.Key != "" {
			run.ByKey[at] = append(run.ByKey[at], rec)
		}
		switch first := run.ByID[rec.ID]; {
		case rec.ID == "":
			known := list.Any(run.Anonymous, func(other *Record) bool { return other.Position == rec.Position })
			if !known && (rec.Class == model.InputUnreadable || rec.Tombstone) {
				run.Anonymous = append(run.Anonymous, rec)
			}
		case first == nil:
			run.ByID[rec.ID], run.Records = rec, append(run.Records, rec)
		case !rec.Tombstone && run.in.Has(model.InputResent) && (!run.in.Entities || first.digest == rec.digest):
			first.Resent = rec
		}
	}
	for rank, id := range list.Keys(run.ByID) {
		run.ByID[id].Rank = rank
	}
}

func (run *Run) readKin() {
	if !run.in.Entities && len(run.in.Joins) == 0 {
		return
	}
	for _, topic := range append(run.in.Topics(), run.in.Joins...) {
		for e := range model.Appends(run.History, topic) {
			same := func(known *Record) bool { return known != nil && known.Position == e.Position() }
			if rec := run.ByID[e.Record.ID]; rec != nil && e.Event.Seq >= rec.Seq && !same(rec.Resent) && !list.Any(rec.Kin, same) {
				rec.Kin = append(rec.Kin, run.record(e)) // but not a lookup, which comes first
			}
		}
	}
	for _, rec := range run.Records {
		if slices.SortStableFunc(rec.Kin, func(a, b *Record) int { return cmp.Compare(a.Seq, b.Seq) }); run.in.Entities {
			rec.Events = rec.Kin
		}
	}
}

// InLog returns the record as it was read at the end of the run, or nil.
func (rec *Record) InLog() *model.Record {
	if log := rec.run.Audit.Log(rec.Topic, rec.Partition); log != nil {
		return log.At(rec.Offset)
	}
	return nil
}

// Fields returns nil if the record was not read at the end of the run.
func (rec *Record) Fields() Fields {
	if run := rec.run; run.fields == nil {
		run.fields = make(map[model.Position]Fields)
		for _, log := range run.Audit.Logs {
			for _, r := range run.Event(log.Seq).Rows {
				run.fields[log.Position(r.Offset)] = r.Fields
			}
		}
	}
	return rec.run.fields[rec.Position]
}

// HasValue reports whether some field of the record has a value.
func (rec *Record) HasValue(value string) bool {
	return slices.Contains(slices.Collect(maps.Values(rec.Fields())), value)
}

// OnlyWith returns the one record among Kin that has a value, or nil.
func (rec *Record) OnlyWith(value string) *Record {
	if all := list.Filter(rec.Kin, func(one *Record) bool { return one.HasValue(value) }); len(all) == 1 && value != "" {
		return all[0]
	}
	return nil
}

// Fetches returns when processes got the record.
func (rec *Record) Fetches() []Fetch {
	if run := rec.run; run.fetches == nil {
		run.fetches = make(map[model.Position][]Fetch)
		for f := range run.Fetches {
			run.fetches[f.Position] = append(run.fetches[f.Position], f)
		}
	}
	return rec.run.fetches[rec.Position]
}

// PartitionKey returns its key, in its partition.
func (rec *Record) PartitionKey() Key { return Key{rec.Key, rec.Topic, rec.Partition} }

// SameKey returns all records with its key.
func (rec *Record) SameKey() []*Record { return rec.run.ByKey[rec.PartitionKey()] }

// Later reports whether a later record with its key fits.
func (rec *Record) Later(fits func(*Record) bool) bool {
	for _, other := range slices.Backward(rec.SameKey()) { // it is usually the last one, and a key may have thousands
		if other.Offset > rec.Offset && fits(other) {
			return true
		}
	}
	return false
}

// LastOfKey reports whether no later record has its key.
func (rec *Record) LastOfKey() bool { return !rec.Later(func(*Record) bool { return true }) }

// HasLaterTombstone reports whether a later record with its key is a tombstone.
func (rec *Record) HasLaterTombstone() bool {
	return rec.Later(func(other *Record) bool { return other.Tombstone })
}

// DeletedLater reports whether a later record may ask to delete its key. Such a record leaves no ID behind, so it gets none.
func (rec *Record) DeletedLater() bool {
	return rec.Later(func(o *Record) bool { return o.Tombstone || o.ID == "" })
}

// Event returns an event of the entity by its number, from 0.
func (rec *Record) Event(n int) *Record { return rec.Events[max(min(n, len(rec.Events)-1), 0)] }

// MayBeOvertaken reports whether the program may get an event of an entity after a later one: they are in several topics,
// or one has been in a topic for retries. It may then skip the older one.
func (rec *Record) MayBeOvertaken() bool {
	return list.Any(rec.Events, func(e *Record) bool { return e.Topic != rec.Topic }) || list.Any(rec.run.in.Reads, func(topic string) bool {
		return list.Any(slices.Collect(model.Appends(rec.run.History, topic)), func(e model.Entry) bool { return e.Record.ID == rec.ID })
	})
}

// ResponseTo begins the Sink of each of [Run].Responses.
const ResponseTo = "the response to "

func (run *Run) readRequests() {
	if run.in.Topic != model.HTTPRequests {
		return
	}
	asked := make(map[string]string) // the last request with each ID
	for n := range model.Notes(run.History, "ask", "answer") {
		id, e := n.Record.ID, n.Event
		for _, data := range e.Rows {
			run.Responses = append(run.Responses, &Row{Sink: ResponseTo + asked[id], Since: e.Seq, SinkRow: data, IDs: []string{data.ID}})
		}
		if e.Op == "ask" {
			asked[id] = e.Note
		}
		switch rec := run.ByID[id]; {
		case id == "":
			continue
		case rec == nil:
			number, _ := strconv.ParseInt(id, 10, 64) // it only names the request
			rec = &Record{Position: model.Position{Topic: run.in.Topic, Offset: number}, ID: id, Seq: e.Seq, run: run}
			run.ByID[id], run.Records = rec, append(run.Records, rec)
		case e.Op == "answer" && rec.Failed():
			// Requests of one key follow each other, in the order of their IDs. One that has failed may take effect at any time.
			if rec.Response = e; !rec.Failed() {
				rec.Key = n.Record.Key
			}
		}
		run.ByID[id].follow(e)
	}
}

// follow adds a request of a sequence, or its response.
func (rec *Record) follow(e *model.Event) {
	nth, of := e.InSequence()
	if of == 1 || nth > len(rec.Sequence)+1 {
		return
	}
	if nth > len(rec.Sequence) {
		rec.Sequence = append(rec.Sequence, model.Exchange{Request: e})
	}
	switch x := &rec.Sequence[nth-1]; {
	case nth <= rec.Accepted:
	case e.Op == "ask":
		*x = model.Exchange{Request: e}
	case e.Outcome == model.Done:
		x.Response, rec.Accepted = e, nth
	default:
		x.Response = e
	}
}

// Failed reports whether it is a request without 2xx, or a sequence whose last request has none. It may have effects, and need not.
func (rec *Record) Failed() bool {
	if rec.Response == nil {
		return rec.Topic == model.HTTPRequests
	}
	nth, of := rec.Response.InSequence()
	return rec.Response.Outcome != model.Done || nth < of
}
