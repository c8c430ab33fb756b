package exec

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/netpolicy"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sandbox"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/sockets"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim/serve"
)

// inContainer fits a command whose program is no child of ours, but of a container engine.
var inContainer = regexp.MustCompile(`^(\S*/)?(docker|podman|nerdctl)(-compose)? |` +
	`(^|[\s/;&|(])(docker|podman|nerdctl)([ -]compose\s(.*\s)?|\s+container\s+|\s+)(run|up|start|exec)(\s|$)`)

// isolate chooses the isolation, unless the user has, and prepares the line that says which one is in force.
func (t *Program) isolate() error {
	s, why := &t.Start, ""
	switch {
	case s.Isolation != "":
		if err := s.Isolation.Try(s.board.Dir); err != nil {
			return exit.Failed(fmt.Errorf("--isolation %s does not work here: %w", s.Isolation, err))
		}
	case inContainer.MatchString(strings.Join(t.Command, " ")) || inContainer.MatchString(t.Relay):
		s.Isolation, why = sandbox.None, " (a container is no child of the test)"
	default:
		var err error
		if s.Isolation, err = sandbox.Best(s.board.Dir); err != nil {
			why = " (" + err.Error() + ")"
		}
	}
	s.whyIsolation = why
	line := fmt.Sprintf(map[sandbox.Level]string{
		sandbox.OwnNetwork: "isolation: network%s. Each run has its own, in which every host name and port leads to the test",
		sandbox.Filter:     "isolation: filter%s. Each connection is checked first, but host names must resolve, and runs share ports",
		sandbox.None: "warning: isolation: none%s. The program can reach every server that its settings name. It is stopped at " +
			"the first foreign connection that the test can see",
	}[s.Isolation], why)
	s.announce = sync.OnceFunc(func() {
		say := map[bool]func(string){true: s.warn, false: s.note}
		say[!clock.Jumps() && !strings.HasPrefix(s.WhyRealClock, "--")](s.clockLine()) // the user knows of a flag
		say[s.Isolation == sandbox.None](line)
		for _, choice := range s.Choices {
			s.warn(choice)
		}
	})
	return nil
}

// reachedAt says where a program finds a server without a variable. usual is the port of localhost for that server.
func (s *Start) reachedAt(usual string) string {
	switch s.Isolation {
	case sandbox.OwnNetwork:
		return "at any address"
	case sandbox.Filter:
		return "at any address whose host name resolves"
	}
	return "at localhost:" + usual + " if nothing else listens there"
}

// Refused returns the error with which a refused connection has ended the test, or nil. It counts before any result.
func (t *Program) Refused() error {
	if t.refusedLate {
		return nil
	}
	return exit.Failed(t.Start.Guard.Err())
}

// fence is the isolation of one run.
type fence struct {
	netpolicy.Run
	network  sandbox.Network
	socket   string          // of the guard
	commands func() []string // the processes of commands outside its network
	ends     []func()
	again    atomic.Bool // the guard or a server wants the run repeated

	mu    sync.Mutex
	lives []int // their process IDs, the newest last
}

// fences numbers the sockets of guards.
var fences atomic.Int64

// newFence prepares a run. watched says that it is one of the first. Call close also after an error.
func (s *Start) newFence(fronts []programs.Front, direct []string, watched bool) (f *fence, err error) {
	s.announce() // not earlier, so that a mistake in the input is the only line
	f = &fence{commands: s.commands, socket: filepath.Join(s.board.Dir, fmt.Sprintf("g%x", fences.Add(1)))}
	f.Run = netpolicy.Run{Guard: &s.Guard, Provides: s.provided(fronts), Direct: direct, Listens: f.listens, Retries: watched && !s.trust.Insists()}
	if watched {
		f.Repeat = func() { f.again.Store(true) }
	}
	if s.Isolation == sandbox.OwnNetwork {
		if f.Keeper, err = sandbox.Keep(s.board.Dir); err != nil {
			return f, err
		}
		f.network, f.ends = f.Keeper.Network, append(f.ends, f.Keeper.Close)
	}
	end, err := f.Serve(f.socket)
	if err != nil {
		return f, err
	}
	if f.ends = append(f.ends, end); s.Isolation == sandbox.None {
		ctx, stop := context.WithCancel(context.Background())
		f.ends = append(f.ends, stop)
		go f.patrol(ctx, s, watched)
	}
	return f, nil
}

func (f *fence) close() {
	for _, end := range f.ends {
		end()
	}
}

// provided returns the servers of a run.
func (s *Start) provided(fronts []programs.Front) []netpolicy.Provided {
	all := []netpolicy.Provided{
		{Key: serve.Kafka, Protocol: serve.Kafka, Usual: s.Ports.Kafka}, {Key: serve.S3, Protocol: serve.S3, Usual: s.Ports.S3},
		{Key: serve.Catalog, Protocol: serve.Catalog},
	}
	for _, f := range fronts {
		usual, _ := strconv.ParseUint(f.Usual, 10, 16) // 0 for none
		all = append(all, netpolicy.Provided{Key: f.Key(), Protocol: f.Protocol, Hosts: f.Hosts, Usual: uint16(usual)})
	}
	return all
}

// started is Started of a run.
func (f *fence) started(pid int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.lives = append(f.lives, pid)
}

func (f *fence) pids() []int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.lives)
}

// newest returns the newest life, and the parent of its program. Both are 0 before the first life.
func (f *fence) newest() (life, parent int) {
	pids := f.pids()
	switch {
	case len(pids) == 0:
		return 0, 0
	case f.Keeper != nil:
		return pids[len(pids)-1], f.Keeper.Pid
	}
	return pids[len(pids)-1], pids[len(pids)-1]
}

// processes returns the IDs of all processes that the lives have started.
func (f *fence) processes() (all []string) {
	if f.Keeper != nil {
		return sockets.Family(f.Keeper.Pid)
	}
	for _, life := range f.pids() {
		all = append(all, sockets.Family(life)...)
	}
	return all
}

// listens is Listens of a [netpolicy.Run]. In its own network, each listener is one of the run.
func (f *fence) listens(a netpolicy.Address) bool {
	network := os.Getpid()
	if f.Keeper != nil {
		network = f.Keeper.Pid
	}
	if a.Port == 0 {
		return sockets.BoundBy(network, func() []string { return append(f.processes(), f.commands()...) }, a.Host)
	}
	at := sockets.AtPort(network, a.Port)
	return len(at) > 0 && (f.Keeper != nil || at.HeldBy(f.pids()))
}

// patrol shows the guard the connections of a run without isolation. Later runs are many, so it looks less often.
func (f *fence) patrol(ctx context.Context, s *Start, watched bool) {
	pause := lookEvery / 4
	if !watched {
		pause = 2 * time.Second
	}
	for {
		for _, pid := range f.pids() {
			for _, server := range sockets.Below(pid).Dials {
				// An unknown port at which nothing listens was one of a process that has ended.
				to := netpolicy.At(server)
				gone := to.Local() && netpolicy.Guess(to, "").Protocol == "" && len(sockets.AtPort(os.Getpid(), to.Port)) == 0
				if !gone && !(server.Addr().IsLoopback() && s.board.Has(programs.Port(to.Port))) {
					f.Saw(to)
				}
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(pause):
		}
	}
}
