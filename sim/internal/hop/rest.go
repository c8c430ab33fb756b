package hop

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/internal/run"
)

// The least times of rest, on a clock that jumps and on the real one.
var (
	simulatedRest = engine.Patience{Short: 5 * time.Second, Long: engine.LongWait}
	realRest      = engine.Patience{Short: 2 * time.Second, Long: 30 * time.Second}
)

// needsRest reports whether the run without input has shown that no commit will say when the program is done.
func needsRest(runs *discoveryRuns, f Found) bool {
	reads, groups := reading(runs.last)
	h := f.Hop
	readsWithoutGroup := h.Group == "" && len(groups) == 0 && slices.Contains(reads, f.Behaviour.Topic)
	return h.Request != "" || h.Relay != nil || h.Rest > 0 || runs.renewing != nil || readsWithoutGroup
}

// neverCommits reports whether a program has got records and has not failed, but has not tried to commit.
func neverCommits(h *model.History) (got bool) {
	for i := range h.Events() {
		e := &h.Events()[i]
		if e.Kind == model.Exit && !engine.Succeeded(e) || strings.HasSuffix(e.Op, "OffsetCommit") {
			return false
		}
		got = got || e.Op == "Fetch" && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return len(p.Records) > 0 })
	}
	return got
}

// findRest is for a program that is judged when its output has come to rest. It finds how long that takes. If drained is not nil,
// its run waits for that, and then for the longest rest.
func findRest(runs *discoveryRuns, f Found, drained func(*model.View) bool) (Found, error) {
	h := f.Hop
	least := simulatedRest
	isReal := runs.last.RealTime()
	if isReal && runs.last.Events()[0].Note != model.JumpingClock {
		least = realRest
	}
	least.Long = f.World.Hop.Health.Patience(cmp.Or(h.Rest, h.timing.Patience(least.Long)))
	f.World.Rest = least.Full()
	if isReal && h.Rest == 0 && drained == nil {
		f.World.Rest = engine.Patience{Short: h.timing.UntilNextFlush(3 * least.Short), Long: least.Long, Expects: true}
	}
	joins := len(model.Requests(runs.last, "JoinGroup", "ConsumerGroupHeartbeat")) > 0
	eachReadsAllPartitions := h.Request == "" && (!joins || runs.renewing != nil)
	if eachReadsAllPartitions && h.anyReplicas && h.Pipeline == nil {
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
		f.Behaviour.Reads = passedThrough(runs.last, f.Behaviour.Topic)
	}
	measured := f.World.Rest.After(runs.last)
	short := max(least.Short, (2 * max(measured.Pause, h.timing.Period)).Round(time.Second))
	f.Behaviour.Rest = least.Long
	if h.Rest == 0 {
		f.Behaviour.Rest = max(least.Long, 2*short)
	}
	f.World.Rest = engine.Patience{Short: min(short, f.Behaviour.Rest), Long: f.Behaviour.Rest, Expects: !measured.Owes()}
	if hasLaterWork := h.timing.WorksLater || h.Pipeline != nil || h.Relay != nil; h.timing.Period > 0 && !hasLaterWork {
		f.World.Rest = f.World.Rest.EndingAtCommit(runs.last)
	}
	return f, cmp.Or(run.MissingServer(runs.last), checkTookInput(f, runs.last))
}

// checkTookInput returns an error if a run has given the program nothing to do.
func checkTookInput(f Found, h *model.History) error {
	if f.Hop.Request != "" {
		return accepts(h)
	}
	reads, _ := reading(h)
	if len(reads) == 0 {
		return readsNothing(h)
	}
	_, err := chosen(message.TopicField, f.Behaviour.Topic, "reads", reads)
	return err
}
