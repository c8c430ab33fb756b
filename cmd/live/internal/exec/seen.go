package exec

import (
	"cmp"
	"slices"
	"strings"
	"time"

	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/topics"
)

// activity is what a program has done so far in a run.
type activity struct {
	connected   map[string]bool    // its replicas
	reads       []string           // topics
	pattern     string             // by which it subscribes, if the broker knows that
	fetched     time.Time          // when it began to read the last of them
	drained     time.Time          // since when all is committed
	steps       map[[2]string]bool // the sinks of each ID
	ends        int                // how often it ended by itself
	ids         map[string]bool    // of all records: whether it has written something for them
	written     int                // for how many records
	visible     bool               // whether requests or calls show these writes
	began       time.Time
	first, last time.Time     // write for a new record
	pause       time.Duration // the longest between two such writes
	committed   time.Time     // of the first commit
	commits     bool          // it has tried any kind of commit
	listens     bool          // for requests
	log         logReading
	starts      starts
	polls       supervise.Polls
	idle        supervise.IdleWatch
}

func newActivity() *activity {
	now := time.Now()
	return &activity{
		began: now, first: now, last: now, fetched: now, starts: make(starts),
		ids: make(map[string]bool), connected: make(map[string]bool), steps: make(map[[2]string]bool),
	}
}

// nextRound forgets the records so far.
func (a *activity) nextRound() {
	a.written, a.drained, a.last = 0, time.Time{}, time.Now()
	clear(a.ids)
	clear(a.steps)
}

// Apply takes the next event of the run.
func (a *activity) Apply(e *model.Event) {
	a.idle.Apply(e)
	if e.Proc == engine.Feeder {
		return
	}
	a.starts.Apply(e)
	if a.log.Apply(e); e.Kind == model.Request {
		a.connected[e.Proc] = true
	}
	if pattern, ok := strings.CutPrefix(e.Setting, topics.Matching); ok {
		a.pattern = pattern
	}
	polled := a.polls.Apply(e)
	for _, p := range e.Parts {
		if e.Kind == model.Request && (e.Op == "Fetch" || polled) && !slices.Contains(a.reads, p.Topic) {
			a.reads, a.fetched = append(a.reads, p.Topic), time.Now()
			if a.written == 0 { // the time to start is not time in which it works
				a.first = a.fetched
			}
		}
	}
	if e.Op == model.Listens && !a.listens {
		a.listens, a.fetched = true, a.began.Add(e.At)
	}
	a.commits = a.commits || strings.HasSuffix(e.Op, "OffsetCommit")
	if e.Kind == model.Exit && (strings.HasPrefix(e.Proc, programs.World) || !engine.Succeeded(e)) { // a relay may be a job
		a.ends++
	}
	if a.committed.IsZero() && commits(e) {
		a.committed = time.Now()
	}
	if !schedule.Decides(e.Kind, e.Op) || e.Kind == model.Request && e.Op != "Produce" || e.Outcome == model.NotDone {
		return
	}
	if e.Kind == model.Call && e.Meaning().Does == model.Reads {
		return
	}
	if !a.drained.IsZero() && a.written == 0 { // it writes no IDs, some time after it commits
		a.pause = max(a.pause, time.Since(a.drained))
	}
	a.visible = a.visible || model.DatabaseOf(e.Op) != "" || e.Op == model.HTTP
	for _, p := range e.Parts {
		for _, r := range p.Records {
			if a.visible = true; !sim.OwnTopic(p.Topic) || props.NamesDeadLetters(p.Topic) {
				a.wrote(cmp.Or(p.Topic, e.Meaning().Sink), strings.Split(r.ID, props.And))
			}
		}
	}
}

// matchesNone reports whether the program subscribes by a pattern that none of some topics has.
func (a *activity) matchesNone(all []sim.Topic) bool {
	return a.pattern != "" && !slices.ContainsFunc(all, func(t sim.Topic) bool { return topics.Matches(a.pattern, t.Name) })
}

// commits reports whether an event is a commit that passes a record.
func commits(e *model.Event) bool {
	return e.Kind == model.Request && e.Op == "OffsetCommit" &&
		slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Offset > 0 })
}

// wrote notes that records have reached a sink.
func (a *activity) wrote(sink string, ids []string) {
	for _, id := range ids {
		done, known := a.ids[id]
		if !known || a.steps[[2]string{sink, id}] {
			continue
		}
		now := time.Now()
		if a.written == 0 {
			a.first = now
		}
		if !done {
			a.written++
		}
		a.ids[id], a.steps[[2]string{sink, id}], a.pause, a.last = true, true, max(a.pause, now.Sub(a.last)), now
	}
}

// perRecord returns how long the program has worked on each record.
func (a *activity) perRecord() time.Duration {
	return max(a.last.Sub(a.first)/time.Duration(max(len(a.ids), 1)), time.Millisecond)
}
