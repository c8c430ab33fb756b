package exec

import (
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/cluster/target"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/disk"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/proc"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/round"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/worlds"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/rule/collect"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// open starts the servers and the network of a run, and sets its options. Call end also after an error.
func (a *attempt) open(ctx context.Context, w sim.World, s schedule.Schedule) (end func(), err error) {
	id, replicas := worlds.NewID(time.Now()), len(w.Procs())
	a.place, a.course.members.Group = a.shared.board.Open(runName(s)), a.base.found.Group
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
	relay, forget, err := ownOffsets(a.config.Relay)
	if ends = append(ends, forget); err != nil {
		return end, err
	}
	run := servers.Run{ID: id, Setup: w.Input == nil, Splits: round.Splits(s), Requests: a.rules.requests}
	if a.watch != nil {
		run.Again = func() { a.fence.again.Store(true) }
	}
	if a.others, err = servers.Open(ctx, a.config.Servers, run); err != nil {
		return end, err
	}
	if a.watch != nil {
		a.traits.Servers = a.others.Memory()
	}
	a.fence, err = a.site.newFence(a.others.Fronts(), a.others.Sockets(), a.watch != nil)
	if ends = append(ends, a.others.Close, a.fence.close); err != nil {
		return end, err
	}
	servers, err := programs.NewServers(a.fence.network, replicas, a.config.Brokers)
	if err != nil {
		return end, err
	}
	ends = append(ends, servers.Close)
	a.Options = supervise.Options{
		Schedule: s, Folder: proc.Folder(filepath.Join(a.config.Out, id)),
		Safety: a.site.finishIn() + s.Idle() + s.InputPauses(), Liveness: a.site.finishIn(),
		Quick: true, Leaves: true, Inherit: servers.Fronts, Progress: a, NewGroups: a.config.NewGroup || w.NewGroups(), NoOverlap: a.site.untraced(), Listens: a.traits.Listens,
		Prepare: a.reset, Started: a.fence.started, Settled: func(s supervise.Status) bool { return a.endsEarly(ctx, s) },
		Awaits: a.awaited(), PerRecord: a.base.profile().Input.TimePerRecord, Savers: a.others.Savers(),
	}
	c := a.site.reaching(a.others, a.fence, servers.Target, a.config.Hop.Partitions)
	c.Args, c.State, c.Replicas, c.Java = a.config.Command, a.state(), replicas, a.java(w)
	c.Request, c.Port, c.Relay, c.Keys = a.config.Hop.Request, a.base.Port, relay, a.config.Hop.Keys()
	c.Dir, c.Members, c.Volumes = a.config.Dir, a.config.members(w), a.volumes()
	c.Created = disk.Journal{File: a.site.created, Run: id}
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
	a.sink, a.resets = shell("the command of --sink", a.config.Sink, false), shell("the command of --reset", a.config.Reset, true)
	return end, err
}

// reaching returns a command with all that it needs to reach the servers of a run.
func (s *Start) reaching(others servers.All, f *fence, own target.Target, partitions int32) *programs.Command {
	return &programs.Command{
		Target: own, Partitions: partitions, Fronts: s.frontsOf(others), Board: s.board.Dir, Ports: s.listen(),
		Isolation: s.Isolation, Guard: f.socket, Network: f.network, NoProxy: s.noProxy(others.Fronts()),
		Trust: s.trust, NoTLS: s.noTLS, Withheld: s.withheld,
	}
}

// shell prepares a command of the user, with more variables. writes lets it create topics.
func (a *attempt) shell(who, command string, writes bool, more []string) (*programs.Shell, error) {
	names := worlds.Names{ID: a.ID}
	shared := a.Program.Of("")
	shared.Dir = ""
	return shared.Shell(programs.ShellConfig{
		Command: command, Topics: names.Topics(), Objects: names.Objects(), Env: more, Writes: writes,
		Who: who, Unisolated: a.site.unisolated, Parent: a.site.parentOfCommands,
	})
}
