package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// overtaken finds a write that fails, and succeeds only after the same process has begun that of a later record with its key.
func overtaken(c *trace.Case) *Finding {
	if !c.Is(props.KindReordered, props.KindStale) {
		return nil
	}
	for _, late := range c.Steps.Where((*trace.Step).Effective) {
		failed := c.Steps.Like(late).Before(late).Where(func(s *trace.Step) bool { return s.Refusal() != "" }).First()
		if failed == nil {
			continue
		}
		between := c.Run.Steps.Where(failed.With).After(failed).Before(late)
		later := between.Like(late).Where(func(s *trace.Step) bool {
			return s.Effective() && s.Seq > failed.Ended() && !s.Concerns(c.Record) && slices.ContainsFunc(c.Others, s.Concerns)
		}).First()
		// A Kafka client repeats a Produce by itself after most errors, and may let another one pass meanwhile.
		if later == nil || late.Op == "Produce" && !lasts(failed) && (!byRelay(c, late) || !slices.ContainsFunc(between, func(s *trace.Step) bool {
			return c.Run.Polled[s.Shape]
		})) {
			continue
		}
		who, cure := "program", ""
		if byRelay(c, late) {
			who, cure = "relay", "After a row has failed, hold back the later rows of its key until it is sent. The simplest way is to end "+
				"the pass at the first error, and to begin again with the oldest row."
		}
		f := found(trace.Steps{failed, later, late}, "%s fails. The %s goes on with a later record of the same key, and repeats this one only after that.",
			failed.Name(), who)
		f.Cure = cure
		return f
	}
	return nil
}
