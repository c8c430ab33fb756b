package exec

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/waits"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
)

const (
	minExitsForCrashLoop = 3               // of each replica, without progress
	relayRecoveryTime    = 5 * time.Second // after the program has started, and may have made its tables
)

// relayProc is the process of --relay.
var relayProc = engine.Replica("relay", 0)

// processStates records what the processes of a run are doing now. Its times count from the beginning of the run.
type processStates struct {
	groupMembers waits.Members
	terminating  map[model.Incarnation]bool // they have got SIGTERM
	crashes      []*crashSeries             // since the last progress
	progressAt   time.Duration              // of that progress

	lastCallOrWriteAt        time.Duration // the last call or write
	lastCommitRefusedByFault bool          // by a fault
	gotInput                 bool
	firstInputAt             time.Duration

	// The newest life of the program, and when it has started, asked to join a group, and begun to take input.
	lastStartedReplica                          string
	newestLife                                  int
	startedAt, sentJoinGroupAt, readyForInputAt time.Duration
	sentJoinGroup, isReadyForInput              bool
}

// crashSeries counts how often a process has ended with an error.
type crashSeries struct {
	replicaName     string
	lastLife, count int
	firstAt, lastAt time.Duration
}

func (c *crashSeries) programName() string {
	name := props.HopOf(c.replicaName)
	if c.replicaName == relayProc || name == programs.World {
		return "the " + name
	}
	return name
}

// Apply takes the next event of the run, and the time of the last progress.
func (p *processStates) Apply(e *model.Event, progressAt time.Duration) {
	p.groupMembers.Apply(e)
	if progressAt != p.progressAt {
		p.progressAt = progressAt
		p.crashes = nil
	}
	p.noteExits(e)
	if e.Kind == model.Return || e.Kind == model.Request && e.Op == "Produce" {
		p.lastCallOrWriteAt = e.At
	}
	if !p.gotInput && (e.OfHTTPRequest() || e.Delivers()) {
		p.gotInput, p.firstInputAt = true, e.At
	}
	switch {
	case e.Proc == engine.Feeder, e.Proc == relayProc, e.Proc == "": // the test itself also asks for offsets
	case e.Kind == model.Start:
		p.lastStartedReplica, p.newestLife = e.Proc, e.Life
		p.startedAt = e.At
		p.sentJoinGroup, p.isReadyForInput = false, false
	case e.Kind == model.Request && e.CommitsOffsetsAtOnce():
		p.lastCommitRefusedByFault = e.Outcome == model.NotDone
	case e.Op == "JoinGroup" && !p.sentJoinGroup:
		p.sentJoinGroup, p.sentJoinGroupAt = true, e.At
	case !p.isReadyForInput && (e.Op == "Fetch" || e.Op == model.Listens):
		p.isReadyForInput, p.readyForInputAt = true, e.At
	}
}

func (p *processStates) noteExits(e *model.Event) {
	switch e.Kind {
	case model.Stop:
		if p.terminating == nil {
			p.terminating = make(map[model.Incarnation]bool)
		}
		p.terminating[e.Incarnation()] = true
	case model.Crash, model.Exit:
		delete(p.terminating, e.Incarnation())
	}
	if e.Kind == model.Exit && !engine.Succeeded(e) {
		i := slices.IndexFunc(p.crashes, func(c *crashSeries) bool { return c.replicaName == e.Proc })
		if i < 0 {
			i = len(p.crashes)
			p.crashes = append(p.crashes, &crashSeries{replicaName: e.Proc, firstAt: e.At})
		}
		p.crashes[i].lastLife, p.crashes[i].lastAt = e.Life, e.At
		p.crashes[i].count++
	}
}

// crashLoop returns a process that keeps exiting, or nil.
func (p *processStates) crashLoop() *crashSeries {
	if i := slices.IndexFunc(p.crashes, func(c *crashSeries) bool { return c.count >= minExitsForCrashLoop }); i >= 0 {
		return p.crashes[i]
	}
	return nil
}

// persistentCrashLoop returns the crashes of a relay or a program of a pipeline that has had its time to recover, or nil.
func (p *processStates) persistentCrashLoop(isPipeline bool) *crashSeries {
	switch c := p.crashLoop(); {
	case c == nil:
	case c.replicaName == relayProc && c.lastAt-max(c.firstAt, p.readyForInputAt) >= relayRecoveryTime,
		isPipeline && c.lastAt-c.firstAt >= relayRecoveryTime:
		return c
	}
	return nil
}
