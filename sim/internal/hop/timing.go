package hop

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/claims"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/simulate"
	"github.com/hopcheck/hopcheck/sim/internal/verdict"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/probe"
)

// DiscoverWith is [Hop.Discover] with another way to play its runs, as on real servers. name is that of the world.
//
// It first takes the program for a quick one. If probes then show that it collects records, it begins again, with the times that follow
// from that.
func (h Hop) DiscoverWith(name string, play simulate.BaselinePlayer) (Found, error) {
	last := lastBaseline{run: play}
	quick, quickErr := h.discoverWindows(name, last.play)
	if !h.canBeProbed(last, quick.Behaviour, quickErr) {
		return quick, quickErr
	}
	probed, err := probeTiming(quick, quickErr != nil, last)
	if err != nil {
		return quick, err
	}
	if whyUnused := quick.Hop.whyTimingIsUnused(probed.Timing); !probed.IsSlow() || whyUnused.InGo != "" {
		if quickErr != nil {
			return quick, withProbes(quickErr, probed, whyUnused)
		}
		return withTimingNotes(quick, probed, whyUnused), nil
	}
	h.timing = probed.Timing
	slow, err := h.discoverWindows(name, play)
	if quickErr == nil {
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
		Topic: topic, FirstRun: last.history, Untestable: untestable, Strict: h.Strict, Rest: h.Rest,
		IgnoreCommits: h.Rest > 0 || h.Relay != nil || len(last.world.Groups) == 0, MaySkipRecords: h.Filters,
		Play: func(p *probe.Probe) (*model.History, error) {
			return last.run(h.probeWorld(last.world, topic, p), simulate.ProbePace)
		},
	})
}

// withTimingNotes adds why the test does not follow the timing of the program. If whyUnused is empty, it adds what the probes have
// not tried.
func withTimingNotes(f Found, probed probe.Result, whyUnused message.Words) Found {
	if whyUnused.InGo != "" {
		f.Behaviour.TimingNote = &whyUnused
	} else {
		f.Behaviour.TimingOmissions = omittedByProbes(probed)
	}
	f.World.Hop.Judge.TimingNote = f.Behaviour.TimingNote
	f.World.Hop.Judge.TimingOmissions = f.Behaviour.TimingOmissions
	return f
}

// lastBaseline is a player that keeps the last run with the usual input.
type lastBaseline struct {
	run     simulate.BaselinePlayer
	world   scenario.World
	history *model.History // nil if there was none
	failed  bool           // some run could not be finished
}

func (last *lastBaseline) play(w scenario.World, pace simulate.Pace) (*model.History, error) {
	h, err := last.run(w, pace)
	last.failed = last.failed || err != nil
	if pace == simulate.UsualPace && w.Input != nil && w.Hop.StartsLaterBy == 0 {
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

// probeWorld returns the world of a probe. w is that of a usual run.
func (h Hop) probeWorld(w scenario.World, topic string, p *probe.Probe) scenario.World {
	h.Records = len(p.Arrivals)
	w = (&simulate.Paces{World: w}).At(simulate.ProbePace)
	w.Hop.Probe = p
	w.Hop.EndWaitAfterFaults = 0
	w.Rest = engine.Patience{}
	w.Naming = NamingBy(h.reader())
	w.Safety = p.Lasts + time.Minute
	w.Drained = func(*model.View) bool { return false }
	w.Input = func(rng *rand.Rand) (all []scenario.Input) {
		plan := h.plan(topic, schedule.Schedule{}, rng)
		plan.Begin = simulate.BaselineInputBegins
		for _, in := range p.Input(plan) {
			all = append(all, scenario.Input(in))
		}
		return all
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

// withProbes adds what the probes have seen to the error of a program that has written nothing. why may be empty.
func withProbes(err error, found probe.Result, why message.Words) error {
	switch silent, isSilent := errors.AsType[NoEffect](err); {
	case why.InGo != "":
		return message.Errorf("%w: %s", verdict.ErrNotTested, why)
	case !isSilent:
		return err
	case found.OpenUpload:
		return message.Errorf("%w: the program reads %s and begins an upload, but has not completed it%s. Shorten its flush interval for the test, "+
			"or let the test wait for longer than that:\n  %s", verdict.ErrNotTested, silent.Topic, triedByProbes(found), longerRest(found))
	case found.Waited > 0:
		return message.Errorf("%w\nIt has written nothing%s. If it collects records for longer, or more of them, lower that setting for the test, "+
			"or let the test wait:\n  %s", err, triedByProbes(found), longerRest(found))
	}
	return err
}

func triedByProbes(found probe.Result) string {
	switch {
	case found.Filled:
		return fmt.Sprintf(" within %.0f minutes, or at %d records", found.Waited.Minutes(), probe.LargestBatch)
	case found.Waited > 0:
		return fmt.Sprintf(" within %.0f minutes", found.Waited.Minutes())
	}
	return ""
}

// longerRest returns the setting for a wait that is longer than that of the probes.
func longerRest(found probe.Result) message.Words {
	minutes := max(2*int(found.Waited.Minutes()), 15)
	return message.About("Rest", fmt.Sprintf("Rest: %d * time.Minute,", minutes), fmt.Sprintf("--rest %dm", minutes))
}

// omittedByProbes says what the program may do beyond that which the probes have tried.
func omittedByProbes(found probe.Result) (all []cover.Omission) {
	if found.Step == policy.Writes && found.Batch == 0 {
		o := cover.Omission{What: "a flush by size", Kind: cover.NotPossible, Why: "not measured on the real clock"}
		if found.Filled {
			o.Why = fmt.Sprintf("none within %d records", probe.LargestBatch)
		}
		all = append(all, o)
	}
	if found.GaveUpAfter > 0 {
		what := fmt.Sprintf("work by a timer of more than %.0fm", math.Floor(found.GaveUpAfter.Minutes()))
		all = append(all, cover.Omission{What: what, Kind: cover.NeedsSetting, Why: "--strict"})
	}
	return all
}
