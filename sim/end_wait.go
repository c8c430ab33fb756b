package sim

import (
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
)

// endWaits say for how long a simulated run goes on after the program seems to be done.
type endWaits struct {
	settle time.Duration
	rest   engine.Patience
}

// endWaitsFor returns the waits at the end of a run. A schedule without a period and a batch gets those of a quick program, so that its
// digest stays the same.
func (w World) endWaitsFor(s schedule.Schedule) endWaits {
	quick := w.hop.quickWaits
	if quick == nil || policy.TimingOf(s).IsSlow() {
		return endWaits{settle: max(w.hop.settle, w.hop.timing.AfterLastCommit()), rest: w.Rest}
	}
	waits := endWaits{settle: quick.settle, rest: w.Rest}
	if bothEndEarly := quick.rest.Long > 0 && w.Rest.Short < w.Rest.Long; bothEndEarly {
		waits.rest.Short = quick.rest.Short
	}
	return waits
}

// Hasty reports whether a run lacks something, but has not waited for Rest.Long. Such a run proves nothing: repeat it
// with Rest.Full. [Run] does that by itself.
//
// For Hopcheck's commands.
func (w World) Hasty(h *model.History) bool {
	if w.Rest.Short == w.Rest.Long || h.TimedOut() || w.Rest.After(h).Wait() >= w.Rest.Long {
		return false
	}
	// In a pipeline, all offsets are committed by now. So a stale value extends the wait only if the user claims "latest wins".
	isPipeline := w.hop.referee != nil && w.hop.referee.Pipeline != nil
	measured := slices.DeleteFunc(slices.Clone(w.Measured), func(p props.Property) bool { return isPipeline && p.Kind() == props.KindStale })
	mends := slices.DeleteFunc(slices.Concat(w.Properties, measured), func(p props.Property) bool {
		return p.Kind() == props.KindDuplicate || p.Kind() == props.KindReordered
	})
	return len(props.Judge(h, mends)) > 0 || w.doubtful(h)
}

// doubtful reports whether it is unknown what became of some record of a hop, or a run leaves a question open.
func (w World) doubtful(h *model.History) bool {
	if d := w.hop.referee; d != nil && d.UsesBaseline() {
		review := d.CachedReview(h)
		return len(d.QuestionsAboutClaims(review.Questions)) > 0 || slices.ContainsFunc(review.Records, func(f props.Fate) bool { return f.Unread })
	}
	return false
}
