package hop

import (
	"cmp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/servers/lakeaudit"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/run"
)

// findEnd is the second step of discovery. It runs the program with records, to find out when a run can end: when its groups have
// committed all input, or when its output has come to rest.
func findEnd(runs *discoveryRuns, f Found) (_ Found, err error) {
	switch {
	case f.Hop.Pipeline != nil:
		f, err = findRestOfPipeline(runs, f)
	case needsRest(runs, f):
		f, err = findRest(runs, f, nil)
	default:
		f, err = findCommits(runs, f)
	}
	if err != nil {
		return f, err
	}
	f.Behaviour.FirstInput = append(f.Behaviour.FirstInput, runs.paces.FirstInput...)
	f.Behaviour.Joins, f.Behaviour.UnfedTopics = joinedTopics(f.Behaviour, runs.last), f.Hop.unfedTopics(runs.last)
	if err := checkReads(runs.last, slices.Concat(f.Hop.source.Streams, f.Behaviour.Joins)); err != nil {
		return f, err
	}
	f.World.Hop.EndWait, err = findEndWait(runs, f)
	return f, err
}

// findCommits runs the program until it has shown all topics that it reads and all its groups. A run must know them to wait for
// their commits. A program that never commits is left to [findRest].
func findCommits(runs *discoveryRuns, f Found) (_ Found, err error) {
	const mostRuns = 3 // a program may make up a new group at each start
	f, _ = waitingForCommits(f, runs.last)
	for i, waitsForMore := 0, true; waitsForMore && i < mostRuns; i++ {
		if err := runs.playUsualPace(f.World); err != nil {
			return f, err
		}
		if f.Hop.Group == "" && neverCommits(runs.last) {
			return findRest(runs, f, nil)
		}
		f, waitsForMore = waitingForCommits(f, runs.last)
	}
	if err := run.MissingServer(runs.last); err != nil {
		return f, err
	}
	for _, log := range model.Audit(runs.last).Logs {
		addTopic(&f.World, log.Topic)
	}
	f.Behaviour.Group, err = f.Hop.group(runs.last, f.Behaviour.Topic)
	if err := cmp.Or(err, checkReads(runs.last, f.Hop.source.Streams)); err != nil {
		return f, err
	}
	f.Behaviour.Streams, err = streamsWithGroups(f.Behaviour, runs.last)
	return f, err
}

// waitingForCommits lets later runs wait for the topics and groups of one run. waitsForMore says that some of these are new.
func waitingForCommits(f Found, h *model.History) (_ Found, waitsForMore bool) {
	isLookup := func(topic string) bool { return slices.Contains(f.Hop.source.Lookups, topic) } // it needs no commits
	reads := slices.DeleteFunc(otherCommittedTopics(h, f.Behaviour.Topics()), isLookup)
	_, groups := topicsAndGroups(h)
	hasNewTopic := slices.ContainsFunc(reads, func(topic string) bool { return !slices.Contains(f.Behaviour.Reads, topic) })
	hasNewGroup := slices.ContainsFunc(groups, func(group string) bool { return !slices.Contains(f.World.Groups, group) })
	f.Behaviour.Reads = reads
	f.World.Groups = groups
	f.World.Drained = drained(groups, f.Behaviour.Topics(), reads, f.Hop.timing.MayWait())
	return f, hasNewTopic || hasNewGroup
}

// findEndWait returns for how long runs must go on after the last commit, because the program writes some time after it commits.
// It repeats the last run with a long wait, and looks for such writes. If there are none, it returns 0 and puts runs.last back.
func findEndWait(runs *discoveryRuns, f Found) (time.Duration, error) {
	shortRun := runs.last
	if shortRun.RealTime() || f.Behaviour.Rest > 0 || f.Hop.timing.OnlyBySize() {
		return 0, nil
	}
	b := f.Behaviour.WithBaseline(shortRun)
	shortRunLostNothing := b.HasSink(claims.HasIDs) && !f.Hop.Filters && len(props.Lost(b.Delivery).Check(shortRun)) == 0
	wait := f.Hop.timing.UntilNextFlush(engine.LongSettle)
	if lakeaudit.Pending(shortRun) {
		wait = max(wait, engine.TableWait)
	}
	f.World.Hop.EndWait = wait
	if err := runs.playUsualPace(f.World); err != nil {
		return 0, err
	}
	var advance engine.Advance
	usualEnd := soonestEnd(f, shortRun)
	writesLate := false
	for i := range runs.last.Events() {
		e := &runs.last.Events()[i]
		advance.Apply(e)
		writesLate = writesLate || e.At > usualEnd && (e.Kind == model.Call || e.Op == "Produce")
	}
	// Late writes do not count if they bring nothing new, as with a heartbeat.
	if nothingNew := shortRunLostNothing && advance.Wrote <= usualEnd; !writesLate || nothingNew {
		runs.last = shortRun
		return 0, nil
	}
	return wait, nil
}

// soonestEnd returns when the run h would have ended, had no further writes kept it going. Writes after that time are late: a run
// with less input may have ended before them.
func soonestEnd(f Found, h *model.History) time.Duration {
	faultWindow := f.Hop.timing.FaultWindow(f.World.WithDefaults().Safety)
	for i := range h.Events() { // faults end early only if the world has drained
		if e := &h.Events()[i]; e.Kind == model.Heal && e.At < faultWindow {
			return e.At + engine.Settle
		}
	}
	return h.Events()[h.Len()-1].At
}
