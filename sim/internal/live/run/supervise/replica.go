package supervise

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/proc"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/live/runtimes/printed"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
	"github.com/hopcheck/hopcheck/sim/internal/util/harness"
)

// life is a process that runs.
type life struct {
	*proc.Wire
	replica string
	number  int
	cmd     *exec.Cmd
	killed  atomic.Pointer[string] // why the run has killed it
	retired atomic.Bool            // the run has sent it SIGTERM
	wipes   atomic.Bool            // the next life finds its folders of --state empty
	gone    chan struct{}          // closed when it has ended and its messages are handled
	events  []model.Event          // set when it has ended

	joined   chan struct{} // closed when it is in a consumer group
	deployed atomic.Bool   // a deploy replaces it
	replaced chan struct{} // closed if that starts the next life beside it
}

// Alive reports whether the life may still answer.
func (l *life) Alive() bool {
	select {
	case <-l.gone:
		return false
	default:
		return true
	}
}

// signal sends a signal to the process and to those that it has started, if they still run.
func (l *life) signal(s syscall.Signal) { _ = syscall.Kill(-l.cmd.Process.Pid, s) }

// kill kills the process. why becomes the note of its crash.
func (l *life) kill(why string) {
	l.killed.Store(&why)
	l.signal(syscall.SIGKILL)
}

// supervise starts a replica, and again whenever it ends, until its work is done or the run is over.
func (r *run) supervise(replica string) {
	var lives sync.WaitGroup
	defer lives.Wait()
	var loop crashLoop
	var old *life // of a deploy, while it runs
	for number := 1; ; number++ {
		if old != nil && !old.Alive() {
			old = nil
		}
		l, err := r.begin(replica, number, old)
		if err != nil {
			r.fail(harness.Failed("the proxy of "+replica, fmt.Errorf("starting life %d: %w", number, err)))
		}
		if l == nil {
			return
		}
		ended := make(chan error, 1)
		lives.Go(func() { ended <- r.await(l) })
		if old != nil && old.number == number-1 {
			go r.roll(old, l)
		}
		select {
		case <-l.replaced:
			old = l
			continue
		case err = <-ended:
		}
		if old != nil { // it may have found a port or a lock taken
			<-old.gone
		} else if err == nil {
			return
		}
		if halt.Sleep(r.stopping, r.restartIn(l, &loop)) != nil {
			return
		}
	}
}

// await serves a life until it has ended, and returns its error.
func (r *run) await(l *life) error {
	r.hear(l)
	err := l.cmd.Wait()
	l.signal(syscall.SIGKILL) // processes that it has left behind
	r.wipe(l)
	if log := r.Folder.Log(l.replica, l.number); !r.Temporary() { // else see [proc.Folder.Publish]
		_ = printed.Save(r.ctx, log, log) // the run goes on without it
	}
	close(l.gone)
	r.end(l, err)
	return err
}

