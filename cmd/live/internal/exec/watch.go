package exec

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sockets"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/live/internal/runtimes/backtrace"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

const (
	mostExits     = 3               // of each replica, without progress
	relayRecovers = 5 * time.Second // after the program has started, and may have made its tables
)

// watch follows one of the first runs of a program, and ends it as soon as it cannot lead to a verdict.
type watch struct {
	*attempt
	stop context.CancelFunc
	why  error // it was stopped

	conduct engine.Conduct
	limits  engine.NotServed
	groups  model.History // only the events about groups, and the requests to fetch
	reports map[string]bool
	exits   int // of the program, since the last progress
	written int

	began     time.Time // in real time
	looked    time.Time
	cpu       map[string]time.Duration // by process
	listens   map[uint16]bool
	elsewhere time.Time // since when it listens, but not for requests
	listening time.Time // since when it listens
	searched  time.Time // its log, for a stopped task
	// errors are lines of the log that why quotes.
	errors []string
	// succeeds says of each program that has ended whether its status was 0. refusals are the errors of its SQL.
	succeeds map[string]bool
	refusals []string
	asked    []string // stubs, by GET
}

var errUntrusted = errors.New("the program uses TLS, and does not accept the servers of the test. Let it trust the CA in the " +
	"file $HOPCHECK_CA_FILE (in librdkafka: ssl.ca.location), or say by --ca-file where it looks for its CA")

// playWatched plays a first run without faults. A program that refuses our certificate gets more tries, and so does
// one of whose connections the guard has spoiled to learn a protocol.
func (t *Program) playWatched(ctx context.Context, w sim.World) (*attempt, error) {
	watched, stop := context.WithCancel(ctx)
	defer stop()
	a := &attempt{spec: policy.RunSpec{Schedule: noFaults, Purpose: policy.DiscoveryRun}}
	a.watch = &watch{
		attempt: a, stop: stop, began: clock.Real(), succeeds: make(map[string]bool),
		reports: make(map[string]bool), listens: make(map[uint16]bool), cpu: make(map[string]time.Duration),
	}
	err := t.play(watched, a, w)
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
	if w != nil {
		w.Progress = w
	}
}

// look ends the run if it is hopeless. stopped says that its consumer has stopped.
func (w *watch) look(s supervise.Status, stop waits.Stop, stopped bool) {
	w.why = cmp.Or(w.why, w.learnLog())
	if w.lookAtSockets(); w.why == nil && s.Fed {
		if w.why = cmp.Or(w.hopeless(s.Drained), w.relayFails(s)); w.why != nil {
			w.why = cmp.Or(sim.CommitsElsewhere(&w.groups), w.why)
		}
	}
	if w.why == nil && (stopped || w.traits.Connect && !w.course.takes || w.config.relaysByConnect()) && time.Since(w.searched) > time.Second {
		log := w.logOf(cmp.Or(stop.Proc, w.course.proc), cmp.Or(stop.Life, w.course.life))
		if w.config.relaysByConnect() {
			log = w.logOf(relay, 1)
		}
		if task := waits.StoppedTask(log); task != "" {
			w.why, w.errors = fmt.Errorf("in a run without faults, %s%s", task, waits.Quote(log)), waits.Errors(log)
		}
		w.searched = time.Now()
	}
	if w.why != nil || w.fence.again.Load() {
		w.stop()
	}
}

// failingRelay returns the exits of a relay or a program of a pipeline that has had its time to recover, or nil.
func (a *attempt) failingRelay() *exits {
	if p := a.course.failing(); p != nil && (p.proc == relay && p.last-max(p.first, a.course.took) >= relayRecovers ||
		a.config.Members != nil && p.last-p.first >= relayRecovers) {
		return p
	}
	return nil
}

// relayFails returns an error if the relay keeps exiting, although the program has given it work.
func (w *watch) relayFails(s supervise.Status) error {
	p := w.failingRelay()
	if p == nil || !s.Ready() || !w.course.delivered {
		return nil
	}
	log := w.logOf(p.proc, p.life)
	w.errors = waits.Errors(log)
	return fmt.Errorf("%s ended %d times without progress, in a run without faults%s", p.who(), p.times, waits.Quote(log))
}

// Apply takes the next event of the run.
func (w *watch) Apply(e *model.Event) {
	before := w.course.advance.At
	w.attempt.Apply(e)
	w.seeEnds(e)
	w.limits.Apply(e)
	if w.conduct.Apply(e); e.Group != "" && e.Op != "Heartbeat" || e.Op == "Fetch" && e.Kind == model.Request {
		w.groups.Append(*e)
	}
	if w.course.advance.At != before || w.seen.written != w.written {
		w.exits, w.written = 0, w.seen.written
	}
	if e.Kind == model.Exit && e.Proc != relay && w.config.Members == nil {
		w.exits++
	}
	if e.Kind == model.Note {
		w.reports[e.Op] = true
	}
}

func (w *watch) lookAtSockets() {
	if time.Since(w.looked) < lookEvery {
		return
	}
	life, parent := w.fence.newest()
	for _, port := range sockets.Below(parent).Listens {
		w.listening, w.traits.Listens = cmp.Or(w.listening, time.Now()), true
		if w.listens[port] = true; port < firstRandom {
			w.fence.Owns(port)
		}
	}
	bytes := w.lookAtProcesses(life)
	if parent != life { // that has the programs of all replicas
		bytes += w.lookAtProcesses(parent) / int64(w.Program.Replicas)
	}
	var cpu time.Duration
	for _, used := range w.cpu {
		cpu += used
	}
	if clock.Jumps() { // then a run is never idle, and this also counts the work of the clock and the servers
		cpu = max(cpu, clock.RealSince(w.began))
	}
	w.traits.Memory, w.traits.CPU, w.looked = max(w.traits.Memory, bytes), max(w.traits.CPU, cpu), time.Now()
}

// lookAtProcesses returns how much memory a process and its descendants need, and learns their runtime and their use of the processor.
func (w *watch) lookAtProcesses(first int) (bytes int64) {
	for _, pid := range sockets.Family(first) {
		name, _ := os.ReadFile("/proc/" + pid + "/comm") // it may have ended
		bytes, w.traits.OnJVM = bytes+campaign.MemoryOf(pid), w.traits.OnJVM || string(name) == "java\n"
		args, _ := os.ReadFile("/proc/" + pid + "/cmdline")
		w.traits.Connect = w.traits.Connect || strings.Contains(string(args), "org.apache.kafka.connect.cli.")
		w.site.quick.see(pid)
		w.cpu[pid] = max(w.cpu[pid], campaign.CPUOf(pid))
		w.traits.HasStacks = w.traits.HasStacks || backtrace.CanAsk("/proc/"+pid+"/exe")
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
	case w.exits >= mostExits*w.config.Hop.Replicas && !drained && w.seen.drained.IsZero() && w.seen.written < len(w.seen.ids):
		return fmt.Errorf("the program ended %d times without progress, in a run without faults", w.exits)
	}
	return w.otherPorts()
}
