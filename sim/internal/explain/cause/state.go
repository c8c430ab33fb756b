package cause

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// stateBehind finds wrong results of a processor whose transactions cover its output and its offsets, but not its state.
func stateBehind(c *failure) *evidence {
	commit := c.Run.Steps.Where(func(s *trace.Step) bool { return s.Op == model.TxnOffsetCommit }).First()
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

func hasFramework(c *failure) *evidence {
	return holdsIf(len(c.Steps) > 0 && frameworkOf(c.Run.History, c.Steps[0].Proc) != "")
}

// takesOverWithoutReading finds a wrong value from a process that cannot know the earlier records: others have committed them, and
// it reads nothing but its input. No write may be missing or repeated in a way that adds up.
func takesOverWithoutReading(c *failure) *evidence {
	write := c.Steps.Where((*trace.Step).Effective).Where(c.Names).Last()
	if write == nil || !c.Same || !c.Run.Faulty || repeatOf(c) != nil {
		return nil
	}
	readsStore := len(c.Run.Steps.Where(write.With).In(trace.Read)) > 0
	readsOtherTopic := c.Run.LastEvent(func(e *model.Event) bool {
		return e.Op == "Fetch" && slices.ContainsFunc(e.Parts, func(p model.Part) bool { return p.Topic != c.Topic })
	}) != nil
	if readsStore || readsOtherTopic || !sendsWholeValue(write) || slices.ContainsFunc(c.Steps.Where(write.With), (*trace.Step).Failed) {
		return nil
	}
	isUnknownToIt := func(one *trace.Record) bool {
		isEarlier := c.SharesPartition(one) && one.Offset < c.Offset
		return isEarlier && one.Done() != nil && len(one.Steps.Where(write.With)) == 0
	}
	if !slices.ContainsFunc(c.Run.Records, isUnknownToIt) {
		return nil
	}
	return shownBy(trace.Steps{write}, "%s goes on behind the records that another process has committed, and reads no stored state. "+
		"Its %s then has another value.", write.Proc, write.Name())
}

// sendsWholeValue reports whether the server stores what a write sends, instead of adding it to what is there.
func sendsWholeValue(write *trace.Step) bool {
	switch write.Server() {
	case model.SQL:
		isCut := strings.HasSuffix(write.Statement(), "...")
		return !isCut && !strings.ContainsAny(write.Statement(), "+-")
	case model.Redis:
		return strings.HasSuffix(write.Op, "set")
	}
	return !write.Stored
}
