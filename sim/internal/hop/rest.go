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

// restsAtOnce reports whether the run without input has shown that no commit will say when the program is done.
func (f *finder) restsAtOnce() bool {
	reads, groups := reading(f.seen)
	return f.Request != "" || f.Relay != nil || f.Rest > 0 || f.renewing != nil ||
		f.Group == "" && len(groups) == 0 && slices.Contains(reads, f.d.Topic)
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

// findRest is findTopics for a program that is judged when its output has come to rest. It finds how long that takes.
func (f *finder) findRest() error { return f.findRestWith(nil) }

// findRestWith is findRest. If drained is set, the run waits for that, and then for the longest rest.
func (f *finder) findRestWith(drained func(*model.View) bool) error {
	least := simulatedRest
	real := f.seen.RealTime()
	if real && f.seen.Events()[0].Note != model.JumpingClock {
		least = realRest
	}
	least.Long = f.w.Hop.Health.Patience(cmp.Or(f.Rest, f.timing.Patience(least.Long)))
	f.w.Rest = least.Full()
	if real && f.Rest == 0 && drained == nil {
		f.w.Rest = engine.Patience{Short: f.timing.UntilNextFlush(3 * least.Short), Long: least.Long, Expects: true}
	}
	joins := len(model.Requests(f.seen, "JoinGroup", "ConsumerGroupHeartbeat")) > 0
	if f.Request == "" && (!joins || f.renewing != nil) && f.anyReplicas && f.Pipeline == nil { // each would read all partitions
		f.w.Processes[0].Replicas = 1
	}
	f.w.Groups = f.lastingGroups()
	f.w.Drained = drained
	if drained == nil {
		f.w.Drained = func(*model.View) bool { return true }
	}
	if err := f.again(); err != nil {
		return err
	}
	for _, log := range model.Audit(f.seen).Logs {
		addTopic(&f.w, log.Topic)
	}
	if f.Request == "" {
		f.d.Reads = passedThrough(f.seen, f.d.Topic)
	}
	seen := f.w.Rest.After(f.seen)
	short := max(least.Short, (2 * max(seen.Pause, f.timing.Period)).Round(time.Second))
	f.d.Rest = least.Long
	if f.Rest == 0 {
		f.d.Rest = max(least.Long, 2*short)
	}
	f.w.Rest = engine.Patience{Short: min(short, f.d.Rest), Long: f.d.Rest, Expects: !seen.Owes()}
	return cmp.Or(run.MissingServer(f.seen), f.tookInput())
}

// tookInput returns an error if the last run has given the program nothing to do.
func (f *finder) tookInput() error {
	if f.Request != "" {
		return accepts(f.seen)
	}
	reads, _ := reading(f.seen)
	if len(reads) == 0 {
		return readsNothing(f.seen)
	}
	_, err := chosen(message.TopicField, f.d.Topic, "reads", reads)
	return err
}
