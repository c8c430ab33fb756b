package gotest

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/proc"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/servers"
	"github.com/hopcheck/hopcheck/cmd/live/internal/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/target"
	"github.com/hopcheck/hopcheck/cmd/live/internal/worlds"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

// Program is the program of a test that calls [sim.CheckHop].
type Program struct {
	Package, Name    string
	Target           target.Target
	Out              string
	Safety, Liveness time.Duration // 0: as in a simulation
	// Accept is as in [campaign.Subject]. It decides whether a run stays on the servers.
	Accept func(context.Context, *campaign.Run) error
	// WithDatabase returns Target with its database, if it has one. Keep is as in [servers.Wanted].
	WithDatabase func() (target.Target, error)
	Keep         bool

	servers servers.Campaign
	dir     string // temporary
	command programs.Command

	mu        sync.Mutex
	described map[string]sim.HopDescription // by the header of a schedule
}

// Test builds the test, and runs a campaign of its program.
func (g *Program) Test(ctx context.Context, o campaign.Options) (out *campaign.Outcome, err error) {
	if g.dir, err = scratch.Make("", "hopcheck-test-"); err != nil {
		return nil, exit.Failed(err)
	}
	defer scratch.Remove(g.dir)
	o.Tell("building " + g.Package)
	if err := g.build(ctx); err != nil {
		return nil, exit.Failed(err)
	}
	o.Tell("running " + g.Name + " without faults, in a simulation")
	saved := *cmp.Or(o.Replay, &schedule.Schedule{Seed: o.Seed})
	about, err := g.describe(ctx, saved)
	if err != nil {
		return nil, err
	}
	if about.NotTested != "" {
		return campaign.Untestable(about.NotTested), nil
	}
	defer g.servers.Close()
	if err := g.openServices(ctx, about, o.Tell); err != nil {
		return nil, err
	}
	o.Workers = cmp.Or(o.Workers, campaign.WorkersFor(0, true))
	s := campaign.Subject{
		World: about.World().WithDefaults(), Inputs: []string{schedule.Backlog}, ShrinkFor: 30 * time.Second,
		Out: g.Out, Play: g.play, Accept: g.Accept, Drop: func(r *campaign.Run) { r.Clean(); r.Forget() },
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
	s.Play = func(ctx context.Context, next schedule.Schedule) (*campaign.Run, error) {
		next.Seed, next.Input, next.Only = saved.Seed, saved.Input, saved.Only
		return g.play(ctx, next)
	}
	return s.Test(ctx, o)
}

// atEach repeats each fault for every replica. On real servers, chance decides which replica gets a partition, and
// one without a partition never commits, so a fault there would not strike.
func atEach(faults []schedule.Fault, replicas int) (all []schedule.Fault) {
	for _, f := range faults {
		name, _, _ := strings.Cut(f.At.Proc, "/")
		for i := range replicas {
			if f.At.Proc = engine.Replica(name, i); !slices.Contains(all, f) {
				all = append(all, f)
			}
		}
	}
	return all
}

func (g *Program) build(ctx context.Context) error {
	binary := filepath.Join(g.dir, "hop.test")
	if out, err := exec.CommandContext(ctx, "go", "test", "-c", "-o", binary, g.Package).CombinedOutput(); err != nil {
		return fmt.Errorf("building the test of %s: %w\n%s", g.Package, err, out)
	}
	folder, err := exec.CommandContext(ctx, "go", "list", "-f", "{{.Dir}}", g.Package).Output()
	if err != nil {
		return fmt.Errorf("looking for %s: %w", g.Package, err)
	}
	g.described = make(map[string]sim.HopDescription)
	g.command = programs.Command{
		Args: []string{binary, "-test.run", "^" + strings.ReplaceAll(g.Name, "/", "$/^") + "$", "-test.timeout", "0"}, Test: true,
		Dir: strings.TrimSpace(string(folder)),
	}
	return nil
}

// describe runs the test to find out what its program does with the input of a schedule.
func (g *Program) describe(ctx context.Context, s schedule.Schedule) (sim.HopDescription, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	s.World, s.Faults, s.Digest = programs.World, nil, ""
	about, known := g.described[s.String()]
	if known {
		return about, nil
	}
	path, saved := filepath.Join(g.dir, "about.json"), filepath.Join(g.dir, "schedule")
	if err := cmp.Or(s.Save(saved), os.RemoveAll(path)); err != nil {
		return about, exit.Failed(err)
	}
	cmd := exec.CommandContext(ctx, g.command.Args[0], g.command.Args[1:]...)
	cmd.Dir, cmd.Env = g.command.Dir, append(os.Environ(), sim.DescribeEnv+"="+path, sim.ScheduleEnv+"="+saved)
	out, err := cmd.CombinedOutput()
	text, missing := os.ReadFile(path)
	if ctx.Err() != nil {
		return about, campaign.ErrInterrupted
	}
	switch unread := cmp.Or(missing, json.Unmarshal(text, &about)); {
	case about.Calls > 1:
		return about, exit.Wrong("%s calls CheckHop %d times, but only one program can run. Give each call its own test or "+
			"subtest, and name one by --run", g.Name, about.Calls)
	case about.NotTested != "" && len(g.described) == 0:
		return about, nil
	case err != nil || missing != nil:
		return about, exit.Failed(fmt.Errorf("the test does not say what its program does. It must call sim.CheckHop.\n%s", out))
	case unread != nil:
		return about, exit.Failed(unread)
	}
	g.described[s.String()] = about
	return about, nil
}

func (g *Program) play(ctx context.Context, s schedule.Schedule) (*campaign.Run, error) {
	about, err := g.describe(ctx, s)
	if err != nil {
		return nil, err
	}
	return g.playServed(ctx, g.options(about, s), false)
}

func (g *Program) options(about sim.HopDescription, s schedule.Schedule) supervise.Options {
	id, w, command := worlds.NewID(time.Now()), about.World().WithDefaults(), g.command
	command.Replicas, command.Partitions, command.State = about.Replicas, about.Topics[0].Partitions, filepath.Join(g.dir, id)
	return supervise.Options{
		Manifest: proc.Manifest{ID: id, Target: g.Target, Choice: worlds.Choice{World: about.Name, Program: &command}},
		World:    w, Schedule: s, Traffic: about.Traffic, Folder: proc.Folder(filepath.Join(g.Out, id)),
		Safety: cmp.Or(g.Safety, w.Safety), Liveness: cmp.Or(g.Liveness, w.Liveness), Leaves: true,
	}
}
