package exec

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/probe"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/drive/campaign"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/live/host/clock"
	"github.com/hopcheck/hopcheck/sim/internal/live/run/runner"
)

// A program may write its records again long after their commit, as a relay or a compaction does. Only an idle hour shows that, and
// with threads that keep polling it takes minutes. So the faults come first. If that hour then shows such work, the test begins again.

// earlyLookAtObjects is for how long, in real time, a program that writes objects gets that hour before the faults. Many of them have
// later work, and would need two campaigns.
const earlyLookAtObjects = 40 * time.Second

// timedProbe is a probe whose look for later work may be postponed.
type timedProbe struct {
	*probe.Probe
	mayPostpone bool
	lookBegan   time.Time // in real time; zero until only that look is left
	postponed   bool
}

// isOver reports whether the run ends at some time since it began.
func (p *timedProbe) isOver(now time.Duration) bool {
	switch onlyLooks, usesS3 := p.OnlyLooksForLaterWork(now); {
	case p.IsOver(now):
		return true
	case !onlyLooks || !p.mayPostpone:
	case usesS3 && p.lookBegan.IsZero():
		p.lookBegan = clock.Real()
	default:
		p.postponed = !usesS3 || clock.RealSince(p.lookBegan) > earlyLookAtObjects
	}
	return p.postponed
}

// postponedProbe is one that discovery has cut short, with what was known of the program then.
type postponedProbe struct {
	world scenario.World
	known discoveredProgram
}

// PostponeLaterWork lets [Program.Discover] leave the look for later work to [Program.FindsLaterWork]. It does not if a given schedule was
// made for a program with a slow timer, because its run must wait for that.
func (t *Program) PostponeLaterWork(o runner.Options) {
	hasPeriod := func(s campaign.Saved) bool { return s.Schedule.Period > 0 }
	t.env.postponesLaterWork = !slices.ContainsFunc(o.Saved, hasPeriod) && (o.Replay == nil || o.Replay.Period == 0)
}

// FindsLaterWork plays the postponed probe, if that could change the outcome of a campaign. It reports whether the test must begin again
// with [Program.Discover].
func (t *Program) FindsLaterWork(ctx context.Context, o runner.Options, out *runner.Outcome) (bool, error) {
	postponed := t.discovery.postponed
	omit := func(why string) {
		out.Bounds.Omit(cover.Omission{What: "work by a slow timer", Kind: cover.Simplified, Why: why})
	}
	switch {
	case !clock.Jumps() && t.Hop.Request == "" && o.Replay == nil:
		omit("too long on the real clock")
		return false, nil
	case postponed == nil || out.Interrupted != nil || t.isBeyondRepair(out.Failure):
		return false, nil
	case o.Replay != nil && (out.Failure == nil || len(o.Replay.Faults) > 0): // a schedule without a period plays as for a quick program
		return false, nil
	case out.Conclusion.Status == verdict.Held && out.Table.IsShortened():
		omit("only a whole test waits for it")
		return false, nil
	}
	if out.Failure != nil {
		o.Tell("a run has failed. Waiting for writes that come up to an hour late, and could mend that. Ctrl-C shows the failure now")
	} else {
		o.Tell("waiting for writes that come up to an hour late")
	}
	postponed.world.Hop.Probe.Reset()
	h, _, err := playProbe(ctx, t.env, postponed.known, postponed.world, false)
	out.Took = clock.RealSince(t.env.beganAt)
	if err = cmp.Or(err, ctx.Err()); err != nil && out.Failure != nil { // a failure that was seen counts
		return false, nil
	}
	if err != nil || !postponed.world.Hop.Probe.ShowsLaterWork(h) {
		return false, err
	}
	if out.Failed != nil {
		out.Failed.Forget()
	}
	t.env.console.warn("the program writes its records again by a slow timer, so the test begins again with longer runs")
	t.env.postponesLaterWork, t.env.crossRun = false, crossRunState{}
	t.discovery.discovered = t.beforeDiscovery
	return true, nil
}

// isBeyondRepair reports whether a failure, which may be nil, stands whatever the program writes later. Without faults, a missing
// result may only be late. A record in a topic cannot be taken back.
func (t *Program) isBeyondRepair(f *campaign.Failure) bool {
	if f == nil || len(f.Schedule.Faults) == 0 {
		return false
	}
	mayChangeSink := slices.ContainsFunc(t.DiscoveredHop().Holdings, func(h props.Holding) bool { return h.Kind() != props.TopicSink })
	return !mayChangeSink || slices.Contains([]props.Kind{props.KindLost, props.KindStuck, props.KindPoison}, props.KindOf(f.Property))
}

// playProbe plays the probe of a world, and reports whether it has postponed its look for later work.
func playProbe(ctx context.Context, env *testEnv, known discoveredProgram, w scenario.World, mayPostpone bool) (_ *model.History, postponed bool, _ error) {
	timed := &timedProbe{Probe: w.Hop.Probe, mayPostpone: mayPostpone}
	spec := policy.RunSpec{Schedule: noFaults(w), Purpose: policy.BaselineRun}
	result, err := newLocalRun(env, known, runRequest{spec: spec, world: w, probe: timed}).play(ctx)
	result.Forget()
	result.logCosts(env.console)
	return result.History, timed.postponed, err
}
