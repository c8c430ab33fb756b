package exec

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/worker"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

// mostDeaths is after how many dead workers no new one starts. Runs then share the planner's clock, which is only slower.
const mostDeaths = 3

// clocks knows which clocks are free: that of this process, and those of its workers. It is safe for concurrent use.
type clocks struct {
	jumped atomic.Int64 // by how much those of the workers have
	rushed atomic.Bool  // one of them has: see [clock.Rush]
	warned set

	mu     sync.Mutex
	here   int // runs in this process
	idle   []*remote
	deaths int
}

// remote is a worker, as the planner sees it. Its link is nil until its first run.
type remote struct {
	*worker.Link[report, instruction]
	// base and reference are what it has got last.
	base      *discovered
	reference *props.Reference
}

// take returns a worker for a run, or nil if the run is to be in this process. away says that it needs a clock that no other run
// may join.
func (c *clocks) take(movable, away bool) (w *remote) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case !movable || c.here == 0 && !away || len(c.idle) == 0 && c.deaths >= mostDeaths:
		c.here++
	case len(c.idle) == 0:
		w = new(remote)
	default:
		w, c.idle = c.idle[0], c.idle[1:]
	}
	return w
}

// release takes back a result of take.
func (c *clocks) release(w *remote) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case w == nil:
		c.here--
	case w.Link == nil:
		c.deaths++
	default:
		c.idle = append(c.idle, w)
	}
}

// end ends the workers, after the last run.
func (c *clocks) end() {
	var all sync.WaitGroup
	for _, w := range c.idle {
		all.Go(w.End)
	}
	all.Wait()
}

// Jumped returns the sum of the jumps of all clocks of the test.
func (t *Program) Jumped() time.Duration {
	return clock.Ahead() + time.Duration(t.clocks.jumped.Load())
}

// playOnOwnClock plays a run of a pool in a worker if this process has another one. If the worker dies, the schedule waits again.
func (t *Program) playOnOwnClock(ctx context.Context, a *attempt, w sim.World) error {
	s := a.spec.Schedule
	alone := t.atOnce == 1 || worker.Is() // on this clock
	in := t.clocks.take(clock.Jumps() && a.concurrent(), a.spec.Shortcuts.SkipQuietTime && !alone)
	defer t.clocks.release(in)
	if a.spec.Shortcuts.SkipQuietTime = a.spec.Shortcuts.SkipQuietTime && (in != nil || alone); a.spec.Shortcuts.SkipQuietTime {
		t.clocks.rushed.Store(true)
	}
	if in == nil {
		defer func(ahead time.Duration) { a.jumped = clock.Ahead() - ahead }(clock.Ahead())
		return a.play(ctx, w)
	}
	a.Run, a.place = new(campaign.Run), t.shared.board.Open(runName(s))
	defer a.place.Close()
	a.World, a.Schedule = w.WithDefaults(), s
	end, err := t.playIn(ctx, in, a)
	if err == nil {
		a.jumped = end.Jumped
		t.clocks.jumped.Add(int64(end.Jumped))
		return a.takeResult(end)
	}
	if in.Link != nil {
		in.End()
		in.Link = nil
	}
	if scratch.Sweep(t.Out); ctx.Err() != nil {
		return campaign.ErrInterrupted
	}
	crash, _ := os.ReadFile(t.crashLog()) // it is empty unless a worker has panicked
	t.warnOnce(fmt.Sprintf("a worker process of the test has failed, so its run is played again: %v%s", err, bothEnds(crash)))
	return campaign.ErrOwnRun
}

func (t *Program) crashLog() string { return filepath.Join(t.Start.board.Dir, "crashes") }

func (t *Program) warnOnce(text string) {
	if _, again := t.clocks.warned.members.LoadOrStore(text, true); !again {
		t.Start.warn(text)
	}
}

// playIn lets a worker play a run, and answers it meanwhile. An error is one of the worker, and not of the run.
func (t *Program) playIn(ctx context.Context, w *remote, a *attempt) (_ *result, err error) {
	if s, found := &t.Start, t.Found(); w.Link == nil {
		if w.Link, err = worker.Start[report, instruction](s.board.Dir); err != nil {
			return nil, err
		}
		w.Send(instruction{Setup: &setup{
			t.Prepared(), s.Isolation, s.trust, s.noTLS, s.withheld, s.volumes, s.created, t.crashLog(),
			t.findings, found.Delivery.Blind, found.World.Source().Later,
		}})
	}
	next := &job{Schedule: a.Schedule.String(), Shortcuts: a.spec.Shortcuts, Quicker: t.Start.quick.of("")}
	runs, reference := t.shared.baseline.RealRuns()
	if b := t.discovered(); b != w.base || reference != w.reference {
		w.base, w.reference = b, reference
		next.Baseline = &sentBaseline{b.traits, runs, b.first, b.rounds != nil, b.digest(reference)}
	}
	w.Send(instruction{Play: next, Notes: t.notes()})
	stopped := make(chan struct{})
	forget := context.AfterFunc(ctx, func() {
		defer close(stopped)
		w.Send(instruction{Stop: true})
	})
	defer func() {
		if !forget() {
			<-stopped // or it could reach the worker's next run
		}
	}()
	for {
		r, err := w.Receive()
		switch t.addNotes(r.Notes); {
		case err != nil:
			return nil, fmt.Errorf("it has ended (%w)", err)
		case r.Fatal != "":
			return nil, errors.New(r.Fatal)
		case r.Result != nil:
			return r.Result, nil
		}
		t.answer(w, a, r)
	}
}

// answer does for a run in a worker what a run in this process does itself.
func (t *Program) answer(w *remote, a *attempt, r report) {
	switch {
	case r.Warning != "":
		t.warnOnce(r.Warning)
	case r.Wait != nil:
		a.place.Set(*r.Wait)
	case r.Status != nil:
		a.series.Stalls(r.Status.Stalls)
		if a.series.ReportMissingWrite(r.Status.Lacks); r.Status.Ready {
			a.series.Ready()
		}
		if r.Status.Fails {
			a.series.ReportFailure()
		}
	case r.WantsIDs > 0:
		w.Send(instruction{FirstID: t.shared.reserveIDs(r.WantsIDs)})
	case r.WantsMore:
		w.Send(instruction{HasMore: a.hasMore()})
	case r.Round != nil:
		answer := instruction{Notes: t.notes()}
		if a.beginRound(a.roundOf(r.Round.History), r.Round.Next) {
			answer.Next = a.series.current.String()
		}
		w.Send(answer)
	}
}

// takeResult leaves a run as if it had been played here. The planner judges its history, and owns its folder.
func (a *attempt) takeResult(r *result) error {
	a.Manifest, a.Folder, a.World.Rest, a.Took, a.Doing = r.Manifest, r.Folder, r.Rest, r.Took, r.Doing
	a.end.stopped, a.end.lost, a.wait.WaitResult = r.Stopped, r.Lost, r.Wait
	if a.aborted.Store(r.Aborted); r.Folder != "" {
		scratch.Claim(string(r.Folder))
	}
	if r.Err != "" { // its kind does not matter, because the schedule is played again alone
		return exit.Failed(errors.New(r.Err))
	}
	a.Verdict = supervise.VerdictOf(a.World, a.Schedule, r.History, true)
	return nil
}
