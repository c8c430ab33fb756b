package props

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// ledger has the input of one run, and every row that reached a sink. All properties of a [Delivery] read it.
type ledger struct {
	Delivery
	h     *model.History
	audit model.Audited

	sources []*source // with an ID, each ID once, in the order of their appends
	aborted []*source // not among the sources
	byID    map[string]*source
	byKey   map[keyOf][]*source       // also those without an ID
	input   map[model.Position]fields // see fieldsOf

	rows   []*row
	bySink map[string][]*row // without requests
	places map[slot]*contents
	// responses are those to HTTP requests that are input.
	responses []*row
	stated    map[string]Sink // by the name of the sink
	roles     map[string]Role
}

type keyOf struct {
	key       string
	partition int32
}

// source is an input record.
type source struct {
	model.Position
	id, key   string
	digest    string
	seq       int64
	rank      int // of its ID. Runs with the same input may have other IDs, but in the same order
	tombstone bool
	rows      []*row // without requests
	requests  []*row
	resent    *source // its second copy, if such input was requested
	unusual   bool    // it is of a kind that was requested, such as a large record
	optional  bool    // it is unstorable, so the program may skip it
	refused   bool    // a server has dropped a write with its ID, because it knew the idempotency key

	kin    []*source // the records with its ID, in their order, beginning with itself. Nil without entities and joins
	events []*source // the same, if they are those of an entity

	answer   *model.Event // of an HTTP request, or nil
	sequence []exchange   // if it is several HTTP requests
	accepted int          // how many of these got 2xx
}

// style is how a sink keeps rows.
type style int

const (
	topic    style = iota
	appended       // calls that add
	resource       // calls that replace or remove
	object
	table
)

// row is a row in a sink.
type row struct {
	Effect
	model.SinkRow
	ids   []string
	of    []*source // the ids that were given out
	style style
	path  string // what follows Sink in its address: " lake/1.json", "/charges"
	cell  string // the key or place under which the sink keeps it
	in    *contents
	until int64 // Seq of the call that replaced it
	// request says that the row was sent to a server whose tables are known. Only its order counts.
	request bool
	stored  bool // it is in a database, or was sent to one, whose committed writes are known
	placed  bool // its call has a place, such as an idempotency key
	blank   bool // it stands for a call whose data is not known

	rewrites int       // how often its place got a row with the same IDs again
	versions []version // what it was each time, if records are events of entities or IDs are linked

	line string // rows have an order if line and Sink are the same
	nth  int64  // position in the line
}

// emptyDigest is the digest of a value without bytes.
const emptyDigest = "e3b0c44298fc1c14"

func (d Delivery) read(h *model.History) *ledger {
	l := &ledger{
		Delivery: d, h: h, audit: model.Audit(h), byID: map[string]*source{}, byKey: map[keyOf][]*source{},
		places: map[slot]*contents{},
	}
	l.readRequests()
	l.readInput()
	l.readKin()
	l.readTopics()
	l.readCalls(l.readTables())
	l.readVersions()
	l.readObjects()
	l.nameSinks()
	l.followLinks()
	l.attribute()
	l.dropRejects()
	return l
}

func (l *ledger) readInput() {
	for e := range model.Appends(l.h, l.Topic) {
		s := &source{Position: e.Position(), id: e.Record.ID, key: e.Record.Key, digest: e.Record.Digest, seq: e.Event.Seq}
		s.tombstone, s.unusual = e.Record.Digest == emptyDigest, e.Record.Class != ""
		s.optional = e.Record.Class == model.InputUnstorable && l.with(model.InputUnstorable)
		if strings.Contains(s.id, And) { // it refers to earlier records
			s.id = slices.Max(strings.Split(s.id, And))
		}
		if r := l.stored(s); r != nil && r.Kind == model.Aborted || e.Event.AbortsInput() {
			l.aborted = append(l.aborted, s)
			continue
		}
		if first := l.byID[s.id]; first != nil && !s.tombstone && l.with(model.InputResent) && (!l.Entities || first.digest == s.digest) {
			first.resent = s
		}
		if at := (keyOf{s.key, s.Partition}); s.key != "" {
			l.byKey[at] = append(l.byKey[at], s)
		}
		if s.id != "" && l.byID[s.id] == nil {
			l.byID[s.id], l.sources = s, append(l.sources, s)
		}
	}
	for rank, id := range slices.Sorted(maps.Keys(l.byID)) {
		l.byID[id].rank = rank
	}
}

// stored returns an input record as the audit read it, or nil.
func (l *ledger) stored(s *source) *model.Record {
	if log := l.audit.Log(l.Topic, s.Partition); log != nil {
		return log.At(s.Offset)
	}
	return nil
}

