package cause

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// The causes of this file count a record as done after its write has failed.

// ignored returns the errors after which the program has gone on.
func ignored(c *trace.Case) (*loss, trace.Steps) {
	l := lossOf(c)
	if l == nil || !l.unskipped() {
		return nil, nil
	}
	return l, l.errors()
}

func givesUp(c *trace.Case) *Finding {
	l, failed := ignored(c)
	if len(failed) == 0 {
		return nil
	}
	// A try may begin with a new delivery. If the last error is another one, the program has given up because of that error.
	last := failed.Last()
	all := l.Steps.Where(l.done.With).Before(l.done).Where(func(s *trace.Step) bool {
		return s.Failed() && s.Repeats(last) && s.Refusal() == last.Refusal() && !l.reassigned(s, last)
	})
	tries := all.Where(func(s *trace.Step) bool { return !apart(s, last) })
	// An HTTP client repeats a request by itself if a connection from its pool breaks.
	redialed := len(tries) == 2 && last.Op == model.HTTP && (tries[0].Response == nil || tries[0].Response.Outcome == model.Unknown) &&
		last.At-tries[0].At < time.Second
	if len(tries) < 2 || redialed || l.instead(failed) != nil {
		return nil
	}
	f := found(trace.Steps{last, l.done}, "%s fails %d times in %v, and then %s.",
		last.Name(), len(all), (last.At - all[0].At).Round(time.Millisecond), l.isDone())
	if l.done.OfHTTPRequest() {
		f.Cure = l.afterError(failed)
	}
	l.orCancelled(f, failed)
	return f
}

// apart reports whether two steps are known to come from different lines. The second one is then the handler of the
// first one's error, and no turn of a loop.
func apart(a, b *trace.Step) bool { return a.Source != "" && b.Source != "" && a.Source != b.Source }

// reassigned reports whether a rebalance has delivered the record again between two steps. The program has not asked for that.
func (l *loss) reassigned(first, second *trace.Step) bool {
	again := l.Steps.In(trace.Delivery).Where(second.With).After(first).Before(second).Last()
	return again != nil && l.Run.LastEvent(func(e *model.Event) bool {
		return e.Op == "SyncGroup" && e.Incarnation() == second.Incarnation() && first.Seq < e.Seq && e.Seq < again.Seq
	}) != nil
}

func goesOn(c *trace.Case) *Finding {
	l, failed := ignored(c)
	if len(failed) == 0 {
		return relayGoesOn(c)
	}
	first := failed.Like(failed[0]).Last()
	f := found(trace.Steps{first, l.done}, "%s fails, and still %s.", first.Name(), l.isDone())
	if last := l.instead(failed); last != nil {
		f = found(trace.Steps{last, first, l.done}, "%s fails, and so does %s in its place. Still %s.", first.Name(), last.Name(), l.isDone())
	}
	f.Why += l.inNoVersion()
	if f.Cure = l.afterError(failed); l.done.Commits() && l.done.Part.Topic == l.Topic && l.done.Part.Offset > l.Offset+1 {
		f.Why += fmt.Sprintf(" The commit of offset %d also covers this record, at offset %d.", l.done.Part.Offset, l.Offset)
	}
	if f.Steps[0].Op == "Produce" && (l.waiter() == "" || l.Run.History.RealTime()) { // even a flush may not tell the program of the error
		f.Or = NoWait
	}
	l.orCancelled(f, failed)
	return f
}

// instead returns the last of some failed writes if it is one that only an error leads to, such as a dead letter.
func (l *loss) instead(failed trace.Steps) *trace.Step {
	last := failed.In(trace.Write).Last()
	if last == nil || last.Shape == failed[0].Shape || len(l.Usual.Steps) == 0 || len(l.Usual.Steps.Like(last)) > 0 {
		return nil
	}
	return last
}

// hasCode reports whether the error of a step begins with one of some codes.
func hasCode(s *trace.Step, codes ...string) bool {
	return slices.ContainsFunc(codes, func(code string) bool { return strings.HasPrefix(s.Refusal(), code) })
}

// parksGood finds a record whose row is left in a state of failure, although no server has refused the record itself.
func parksGood(c *trace.Case) *Finding {
	if !c.Is(props.KindLost) {
		return nil
	}
	for _, f := range c.Run.Hop.Account(c.Run.History).Records {
		sink, state, parked := strings.Cut(f.Parked, " where ")
		mark := c.Steps.Where(func(s *trace.Step) bool {
			return slices.ContainsFunc(s.Changes, func(change *trace.Change) bool { return change.Sink == sink })
		}).Last()
		if f.ID == c.ID && parked && mark != nil {
			failed := c.Steps.Before(mark).Where((*trace.Step).Failed).Last()
			return found(trace.Steps{mark, failed}, "No server has refused the record for good, and still %s leaves its row with %s.", mark.Name(), state)
		}
	}
	return nil
}
