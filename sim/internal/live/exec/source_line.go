package exec

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/supervise"
	"github.com/hopcheck/hopcheck/sim/internal/live/runtimes/backtrace"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// maxLineSearchTime is how long a replay may take until the request comes whose line is wanted.
var maxLineSearchTime = byClock(90*time.Second, time.Hour)

// sourceLineFinder finds the lines of the program that have made the requests of a failure. The runtime of the program must be one that
// can be asked for its stacks.
type sourceLineFinder struct {
	env        *testEnv
	discovered *discoveredProgram
	play       playFunc
	// hadRefusedConnection says that the guard has ended one of its replays. That does not change the verdict.
	hadRefusedConnection bool
}

// addSourceLines gives a source to the decisive request of a failure, and to the next one that shows its cause, such as the commit
// after a failed call. If neither is a line of the program, it looks for the missing write in a run without faults.
func (l *sourceLineFinder) addSourceLines(ctx context.Context, f *campaign.Failure, tell func(doing string)) {
	if !l.discovered.CanDumpStacks && !l.env.config.isPipeline() && !backtrace.CanAsk(l.env.config.Command[0]) {
		f.Story.WhyNoLine = "The test can read the stacks only of Go, Java, Node and Python, on Linux."
		return
	}
	h, first := f.Result.History, f.Story.Decisive
	hasOwnLine := func(seq int64) bool {
		return seq > 0 && h.Events()[seq-1].Source != "" && h.Events()[seq-1].Source != model.Background
	}
	if first > 0 && h.Events()[first-1].At > maxLineSearchTime {
		f.Story.WhyNoLine = "The request comes too late in its run to wait for it again."
	}
	hasSource := l.replayForSourceLine(ctx, h, f.Schedule, first, tell)
	if hasSource {
		for _, line := range slices.Backward(f.Story.Lines) {
			if line.Marked && backtrace.RequestAt(h, line.Seq) != nil && h.Events()[line.Seq-1].Op != h.Events()[first-1].Op {
				l.replayForSourceLine(ctx, h, f.Schedule, line.Seq, tell)
				if hasOwnLine(line.Seq) {
					return
				}
				break
			}
		}
	}
	if usual := f.Story.Usual; !hasOwnLine(first) && usual == h {
		l.replayForSourceLine(ctx, h, f.Schedule, f.Story.Missing, tell)
	} else if !hasOwnLine(first) && usual != nil {
		l.replayForSourceLine(ctx, usual, noFaults(l.discovered.hop.World), f.Story.Missing, tell)
	}
}

// replayForSourceLine plays the schedule of a history again for the request with a Seq. It reports whether the program has shown a
// source.
func (l *sourceLineFinder) replayForSourceLine(
	ctx context.Context, h *model.History, s schedule.Schedule, seq int64, tell func(doing string),
) bool {
	request := backtrace.RequestAt(h, seq)
	if request == nil || l.unreportedRefusedConnectionErr() != nil {
		return false
	}
	e := &h.Events()[seq-1]
	if e.At > maxLineSearchTime || e.Source != "" {
		return false
	}
	search := &sourceLineReplay{request: request, timeout: min(e.At+l.env.startOptions.startTimeout()/2, maxLineSearchTime), showProgress: tell}
	spec := policy.RunSpec{Schedule: s, Shortcuts: l.discovered.shortcutsWithoutFaults(l.discovered.profile().Timing)}
	run, err := l.play(ctx, runRequest{spec: spec, world: l.discovered.hop.World, sourceLineReplay: search})
	if err != nil {
		l.env.console.log("the story lacks a line of the program: " + err.Error())
	}
	run.Forget()
	h.Locate(seq, run.RequestSourceLine)
	if err := l.unreportedRefusedConnectionErr(); err != nil {
		l.hadRefusedConnection = true
		l.env.console.warn("warning: the run that looked for the line of a request was ended: " + err.Error())
	}
	return run.RequestSourceLine != ""
}

func (l *sourceLineFinder) unreportedRefusedConnectionErr() error {
	if l.hadRefusedConnection {
		return nil
	}
	return l.env.startOptions.Guard.Err()
}

// sourceLineReplay is a replay that only looks for the line of a request. It is not judged.
type sourceLineReplay struct {
	request      *backtrace.Request
	timeout      time.Duration // until the request comes
	showProgress func(doing string)
}

// play plays a run until the program has been asked for its stacks, or the request can no longer come.
func (l *sourceLineReplay) play(ctx context.Context, o supervise.Options) (sourceLine string) {
	ctx, stop := context.WithTimeout(ctx, l.timeout+backtrace.AskFor)
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	folder := o.Folder.Stacks()
	began := time.Now()
	o.Hold = l.request
	o.Next = func() (_ *supervise.Round, wait bool) { return nil, folder.Held() }
	running.Go(func() {
		defer stop()
		_ = supervise.Run(ctx, o) // it is interrupted, if all goes well
	})
	mayStillAnswer := func() bool { return folder.Held() || time.Since(began) < l.timeout }
	for asked := false; !asked && ctx.Err() == nil && mayStillAnswer(); {
		l.showProgress("finding the line of the program")
		time.Sleep(pollInterval)
		sourceLine, asked = folder.Source()
	}
	return sourceLine
}
