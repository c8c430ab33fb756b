package cause

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
	"github.com/hopcheck/hopcheck/sim/support/replication"
)

// fromLog reports whether a write is a Produce of a process that reads the log of its database.
func fromLog(c *trace.Case, write *trace.Step) bool {
	return write.Op == "Produce" && slices.ContainsFunc(c.Run.Steps, func(s *trace.Step) bool {
		return s.Proc == write.Proc && replication.Reads(s.Op)
	})
}

// confirms reports whether a step may have moved a slot past its records.
func confirms(s *trace.Step) bool {
	return s.Op == replication.Confirm && s.Named && s.Outcome != model.NotDone
}

func confirmsFirst(c *trace.Case) *Finding {
	l := lossOf(c)
	if l == nil || !confirms(l.done) || !l.early() {
		return nil
	}
	return found(trace.Steps{l.done, cmp.Or(l.tries.Last(), l.write)},
		"The position in the log is confirmed before %s has succeeded, so PostgreSQL does not send the change again.", l.write.Name())
}
