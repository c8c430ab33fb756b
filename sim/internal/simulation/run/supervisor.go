package run

import (
	"context"
	"errors"
	"fmt"
	"net"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/facts/health"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/boundary"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/overlay"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// errNoReturn is the error of a life whose goroutine ended before Run returned, as by runtime.Goexit.
var errNoReturn = errors.New("the life ended without returning")

// life is one incarnation of a replica. Only the goroutine that drives the gate uses the second group of fields.
type life struct {
	tap      *boundary.Life
	id       uint64             // unique in this program; its goroutines have it
	host     string             // for os.Hostname
	cancel   context.CancelFunc // asks the process to end, as SIGTERM does
	killed   chan struct{}
	replaced chan struct{} // closed when a deploy starts the next life beside it
	ended    chan bool     // when the life ends by itself: whether its work is done
	exited   chan struct{} // closed when it ends by itself
	once     sync.Once
	ends     ends // functions of Env.OnEnd
	signals  signals
	printed  int  // its part of run.printed, under the same mutex
	muted    bool // it is dead and spins; under that mutex too

	asked       bool // was asked to stop
	deployed    bool // replaced is closed
	over        bool // severed: what it does no longer counts
	pausedUntil time.Time
	progress    *engine.Progress
	repeats     repeats
}

// lastLife is the id of the newest life.
var lastLife atomic.Uint64

func newLife(proc string, number int, g *gate, cancel context.CancelFunc) *life {
	l := &life{
		tap:      boundary.NewLife(proc, number, g, g.names),
		cancel:   cancel,
		id:       lastLife.Add(1),
		killed:   make(chan struct{}),
		replaced: make(chan struct{}),
		ended:    make(chan bool, 1),
		exited:   make(chan struct{}),
		progress: engine.NewProgress(),
	}
	l.tap.Owner = l
	if g.hasCluster && proc != engine.Feeder {
		engine.ShowBrokers(l.tap, "", g.state)
	}
	return l
}

// exit marks the process as ended by itself.
func (l *life) exit() { l.once.Do(func() { close(l.exited) }) }

// kill makes the supervisor start the next life. The goroutines of this one
// unwind by themselves: nothing that they do has an effect any more.
func (l *life) kill() { close(l.killed) }

// replica is one replica of a process and the sequence of its lives.
type replica struct {
	run     *run
	process engine.Process
	index   int
}

// supervise starts life after life until the work is done or the run is over.
func (r *replica) supervise() {
	var old *life // of the last deploy
	for number := 1; r.mayStart(); number++ {
		l, ended := r.begin(number)
		beside := old != nil && old.tap.Alive()
		if beside && old.tap.Number == number-1 {
			go r.run.roll(old, l)
		}
		select {
		case <-r.run.stopping:
			return
		case <-l.replaced:
			old = l
			continue
		case <-l.killed:
		case done := <-ended:
			if done && !beside { // beside the old life, it may only have found a lock taken
				return
			}
		}
		select {
		case <-r.run.stopping:
			return
		case <-time.After(engine.Restart(number)):
		}
	}
}

// begin starts a life. If the life ends by itself, the channel says whether its work is done. After a kill, it
// says nothing.
func (r *replica) begin(number int) (*life, <-chan bool) {
	ctx, cancel := context.WithCancel(context.Background())
	l := newLife(engine.Replica(r.process.Name, r.index), number, r.run.gate, cancel)
	ctx = health.WithSupervisor(ctx, health.Supervisor{
		Joined: l.progress.Joined(),
		Restart: func() {
			r.run.control(l, func() { r.run.retire(l, model.FailedHealthCheck) })
		},
	})
	env := r.env(l, number)
	l.host = env.Incarnation.Instance
	if r.run.enroll(l); r.run.world.ClosesIdle {
		l.tap.CloseIdle()
	}

	r.run.running.Add(2)
	go func() {
		defer r.run.running.Done()
		defer l.exit()
		err, where := errNoReturn, ""
		defer func() {
			if p := recover(); p != nil {
				where, err = r.run.endOfLife(0, p)
			}
			r.run.leave(l, err, where)
		}()
		overlay.Runtime.Own(l.id)
		err = r.process.Run(ctx, env)
	}()
	go func() {
		defer r.run.running.Done()
		select {
		case <-l.killed:
		case <-r.run.stopping:
		case <-l.exited:
		}
		cancel()
		closeClients(l.tap, l.exited)
	}()
	return l, l.ended
}

func (r *replica) env(l *life, number int) engine.Env {
	env := engine.Env{
		Kafka: []kgo.Opt{
			kgo.SeedBrokers(r.run.brokers...),
			kgo.Dialer(l.tap.Dialer(r.run.dialUnlessAway)),
			kgo.WithHooks(boundary.Hook{Life: l.tap, Reader: r.process.Reader}),
			// Telemetry (KIP-714) would only add requests that do not matter.
			kgo.DisableClientMetrics(),
		},
		Objects:     boundary.NewObjects(l.tap, r.run.world.Objects, r.run.world.Describe),
		Call:        r.run.watchedCalls(l.tap),
		Outside:     r.run.outside,
		OnEnd:       l.ends.add,
		Inbox:       &inbox{asks: r.run.asks, life: l.tap},
		Notes:       engine.NewNotes(l.tap),
		Incarnation: engine.NewIncarnation(r.process.Name, r.index, number, r.run.gate.seed),
	}
	return engine.WithOwnPorts(env, func(port string) (net.Conn, error) { return r.run.sealed.dialOwn(l.id, port) })
}

// closeClients closes the Kafka clients that a life left open. Its connections are severed, so the brokers do not
// see this. If the program still polls while it ends, its clients block rebalances and would wait forever, so
// closeClients allows them.
func closeClients(l *boundary.Life, returned <-chan struct{}) {
	clients := l.Clients()
	for _, c := range clients {
		closeClient(c)
	}
	<-returned
	// Before it returned, the program may have polled again, or made more clients.
	for i, c := range l.Clients() {
		if i < len(clients) {
			c.AllowRebalance()
		} else {
			closeClient(c)
		}
	}
}

func closeClient(c *kgo.Client) {
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		c.CloseAllowingRebalance()
	}()
	for {
		select {
		case <-closed:
			return
		case <-time.After(time.Second):
			c.AllowRebalance()
		}
	}
}

