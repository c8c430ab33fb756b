package exec

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"os"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/host/clock"
	"github.com/hopcheck/hopcheck/cmd/live/internal/host/switchboard"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	programs "github.com/hopcheck/hopcheck/cmd/live/internal/run/program"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/round"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/waits"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/worker"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/scratch"
)

// working is the state of a worker, which plays runs for the planner, one at a time.
type working struct {
	t       *Program
	link    *worker.Link[instruction, report]
	answers chan instruction
	stop    atomic.Pointer[context.CancelFunc] // of the newest run

	// These are of the run that goes on.
	run     *attempt
	status  jobStatus
	shown   string // what it waits for
	shownAt time.Time
}

var errOtherTest = errors.New("it has not found the same test. A file of the test may have changed")

// Work is all that a worker does with a program whose Config lacks only its databases. open adds those, from the result of Prepared in
// the planner.
func (t *Program) Work(ctx context.Context, open func(prepared []json.RawMessage) error) (err error) {
	w := &working{t: t, answers: make(chan instruction, 1)}
	if w.link, err = worker.Join[instruction, report](); err != nil {
		return err
	}
	defer func() {
		if err != nil {
			w.link.Send(report{Fatal: err.Error()})
		}
	}()
	first, err := w.link.Receive()
	if err == nil {
		err = open(first.Setup.Servers)
	}
	if err == nil {
		t.Start.board, err = switchboard.Open()
	}
	if err != nil {
		return err
	}
	defer t.Start.close()
	if err := cmp.Or(w.prepare(first.Setup), t.findAgain(first.Setup)); err != nil {
		return err
	}
	ctx, end := context.WithCancelCause(ctx)
	runs := make(chan func() error, 1)
	go w.listen(ctx, end, runs)
	for err == nil {
		select {
		case <-ctx.Done():
			err = context.Cause(ctx)
		case play := <-runs:
			err = play()
		}
	}
	return err
}

// prepare is [Program.Open] for a worker.
func (w *working) prepare(from *setup) error {
	if log, err := os.OpenFile(from.CrashLog, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600); err == nil { // else a panic is not quoted
		_, _ = debug.SetCrashOutput(log, debug.CrashOptions{}), log.Close()
	}
	t, s := w.t, &w.t.Start
	t.reportTo(func(text string) { w.tell(report{Warning: text}) }, func(string) {}, w.interrupt)
	t.shared.planner, t.shared.board.Forward, s.announce = w, w.show, func() {}
	s.Isolation, s.trust, s.noTLS, s.withheld, s.volumes, s.created = from.Isolation, from.Trust, from.NoTLS, from.Withheld, from.Volumes, from.Created
	return t.prepareClock()
}

// findAgain is [Program.Find] from the planner's histories.
func (t *Program) findAgain(from *setup) error {
	left := from.Findings
	found, err := t.Hop.FindPaced(programs.World, func(sim.World, sim.Pace) (h *model.History, _ error) {
		if len(left) == 0 {
			return nil, errOtherTest
		}
		h, left = left[0], left[1:]
		return h, nil
	})
	if err != nil || len(left) > 0 {
		return errOtherTest
	}
	found.SetBlind(from.Blind)
	found.World.Source().Later = from.Later // it has the date of the day
	t.learn(func(b *discovered) { b.found, b.knowsSinks = found, true })
	return nil
}

// takeBaseline makes the planner's baseline again. It may be nil.
func (t *Program) takeBaseline(from *sentBaseline) error {
	if from == nil {
		return nil
	}
	t.setBaseline(from.Runs)
	t.learn(func(b *discovered) {
		if b.traits, b.first = from.Traits, from.First; from.Rounds {
			b.rounds = new(round.NewFit(b.first))
		}
	})
	if t.discovered().digest(t.shared.baseline.FullReference()) != from.Digest {
		return errOtherTest
	}
	return nil
}