// later reports whether a later record with the key of s is such a one.
func (l *ledger) later(s *source, such func(*source) bool) bool {
	for _, other := range slices.Backward(l.byKey[keyOf{s.key, s.Partition}]) {
		if other.Offset > s.Offset && such(other) {
			return true
		}
	}
	return false
}

// add adds a row like the given one for each of data.
func (l *ledger) add(like row, data []model.SinkRow) []*row {
	first := len(l.rows)
	like.Since = cmp.Or(like.Since, like.Seq)
	for _, one := range data {
		r := like
		if r.SinkRow = one; one.ID != "" {
			r.ids = strings.Split(one.ID, And)
		}
		l.keepVersion(&r, r.Since)
		l.rows = append(l.rows, &r)
	}
	return slices.Clip(l.rows[first:])
}

// rowsOf returns the rows of a call or an object. If the event has only IDs, each of them is one row.
func rowsOf(e *model.Event) (rows []model.SinkRow) {
	if len(e.Parts) == 0 || slices.ContainsFunc(e.Rows, identified) {
		return e.Rows
	}
	seen := make(map[string]bool)
	for _, p := range e.Parts {
		for _, r := range p.Records {
			if !seen[r.ID] {
				seen[r.ID], rows = true, append(rows, model.SinkRow{ID: r.ID})
			}
		}
	}
	return rows
}

func identified(r model.SinkRow) bool { return r.ID != "" }

func (l *ledger) event(seq int64) *model.Event { return &l.h.Events()[seq-1] }

func (l *ledger) readTopics() {
	for i := range l.audit.Logs {
		if log := &l.audit.Logs[i]; log.Topic != l.Topic && !slices.Contains(l.Reads, log.Topic) && !slices.Contains(l.Joins, log.Topic) {
			l.readLog(log)
		}
	}
}

func (l *ledger) readLog(log *model.Log) {
	records, since := slices.Collect(log.Committed()), make(map[int64]int64)
	for a := range model.Appends(l.h, log.Topic) {
		if a.Partition != log.Partition || since[a.Record.Offset] != 0 {
			continue
		}
		since[a.Record.Offset] = a.Event.Took()
		if log.At(a.Record.Offset) == nil { // retention or compaction has removed it
			records = append(records, a.Record)
		}
	}
	l.findUnacknowledged(log, records, since)
	decoded := make(map[int64][]model.SinkRow)
	for _, r := range l.event(log.Seq).Rows {
		decoded[r.Offset] = append(decoded[r.Offset], r)
	}
	sink, line := "topic "+model.Printable(log.Topic), strconv.Itoa(int(log.Partition))
	for _, r := range records {
		data := decoded[r.Offset]
		if data == nil || r.ID != "" && !slices.ContainsFunc(data, identified) { // World.Identify may know more
			data = []model.SinkRow{{ID: r.ID}}
		}
		l.add(row{
			Effect: Effect{Sink: sink, Place: log.Position(r.Offset).String(), Seq: log.Seq, Since: since[r.Offset]},
			style:  topic, cell: r.Key, line: line, nth: r.Offset,
		}, data)
	}
}

// findUnacknowledged adds to since the request of each record that was produced with acks=0. No response has its offset, so it is
// the first such request with the same key and value that no earlier record has taken.
func (l *ledger) findUnacknowledged(log *model.Log, records []*model.Record, since map[int64]int64) {
	if !slices.ContainsFunc(records, func(r *model.Record) bool { return since[r.Offset] == 0 }) {
		return
	}
	sent := make(map[[2]string][]int64)
	for i := range l.h.Events() {
		e := &l.h.Events()[i]
		for _, p := range e.Parts {
			if e.Kind != model.Request || e.Op != "Produce" || e.Acks() != "0" || p.Topic != log.Topic || p.Partition != log.Partition {
				continue
			}
			for _, r := range p.Records {
				sent[[2]string{r.Key, r.Digest}] = append(sent[[2]string{r.Key, r.Digest}], e.Seq)
			}
		}
	}
	for _, r := range records {
		if same := [2]string{r.Key, r.Digest}; since[r.Offset] == 0 && len(sent[same]) > 0 {
			since[r.Offset], sent[same] = sent[same][0], sent[same][1:]
		}
	}
}

// readTables returns the servers that have said what they hold.
func (l *ledger) readTables() (servers []string) {
	for i := range l.h.Events() {
		e := &l.h.Events()[i]
		if e.Kind != model.Observe || e.Op != model.Table {
			continue
		}
		servers = append(servers, e.Key)
		for n, r := range l.add(row{Effect: Effect{Sink: e.Sink, Seq: e.Seq}, style: table}, e.Rows) {
			r.cell, r.Place = r.Key, cmp.Or(r.Key, "row "+strconv.Itoa(n+1))
		}
	}
	return servers
}
