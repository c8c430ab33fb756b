package cause

import (
	"cmp"
	"fmt"
	"strings"
	"sync"

	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/explain/trace"
)

// failure is what facts are read from.
type failure struct {
	*trace.Case
	// loss is nil unless the record counts as done without one of its writes.
	loss *loss
	// reason says why a write is repeated, and returns that write and the one before.
	reason func() (props.Copy, trace.Steps)
}

func newFailure(c *trace.Case) *failure {
	f := &failure{Case: c}
	f.loss = lossOf(f)
	f.reason = sync.OnceValues(func() (props.Copy, trace.Steps) { return reasonOfRepeat(f) })
	return f
}

// fact returns nil unless the history shows it for certain.
type fact func(*failure) *evidence

type facts []fact

// evidence is how a history shows a fact.
type evidence struct {
	// sentence says it to the user, and steps show it, the decisive one first. A fact that only narrows another one has neither.
	sentence string
	steps    trace.Steps
	// program is the one of a pipeline that has made the mistake, if the record ends in another one.
	program string
}

// shownBy returns evidence. Steps that are nil are left out.
func shownBy(steps trace.Steps, format string, args ...any) *evidence {
	return &evidence{sentence: fmt.Sprintf(format, args...), steps: steps.Where(func(s *trace.Step) bool { return s != nil })}
}

// holdsIf returns the evidence of a fact that only narrows another one.
func holdsIf(condition bool) *evidence {
	if !condition {
		return nil
	}
	return new(evidence)
}

// ofLoss returns a fact that only a [loss] can have.
func ofLoss(holds func(*loss) bool) fact {
	return func(c *failure) *evidence { return holdsIf(c.loss != nil && holds(c.loss)) }
}

// allOf joins the evidence of some facts, if the history shows each.
func allOf(all ...fact) fact {
	return func(c *failure) *evidence {
		joined := new(evidence)
		for _, read := range all {
			one := read(c)
			if one == nil {
				return nil
			}
			joined.add(one)
		}
		return joined
	}
}

// anyOf has the evidence of the first fact that the history shows.
func anyOf(all ...fact) fact {
	return func(c *failure) *evidence {
		for _, read := range all {
			if one := read(c); one != nil {
				return one
			}
		}
		return nil
	}
}

func not(read fact) fact { return func(c *failure) *evidence { return holdsIf(read(c) == nil) } }

func (e *evidence) add(more *evidence) {
	e.sentence = strings.TrimSpace(e.sentence + " " + more.sentence)
	e.steps = append(e.steps, more.steps...)
	e.program = cmp.Or(e.program, more.program)
}

// The kinds of failure. A wrong state may come from a loss or from a duplicate.
var (
	isLost       = breaks(props.KindLost)
	isPartial    = breaks(props.KindPartial)
	isDuplicate  = breaks(props.KindDuplicate, props.KindNeedless)
	isOutOfOrder = breaks(props.KindReordered, props.KindStale)
)

func breaks(kinds ...props.Kind) fact {
	return func(c *failure) *evidence { return holdsIf(c.Is(kinds...)) }
}

func isStuck(c *failure) *evidence      { return holdsIf(c.Stuck()) }
func isWrongState(c *failure) *evidence { return holdsIf(c.OfState()) }
func hasFaults(c *failure) *evidence    { return holdsIf(c.Run.Faulty) }
func always(*failure) *evidence         { return new(evidence) }
