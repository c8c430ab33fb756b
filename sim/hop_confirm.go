package sim

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// confirming does the checks of package confirm for one schedule in a simulation.
type confirming struct {
	*referee
	t     *testing.T
	s     schedule.Schedule
	paces *paces
	known *references

	runs []*model.History // without faults, so far
	left []Pace           // of those that the full reference still needs
	last *Result          // the run that was played last, or nil after one without faults
}

// judgedRun is a simulated run with the reference that judges it.
type judgedRun struct {
	*Result
	world   World
	by      props.Delivery
	broken  []props.Broken // by that reference
	history *model.History // with that reference
	err     error
}

// confirmed returns the result that counts for a run: the same one, or one that has waited longer.
func (c *confirming) confirmed(first judgedRun) (_ *Result, err error) {
	c.last = first.Result
	end, steps := confirm.Run(confirm.Mode[judgedRun]{Facts: c.facts, Do: map[confirm.Check]func(judgedRun) judgedRun{
		confirm.FullRest: c.restFully, confirm.FullBaseline: c.learnAll, confirm.SameOrder: c.learnInOrder, confirm.LongWait: c.waitLong,
	}}, first)
	res := end.Result
	switch {
	case end.err != nil:
		return nil, end.err
	case c.last != res: // again, so that the user's fakes are left as this run leaves them
		if res, err = runOnce(c.t, end.world, c.s); err != nil {
			return nil, err
		}
		judgeBy(end.by, end.world, res)
	case len(steps) > 0:
		res.History = confirm.Unjudged(res.History)
		judgeBy(end.by, end.world, res)
	}
	if len(steps) > 0 && len(res.Broken) == 0 {
		for _, q := range c.open(res.History) {
			c.asked[q.Asks] = true
		}
	}
	return res, nil
}

func (c *confirming) facts(j judgedRun) (f confirm.Facts) {
	if j.err != nil {
		return confirm.Facts{Failed: true}
	}
	if f.Broken, f.Late = j.broken, true; len(f.Broken) == 0 { // no run has luck here
		for _, q := range c.open(j.history) {
			if !c.asked[q.Asks] {
				f.Questions = append(f.Questions, q.Seen)
			}
		}
	}
	if j.world.Hasty(j.history) {
		f.Open = append(f.Open, confirm.FullRest)
	}
	if len(f.Broken)+len(f.Questions) == 0 {
		return f
	}
	if c.known.full == nil || j.by.Reference != c.known.full {
		f.Open = append(f.Open, confirm.FullBaseline)
	}
	orderMends := OrderMends(j.by, confirm.Unjudged(j.history), c.uniform)
	if len(f.Broken) == 0 || slices.ContainsFunc(f.Broken, func(b props.Broken) bool { return orderMends(b.Kind()) }) {
		f.Open = append(f.Open, confirm.SameOrder)
	}
	if c.Rest == 0 && j.Drained { // a program without commits has the full rest instead
		f.Open = append(f.Open, confirm.LongWait)
	}
	return f
}

// play plays the schedule in another world, and judges it by the reference of an earlier run.
func (c *confirming) play(w World, like judgedRun) judgedRun {
	res, err := runOnce(c.t, w, c.s)
	if err != nil {
		return judgedRun{err: err}
	}
	c.last = res
	judgeBy(like.by, w, res)
	return judgedRun{Result: res, world: w, by: like.by, broken: res.Broken, history: res.History}
}

// judgeAgain judges a run by another reference. The user's own properties keep their results: they may read fakes that other
// runs have changed since.
func (j judgedRun) judgeAgain(reference *props.Reference) judgedRun {
	j.by.Reference, j.history = reference, confirm.Unjudged(j.History)
	j.history.Append(j.by.Note(j.history))
	own := slices.DeleteFunc(slices.Clone(j.broken), func(b props.Broken) bool { return confirm.UsesBaseline(b.Kind()) })
	j.broken = append(props.Judge(j.history, slices.DeleteFunc(slices.Clone(j.world.Properties), func(p props.Property) bool {
		return !confirm.UsesBaseline(p.Kind())
	})), own...)
	return j
}

func (c *confirming) restFully(short judgedRun) judgedRun {
	w := short.world
	w.Rest = w.Rest.Full()
	return c.play(w, short)
}

// waitLong lets the run go on for minutes after its last commit.
func (c *confirming) waitLong(short judgedRun) judgedRun {
	w := short.world
	w.hop.linger = simulatedRest.Long
	long := c.play(w, short)
	if long.err != nil {
		return long
	}
	return long.judgeAgain(short.by.Reference) // that puts its findings in the order of the short run's
}

// learnAll judges by the reference of all paces.
func (c *confirming) learnAll(j judgedRun) judgedRun {
	if c.known.full == nil {
		more, err := c.paces.play(simulated(c.t, c.s.Seed), c.left...)
		if err != nil {
			return judgedRun{err: err}
		}
		c.known.full, c.last = c.Learn(append(c.runs, more...)...), nil
	}
	return j.judgeAgain(c.known.full)
}

// learnInOrder judges by runs that have processed the records in the order of this one.
func (c *confirming) learnInOrder(j judgedRun) judgedRun {
	h := confirm.Unjudged(j.history) // its note has an earlier reference
	orders, known := j.by.Orders(h)
	name := fmt.Sprint(orders, known)
	if c.known.ordered[name] == nil {
		reference, err := LearnInOrder(j.by, h, func(order []int) (*model.History, error) {
			c.last = nil
			return simulated(c.t, c.s.Seed)(c.paces.inOrder(order), UsualPace)
		})
		if err != nil {
			return judgedRun{err: err}
		}
		c.known.ordered[name] = reference
	}
	return j.judgeAgain(c.known.ordered[name])
}

// WaitingMends reports whether a later write may mend a property of this kind.
//
// For Hopcheck's commands.
func WaitingMends(kind props.Kind) bool { return confirm.WaitingMends(kind) }

// OrderMends returns a function that reports whether a run may keep a property of some kind by a reference in its own order
// of the records. uniform is as [props.Delivery.Uniform] says.
//
// For Hopcheck's commands.
func OrderMends(d props.Delivery, h *model.History, uniform bool) func(props.Kind) bool {
	removed := sync.OnceValue(func() bool {
		return slices.ContainsFunc(d.Account(h).Records, func(f props.Fate) bool { return f.Overwritten > 0 })
	})
	return func(kind props.Kind) bool {
		return confirm.OfState(kind) || confirm.UsesBaseline(kind) && (!uniform || removed())
	}
}
