package probe

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/lakeaudit"
)

// meter measures how long the records of a run without faults wait for their writes and their commits.
type meter struct {
	topic   string
	records map[string]*record           // by ID
	logs    map[int32][]*record          // by partition, in the order of their offsets
	passed  map[int32]int                // how many of those are committed
	streaks map[operation]*streak        // of the operations that have come
	reads   bool                         // the program has asked for the topic
	readsAt time.Duration                // since then
	first   *record                      // nil before the input
	newest  *record                      // the same
	written int                          // records with a write
	batch   int                          // see [policy.Timing]; of the first write
	later   bool                         // the same as WorksLater there
	uploads int                          // multipart uploads that are open
	exits   int                          // with an error
	usesS3  bool                         // it writes objects
	places  map[recordAndTarget][]string // where a record has been written, up to two places
	// The times of the last write that has counted, of the last write of any kind, and of the last commit that has passed a record.
	wroteAt, anyWriteAt, committedAt time.Duration
}

// record is one of the input.
type record struct {
	offset               int64
	partition            int32
	arrivedAt            time.Duration
	committedAt, wroteAt time.Duration // of its first write; 0 until then
}

type recordAndTarget struct {
	*record
	target string
}

// operation is a kind of write, or the commit.
type operation struct {
	step   policy.Step
	target string // "" for the commit, and for writes without IDs
}

// streak has the requests of one operation so far.
type streak struct {
	firstAt, lastAt time.Duration
	// longestWait is the longest time for which a record has waited while no such request came. So it is short for a slow worker,
	// which keeps writing.
	longestWait time.Duration
	// repeated says that a record has waited for it which came after the first such request.
	repeated bool
}

// withoutIDs stands for all writes of a program that writes only sums.
var withoutIDs = operation{step: policy.Writes}

func newMeter(topic string) *meter {
	return &meter{
		topic: topic, records: map[string]*record{}, logs: map[int32][]*record{}, passed: map[int32]int{},
		streaks: map[operation]*streak{}, places: map[recordAndTarget][]string{},
	}
}

func measure(h *model.History, topic string) *meter {
	m := newMeter(topic)
	for i := range h.Events() {
		m.apply(&h.Events()[i])
	}
	return m
}

func (m *meter) apply(e *model.Event) {
	switch {
	case e.Kind == model.Exit && !engine.Succeeded(e):
		m.exits++
	case e.Err != "":
	case e.Proc == engine.Feeder:
		m.seeInput(e)
	case e.Kind == model.Request && (e.Op == "Fetch" || e.Op == "ListOffsets"):
		asksForInput := slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Topic == m.topic })
		if asksForInput && !m.reads {
			m.reads, m.readsAt = true, e.At
		}
	case e.Kind == model.Reply && e.CommitsOffsets():
		m.seeCommit(e)
	case e.Kind == model.Return && e.Op == "create-upload":
		m.uploads++
	case e.Kind == model.Return && lakeaudit.SummarizesLog(e):
	case e.Kind == model.Request && e.Op == "Produce", e.Kind == model.Return && e.Meaning().Does != model.Reads:
		m.seeWrite(e)
	}
}

func (m *meter) seeInput(e *model.Event) {
	for _, p := range e.Parts {
		if e.Kind != model.Reply || e.Op != "Produce" || p.Topic != m.topic || p.Err != "" {
			continue
		}
		for _, r := range p.Records {
			if r.ID == "" || m.records[r.ID] != nil {
				continue
			}
			m.newest = &record{offset: r.Offset, partition: p.Partition, arrivedAt: e.At}
			m.records[r.ID], m.logs[p.Partition] = m.newest, append(m.logs[p.Partition], m.newest)
			if m.first == nil {
				m.first = m.newest
			}
		}
	}
}

func (m *meter) seeCommit(e *model.Event) {
	var passed []*record
	for _, p := range e.Parts {
		if p.Topic != m.topic || p.Err != "" {
			continue
		}
		for _, r := range m.logs[p.Partition][m.passed[p.Partition]:] {
			if r.offset < p.Offset {
				r.committedAt, passed = e.At, append(passed, r)
				m.passed[p.Partition]++
			}
		}
	}
	if len(passed) > 0 {
		m.committedAt = e.At
	}
	m.endWait(operation{step: policy.Commits}, passed, e.At)
}

// varying fits the numbers in the name of a table or a topic, which may differ from one write to the next.
var varying = regexp.MustCompile(`[0-9a-fA-F-]{8,}|\d+`)

