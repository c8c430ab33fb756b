package cause

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// The facts of this file show why a record has come again. Package props reads that, for its verdict too.

// reasonOfRepeat returns that of the first needless [repeat] if the failure is about one, and otherwise that of the first repeat.
func reasonOfRepeat(c *failure) (props.Copy, trace.Steps) {
	r := repeatOf(c)
	if r == nil {
		return props.Copy{}, nil
	}
	writes := c.Steps.Like(r.again).Where((*trace.Step).Effective)
	for _, again := range c.Extra().Like(r.again) {
		before := writes.Before(again).Last()
		if before == nil {
			continue
		}
		why := c.Run.Hop.WhyAgain(c.Run.History, c.ID, before.Seq, again.Seq)
		isOfOtherProgram := why.Event != nil && props.HopOf(why.Event.Proc) != props.HopOf(again.Proc)
		if why.Event != nil && !isOfOtherProgram && (why.Needless || !c.Is(props.KindNeedless)) {
			return why, trace.Steps{again, before}
		}
	}
	return props.Copy{}, nil
}

// comesAgain returns the fact that a repeat has a reason.
func comesAgain(reason props.CopyReason) fact {
	return func(c *failure) *evidence {
		why, writes := c.reason()
		if why.Reason != reason {
			return nil
		}
		return shownBy(append(trace.Steps{c.stepOf(why)}, writes...), "%s. So %s takes effect again.", why.Says, writes[0].Name())
	}
}

// reasonIsShown adds the reason to a repeat whose cause is its write.
func reasonIsShown(c *failure) *evidence {
	why, _ := c.reason()
	if why.Event == nil {
		return nil
	}
	return shownBy(trace.Steps{c.stepOf(why)}, "%s.", why.Says)
}

// stepOf returns the step that shows a reason.
func (c *failure) stepOf(why props.Copy) *trace.Step { return c.Run.StepOf(why.Event, c.Record) }

func repeatIsNeedless(c *failure) *evidence {
	why, _ := c.reason()
	return holdsIf(why.Needless)
}

// hasSeveralMembersInOneProcess finds a process that gets two assignments in one generation of a group.
func hasSeveralMembersInOneProcess(c *failure) *evidence {
	syncs := model.Applied(model.Requests(c.Run.History, "SyncGroup"))
	for i, x := range syncs {
		a := x.Request
		isTwin := func(other model.Exchange) bool {
			b := other.Request
			return a.Incarnation() == b.Incarnation() && a.Group == b.Group && a.Generation == b.Generation && a.Member != b.Member
		}
		if slices.ContainsFunc(syncs[:i], isTwin) {
			return shownBy(nil, "%s has two members in the group %s.", a.Proc, a.Group)
		}
	}
	return nil
}

// putsBack is for the program that a pipeline blames, so the record has only its steps.
func putsBack(c *failure) *evidence {
	deed := c.Run.Hop.AtFault(c.Run.History, c.Broken, c.ID)
	if deed == nil || deed.PutsBackFor == "" {
		return nil
	}
	back := c.Steps.Where(func(s *trace.Step) bool {
		return s.Op == "Produce" && s.Effective() && "topic "+s.Part.Topic == deed.Sink
	}).First()
	return shownBy(trace.Steps{back}, "The %s has the record at two offsets, and each group that reads it gets both.", deed.Sink)
}
