package exec

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/drive/hop"
	"github.com/hopcheck/hopcheck/sim/internal/facts/topics"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// programActivity records what a program has read, written and committed so far in a run.
type programActivity struct {
	beganAt                time.Time
	connectedReplicas      map[string]bool
	topicsRead             []string
	topicPattern           string    // by which it subscribes, if the broker knows that
	isListeningForRequests bool      // for requests
	readyForInputAt        time.Time // when it began to listen, or to read its last topic
	exitCount              int       // how often it ended by itself

	hasWriteByRecordID        map[string]bool // has all records of the input
	writtenRecords            int
	sinkWrites                map[sinkWrite]bool
	writesVisibleInRequests   bool          // requests or calls show them
	firstWriteAt, lastWriteAt time.Time     // of a new sinkWrite
	longestWritePause         time.Duration // between two such writes

	triedWrite     bool // also one without IDs
	triedCommit    bool // of any kind
	firstCommitAt  time.Time
	allCommittedAt time.Time // since when all is committed

	polls     supervise.Polls
	idleTimer supervise.IdleTimer
}

// sinkWrite says that a record has reached a sink.
type sinkWrite struct{ sink, recordID string }

func newProgramActivity(tracker *engine.Tracker) *programActivity {
	now := time.Now()
	return &programActivity{
		idleTimer: supervise.IdleTimer{Tracker: tracker},
		beganAt:   now, firstWriteAt: now, lastWriteAt: now, readyForInputAt: now,
		hasWriteByRecordID: make(map[string]bool), connectedReplicas: make(map[string]bool), sinkWrites: make(map[sinkWrite]bool),
	}
}

func (a *programActivity) inputRecords() int     { return len(a.hasWriteByRecordID) }
func (a *programActivity) wroteAllRecords() bool { return a.writtenRecords == a.inputRecords() }
func (a *programActivity) hasDrained() bool      { return !a.allCommittedAt.IsZero() }

// resetRecordsForNextRound prepares the next round.
func (a *programActivity) resetRecordsForNextRound() {
	a.writtenRecords = 0
	a.allCommittedAt = time.Time{}
	a.lastWriteAt = time.Now()
	clear(a.hasWriteByRecordID)
	clear(a.sinkWrites)
}

// Apply takes the next event of the run.
func (a *programActivity) Apply(e *model.Event) {
	a.idleTimer.Apply(e)
	if e.Proc == engine.Feeder {
		return
	}
	if e.Kind == model.Request {
		a.connectedReplicas[e.Proc] = true
	}
	a.noteReads(e)
	a.triedCommit = a.triedCommit || e.CommitsOffsets()
	if e.Kind == model.Exit && (strings.HasPrefix(e.Proc, programs.World) || !engine.Succeeded(e)) { // a relay may be a job
		a.exitCount++
	}
	if a.firstCommitAt.IsZero() && isOffsetCommitPastRecord(e) {
		a.firstCommitAt = time.Now()
	}
	if mayHaveChangedSink(e) {
		a.noteWrite(e)
	}
}

func (a *programActivity) noteReads(e *model.Event) {
	if pattern, ok := strings.CutPrefix(e.Setting, topics.Matching); ok {
		a.topicPattern = pattern
	}
	isPoll := a.polls.Apply(e)
	isRead := e.Kind == model.Request && (e.Op == "Fetch" || isPoll)
	for _, p := range e.Parts {
		if isRead && !slices.Contains(a.topicsRead, p.Topic) {
			a.topicsRead = append(a.topicsRead, p.Topic)
			a.readyForInputAt = time.Now()
			if a.writtenRecords == 0 { // the time to start is not time in which it works
				a.firstWriteAt = a.readyForInputAt
			}
		}
	}
	if e.Op == model.Listens && !a.isListeningForRequests {
		a.isListeningForRequests = true
		a.readyForInputAt = a.beganAt.Add(e.At)
	}
}

// mayHaveChangedSink reports whether an event can have changed a sink.
func mayHaveChangedSink(e *model.Event) bool {
	switch {
	case !schedule.Decides(e.Kind, e.Op) || e.Outcome == model.NotDone:
		return false
	case e.Kind == model.Request:
		return e.Op == "Produce"
	}
	return e.Kind != model.Call || e.Meaning().Does != model.Reads
}

func (a *programActivity) noteWrite(e *model.Event) {
	a.triedWrite = true
	if a.hasDrained() && a.writtenRecords == 0 { // it writes no IDs, some time after it commits
		a.longestWritePause = max(a.longestWritePause, time.Since(a.allCommittedAt))
	}
	a.writesVisibleInRequests = a.writesVisibleInRequests || model.DatabaseOf(e.Op) != "" || e.Op == model.HTTP
	for _, p := range e.Parts {
		for _, r := range p.Records {
			a.writesVisibleInRequests = true
			if !hop.OwnTopic(p.Topic) || props.NamesDeadLetters(p.Topic) {
				a.markWritten(cmp.Or(p.Topic, e.Meaning().Sink), strings.Split(r.ID, props.And))
			}
		}
	}
}

// patternMatchesNoTopic reports whether the program subscribes by a pattern that none of some topics has.
func (a *programActivity) patternMatchesNoTopic(all []engine.Topic) bool {
	return a.topicPattern != "" && !slices.ContainsFunc(all, func(t engine.Topic) bool { return topics.Matches(a.topicPattern, t.Name) })
}

// isOffsetCommitPastRecord reports whether an event is a commit that passes a record.
func isOffsetCommitPastRecord(e *model.Event) bool {
	return e.Kind == model.Request && e.CommitsOffsetsAtOnce() &&
		slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Offset > 0 })
}

// markWritten notes that records have reached a sink.
func (a *programActivity) markWritten(sink string, ids []string) {
	for _, id := range ids {
		wasWritten, isInput := a.hasWriteByRecordID[id]
		if !isInput || a.sinkWrites[sinkWrite{sink, id}] {
			continue
		}
		now := time.Now()
		if a.writtenRecords == 0 {
			a.firstWriteAt = now
		}
		if !wasWritten {
			a.writtenRecords++
		}
		a.hasWriteByRecordID[id] = true
		a.sinkWrites[sinkWrite{sink, id}] = true
		a.longestWritePause = max(a.longestWritePause, now.Sub(a.lastWriteAt))
		a.lastWriteAt = now
	}
}
