package exec

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/proc"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/round"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/live/internal/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/target"
	"github.com/hopcheck/hopcheck/cmd/live/internal/worlds"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// open starts the servers and the network of a run, and sets its options. Call end also after an error.
func (a *attempt) open(ctx context.Context, w sim.World, s schedule.Schedule) (end func(), err error) {
	t, id, replicas := a.of, worlds.NewID(time.Now()), len(w.Procs())
	a.place, a.course.members.Group = t.board.Open(runName(s)), t.Found.Group
	defer a.place.Block("its servers", "")()
	ends := []func(){a.place.Close}
	end = func() {
		for _, f := range slices.Backward(ends) {
			f()
		}
	}
	if a.checksRules(w) {
		a.rules.requests = new(collect.Collector)
	}
	relay, forget, err := ownOffsets(t.Relay)
	if ends = append(ends, forget); err != nil {
		return end, err
	}
	run := servers.Run{ID: id, Setup: w.Input == nil, Splits: round.Splits(s), Requests: a.rules.requests}
	if a.watch != nil {
		run.Again = func() { a.fence.again.Store(true) }
	}
	if a.others, err = servers.Open(ctx, t.Servers, run); err != nil {
		return end, err
	}
	a.fence, err = t.newFence(a.others.Fronts(), a.others.Sockets(), a.watch != nil)
	if ends = append(ends, a.others.Close, a.fence.close); err != nil {
		return end, err
	}
	servers, err := programs.NewServers(a.fence.network, replicas, t.Brokers)
	if err != nil {
		return end, err
	}
	ends = append(ends, servers.Close)
	a.Options = supervise.Options{
		Schedule: s, Folder: proc.Folder(filepath.Join(t.Out, id)), Safety: t.Start.finishIn(), Liveness: t.Start.finishIn(),
		Quick: true, Leaves: true, Inherit: servers.Fronts, Progress: a, NewGroups: t.NewGroup, NoOverlap: t.untraced(), Listens: t.listens,
		Prepare: a.reset, Started: a.fence.started, Settled: func(s supervise.Status) bool { return a.settled(ctx, s) },
		Awaits: a.awaited(),
	}
	c := t.reaching(a.others, a.fence, servers.Target)
	c.Args, c.State, c.Replicas, c.Java = t.Command, a.state(), replicas, a.java()
	c.Request, c.Port, c.Relay, c.Keys = t.Hop.Request, t.Port, relay, t.Hop.Keys()
	c.Dir, c.Members = t.Dir, t.members(w)
	a.Manifest = proc.Manifest{ID: id, Target: servers.Target, Choice: worlds.Choice{World: w.Name, Program: c}}
	shell := func(who, command string, writes bool) (s *programs.Shell) {
		if command == "" || err != nil {
			return nil
		}
		if s, err = a.shell(who, command, writes, nil); err == nil {
			ends = append(ends, s.Close)
		}
		return s
	}
	a.sink, a.resets = shell("the command of --sink", t.Sink, false), shell("the command of --reset", t.Reset, true)
	return end, err
}

// reaching returns a command with all that it needs to reach the servers of a run.
func (t *Program) reaching(others servers.All, f *fence, own target.Target) *programs.Command {
	return &programs.Command{
		Target: own, Partitions: t.Hop.Partitions, Fronts: t.frontsOf(others), Board: t.Start.board.Dir, Ports: t.Start.listen(),
		Isolation: t.Start.Isolation, Guard: f.socket, Network: f.network, NoProxy: t.noProxy(others.Fronts()),
		Trust: t.Start.trust, NoTLS: t.Start.noTLS,
	}
}

// shell prepares a command of the user, with more variables. writes lets it create topics.
func (a *attempt) shell(who, command string, writes bool, more []string) (*programs.Shell, error) {
	names := worlds.Names{ID: a.ID}
	shared := a.Program.Of("")
	shared.Dir = ""
	return shared.Shell(programs.ShellConfig{
		Command: command, Topics: names.Topics(), Objects: names.Objects(), Env: more, Writes: writes,
		Who: who, Unisolated: a.of.Start.Guard.Unisolated, Parent: a.of.Start.parentOfCommands,
	})
}