// listen takes the planner's messages, until that has ended.
func (w *working) listen(ctx context.Context, end context.CancelCauseFunc, runs chan<- func() error) {
	defer close(w.answers)
	for {
		m, err := w.link.Receive()
		switch w.t.addNotes(m.Notes); {
		case err != nil:
			end(err)
			return
		case m.Play != nil:
			run, stop := context.WithCancel(ctx)
			w.stop.Store(&stop)
			runs <- func() error {
				defer stop()
				return w.play(ctx, run, m.Play)
			}
		case m.Stop:
			w.interrupt()
		default:
			w.answers <- m
		}
	}
}

func (w *working) interrupt() {
	if stop := w.stop.Load(); stop != nil {
		(*stop)()
	}
}

// play plays a run and sends its result. An error ends the worker.
func (w *working) play(ofWorker, ofRun context.Context, j *job) error {
	s, err := schedule.Parse(strings.NewReader(j.Schedule))
	if err = cmp.Or(err, w.t.takeBaseline(j.Baseline)); err != nil {
		return err
	}
	a, ahead := &attempt{series: &series{pool: w, current: s}, spec: policy.RunSpec{Schedule: s, Shortcuts: j.Shortcuts}}, clock.Ahead()
	w.run, w.status, w.shown, w.t.Start.quick.ready = a, jobStatus{}, "", j.Quicker
	err = w.t.play(ofRun, a, w.t.Found().World)
	if clock.Left() || ofWorker.Err() != nil {
		a.Forget()
		return errors.New("it has got a signal, or has had to leave the clock that jumps")
	}
	end := &result{
		a.Manifest, a.Folder, a.History, a.World.Rest, a.Took, clock.Ahead() - ahead, a.Doing, "",
		a.wait.WaitResult, a.end.stopped, a.end.lost, a.aborted.Load(),
	}
	if err != nil {
		end.Err = err.Error()
	}
	if a.Folder != "" {
		scratch.Keep(string(a.Folder))
	}
	w.tell(report{Result: end, Notes: w.t.notes()})
	return nil
}

// tell sends a report. The planner is on another clock, so this one must not jump while it waits for that.
func (w *working) tell(r report) {
	clock.Stop()
	defer clock.Start()
	w.link.Send(r)
}

// ask is tell with an answer. That is the zero value if the planner has ended.
func (w *working) ask(r report) instruction {
	clock.Stop()
	defer clock.Start()
	w.link.Send(r)
	return <-w.answers
}

// show passes on what the run waits for, if that is news.
func (w *working) show(wait waits.Wait) {
	if wait.For != w.shown || clock.RealSince(w.shownAt) > time.Second {
		w.shown, w.shownAt = wait.For, clock.Real()
		w.tell(report{Wait: &wait})
	}
}

// The other methods make a worker the [pool] of its run.

func (w *working) set(field *bool, to bool) {
	if *field != to {
		*field = to
		w.tell(report{Status: &w.status})
	}
}

func (w *working) Ready()                        { w.set(&w.status.Ready, true) }
func (w *working) ReportFailure()                { w.set(&w.status.Fails, true) }
func (w *working) Stalls(stalls bool)            { w.set(&w.status.Stalls, stalls) }
func (w *working) ReportMissingWrite(lacks bool) { w.set(&w.status.Lacks, lacks) }
func (w *working) Concurrent() bool              { return true }

func (w *working) HasMore(func(schedule.Schedule) bool) bool {
	return w.ask(report{WantsMore: true}).HasMore
}

func (w *working) Next(last *campaign.Run, _ func(schedule.Schedule) bool) (s schedule.Schedule, ok bool) {
	text := w.ask(report{Round: &endedRound{last.History, w.run.series.origin.At}, Notes: w.t.notes()}).Next
	if text == "" {
		return s, false
	}
	s, err := schedule.Parse(strings.NewReader(text))
	if err != nil {
		panic(err) // the planner takes this round for begun, so the run must have no result
	}
	w.status = jobStatus{Ready: true}
	return s, true
}
