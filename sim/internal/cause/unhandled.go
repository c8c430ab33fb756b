package cause

import (
	"cmp"
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
)

// unhandled finds a record that the program has got and committed, and for which it has made no request at all.
func unhandled(c *trace.Case) *Finding {
	l := lossOf(c)
	if l == nil || l.relayed || l.done.OfHTTPRequest() || l.last[0].Role != trace.Delivery || l.last[0].Seq > l.done.Seq {
		return nil
	}
	if slices.ContainsFunc(l.Steps, (*trace.Step).Effective) || slices.ContainsFunc(l.Steps.Where(l.done.With), (*trace.Step).Works) ||
		!l.hadTime() || l.mayHaveTried() || l.mayHaveSkipped() {
		return nil
	}
	f := found(trace.Steps{l.done, l.write}, "%s gets the record and commits past it, without a try of %s.", l.done.Proc, l.write.Name())
	if slices.ContainsFunc(l.Steps.Before(l.last[0]), func(s *trace.Step) bool { return s.Proc == l.done.Proc && !s.With(l.done) }) {
		f.Why = "After its restart, " + f.Why
	}
	if other := l.Run.Steps.Where(l.done.With).After(l.last[0]).Before(l.done).Where((*trace.Step).Failed).Last(); other != nil && len(other.Records) > 0 {
		f.Why += " Before that commit, " + other.Name() + " has failed for " + other.Records[0].Position.String() + "."
	}
	return f
}

// hadTime reports whether the process of the commit has lived until the run ended. Otherwise the record may have been in a queue.
func (l *loss) hadTime() bool {
	return cmp.Or(l.ends(model.Crash), l.ends(model.Stop), l.ends(model.Exit)) == nil
}

// mayHaveTried reports whether a write for the record may have failed without a step that has its ID: in a batch, at a connection,
// or inside of a client, which fails all records of a buffer together.
func (l *loss) mayHaveTried() bool {
	blocked := slices.ContainsFunc(l.Run.Steps.Before(l.done), func(s *trace.Step) bool { return s.MayHide(l.write) })
	own := l.Run.Steps.Where(l.done.With)
	return blocked || slices.ContainsFunc(own.Where((*trace.Step).Failed), func(s *trace.Step) bool {
		recovered := own.Like(s).After(s).Where((*trace.Step).Effective).First()
		switch {
		case recovered != nil && recovered.Seq < l.last[0].Seq:
			return false
		case !s.Named || s.Op == "Produce" && (l.waiter() == "" || l.waiter() == model.Background):
			return true
		case s.Op == model.HTTP:
			return s.Seq > l.done.Seq && recovered == nil // the record may still wait behind it
		}
		return s.Ended() < l.last[0].Seq || s.Seq > l.done.Seq
	})
}

// mayHaveSkipped reports whether a write without IDs has changed nothing while the process had the record. It may have found a marker
// of the record, such as a hash.
func (l *loss) mayHaveSkipped() bool {
	return slices.ContainsFunc(l.Run.Steps.Where(l.done.With).After(l.last[0]).Before(l.done), func(s *trace.Step) bool {
		return s.Role == trace.Write && !s.Named && s.Applied() && !s.Effective()
	})
}
