package exec

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/sockets"
	"github.com/hopcheck/hopcheck/cmd/live/internal/stacks"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
)

const (
	mostExits  = 3                // of each replica, without progress
	speakAfter = 10 * time.Second // without progress
)

// watch follows one of the first runs of a program, and ends it as soon as it cannot lead to a verdict.
type watch struct {
	*attempt
	stop context.CancelFunc
	why  error // it was stopped

	conduct engine.Conduct
	advance engine.Advance
	reports map[string]bool
	exits   int // since the last progress
	written int

	looked    time.Time
	listens   map[uint16]bool
	elsewhere time.Time // since when it listens, but not for requests
	spoke     bool
}

var errUntrusted = errors.New("the program uses TLS, and does not accept the servers of the test. Let it trust the CA in the " +
	"file $HOPCHECK_CA_FILE (in librdkafka: ssl.ca.location), or say by --ca-file where it looks for its CA")

// playWatched plays a first run without faults. A program that refuses our certificate gets more tries, and so does
// one of whose connections the guard has spoiled to learn a protocol.
func (t *Program) playWatched(ctx context.Context, w sim.World) (*attempt, error) {
	watched, stop := context.WithCancel(ctx)
	defer stop()
	a := new(attempt)
	a.watch = &watch{
		attempt: a, stop: stop,
		reports: make(map[string]bool), listens: make(map[uint16]bool),
	}
	_, err := t.playAs(watched, a, w, sim.UsualPace, noFaults)
	if a.fence != nil && a.fence.again.Load() && ctx.Err() == nil {
		a.Forget()
		return t.playWatched(ctx, w)
	}
	if a.watch.why == nil || ctx.Err() != nil {
		return a, err
	}
	if a.watch.why != errUntrusted {
		return a, a.watch.why
	}
	if err := t.Start.yield(); err != nil {
		return a, err
	}
	a.Forget()
	return t.playWatched(ctx, w)
}

// attach lets the watch see a run that is ready to start. Without a watch, it does nothing.
func (w *watch) attach() {
	if w == nil {
		return
	}
	w.Progress = w
	w.Looked = func(drained bool) {
		if w.lookAtSockets(); w.why == nil {
			w.why = w.hopeless(drained)
		}
		if w.why != nil || w.fence.again.Load() {
			w.stop()
		} else if !drained {
			w.speak()
		}
	}
}

// Apply takes the next event of the run.
func (w *watch) Apply(e *model.Event) {
	before := w.advance.At
	ends := w.seen.ends
	w.seen.Apply(e)
	w.conduct.Apply(e)
	if w.advance.Apply(e); w.advance.At != before || w.seen.written != w.written {
		w.exits, w.written = 0, w.seen.written
	}
	if w.exits += w.seen.ends - ends; e.Kind == model.Note {
		w.reports[e.Op] = true
	}
}

func (w *watch) lookAtSockets() {
	if time.Since(w.looked) < lookEvery {
		return
	}
	life, parent := w.fence.newest()
	for _, port := range sockets.Below(parent).Listens {
		if w.listens[port] = true; port < firstRandom {
			w.fence.Owns(port)
		}
	}
	bytes := w.lookAtProcesses(life)
	if parent != life { // that has the programs of all replicas
		bytes += w.lookAtProcesses(parent) / int64(w.Program.Replicas)
	}
	w.of.memory, w.looked = max(w.of.memory, bytes), time.Now()
}

// lookAtProcesses returns how much memory a process and its descendants need, and learns their runtime.
func (w *watch) lookAtProcesses(first int) (bytes int64) {
	for _, pid := range sockets.Family(first) {
		name, _ := os.ReadFile("/proc/" + pid + "/comm") // it may have ended
		bytes, w.of.java.Quick = bytes+campaign.MemoryOf(pid), w.of.java.Quick || string(name) == "java\n"
		w.of.archive.see(pid)
		w.of.hasStacks = w.of.hasStacks || stacks.CanAsk(stacks.Executable(pid))
	}
	return bytes
}

// hopeless returns why the run should end now, or nil.
func (w *watch) hopeless(drained bool) error {
	connected := len(w.seen.connected) > 0
	switch {
	case w.reports[programs.ShareGroup]:
		return sim.ErrShareGroup
	case w.reports[programs.FailedTLS] && !connected, w.reports[programs.DistrustedFront]:
		return errUntrusted
	case w.reports[programs.FailedLogin]:
		return errors.New("the login of the program failed. " + programs.PasswordAdvice)
	case w.replicasCollide():
		return errors.New("the replicas of a run share their ports, and one has ended because its port was in use. Let the " +
			"program choose its port by the variable HOPCHECK_REPLICA, or test one replica")
	case w.exits >= mostExits*w.of.Hop.Replicas && !drained && w.seen.drained.IsZero() && w.seen.written < len(w.seen.ids):
		return fmt.Errorf("the program ended %d times without progress, in a run without faults", w.exits)
	}
	return w.otherPorts()
}

// speak says once what a program does that seems to do nothing. It may only be slow, so the run goes on.
func (w *watch) speak() {
	if w.spoke || w.seen.written > 0 || !w.seen.committed.IsZero() || time.Since(w.seen.fetched) < speakAfter {
		return
	}
	var what string
	switch {
	case w.World.Input == nil:
		what = fmt.Sprintf("has not begun to take input. The test waits up to %v (--start-timeout)", w.of.Start.connectIn())
	case w.seen.fetched.After(w.seen.began):
		what = "has neither written nor committed a record. The test goes on waiting"
	default:
		return // it has shown before that it can start
	}
	w.spoke = true
	w.readOutput()
	w.of.Start.warn(fmt.Sprintf("after %.0f s, the program %s%s", time.Since(w.seen.began).Seconds(), what, w.account()))
}
