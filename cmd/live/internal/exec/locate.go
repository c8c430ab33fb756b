package exec

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/live/internal/runtimes/backtrace"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// mostLocating is how long a replay may take until the request comes whose line is wanted.
var mostLocating = byClock(90*time.Second, time.Hour)

// locating is a replay that only looks for the line of a request. It is not judged.
type locating struct {
	request *backtrace.Request
	within  time.Duration
	tell    func(doing string)
	source  string
}

// locate gives a source to the decisive request of a failure, and to the next one that shows its cause, such as the commit after a
// failed call. If neither is a line of the program, it looks for the missing write in a run without faults.
// The runtime of the program must be one that can be asked.
func (t *Program) locate(ctx context.Context, f *sim.Failure, tell func(doing string)) {
	if !t.discovered().HasStacks && t.Members == nil && !backtrace.CanAsk(t.Command[0]) {
		return
	}
	h, first := f.Result.History, f.Story.Decisive
	own := func(seq int64) bool {
		return seq > 0 && h.Events()[seq-1].Source != "" && h.Events()[seq-1].Source != model.Background
	}
	if t.locateAt(ctx, h, f.Schedule, first, tell) {
		for _, line := range slices.Backward(f.Story.Lines) {
			if line.Marked && backtrace.RequestAt(h, line.Seq) != nil && h.Events()[line.Seq-1].Op != h.Events()[first-1].Op {
				if t.locateAt(ctx, h, f.Schedule, line.Seq, tell); own(line.Seq) {
					return
				}
				break
			}
		}
	}
	if usual := f.Story.Usual; !own(first) && usual == h {
		t.locateAt(ctx, h, f.Schedule, f.Story.Missing, tell)
	} else if !own(first) && usual != nil {
		t.locateAt(ctx, usual, noFaults, f.Story.Missing, tell)
	}
}

// locateAt plays the schedule of a history again for the request with a Seq. It reports whether the program has shown a source.
func (t *Program) locateAt(ctx context.Context, h *model.History, s schedule.Schedule, seq int64, tell func(doing string)) bool {
	request := backtrace.RequestAt(h, seq)
	if request == nil || t.Refused() != nil {
		return false
	}
	e := &h.Events()[seq-1]
	if e.At > mostLocating || e.Source != "" {
		return false
	}
	a := &attempt{spec: policy.RunSpec{Schedule: s}}
	a.locating = &locating{request: request, within: min(e.At+t.Start.connectIn()/2, mostLocating), tell: tell}
	_ = t.play(ctx, a, t.Found().World) // after an error, the story has no line
	a.Forget()
	h.Locate(seq, a.locating.source)
	if err := t.Refused(); err != nil {
		t.refusedLate = true
		t.Start.warn("warning: the run that looked for the line of a request was ended: " + err.Error())
	}
	return a.locating.source != ""
}

// play plays a run until the program has been asked for its stacks, or the request can no longer come.
func (l *locating) play(ctx context.Context, o supervise.Options) {
	ctx, stop := context.WithTimeout(ctx, l.within+backtrace.AskFor)
	var running sync.WaitGroup
	defer running.Wait()
	defer stop()
	folder, began := o.Folder.Stacks(), time.Now()
	o.Hold, o.Next = l.request, func() (_ *supervise.Round, wait bool) { return nil, folder.Held() }
	running.Go(func() {
		defer stop()
		_ = supervise.Run(ctx, o) // it is interrupted, if all goes well
	})
	for asked := false; !asked && ctx.Err() == nil && (folder.Held() || time.Since(began) < l.within); {
		l.tell("finding the line of the program")
		time.Sleep(lookEvery)
		l.source, asked = folder.Source()
	}
}
