package engine

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/servers/boundary"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// Crossing is a [boundary.Crossing] that waits at the gate of a run.
type Crossing struct {
	*boundary.Crossing
	// Dies is the fault that kills the process after this crossing, or nil.
	Dies *schedule.Fault

	stops   *schedule.Fault  // see [Crossing.TakeStop]
	nth     int              // see schedule.Point; 0: not counted yet
	faults  []schedule.Fault // that are still to strike here
	verdict boundary.Verdict
	life    *Progress
	lagged  bool // it has waited for the Lag of its request
}

// Meet counts the crossing and takes its faults from the plan, when it is called for the first time. Plan is nil
// after faults have ended.
func (c *Crossing) Meet(life *Progress, plan *schedule.Plan) {
	if c.nth > 0 {
		return
	}
	c.life = life
	c.count(life)
	if plan != nil {
		e := c.event()
		e.Proc, e.Life = c.Life.Proc, c.Life.Number
		c.faults = stopBeforeDelay(plan.Meet(e))
	}
}

// stopBeforeDelay lets a request be slow during the shutdown, whichever of the two faults a schedule has first.
func stopBeforeDelay(faults []schedule.Fault) []schedule.Fault {
	delay := slices.IndexFunc(faults, func(f schedule.Fault) bool { return f.Action.Do == schedule.Delay })
	stop := slices.IndexFunc(faults, func(f schedule.Fault) bool { return f.Action.Do == schedule.Stop })
	if delay >= 0 && stop > delay {
		faults[delay], faults[stop] = faults[stop], faults[delay]
	}
	return faults
}

// TakeStop returns the fault that asks the process to end, once. Call it when the crossing has passed, and also when it has to wait:
// the signal does not wait with it.
func (c *Crossing) TakeStop() (f *schedule.Fault) {
	f, c.stops = c.stops, nil
	return f
}

// Spare removes the faults that are still to strike.
func (c *Crossing) Spare() { c.faults, c.Dies = nil, nil }

// Faults carries out the faults that affect more than one crossing. Each method reports whether the crossing has
// to wait. The run then decides about it again.
type Faults interface {
	// Mark records that a fault strikes. It is not called for Operate, Database and Kill.
	Mark(k model.Kind, f schedule.Fault)
	Pause(f schedule.Fault) (waits bool)
	Delay(f schedule.Fault) (waits bool)
	Outage(f schedule.Fault) (waits bool)
	// Operate changes groups or topics, as an operator or a broker does.
	Operate(f schedule.Fault) (waits bool)
	Database(f schedule.Fault) (waits bool)
	// Kill ends the process before the crossing has taken effect. For a downtime, it ends the other replicas too.
	Kill(f schedule.Fault) (waits bool)
	// Now returns the time on a clock that all processes share.
	Now() time.Duration
	// TakeDown adds to what Downs returns, for all processes.
	TakeDown(Down)
	Downs() []Down
	// Deploy replaces the life. With overlap, the next one starts at once: see [Rollout]. Otherwise this one is asked
	// to end first.
	Deploy(overlap bool)
}