// enroll adds l to the run and records its start.
func (r *run) enroll(l *life) {
	r.mu.Lock()
	r.lives = append(r.lives, l)
	r.mu.Unlock()
	r.probes.Start(l.id, l.tap.Proc, l.tap.Number)
	r.control(l, func() {
		r.gate.record(l.tap, model.Event{Kind: model.Start})
	})
}

// leave records that a life ended by itself, or where it panicked, unless the run has killed it. After an error or
// a graceful stop, the next life starts.
func (r *run) leave(l *life, err error, where string) {
	r.control(l, func() {
		if l.over {
			return
		}
		e := model.Event{Kind: model.Exit, Outcome: model.Done, Note: where}
		if err != nil {
			e.Outcome, e.Err = model.NotDone, engine.OneLine(err.Error())
		}
		r.gate.record(l.tap, e)
		r.end(l)
		l.ended <- err == nil && !l.asked
	})
	// The sockets of a process close with it. Requests that it has sent still arrive.
	l.tap.Sever()
}

// ends is called when a goroutine of a life has panicked, or has called os.Exit with the code.
func (r *run) ends(owner uint64, code int, panicked any) {
	l := r.life(owner)
	if l == nil {
		return // of an earlier run
	}
	where, err := r.endOfLife(code, panicked)
	r.leave(l, err, where)
	l.exit()
}

// host returns the host name of a life, or "" if the goroutine belongs to none of this run.
func (r *run) host(owner uint64) string {
	if l := r.life(owner); l != nil {
		return l.host
	}
	return ""
}

// panickedFrames is how many calls of a panic's stack the history shows.
const panickedFrames = 4

// panickedAt returns the stack of the panic that is being recovered, innermost call first. It leaves out what
// differs between runs: addresses, arguments, the goroutine's number, and folders.
func panickedAt() string {
	pcs := make([]uintptr, 64)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs)])
	var calls []string
	inside := false // past runtime.gopanic: in the code that panicked
	for more := true; more && len(calls) < panickedFrames; {
		var f runtime.Frame
		f, more = frames.Next()
		switch {
		case f.Function == "runtime.gopanic":
			inside = true
		case !inside || strings.HasPrefix(f.Function, "runtime."):
		case strings.HasPrefix(f.Function, supervised):
			more = false
		default:
			calls = append(calls, fmt.Sprintf("%s %s:%d",
				path.Base(f.Function), filepath.Base(f.File), f.Line))
		}
	}
	return strings.Join(calls, " < ")
}

// supervised is the function that calls Run, as a stack names it.
const supervised = "github.com/hopcheck/hopcheck/sim/internal/simulation/run.(*replica).begin"

// end severs a life for good. Requests that it has not answered come again.
func (r *run) end(l *life) {
	r.gate.end(l)
	r.asks.Orphan(l.tap)
}

// crash kills a life at the fault's point.
func (r *run) crash(l *life, why string) {
	if l.over {
		return
	}
	r.gate.record(l.tap, model.Event{Kind: model.Crash, Note: why})
	r.end(l)
	l.kill()
}

// stop asks a life to end, after the time that the fault says.
func (r *run) stop(l *life, f schedule.Fault) {
	if f.Action.For == 0 {
		r.ask(l)
		return
	}
	r.gate.stopsUntil = max(r.gate.stopsUntil, time.Since(r.gate.start)+f.Action.For+time.Millisecond)
	time.AfterFunc(f.Action.For, func() {
		r.control(l, func() {
			if !l.over && !r.gate.healed {
				r.gate.record(l.tap, model.Event{Kind: model.Stop, Note: f.String()})
				r.ask(l)
			}
		})
	})
}

// ask asks a life to end, and kills it after the grace period if it has not ended.
func (r *run) ask(l *life) {
	l.asked = true
	r.probes.Stop(l.id)
	l.cancel()
	r.terminate(l)
	time.AfterFunc(r.world.Health.Grace(props.HopOf(l.tap.Proc)), func() {
		r.control(l, func() {
			if !r.over {
				r.crash(l, "grace period over")
			}
		})
	})
}
