package hop

import (
	"cmp"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/run"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// If no commit says when a program is done, it is judged at rest: when it has written nothing new for some time. There are two
// such times. Most runs end after the short one, but a result counts as missing only after the long one. This file measures both.

// The least times of rest: in virtual time or on the jumping clock of `live exec`, where waiting is cheap, and on the real clock.
var (
	simulatedRest = engine.Patience{Short: 5 * time.Second, Long: engine.LongWait}
	realRest      = engine.Patience{Short: 2 * time.Second, Long: 30 * time.Second}
)

// needsRest reports whether the run without input has shown that no commit will say when the program is done.
func needsRest(runs *discoveryRuns, f Found) bool {
	reads, groups := topicsAndGroups(runs.last)
	h := f.Hop
	readsWithoutGroup := h.Group == "" && len(groups) == 0 && slices.Contains(reads, f.Behaviour.Topic)
	return h.Request != "" || h.Relay != nil || h.Rest > 0 || runs.renewing != nil || readsWithoutGroup
}

// neverCommits reports whether a program has got records and has not failed, but has not tried to commit.
func neverCommits(h *model.History) (gotRecords bool) {
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Kind == model.Exit && !engine.Succeeded(e) || e.CommitsOffsets() {
			return false
		}
		gotRecords = gotRecords || e.Delivers()
	}
	return gotRecords
}

// findRest plays a run with input, and sets the times of rest by the pauses between its writes. If drained is not nil, that run
// waits for it, and then for the long rest.
func findRest(runs *discoveryRuns, f Found, drained func(*model.View) bool) (Found, error) {
	h := f.Hop
	least := leastRest(runs.last, f)
	f.World.Rest = least.Full()
	if savesRealTime := runs.last.RealTime() && h.Rest == 0 && drained == nil; savesRealTime {
		const margin = 3 // the program's pauses are not known yet
		f.World.Rest = engine.Patience{Short: h.timing.UntilNextFlush(margin * least.Short), Long: least.Long, Expects: true}
	}
	joinsGroup := len(model.Requests(runs.last, "JoinGroup", "ConsumerGroupHeartbeat")) > 0
	eachReadsAllPartitions := h.Request == "" && (!joinsGroup || runs.renewing != nil)
	if eachReadsAllPartitions && h.anyReplicas && h.Pipeline == nil { // a second replica would repeat each effect
		f.World.Processes[0].Replicas = 1
	}
	f.World.Groups = runs.lastingGroups()
	f.World.Drained = drained
	if drained == nil {
		f.World.Drained = func(*model.View) bool { return true }
	}
	if err := runs.playUsualPace(f.World); err != nil {
		return f, err
	}
	for _, log := range model.Audit(runs.last).Logs {
		addTopic(&f.World, log.Topic)
	}
	if h.Request == "" {
		f.Behaviour.Reads = otherCommittedTopics(runs.last, f.Behaviour.Topics())
	}
	f.World.Rest = measureRest(runs.last, f, least)
	f.Behaviour.Rest = f.World.Rest.Long
	if hasLaterWork := h.timing.WorksLater || h.Pipeline != nil || h.Relay != nil; h.timing.Period > 0 && !hasLaterWork {
		f.World.Rest = f.World.Rest.EndingAtCommit(runs.last) // a slow sink that has committed all need not wait for another period
	}
	return f, cmp.Or(run.MissingServer(runs.last), checkTookInput(f, runs.last))
}

// leastRest returns the lower limits for the times of rest, on the clock of the run h. Hop.Rest replaces the long one.
func leastRest(h *model.History, f Found) engine.Patience {
	least := simulatedRest
	if hasRealClock := h.RealTime() && h.Events()[0].Note != model.JumpingClock; hasRealClock {
		least = realRest
	}
	least.Long = f.World.Hop.Health.Patience(cmp.Or(f.Hop.Rest, f.Hop.timing.Patience(least.Long)))
	return least
}

// measureRest returns the times of rest that follow from the run h. The short one is twice the longest pause between its writes. The
// long one is twice that, unless the user has stated it. Neither is below least, but the short one never exceeds the long one.
func measureRest(h *model.History, f Found, least engine.Patience) engine.Patience {
	measured := f.World.Rest.After(h)
	short := max(least.Short, (2 * max(measured.Pause, f.Hop.timing.Period)).Round(time.Second))
	long := least.Long
	if f.Hop.Rest == 0 {
		long = max(least.Long, 2*short)
	}
	return engine.Patience{Short: min(short, long), Long: long, Expects: !measured.Owes()}
}

// checkTookInput returns an error if a run has given the program nothing to do.
func checkTookInput(f Found, h *model.History) error {
	if f.Hop.Request != "" {
		return checkAcceptsRequests(h)
	}
	reads, _ := topicsAndGroups(h)
	if len(reads) == 0 {
		return readsNothing(h)
	}
	_, err := chooseOne(message.TopicField, f.Behaviour.Topic, "reads", reads)
	return err
}