// seeWrite counts the first write of a record to a target, and the first one to another place there: a compaction may name its files
// as the sink does. Further ones are snapshots, which go on for ever.
//
// Old records do not count in a write that also has new ones, as in a merge. They have waited for more input, and not for a timer.
func (m *meter) seeWrite(e *model.Event) {
	meaning, hasIDs := e.Meaning(), false
	m.anyWriteAt = e.At
	if meaning.Sink == model.ObjectStore {
		m.usesS3, m.uploads = true, max(m.uploads-1, 0)
	}
	for _, p := range e.Parts {
		target := varying.ReplaceAllString(meaning.Sink+" "+props.PathPattern(meaning.Place)+" "+p.Topic, "")
		var fresh, again []*record
		for _, r := range m.recordsIn(p) {
			hasIDs = true
			switch places := m.places[recordAndTarget{r, target}]; {
			case len(places) == 0:
				fresh = append(fresh, r)
			case len(places) == 1 && places[0] != meaning.Place:
				again = append(again, r)
			}
		}
		counted, name := fresh, target
		if len(fresh) == 0 {
			counted, name = again, target+" again"
		}
		for _, r := range counted {
			if at := (recordAndTarget{r, target}); !slices.Contains(m.places[at], meaning.Place) { // a write may have a record twice
				m.places[at] = append(m.places[at], meaning.Place)
			}
		}
		m.endWaitForWrite(name, counted, e)
	}
	if !hasIDs && m.newest != nil && m.streaks[withoutIDs] == nil {
		m.endWait(withoutIDs, []*record{m.first}, e.At)
	}
}

func (m *meter) recordsIn(p model.Part) (all []*record) {
	for _, r := range p.Records {
		for id := range strings.SplitSeq(r.ID, props.And) {
			if known := m.records[id]; known != nil && p.Err == "" {
				all = append(all, known)
			}
		}
	}
	return all
}

func (m *meter) endWaitForWrite(target string, records []*record, write *model.Event) {
	if len(records) == 0 {
		return
	}
	if m.written == 0 {
		m.batch = m.batchEndingWith(records)
	}
	at, step := write.At, policy.Rewrites
	m.wroteAt = at
	if write.CommitsTable() {
		step = policy.CommitsTable
	}
	for _, r := range records {
		if r.wroteAt == 0 {
			step, r.wroteAt = policy.Writes, at
			m.written++
		}
		isLongDone := r.committedAt > 0 && at-max(r.committedAt, r.wroteAt) >= quickest
		m.later = m.later || isLongDone
	}
	m.endWait(operation{step, target}, records, at)
}

// batchEndingWith returns how many records of a partition the program had collected for its first write. If that has only a few of
// those that wait, it is the first of several, such as one for each key.
func (m *meter) batchEndingWith(records []*record) int {
	last := slices.MaxFunc(records, func(a, b *record) int { return int(a.offset - b.offset) })
	log := m.logs[last.partition]
	if collected := slices.Index(log, last) + 1; 4*collected > len(log) {
		return collected
	}
	return len(log)
}

// endWait notes that some records have got an operation.
func (m *meter) endWait(op operation, records []*record, at time.Duration) {
	if len(records) == 0 {
		return
	}
	s := m.streaks[op]
	if s == nil {
		s = &streak{firstAt: at}
		m.streaks[op] = s
	}
	oldest := slices.MinFunc(records, func(a, b *record) int { return int(a.arrivedAt - b.arrivedAt) })
	s.longestWait = max(s.longestWait, at-max(oldest.arrivedAt, m.readsAt, s.lastAt))
	s.repeated = s.repeated || oldest.arrivedAt > s.firstAt || at > s.lastAt+quickest && s.lastAt > 0
	s.lastAt = at
}

// longestWait returns the longest wait for some steps, and the step that has ended it. A commit that only follows its write does not
// count as that step.
func (m *meter) longestWait(steps ...policy.Step) (longest time.Duration, step policy.Step) {
	for _, wanted := range steps {
		var wait time.Duration
		for op, s := range m.streaks {
			isBesideIDs := op == withoutIDs && m.written > 0 // such as metrics
			if op.step == wanted && !isBesideIDs {
				wait = max(wait, s.longestWait)
			}
		}
		if wait > longest+longest/10 {
			step = wanted
		}
		longest = max(longest, wait)
	}
	return longest, step
}

// hasRepeated reports whether an operation of another run has come twice. Its target decides, if it has one: a commit to a table gets
// its step only at the audit, so it has another step while the run goes on.
func (m *meter) hasRepeated(other operation) bool {
	for op, s := range m.streaks {
		if s.repeated && (op == other || op.target != "" && op.target == other.target) {
			return true
		}
	}
	return false
}

// hasWritten reports whether the program has written anything since its input came.
func (m *meter) hasWritten() bool { return m.written > 0 || m.streaks[withoutIDs] != nil }

// commitsLongAfterWrites reports whether the program has written nothing for minutes before its last commit, nor since.
func (m *meter) commitsLongAfterWrites() bool {
	return m.written > 0 && m.committedAt-m.anyWriteAt >= engine.LongWait
}

func (m *meter) hasCommittedAll() bool {
	for partition, log := range m.logs {
		if m.passed[partition] < len(log) {
			return false
		}
	}
	return true
}
