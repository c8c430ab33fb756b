package pool

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/drive/workerpool"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/overlay"
	"github.com/hopcheck/hopcheck/sim/internal/util/halt"
)

// workerCommand is the argument that starts the program as a worker.
const workerCommand = "hopcheck-worker"

// often is how often a worker reports its progress.
const often = 100 * time.Millisecond

// Start prepares the program to simulate. Call it first in main: it replaces the process by the same program as a
// changed Go builds it (see package overlay). In a worker that a [Pool] has started, it does the job and ends the
// process. find returns the world of a choice; its error ends the pool's call.
func Start(find func(Choice) (scenario.World, error)) error {
	if !overlay.Changed() {
		return overlay.Relaunch("")
	}
	if len(os.Args) != 2 || os.Args[1] != workerCommand {
		return nil
	}
	ctx, _ := halt.OnSignal()
	signal.Ignore(os.Interrupt)                             // Ctrl-C reaches every process, and the parent decides
	signal.Notify(make(chan os.Signal, 1), syscall.SIGTERM) // it may come from the user, and again from the parent
	out := os.Stdout
	os.Stdout = os.Stderr // for what the program under test prints
	w := worker{out: out, began: time.Now()}
	halt.Watch(ctx, time.Second, func(_ *halt.Error, soFar any) {
		if report, begun := soFar.(*campaign.Report); begun {
			say(out, message{Found: w.found(report)})
		}
	})
	withFrame(func(t *testing.T) int {
		m, err := w.do(t, find)
		if cut := halt.Cause(); cut != nil {
			say(out, message{Found: m.Found}) // as progress, because the job is not done
			fmt.Fprintln(os.Stderr, cut)
			return 1
		}
		if err != nil {
			m = message{Err: err.Error()}
		}
		m.Last = true
		say(out, m)
		return 0
	})
	return nil
}

// say writes a message. If the parent is gone, it ends the process.
func say(out io.Writer, m message) {
	text, err := json.Marshal(m)
	if err != nil { // such as a history with an event that cannot be written
		text, _ = json.Marshal(message{Err: "writing a result: " + err.Error(), Last: true})
	}
	if _, err := fmt.Fprintf(out, "%c%s\n", mark, text); err != nil {
		os.Exit(1)
	}
}

type worker struct {
	out   io.Writer
	began time.Time
}

func (w worker) found(r *campaign.Report) *Found {
	return &Found{Report: *r, Wall: time.Since(w.began)}
}

func (w worker) do(t *testing.T, find func(Choice) (scenario.World, error)) (message, error) {
	var j job
	text, err := io.ReadAll(os.Stdin)
	if err := cmp.Or(err, json.Unmarshal(text, &j)); err != nil {
		return message{}, fmt.Errorf("reading the job: %w", err)
	}
	world, err := find(j.Choice)
	if err != nil {
		return message{}, err
	}
	if len(j.Verbs) > 0 {
		world.Verbs = j.Verbs
	}
	if len(j.Tries) > 0 {
		tried, err := try(t, world, j)
		return message{Tried: tried}, err
	}
	c := campaign.Campaign{
		World: world, Mutant: j.Mutant, Target: j.Target, Seed: j.Seed, Schedules: j.Schedules, AtLeast: j.AtLeast, For: j.For,
		Explores: j.Explores, KeepGoing: j.KeepGoing, Shard: j.Shard, Workers: j.Workers, WorkerPool: workerpool.ParentPoolIfWorker(),
	}
	if c.WorkerPool != nil {
		c.RunAsWorker(t)
		return message{}, nil
	}
	c.Progress = w.newProgressSender()
	run := func(t *testing.T, c campaign.Campaign) (*campaign.Report, error) { return runWithWorkers(t, c, text) }
	if j.Brief {
		run = runBriefly
	}
	r, err := run(t, c)
	if err != nil {
		return message{}, err
	}
	return message{Found: w.found(r)}, nil
}

func (w worker) newProgressSender() func(*campaign.Report) bool {
	var said time.Time
	return func(r *campaign.Report) bool {
		if now := time.Now(); now.Sub(said) > often {
			said = now
			soFar := w.found(r)
			soFar.Failure = nil // it is not complete before the end
			say(w.out, message{Found: soFar})
		}
		return true
	}
}

// runWithWorkers lets copies of this process share a campaign that lasts. They get the same job.
func runWithWorkers(t *testing.T, c campaign.Campaign, job []byte) (*campaign.Report, error) {
	pool, err := workerpool.New(workerpool.Task{}, []string{workerCommand}, job)
	if err != nil {
		return nil, fmt.Errorf("making the folder for workers: %w", err)
	}
	defer pool.Close()
	return c.RunWithPool(t, pool) // even without workers, the pool replaces a process whose memory has grown
}

// runBriefly runs a campaign whose table gets only a third of the schedules.
func runBriefly(t *testing.T, c campaign.Campaign) (*campaign.Report, error) {
	table, draws := c, c
	table.Part, table.Schedules = campaign.TableOnly, (c.Schedules+2)/3
	r, err := table.Run(t)
	if err != nil || r.Failure != nil || r.Interrupted != nil {
		return r, err
	}
	draws.Part, draws.Schedules = campaign.DrawsOnly, max(1, c.Schedules-r.Schedules*c.Shard.Of())
	more, err := draws.Run(t)
	if err != nil {
		return nil, err
	}
	if more.Failure != nil {
		more.Failure.Nth += r.Schedules
	}
	r.Merge(more)
	return r, nil
}

// try runs schedules until one breaks the target.
func try(t *testing.T, world scenario.World, j job) (*Tried, error) {
	var tried Tried
	for _, s := range j.Tries {
		r, err := campaign.Replay(t, world, s)
		if err != nil {
			return nil, err
		}
		tried.Last = *r
		tried.Runs++
		if len(r.Result.Unfired) > 0 {
			tried.Idle++
		}
		if slices.Contains(campaign.Verdict(r.Result.Broken), j.Target) {
			break
		}
	}
	return &tried, nil
}
