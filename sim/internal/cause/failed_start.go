package cause

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// failedStart finds a process that has started while a server was down, and has lived on without ever trying a write that is missing.
func failedStart(c *trace.Case) *Finding {
	if !c.Stuck() && !c.Is(props.KindLost, props.KindPartial) {
		return nil
	}
	write := cmp.Or(c.Missing().First(), c.Usual.Steps.In(trace.Write).First())
	if write == nil {
		return nil
	}
	for _, own := range survivors(c.Run, write) {
		fault := own.Where((*trace.Step).StrikesStart).First()
		tries := slices.ContainsFunc(own, func(s *trace.Step) bool { return s.Shape == write.Shape })
		if fault != nil && !tries {
			return found(trace.Steps{own.Where((*trace.Step).Failed).First(), fault},
				"%s starts while a server is away. It lives on, but never tries %s, not even when the server is back.", fault.Proc, write.Name())
		}
	}
	return nil
}
