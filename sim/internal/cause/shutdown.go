package cause

import (
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// interrupted returns the SIGTERM that has come while the program had a record that some errors have kept from its write, or nil.
// A program that had turned to another record before has given up by itself.
func (l *loss) interrupted(failed trace.Steps) *trace.Step {
	stop := l.ends(model.Stop)
	if len(failed) == 0 || stop == nil || stop.Seq > l.done.Seq || l.relayed {
		return nil
	}
	next := l.Run.Steps.Where(l.done.With).Like(failed.Last()).After(failed.Last()).Before(stop)
	if slices.ContainsFunc(next, func(s *trace.Step) bool { return !s.Concerns(l.Record) }) {
		return nil
	}
	return stop
}

func (l *loss) cancelledWhy(last *trace.Step) string {
	return fmt.Sprintf("%s has failed. After SIGTERM, the program stops trying, and still %s.", last.Name(), l.isDone())
}

// cancelled finds a program that was waiting for its next try at SIGTERM: it had repeated the write, and not begun the next record of
// its partition, although it had got that.
func cancelled(c *trace.Case) *Finding {
	l, failed := ignored(c)
	if len(failed) == 0 {
		return nil
	}
	stop, last := l.interrupted(failed), failed.Last()
	if stop == nil || last.Ended() > stop.Seq || len(failed.Like(last)) < 2 || !slices.ContainsFunc(l.last[0].Records, func(one *trace.Record) bool {
		return one.Partition == l.Partition && one.Offset > l.Offset && !slices.ContainsFunc(one.Steps.Before(stop), (*trace.Step).Works)
	}) {
		return nil
	}
	return found(trace.Steps{l.done, stop, last}, "%s", l.cancelledWhy(last))
}

// orCancelled adds that only a shutdown may have made the program go on. Its other runs can tell.
func (l *loss) orCancelled(f *Finding, failed trace.Steps) {
	if l.interrupted(failed) != nil && l.instead(failed) == nil {
		f.Or, f.OrWhy = Cancelled, l.cancelledWhy(failed.Last())
	}
}