// Strike carries out the faults that the crossing has met, one after the other, and reports whether
// it has to wait.
func (c *Crossing) Strike(run Faults) (waits bool) {
	for len(c.faults) > 0 && !waits {
		f := c.faults[0]
		c.faults = c.faults[1:]
		switch a := f.Action; a.Do {
		case schedule.Pause:
			run.Mark(model.Pause, f)
			waits = run.Pause(f)
		case schedule.Delay:
			run.Mark(model.Fault, f)
			waits = run.Delay(f)
		case schedule.Outage:
			run.Mark(model.Fault, f)
			waits = run.Outage(f)
		case schedule.Evict, schedule.Change:
			waits = run.Operate(f)
		case schedule.Database:
			waits = run.Database(f)
		case schedule.Stop:
			if a.For == 0 { // a later stop is recorded when it happens
				run.Mark(model.Stop, f)
			}
			c.stops = &f
		case schedule.Lose:
			run.Mark(model.Fault, f)
			c.verdict = boundary.Verdict{Do: boundary.Lose}
		case schedule.Answer:
			waits = c.refuse(run, f)
		case schedule.Hang:
			run.Mark(model.Fault, f)
			c.hang()
		case schedule.Timeout:
			run.Mark(model.Fault, f)
			c.verdict, c.Lag = boundary.Verdict{Do: boundary.Lose}, a.For
		case schedule.Down:
			if a.Code != schedule.Poison || !c.isResend() {
				run.Mark(model.Fault, f)
				c.takeDown(run, f)
			}
		case schedule.Broker:
			run.Mark(model.Fault, f)
			c.failBroker(run, f)
		case schedule.Reject:
			if !c.isResend() {
				run.Mark(model.Fault, f)
				c.reject(a.Code)
			}
		case schedule.Revoke:
			if c.Event.Generation > 0 { // a member that joins or leaves has nothing to give up
				run.Mark(model.Fault, f)
				c.revoke()
			}
		case schedule.Leader:
			run.Mark(model.Fault, f)
			c.verdict = c.withoutLeader()
		case schedule.Deploy:
			run.Mark(model.Fault, f)
			run.Deploy(c.life.overlaps())
		case schedule.Kill, schedule.Downtime, schedule.Wipe:
			if a.After {
				c.Dies = &f
			} else {
				waits = run.Kill(f)
			}
		default:
			panic("engine: nothing carries out " + f.String())
		}
	}
	if !waits {
		waits = c.meetDowns(run)
		c.meetDemotion(run)
	}
	if !waits {
		c.endRevocation()
	}
	return waits
}

// refuse carries out the fault error.
func (c *Crossing) refuse(run Faults, f schedule.Fault) (waits bool) {
	a := f.Action
	if c.impossible(a.Code) || f.Applied() > 0 && !c.Divisible {
		return false
	}
	if c.Applied = f.Applied(); c.Applied > 0 {
		run.Mark(model.Fault, f)
		return false
	}
	// The group must really forget a static member. Otherwise it would take its old place without a rebalance.
	if c.life.static && a.Code == kerr.UnknownMemberID.Message {
		waits = run.Operate(f)
	} else {
		run.Mark(model.Fault, f)
	}
	c.verdict = boundary.Verdict{Do: boundary.Answer, Code: a.Code}
	if a.Code == schedule.ReadOnly {
		c.demote(run.Now())
	}
	return waits
}

// Answer reports whether the crossing is a reply or the return of a call.
func (c *Crossing) Answer() bool {
	return c.Event.Kind == model.Reply || c.Event.Kind == model.Return
}

// event returns the event of the crossing for the history.
func (c *Crossing) event() model.Event {
	e := c.Event
	e.Nth = c.nth
	if c.Answers != nil {
		e.Of = c.Answers.Seq
	}
	return e
}

// Record adds the crossing to the history, by a function that returns the Seq of an event. The process still waits.
func (c *Crossing) Record(record func(model.Event) int64) {
	e := c.event()
	switch {
	case c.verdict.Do == boundary.Pass:
		c.noteBatches()
		if c.GivenUp() {
			e.Outcome = model.Unknown
		}
	case c.Answer():
		e.Outcome = model.Unknown // the rest of the event still says what happened
	default:
		e.Outcome = model.NotDone // it never took effect
	}
	c.Seq = record(e)
}

// Release lets the process go on, after [Crossing.Record].
func (c *Crossing) Release() { c.Settle(c.verdict) }

// Unheard returns the event of a response that its process never gets: its request took effect all the same. For
// other crossings, it returns false.
func (c *Crossing) Unheard(life *Progress) (e model.Event, ok bool) {
	if !c.Answer() {
		return e, false
	}
	c.count(life)
	e = c.event()
	e.Outcome = model.Unknown
	return e, true
}

// Where names the boundary event of a crash without its place in the run: "after request
// OffsetCommit".
func Where(f schedule.Fault) string {
	when := "before"
	if f.Action.After {
		when = "after"
	}
	return when + " " + string(f.At.Kind) + " " + f.At.Op
}
