package hop

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/verdict"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
)

// findOutput is the third step of discovery. It plays the baseline runs, and finds the sinks and what each record must have there.
// Its error says why nothing, or not each claim, can be judged.
func findOutput(runs *discoveryRuns, f Found) (_ Found, err error) {
	if err := checkKeepsNoState(runs, f); err != nil {
		return f, err
	}
	if f.Hop.source.HasEntities() {
		f.World.Hop.EventsApart = eventsApart(runs.last, f.Hop.timing)
	}
	if f.Behaviour, err = playBaseline(runs, f); err != nil {
		return f, err
	}
	b := &f.Behaviour
	if b.StatesOnlyRules && cmp.Or(checkRequestsHaveRecords(*b), checkTestable(*b)) != nil {
		b.Claims = nil // the default claims cannot be judged, so the rules must notice each loss
	}
	err = cmp.Or(checkSinksWork(*b), checkRequestsHaveRecords(*b), checkStatedKeys(*b), checkStatedLinks(*b), checkTestable(*b))
	b.Reference = b.Reference.General() // keep only what holds for any input, because each schedule has its own
	if err != nil {
		return f, err
	}
	if err := checkProbesPass(runs, f); err != nil {
		return f, err
	}
	if b.Pipeline, err = connectPrograms(f.Hop.Pipeline, *b, runs.last); err != nil {
		return f, err
	}
	if b.Stages, err = findStages(runs, f); b.StatesOnlyRules && errors.Is(err, verdict.ErrNotTested) {
		b.Claims = nil
	} else if err != nil {
		return f, err
	}
	b.Claims, err = f.Hop.claimsOfRequests(*b)
	return f, err
}

// eventsApart returns a time within which the program writes what it has gathered. A run may show only a part of a timer's period.
func eventsApart(usual *model.History, t policy.Timing) time.Duration {
	if t.FlushPeriod() > 0 {
		return t.UntilNextFlush(0)
	}
	return 2 * engine.LongestWait(usual).Truncate(time.Second)
}

// playBaseline runs the program at other paces than runs.last has, and returns the behaviour with what all runs agree on. Some
// paces are played only if they can show something new.
func playBaseline(runs *discoveryRuns, f Found) (claims.Behaviour, error) {
	runs.paces.World = f.World
	runs.paces.WaitsForRelay = true
	b := f.Behaviour
	baseline := []*model.History{runs.last}
	first := b.WithBaseline(runs.last)
	mayWrite := len(first.Holdings)+len(b.Joins) > 0 // a join may work only with the one replica of the other paces
	if mayWrite && !runs.last.TimedOut() {
		others := []input.Pace{input.BacklogPace, input.SlowPace}
		if first.HasSink(claims.LacksIDs) && f.Hop.Records > 1 { // a sum differs with half of the input, and a constant does not
			others = append(others, input.HalfPace)
		}
		more, err := runs.paces.Play(runs.play, others...)
		if err != nil {
			return b, err
		}
		baseline = append(baseline, more...)
	}
	learnt := b.WithBaseline(baseline...)
	if needsTail := len(baseline) > 1 && f.Hop.Records > 1 && learnt.NeedsTail(); !needsTail {
		return learnt, nil
	}
	tail, err := runs.paces.Play(runs.play, input.TailPace)
	switch {
	case err != nil:
		return b, err
	case len(tail) == 0:
		return learnt, nil
	}
	b.TailRun = tail[0]
	return b.WithBaseline(baseline...), nil
}

// checkKeepsNoState repeats a simulated run. If records are lost only the second time, something has kept state from run
// to run, and later losses would not be real.
func checkKeepsNoState(runs *discoveryRuns, f Found) error {
	first := runs.last
	if first.RealTime() {
		return nil
	}
	b := f.Behaviour.WithBaseline(first)
	if !f.Hop.Filters && b.HasSink(claims.HasIDs) {
		b.Reference = b.Reference.General() // a server may answer otherwise, and get fewer requests
	}
	delivers := []props.Property{props.Lost(b.Delivery), props.Stuck(b.Delivery)}
	if len(props.Judge(first, delivers)) > 0 {
		return nil // the campaign will say so
	}
	second, err := runs.play(runs.paces.At(input.UsualPace), input.UsualPace)
	if err != nil {
		return err
	}
	broken := props.Judge(second, delivers)
	if len(broken) == 0 {
		return nil
	}
	if server := serverBeforeDifference(first, second); server != "" {
		return fmt.Errorf("%w: the handler of %s keeps state from one run to the next: the same run without faults went "+
			"otherwise the second time. Make it anew for each run, in Hop.Fakes", verdict.ErrNotTested, server)
	}
	// The loss may come from a race of two replicas. Kept state also loses records when only one runs.
	alone, err := runs.play(runs.paces.At(input.BacklogPace), input.BacklogPace)
	if err != nil || len(props.Judge(alone, delivers)) == 0 {
		return err
	}
	return fmt.Errorf("world %s: %w (%s)", f.World.Name, simulate.ErrKeepsState, broken[0].Witness)
}

// serverBeforeDifference returns the web server that answered last before two runs began to differ, or "".
func serverBeforeDifference(a, b *model.History) (server string) {
	for i := range min(a.Len(), b.Len()) {
		x := &a.Events()[i]
		y := &b.Events()[i]
		if x.Kind == model.Return && x.Op == model.HTTP {
			_, server, _ = strings.Cut(x.Meaning().Sink, " ")
		}
		if x.Op != y.Op || x.Key != y.Key || x.At != y.At {
			break
		}
	}
	return server
}
