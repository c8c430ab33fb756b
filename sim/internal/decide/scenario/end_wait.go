package scenario

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// A program may still write after its last commit, so a run goes on for a while. If no commit says when it is done, the run ends
// when its output has come to rest. World.Rest has two times for that: most runs end after Short without a write, but a result
// counts as missing only after Long.

// EndWaits say for how long a simulated run goes on after the program seems to be done.
type EndWaits struct {
	// EndWait is a fixed time after all input is processed.
	EndWait time.Duration
	// Rest is for how long the programs must have written nothing new.
	Rest engine.Patience
}

// EndWaitsFor returns the waits at the end of a run. A slow sink needs longer ones. But if s states no period and no batch, as one
// that an earlier release has saved, it gets the waits of a quick program, so that its digest stays the same.
func (w World) EndWaitsFor(s schedule.Schedule) EndWaits {
	quick := w.Hop.QuickEndWaits
	if quick == nil || policy.TimingOf(s).IsSlow() {
		return EndWaits{EndWait: max(w.Hop.EndWait, w.Hop.Timing.AfterLastCommit()), Rest: w.Rest}
	}
	waits := EndWaits{EndWait: quick.EndWait, Rest: w.Rest}
	waits.Rest.AfterCommit = 0
	if bothEndEarly := quick.Rest.Long > 0 && w.Rest.Short < w.Rest.Long; bothEndEarly {
		waits.Rest.Short = quick.Rest.Short
	}
	return waits
}

// Hasty reports whether a run has ended too early to be judged: it lacks something, but has not waited for Rest.Long. Such a run
// proves nothing: repeat it with Rest.Full. simulate.Run does that by itself.
func (w World) Hasty(h *model.History) bool {
	waitedLongEnough := w.Rest.IsFull() || h.TimedOut() || w.Rest.After(h).Wait() >= w.Rest.Long
	if waitedLongEnough {
		return false
	}
	// In a pipeline, all offsets are committed by now. So a stale value extends the wait only if the user claims "latest wins".
	isPipeline := w.Hop.Judge != nil && w.Hop.Judge.Pipeline != nil
	measured := slices.DeleteFunc(slices.Clone(w.Measured), func(p props.Property) bool { return isPipeline && p.Kind() == props.KindStale })
	waitingMayMend := slices.DeleteFunc(slices.Concat(w.Properties, measured), func(p props.Property) bool {
		return slices.Contains([]props.Kind{props.KindDuplicate, props.KindNeedless, props.KindReordered, props.KindPoison}, p.Kind())
	})
	return len(props.Judge(h, waitingMayMend)) > 0 || w.LeavesDoubt(h)
}

// LeavesDoubt reports whether it is unknown what became of some record of a hop, or a run leaves a question open.
func (w World) LeavesDoubt(h *model.History) bool {
	judge := w.Hop.Judge
	if judge == nil || !judge.UsesBaseline() {
		return false
	}
	review := judge.CachedReview(h)
	hasUnreadRecord := slices.ContainsFunc(review.Records, func(f props.Fate) bool { return f.Unread })
	return hasUnreadRecord || len(judge.KeepIfClaimed(review.Questions)) > 0
}

// ExtendWait returns for how long to wait for this program, where usual is enough for most. It is longer for a slow sink, and for
// a program that its liveness probe may restart.
func (h HopSettings) ExtendWait(usual time.Duration) time.Duration {
	return policy.ProgramProfile{Timing: h.Timing, Health: h.Health}.Patience(usual)
}
