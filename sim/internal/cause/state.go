package cause

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// stateBehind finds wrong results of a processor whose transactions cover its output and its offsets, but not its state.
func stateBehind(c *failure) *evidence {
	commit := c.Run.Steps.Where(func(s *trace.Step) bool { return s.Op == "TxnOffsetCommit" }).First()
	if !c.Is(props.KindTotals, props.KindValues) || commit == nil || frameworkOf(c.Run.History, commit.Proc) != quix {
		return nil
	}
	if slices.ContainsFunc(c.Run.Steps, func(s *trace.Step) bool {
		return s.Kind == model.Call || s.Op == "Produce" && (s.TxnID == "" || strings.HasPrefix(s.Part.Topic, "changelog__"))
	}) || c.Run.LastEvent(func(e *model.Event) bool { return e.Op == model.Print && strings.Contains(e.Note, "state directory") }) == nil {
		return nil
	}
	ended := c.Run.Steps.Where(func(s *trace.Step) bool { return s.Kind.Injected() }).First()
	return shownBy(trace.Steps{commit, ended}, "The transactions have the results and the offsets, but no changelog of the state. "+
		"So a process that takes over goes on from a state that does not fit the offsets.")
}
