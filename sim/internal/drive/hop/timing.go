package hop

import (
	"errors"
	"math/rand/v2"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/probe"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// A slow sink collects records, and flushes them by a timer or when a batch is full. A test with the usual times would end before
// that. So discovery measures the timing by probes: runs without faults in which records arrive at chosen times. Package probe
// chooses them. They have nothing to do with the liveness probe of Hop.Health.

// DiscoverWith is [Hop.Discover] with another way to play its runs, as on real servers. name is that of the world.
//
// It first takes the program for a quick one. If probes then show that it collects records, it begins again, with the times that follow
// from that.
func (h Hop) DiscoverWith(name string, play simulate.BaselinePlayer) (Found, error) {
	last := lastBaseline{run: play}
	quick, quickErr := h.discoverWindows(name, last.play)
	if err := h.explainMissingRows(quick.Behaviour.Baseline, quickErr); err != nil {
		return quick, err
	}
	if !h.canBeProbed(last, quick.Behaviour, quickErr) {
		return quick, quickErr
	}
	probed, err := probeTiming(quick, quickErr != nil, last)
	if err != nil {
		return quick, err
	}
	whyUnused := quick.Hop.whyTimingIsUnused(probed.Timing)
	if followsTiming := probed.IsSlow() && whyUnused.InGo == ""; !followsTiming {
		if quickErr != nil {
			return quick, withProbes(quickErr, probed, whyUnused)
		}
		return withTimingNotes(quick, probed, whyUnused), nil
	}
	h.timing = probed.Timing
	slow, err := h.discoverWindows(name, play)
	if quickErr == nil { // schedules that were saved without a timing keep these waits
		slow.World.Hop.QuickEndWaits = &scenario.EndWaits{EndWait: quick.World.Hop.EndWait, Rest: quick.World.Rest}
	}
	if err != nil {
		return slow, err
	}
	return withTimingNotes(slow, probed, message.Words{}), nil
}

// probeTiming measures when a program flushes. quick is what discovery has found without that.
func probeTiming(quick Found, untestable bool, last lastBaseline) (probe.Result, error) {
	h := quick.Hop
	topic := quick.Behaviour.Topic
	return probe.Find(probe.Program{
		Topic: topic, FirstRun: last.history, Untestable: untestable, Rest: h.Rest,
		IgnoreCommits: h.Rest > 0 || h.Relay != nil || len(last.world.Groups) == 0, MaySkipRecords: h.Filters,
		Play: func(p *probe.Probe) (*model.History, error) {
			return last.run(h.probeWorld(last.world, topic, p), input.ProbePace)
		},
	})
}

// lastBaseline wraps the player run, and keeps the last run with the usual input. Probes use its world.
type lastBaseline struct {
	run     simulate.BaselinePlayer
	world   scenario.World
	history *model.History // nil if there was none
	failed  bool           // some run could not be finished
}

func (last *lastBaseline) play(w scenario.World, pace input.Pace) (*model.History, error) {
	h, err := last.run(w, pace)
	last.failed = last.failed || err != nil
	if isUsualRun := pace == input.UsualPace && w.Input != nil && w.Hop.StartsLaterBy == 0; isUsualRun {
		last.world = w
		last.history = h
	}
	return h, err
}

// canBeProbed reports whether probes can tell more about a program. err is from its first discovery. Windows of event time would look
// like a timer to them.
func (h Hop) canBeProbed(last lastBaseline, b claims.Behaviour, err error) bool {
	setting, _ := errors.AsType[*message.SettingError](err)
	hasOtherProblem := last.failed || errors.Is(err, simulate.ErrKeepsState) || setting != nil && setting.Wrong
	return h.Request == "" && last.history != nil && b.LaterRecords == nil && !hasOtherProblem
}

// probeWorld returns the world of a probe: it has the records of p, and lasts as long as p says. w is the world of a usual run.
func (h Hop) probeWorld(w scenario.World, topic string, p *probe.Probe) scenario.World {
	h.Records, h.source = len(p.Arrivals), h.source.OnlyFirst()
	w = (&simulate.Paces{World: w}).At(input.ProbePace)
	w.Hop.Probe = p
	w.Hop.EndWaitAfterFaults = 0
	w.Rest = engine.Patience{}
	w.ReadBy(h.reader())
	w.Classify = nil
	w.Safety = p.Lasts + time.Minute
	w.Drained = func(*model.View) bool { return false }
	w.Input = func(rng *rand.Rand) (all []engine.Input) {
		plan := h.plan(topic, schedule.Schedule{}, rng)
		plan.Begin = simulate.BaselineInputBegins
		return p.Input(plan)
	}
	return w
}

// whyTimingIsUnused says why a test cannot follow the timing of its program, or is empty.
func (h Hop) whyTimingIsUnused(t policy.Timing) message.Words {
	switch {
	case h.Rest > 0 && t.Period >= h.Rest:
		return message.Wordsf("the program %s, but %s is only %v, so the test does not wait for that. Remove that setting", t, message.RestField, h.Rest)
	case t.OnlyBySize() && (h.Pipeline != nil || h.source.HasEntities()):
		return message.Wordsf("the program %s. The test cannot fill such batches in a pipeline or with entities, so give it a flush interval", t)
	}
	return message.Words{}
}