// begin starts a life, beside the old one of a deploy if that is not nil. It returns nil when the run is over.
func (r *run) begin(replica string, number int, old *life) (*life, error) {
	log, err := os.Create(r.Folder.Log(replica, number))
	if err != nil {
		return nil, err
	}
	defer log.Close()
	self := "/proc/self/exe" // the same build, even if the file was replaced meanwhile
	if runtime.GOOS != "linux" {
		if self, err = os.Executable(); err != nil {
			return nil, err
		}
	}
	cmd := exec.Command(self, "process", "--run", string(r.Folder), "--proc", replica,
		"--life", strconv.Itoa(number))
	cmd.Args[0] = os.Args[0] // for ps and for messages
	cmd.Env = append(os.Environ(), r.Target.Environment()...)
	if old != nil {
		cmd.Env = append(cmd.Env, fmt.Sprintf("%s=%d", program.BesideEnv, old.cmd.Process.Pid))
	}
	cmd.Stderr, cmd.ExtraFiles = log, r.Inherit
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // out of reach of the terminal's Ctrl-C
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if inErr != nil || outErr != nil {
		return nil, fmt.Errorf("connecting: %v, %v", inErr, outErr)
	}
	l := &life{
		Wire: proc.NewWire(out, in), replica: replica, number: number, cmd: cmd,
		gone: make(chan struct{}), joined: make(chan struct{}), replaced: make(chan struct{}),
	}
	r.lockWhenUp(props.HopOf(replica)) // killAll, keepDown and heal either find this life, or are seen here
	defer r.mu.Unlock()
	switch {
	case r.stopping.Err() != nil:
		return nil, nil
	case r.healing.Err() != nil:
		cmd.Args = append(cmd.Args, "--healed")
	default:
		cmd.Args = append(cmd.Args, "--away", r.away.String())
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	l.Brief(r.Manifest)
	r.lives = append(r.lives, l)
	if r.Started != nil {
		r.Started(cmd.Process.Pid)
	}
	return l, nil
}

// lockWhenUp takes r.mu when a program is not kept down, or the run is over.
func (r *run) lockWhenUp(program string) {
	for r.mu.Lock(); r.stopping.Err() == nil && time.Now().Before(r.backAt[program]); r.mu.Lock() {
		left := time.Until(r.backAt[program])
		r.mu.Unlock()
		_ = halt.Sleep(r.stopping, left)
	}
}

// hear handles the messages of a life until it has ended.
func (r *run) hear(l *life) {
	for {
		m, ok := l.Receive()
		if !ok {
			return
		}
		switch m.Op {
		case proc.Strikes:
			l.Send(proc.Message{Op: proc.Done, LSN: r.strike(l, m.Fault, m.Peer)})
		case proc.WantsAsk:
			go func() { l.Send(proc.Message{Op: proc.Asks, Ask: r.nextAsk(l)}) }()
		case proc.Deploys:
			// The volume of a replica belongs to one process at a time, as in a StatefulSet.
			r.deploy(l, m.Overlap && (r.Program == nil || r.Program.Volumes.Paths == nil))
		case proc.Unhealthy:
			r.retire(l, model.FailedHealthCheck)
		case proc.Joined:
			close(l.joined)
		case proc.Answers:
			proc.LearnSecrets(*m.Ask)
			r.asks.Answered(l, *m.Ask, m.Outcome)
		}
	}
}

// end notes that a life is over.
func (r *run) end(l *life, err error) {
	r.mu.Lock()
	r.lives = slices.DeleteFunc(r.lives, func(other *life) bool { return other == l })
	r.mu.Unlock()
	events, over := r.Written.ofEnded(r.Folder.Events(l.replica, l.number)), r.stopping.Err() != nil
	l.events = events
	r.asks.OrphanUnless(l, func(id string) bool {
		return slices.ContainsFunc(events, func(e model.Event) bool { return e.Op == "ask" && len(e.Parts) > 0 && e.Parts[0].Records[0].ID == id })
	})
	if r.Aborts != nil && !over {
		r.abort(events)
	}
	if r.Leaves || over { // then the groups can be removed soon
		r.leave(events)
	}
	if over || said(events) {
		return // the run has killed it at its end, or its events say how it ended
	}
	if failure := r.proxyFailure(l, err); failure != nil {
		r.fail(failure)
		return
	}
	note := fmt.Sprintf("ended from outside: %v", err)
	if why := l.killed.Load(); why != nil {
		note = *why
	}
	r.own.Record(model.Event{Kind: model.Crash, Proc: l.replica, Life: l.number, Note: note})
}

// leaveIn bounds leave if no broker answers.
const leaveIn = 3 * time.Second

// leave removes a dead process from its groups.
func (r *run) leave(events []model.Event) {
	p := engine.NewProgress()
	for _, e := range events {
		e.Group = r.names().Of(e.Group)
		p.See(&e)
	}
	ctx, cancel := context.WithTimeout(context.Background(), leaveIn)
	defer cancel()
	_ = p.Evict(ctx, r.reader.Client) // if it fails, they wait for the session timeout
}

// said reports whether a life's own events say how it ended.
func said(events []model.Event) bool {
	return slices.ContainsFunc(events, func(e model.Event) bool {
		return e.Kind == model.Crash || e.Kind == model.Exit
	})
}

// running returns the lives that run.
func (r *run) running() []*life {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.lives)
}

// killAll kills all processes.
func (r *run) killAll() {
	for _, l := range r.running() {
		l.signal(syscall.SIGKILL)
	}
}
