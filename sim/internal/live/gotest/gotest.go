package gotest

import (
	"cmp"
	"context"
	"path/filepath"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/live/cluster/target"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/proc"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/worlds"
	"github.com/hopcheck/hopcheck/sim/internal/live/servers"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/terminal/exit"
	"github.com/hopcheck/hopcheck/sim/internal/util/collection"
	"github.com/hopcheck/hopcheck/sim/internal/util/scratch"
	"github.com/hopcheck/hopcheck/sim/internal/util/secret"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Program is the program of a test that calls sim.CheckHop.
type Program struct {
	Package, Name    string
	Target           target.Target
	Out              string
	Safety, Liveness time.Duration // 0: as in a simulation
	// Accept is as in [runner.Subject]. It decides whether a run stays on the servers.
	Accept func(context.Context, *runner.Run) error
	// WithDatabase returns Target with its database, if it has one. Keep is as in [servers.Wanted].
	WithDatabase func() (target.Target, error)
	Keep         bool
	// Given reports whether the user has set a flag. A flag overrides an option of the test.
	Given func(flag string) bool

	servers           servers.Campaign
	first             *engine.First
	binary            *binary
	confirmedFindings policy.ConfirmedFindings
}

// Test builds the test, and runs a campaign of its program.
func (g *Program) Test(ctx context.Context, o runner.Options) (*runner.Outcome, error) {
	dir, err := scratch.Make("", "hopcheck-test-")
	if err != nil {
		return nil, exit.Failed(err)
	}
	defer scratch.Remove(dir)
	o.Tell("building " + g.Package)
	if g.binary, err = build(ctx, dir, g.Package, g.Name); err != nil {
		return nil, exit.Failed(err)
	}
	defer g.binary.close()
	o.Tell("running " + g.Name + " without faults, in a simulation")
	about, err := g.binary.describe(ctx, *cmp.Or(o.Replay, &schedule.Schedule{Seed: o.Seed}))
	if err != nil {
		return nil, err
	}
	if about.NotTested != "" {
		return runner.Untestable(about.NotTested), nil
	}
	g.first = about.Staging.First
	secret.AddSamples(about.Staging.Samples)
	defer g.servers.Close()
	if err := g.openServices(ctx, about, o.Tell); err != nil {
		return nil, err
	}
	o = about.withOptions(o, g.Given)
	usual, _ := runner.WorkersFor(runner.Needs{}, true)
	o.Workers = cmp.Or(o.Workers, usual)
	g.confirmedFindings.SetKeepGoing(o.KeepGoing)
	return g.runCampaign(ctx, about, o)
}

func (g *Program) runCampaign(ctx context.Context, about description, o runner.Options) (out *runner.Outcome, err error) {
	saved, aims := *cmp.Or(o.Replay, new(schedule.Schedule)), false
	play := func(ctx context.Context, s schedule.Schedule, w *runner.Worker) (*runner.Run, error) {
		if aims {
			s.Seed, s.Input, s.Only, s.Records = saved.Seed, saved.Input, saved.Only, saved.Records
			s = policy.TimingOf(saved).Stamp(s)
		}
		r, err := g.playAndConfirm(ctx, s, w)
		if r != nil && about.Staging.Samples != nil && !g.Keep { // `live audit --run` needs those of a run that is kept
			r.Folder.RemoveEvents()
		}
		return r, err
	}
	situations, omissions := about.specialInputShapes(g.capabilities(about), cmp.Or(g.Liveness, about.world().Liveness))
	if len(about.world().Groups) > 0 && !about.Staging.StartsAtBeginning {
		situations = append(situations, schedule.NewGroup)
	}
	s := runner.Subject{
		World: about.world(), Inputs: append([]string{schedule.Backlog}, situations...),
		Omissions: append(omissions, supervise.OmittedBrokerFaults(g.Target)...),
		ShrinkFor: 30 * time.Second, Out: g.Out, Drop: drop,
		Play: func(ctx context.Context, s schedule.Schedule) (*runner.Run, error) { return play(ctx, s, nil) }, PlayIn: play,
		Accept: func(ctx context.Context, r *runner.Run) error {
			r.AddFailureTo(&g.confirmedFindings, about.baseline)
			return g.Accept(ctx, r)
		},
	}
	if saved.Digest == "" { // only a simulation saves one
		return s.Test(ctx, o)
	}
	saved.Faults, saved.Digest = atEach(saved.Faults, about.Replicas), ""
	o.Replay = &saved
	if out, err = s.Test(ctx, o); err != nil || out.Failure != nil || len(saved.Faults) == 0 {
		return out, err
	}
	// In real time the same fault may strike between two records. So the first faults of the table get its input, too.
	const aimed = 5
	o.Replay, o.Schedules, o.Seed, s.Inputs, s.Out = nil, 1+aimed, saved.Seed, nil, ""
	aims = true
	return s.Test(ctx, o)
}

// drop removes a run that does not count from the servers, and its files.
func drop(r *runner.Run) {
	r.Clean()
	r.Forget()
}

// atEach repeats each fault for every replica. On real servers, chance decides which replica gets a partition, and
// one without a partition never commits, so a fault there would not strike.
func atEach(faults []schedule.Fault, replicas int) (all []schedule.Fault) {
	for _, f := range faults {
		name, _, _ := strings.Cut(f.At.Proc, "/")
		for i := range replicas {
			if name != relay && !f.At.ForRecord {
				f.At.Proc = engine.Replica(name, i)
			}
			all = collection.Including(all, f)
		}
	}
	return all
}

// options returns those of a new run.
func (g *Program) options(about description, s schedule.Schedule) supervise.Options {
	id, w, command := worlds.NewID(time.Now()), about.world(), g.binary.command
	command.Replicas, command.Partitions, command.State = about.Replicas, about.Topics[0].Partitions, filepath.Join(g.binary.dir, id)
	w.First = g.first.Without(about.Delivery.Topics()...).Without(about.Delivery.Joins...)
	w.First = w.FirstFor(about.Traffic.Inputs)
	if about.Staging.HasRelay {
		command.Replicas, command.Relay = about.Replicas+1, g.binary.relayLine()
	}
	return supervise.Options{
		Manifest: proc.Manifest{ID: id, Target: g.Target, Choice: worlds.Choice{World: about.Name, Program: &command}},
		World:    w, Schedule: s, Traffic: about.Traffic, Folder: proc.Folder(filepath.Join(g.Out, id)),
		Safety:   about.Timing.FaultWindow(cmp.Or(g.Safety, w.Safety)) + s.Idle() + s.InputPauses(),
		Liveness: w.Profile().Patience(cmp.Or(g.Liveness, w.Liveness)), Leaves: true,
		NewGroups: s.Input == schedule.NewGroup, AwaitsFetch: s.Input == schedule.NewGroup,
		PerRecord: about.Staging.Input.TimePerRecord, AfterLastCommit: about.Timing.AfterLastCommit(),
	}
}
