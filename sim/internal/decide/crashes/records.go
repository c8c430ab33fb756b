package crashes

import (
	"cmp"
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// record is a record or a request in one program. The events of an entity are several records with one ID.
type record struct {
	program, id string
	topic       string    // from which it was fetched, or ""
	stream      string    // see State.Topic
	partners    []*record // see topics.go
	guessed     bool      // its writes may be for a record of another topic
	offset      int64
	holder      *process
	deliveries  int     // after a second one, a further write may be a repetition
	sinks       []*sink // by name
	committed   string  // the fact, or ""
	parked      bool    // it needs no result, as after its dead letter
	// needs is the last event that gave it a result which it lacked. surely is that for a write with its ID.
	needs, surely int64
	life          []stage
	next          *record // in its partition
	older         *record // the one before it with its ID
}

// sink is what a record has in one.
type sink struct {
	name string
	rows int
	// writes counts those since the record was delivered, and most is the highest count so far.
	writes, most int
	// beforeCommit counts all by the present process. Its client may fetch a record again while the work for it goes on.
	beforeCommit int
	last         int64 // Seq of the last write
	open         bool  // a write is in an open transaction
	inFile       bool  // a data file of this table has it
}

func (r *record) in(name string) *sink {
	i, found := slices.BinarySearchFunc(r.sinks, name, func(k *sink, name string) int { return strings.Compare(k.name, name) })
	if !found {
		r.sinks = slices.Insert(r.sinks, i, &sink{name: name})
	}
	return r.sinks[i]
}

// olderRowsIn returns a sink in which an earlier record with its ID still has a row, or nil.
func (r *record) olderRowsIn(name string) *sink {
	for other := r.older; other != nil; other = other.older {
		if k := other.in(name); k.rows > 0 {
			return k
		}
	}
	return nil
}

// process is one incarnation.
type process struct {
	model.Incarnation
	program string
	ended   int64
	// got and wrote have the records of its deliveries and of its writes with IDs. The maps say by sink how many of them a write without
	// IDs has passed.
	got, wrote         []*record
	gotUpTo, wroteUpTo map[string]int
	holding            map[string][]*record // those of the last such write, as for a lock
}

// partition has the records that a program has got from one.
type partition struct {
	records   []*record // by offset
	committed int       // how many of them are
	upTo      int64     // the highest commit
}

type partitionName struct {
	program, topic string
	number         int32
}

// records follows all records through a run.
type records struct {
	*Reader
	*effects
	learns     bool
	all        []*record
	byID       map[[2]string][]*record // by program and ID
	partitions map[partitionName]*partition
	processes  map[model.Incarnation]*process
	closing    map[int64][]func() // by the end of a transaction
	changed    []*record          // by the present event
}

func newRecords(r *Reader, fx *effects, learns bool) *records {
	return &records{
		Reader: r, effects: fx, learns: learns, byID: map[[2]string][]*record{}, partitions: map[partitionName]*partition{},
		processes: map[model.Incarnation]*process{}, closing: map[int64][]func(){},
	}
}

func (rs *records) apply(e *model.Event) {
	p := rs.processes[e.Incarnation()]
	if p == nil {
		p = &process{Incarnation: e.Incarnation(), program: props.HopOf(e.Proc), gotUpTo: map[string]int{}, wroteUpTo: map[string]int{}, holding: map[string][]*record{}}
		rs.processes[p.Incarnation] = p
	}
	switch {
	case e.Kind == model.Crash || e.Kind == model.Exit:
		p.ended = cmp.Or(p.ended, e.Seq)
	case e.Kind == model.Reply && e.Op == "Fetch" && e.Outcome != model.Unknown:
		rs.fetch(p, e.Parts)
	case e.OfHTTPRequest():
		rs.serve(p, e)
	case e.Kind == model.Request || e.Kind == model.Call:
		rs.send(p, e)
	}
	for _, r := range rs.changed {
		r.note(e.Seq)
	}
	rs.changed = rs.changed[:0]
}

// touch makes a living process the holder of a record. The open writes of the last holder do not count for it.
func (rs *records) touch(p *process, r *record) {
	if rs.changed = append(rs.changed, r); p.ended == 0 && r.holder != p {
		r.holder = p
		for _, k := range r.sinks {
			k.open, k.inFile, k.beforeCommit = false, false, 0
		}
	}
}

func (rs *records) add(p *process, id string) *record {
	r, name := &record{program: p.program, id: id, holder: p}, [2]string{p.program, id}
	if rs.all = append(rs.all, r); id != "" {
		if earlier := rs.byID[name]; len(earlier) > 0 {
			r.older = earlier[len(earlier)-1]
		}
		rs.byID[name] = append(slices.DeleteFunc(rs.byID[name], func(old *record) bool { return old.committed != "" }), r)
	}
	return r
}

// find returns the record for which a process writes to a sink. A relay gets its records by no Fetch, so they begin here.
func (rs *records) find(p *process, id, sink string) *record {
	all := withoutPartnersElsewhere(rs.byID[[2]string{p.program, id}], p)
	for i, r := range all {
		if i == len(all)-1 || r.committed == "" && !r.parked && r.in(sink).writes == 0 {
			return r
		}
	}
	return rs.add(p, id)
}

func (rs *records) deliver(p *process, r *record) {
	for _, k := range r.sinks {
		k.writes = 0
	}
	p.got, r.deliveries = append(p.got, r), r.deliveries+1
	rs.touch(p, r)
}

func (rs *records) partition(p *process, topic string, number int32) *partition {
	name := partitionName{p.program, topic, number}
	if rs.partitions[name] == nil {
		rs.partitions[name] = new(partition)
	}
	return rs.partitions[name]
}

func (in *partition) append(r *record, offset int64) {
	if n := len(in.records); n > 0 {
		in.records[n-1].next = r
	}
	in.records, r.offset = append(in.records, r), offset
}

func (rs *records) fetch(p *process, parts []model.Part) {
	for _, part := range parts {
		if len(part.Records) == 0 || !rs.takes(p.program, part.Topic) {
			continue
		}
		in := rs.partition(p, part.Topic, part.Partition)
		for _, one := range part.Records {
			i, known := slices.BinarySearchFunc(in.records, one.Offset, func(r *record, offset int64) int { return cmp.Compare(r.offset, offset) })
			if one.ID == "" {
				one.ID = rs.linked[model.Position{Topic: part.Topic, Partition: part.Partition, Offset: one.Offset}.String()]
			}
			if one.Kind != model.Data || one.Offset < in.upTo || !known && i < len(in.records) { // a response begins with a whole batch
				continue
			} else if !known {
				in.append(rs.addFetched(p, slices.Max(strings.Split(one.ID, props.And)), part.Topic), one.Offset) // it may refer to earlier records
			}
			rs.deliver(p, in.records[i])
		}
	}
}

// serve takes an HTTP request to the program, or its response.
func (rs *records) serve(p *process, e *model.Event) {
	for _, id := range idsIn(e.Parts) {
		switch r := rs.find(p, id, ""); {
		case e.Op == "ask" && r.committed != "": // the next one of a sequence
			rs.deliver(p, rs.add(p, id))
		case e.Op == "ask":
			rs.deliver(p, r)
		case e.Outcome == model.Done:
			r.committed, rs.changed = "answered with 2xx", append(rs.changed, r)
		}
	}
}

// send takes a request or a call.
func (rs *records) send(p *process, e *model.Event) {
	if tx, open := rs.ends[e.Seq]; open {
		rs.begin(p, e, tx)
	}
	for _, closeOne := range rs.closing[e.Seq] {
		closeOne()
	}
	if rs.dataFiles[e.Seq] {
		rs.putDataFile(p, e)
	}
	var guessed []string
	for _, c := range rs.changes[e.Seq] {
		if c.IDs == nil && !slices.Contains(guessed, c.Sink) {
			guessed = append(guessed, c.Sink)
			for _, r := range rs.owners(p, e, c) {
				rs.write(p, r, c, e.Seq)
			}
		}
		for _, id := range c.IDs {
			r := rs.find(p, id, c.Sink)
			p.wrote = append(p.wrote, r)
			rs.write(p, r, c, e.Seq)
		}
	}
	for _, part := range rs.commits[e.Seq] {
		in := rs.partition(p, part.Topic, part.Partition)
		for in.upTo = max(in.upTo, part.Offset); in.committed < len(in.records) && in.records[in.committed].offset < in.upTo; in.committed++ {
			r := in.records[in.committed]
			rs.correctGuess(r)
			r.committed, rs.changed = "committed", append(rs.changed, r)
			r.parked = r.parked || rs.Delivery.Compacted && r.holder != p // compaction has removed it before p could get it
		}
	}
}

// begin takes a write in a transaction. It reads the request, because no sink shows what was rolled back.
func (rs *records) begin(p *process, e *model.Event, tx end) {
	for i, part := range e.Parts {
		name := e.Meaning().Sink
		if e.Kind == model.Request {
			name = "topic " + part.Topic
		}
		for _, id := range idsIn(e.Parts[i : i+1]) {
			r := rs.find(p, id, name)
			rs.touch(p, r)
			r.in(name).open = true
			rs.closing[tx.seq] = append(rs.closing[tx.seq], func() { r.in(name).open, rs.changed = false, append(rs.changed, r) })
		}
	}
}

// putDataFile takes a file that only a commit can make part of its table.
func (rs *records) putDataFile(p *process, e *model.Event) {
	for _, id := range idsIn(e.Parts) {
		r := rs.find(p, id, e.Lake.Table)
		if k := r.in(e.Lake.Table); k.most == 0 { // else a merge copies its row
			rs.touch(p, r)
			k.inFile = true
		}
	}
}

// owners returns the records for a write without IDs, such as a sum, a lock or an offset in a table. It is for those that its request
// names, or else for those that were written since the last such write, or else for the oldest one that waits. A wrong guess only
// aims a kill elsewhere.
func (rs *records) owners(p *process, e *model.Event, c props.Change) (all []*record) {
	for _, id := range idsIn(e.Parts) {
		all = append(all, rs.find(p, id, c.Sink))
	}
	if all != nil {
		return all
	}
	if c.Rows < 0 {
		all, p.holding[c.Sink] = p.holding[c.Sink], nil
		return all
	}
	has := func(r *record) bool { return r.in(c.Sink).writes > 0 || r.holder != p }
	all, p.wroteUpTo[c.Sink] = slices.DeleteFunc(slices.Clone(p.wrote[p.wroteUpTo[c.Sink]:]), has), len(p.wrote)
	for ; len(all) == 0 && p.gotUpTo[c.Sink] < len(p.got); p.gotUpTo[c.Sink]++ {
		if i := p.gotUpTo[c.Sink]; !has(p.got[i]) && (p.got[i].committed == "" || i == len(p.got)-1) {
			all = append(all, p.got[i])
		}
	}
	p.holding[c.Sink] = all
	return all
}

func (rs *records) write(p *process, r *record, c props.Change, seq int64) {
	rs.touch(p, r)
	if c.Rows < 0 {
		if older := r.olderRowsIn(c.Sink); older != nil { // a relay that lags removes the oldest row
			older.rows--
			return
		}
	}
	k := r.in(c.Sink)
	had := k.rows > 0
	if k.rows = max(k.rows+c.Rows, 0); c.Rows < 0 || k.last == seq {
		return
	}
	if k.rows, k.last, k.writes = max(k.rows, 1), seq, k.writes+1; rs.learns && r.deliveries <= 1 {
		rs.writes[c.Sink] = min(max(rs.writes[c.Sink], k.writes), mostWrites)
	}
	if r.committed == "" {
		k.beforeCommit++
	}
	mayBeRepeat := had && (c.Uncounted || k.beforeCommit >= rs.writes[c.Sink])
	further := k.writes > k.most && k.writes <= max(rs.writes[c.Sink], 1)
	if further {
		k.most = k.writes
	}
	if lacked := further || !had; lacked && !r.parked && (c.Role == props.Results || c.Role == props.DeadLetters && r.needs == 0) {
		if r.needs = seq; c.IDs != nil && !mayBeRepeat {
			r.surely = seq
		}
	}
	r.parked = r.parked || c.Role == props.DeadLetters
}
