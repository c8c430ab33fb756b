package exec

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/live/host/netpolicy"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/procfs"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sandbox"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/sockets"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/switchboard"
	programs "github.com/hopcheck/hopcheck/sim/internal/live/run/program"
	"github.com/hopcheck/hopcheck/sim/internal/servers/serve"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
)

// runIsolation decides which servers the processes of one run can reach.
type runIsolation struct {
	netpolicy.Run
	network               sandbox.Network
	connectionGuardSocket string
	commandParent         *shellCommandLauncher
	closers               []func()

	mu       sync.Mutex
	lifePIDs []int // the newest last
}

// guardSocketCount numbers the sockets of guards.
var guardSocketCount atomic.Int64

// isolateRun prepares the isolation of a run. Close the result also after an error.
func (c *connectionRouter) isolateRun(fronts []programs.Front, direct []string, isFirstRun bool) (*runIsolation, error) {
	c.printSetupOnce() // not earlier, so that a mistake in the input is the only line
	socket := filepath.Join(c.tempDir(), fmt.Sprintf("g%x", guardSocketCount.Add(1)))
	r := &runIsolation{commandParent: &c.commandParent, connectionGuardSocket: socket}
	r.Run = netpolicy.Run{
		Guard: &c.startOptions.Guard, Provides: providedServers(c.startOptions.Ports, fronts), Direct: direct, Listens: r.hasListenerAt,
		Retries: isFirstRun && !c.certificates.Insists(),
	}
	if c.startOptions.Isolation == sandbox.OwnNetwork {
		keeper, err := sandbox.Keep(c.tempDir())
		if err != nil {
			return r, err
		}
		r.Keeper, r.network = keeper, keeper.Network
		r.closers = append(r.closers, keeper.Close)
	}
	stopServing, err := r.Serve(socket)
	if err != nil {
		return r, err
	}
	r.closers = append(r.closers, stopServing)
	if !c.startOptions.isIsolated() {
		ctx, stop := context.WithCancel(context.Background())
		r.closers = append(r.closers, stop)
		go r.pollConnections(ctx, c.portListener, isFirstRun)
	}
	return r, nil
}

// providedServers returns the servers of a run.
func providedServers(ports programs.Ports, fronts []programs.Front) []netpolicy.Provided {
	all := []netpolicy.Provided{
		{Key: serve.Kafka, Protocol: serve.Kafka, Usual: ports.Kafka}, {Key: serve.S3, Protocol: serve.S3, Usual: ports.S3},
		{Key: serve.Catalog, Protocol: serve.Catalog},
	}
	for _, f := range fronts {
		usual, _ := strconv.ParseUint(f.Usual, 10, 16) // 0 for none
		all = append(all, netpolicy.Provided{Key: f.Key(), Protocol: f.Protocol, Hosts: f.Hosts, Usual: uint16(usual)})
	}
	return all
}

func (r *runIsolation) close() {
	for _, end := range r.closers {
		end()
	}
}

// addLifePID notes that the run has started a process.
func (r *runIsolation) addLifePID(pid int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lifePIDs = append(r.lifePIDs, pid)
}

func (r *runIsolation) copyLifePIDs() []int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.lifePIDs)
}

// newestLifeAndParentPIDs returns the newest life, and the parent of its program. Both are 0 before the first life.
func (r *runIsolation) newestLifeAndParentPIDs() (life, parent int) {
	pids := r.copyLifePIDs()
	switch {
	case len(pids) == 0:
		return 0, 0
	case r.Keeper != nil:
		return pids[len(pids)-1], r.Keeper.Pid
	}
	return pids[len(pids)-1], pids[len(pids)-1]
}

// allPIDs returns the IDs of all processes that the lives have started.
func (r *runIsolation) allPIDs() (all []string) {
	if r.Keeper != nil {
		return procfs.Family(r.Keeper.Pid)
	}
	for _, life := range r.copyLifePIDs() {
		all = append(all, procfs.Family(life)...)
	}
	return all
}

// hasListenerAt reports whether a process of the run listens there. In its own network, each listener is one of the run.
func (r *runIsolation) hasListenerAt(a netpolicy.Address) bool {
	network := os.Getpid()
	if r.Keeper != nil {
		network = r.Keeper.Pid
	}
	if a.Port == 0 {
		return sockets.BoundBy(network, func() []string { return append(r.allPIDs(), r.commandParent.descendantPIDs()...) }, a.Host)
	}
	if r.Keeper != nil {
		return sockets.HasListener(network, a.Port)
	}
	return sockets.AtPort(network, a.Port).HeldBy(append(r.copyLifePIDs(), r.commandParent.pids()...))
}

// pollConnections shows the guard the connections of a run without isolation. Later runs are many, so it looks less often.
func (r *runIsolation) pollConnections(ctx context.Context, board *switchboard.Board, isFirstRun bool) {
	pause := pollInterval / 4
	if !isFirstRun {
		pause = 2 * time.Second
	}
	for {
		for _, pid := range r.copyLifePIDs() {
			for _, server := range sockets.Below(pid).Dials {
				to := netpolicy.At(server)
				if !isFreePortOfTest(to) && !(server.Addr().IsLoopback() && board.Has(programs.Port(to.Port))) {
					r.Saw(to)
				}
			}
		}
		if halt.Sleep(ctx, pause) != nil {
			return
		}
	}
}

// isFreePortOfTest reports whether the test has or had a server at a port of this machine that is not usual for any protocol. If nothing
// listens there, its process has ended. A new child of a life has the life's connections to such servers until its exec.
func isFreePortOfTest(a netpolicy.Address) bool {
	if !a.Local() || netpolicy.Guess(a, "").Protocol != "" {
		return false
	}
	listeners := sockets.AtPort(os.Getpid(), a.Port)
	return len(listeners) == 0 || listeners.HeldBy([]int{os.Getpid()})
}
