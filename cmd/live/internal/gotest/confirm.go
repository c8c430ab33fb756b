package gotest

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hopcheck/hopcheck/cmd/live/internal/run/campaign"
	"github.com/hopcheck/hopcheck/cmd/live/internal/run/supervise"
	"github.com/hopcheck/hopcheck/cmd/simrun/exit"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// confirming does the checks of package confirm for one schedule. Only three can apply. The baseline is complete from the start,
// and simulated on two days. No run has shortcuts or is ended early, and a program without commits always gets its full rest.
type confirming struct {
	*Program
	ctx    context.Context
	about  description
	s      schedule.Schedule
	worker *campaign.Worker // nil if no other run can go on

	asked   map[string]bool           // questions that were confirmed before its first run
	ordered map[string]*model.History // runs without faults, by their order
	played  []*campaign.Run
}

// result is a judged run.
type result struct {
	*campaign.Run
	err      error
	waited   bool // for as long as a failure needs, and nothing came
	rejudged bool // its files have another verdict
}

// playAndConfirm plays a schedule, and returns the run that counts. It also returns one that has failed.
func (g *Program) playAndConfirm(ctx context.Context, s schedule.Schedule, w *campaign.Worker) (*campaign.Run, error) {
	if w != nil {
		w.Ready()
	}
	about, err := g.binary.describe(ctx, s)
	if err != nil {
		return nil, err
	}
	c := &confirming{Program: g, ctx: ctx, about: about, s: s, worker: w, asked: g.known.questions(), ordered: make(map[string]*model.History)}
	end, steps := confirm.Run(confirm.Mode[result]{Facts: c.facts, Do: map[confirm.Check]func(result) result{
		confirm.SameOrder: c.judgeInOrder, confirm.LongWait: func(result) result { return c.play(true) },
	}}, c.play(false))
	for _, r := range c.played {
		if r.ID != end.ID {
			drop(r)
		}
	}
	if end.err == nil && end.rejudged {
		end.Verdict, err = supervise.Conclude(end.Folder, end.World, s, end.History, true)
		end.err = exit.Failed(err)
	}
	waited := end.waited || slices.ContainsFunc(steps, func(s confirm.Step) bool { return s.Check == confirm.LongWait })
	if waited && end.err == nil && len(end.Broken) == 0 {
		g.known.addQuestions(sim.QuestionsIn(end.History))
	}
	end.Doubts = campaign.DoubtsOf(steps, s)
	return end.Run, end.err
}

func (c *confirming) concurrent() bool { return c.worker != nil && c.worker.Concurrent() }

func (c *confirming) facts(r result) confirm.Facts {
	f := c.findings(r)
	if c.concurrent() && (r.err != nil || r.Disturbance("") != "") { // package campaign does that check, and calls Play again
		f.Open = append(f.Open, confirm.Alone)
	}
	return f
}

// findings are the facts of a run, whatever goes on beside it.
func (c *confirming) findings(r result) confirm.Facts {
	if r.err != nil {
		return confirm.Facts{Failed: true}
	}
	f, d := confirm.Facts{Broken: r.Broken, Unsure: r.Suspect(), Late: r.Late}, c.about.Delivery
	for _, q := range sim.QuestionsIn(r.History) {
		if !c.asked[q.Asks] {
			f.Questions = append(f.Questions, q.Seen)
		}
	}
	if len(f.Broken)+len(f.Questions) == 0 {
		return f
	}
	orderMends := sim.OrderMends(d, confirm.Unjudged(r.History), d.Uniform())
	mayDependOnOrder := len(f.Broken) == 0 || slices.ContainsFunc(f.Broken, func(b props.Broken) bool { return orderMends(b.Kind()) })
	if mayDependOnOrder && c.about.Staging != nil {
		f.Open = append(f.Open, confirm.SameOrder)
	}
	if d.Rest == 0 && !r.waited && drained(r.History) {
		f.Open = append(f.Open, confirm.LongWait)
	}
	return f
}

// play plays the schedule once. It waits for what it lacks, because a replay may not show the same.
func (c *confirming) play(mustWait bool) result {
	r := &run{Run: &campaign.Run{Options: c.options(c.about, c.s)}, delivery: c.about.Delivery}
	if len(r.delivery.Rules) > 0 {
		r.checkRules = c.binary.checkRules
	}
	c.played = append(c.played, r.Run)
	var lookErr error
	wait := waiting{look: func() (h *model.History, lacks bool, length time.Duration) {
		if h, lookErr = r.soFar(c.ctx); lookErr != nil {
			return nil, false, 0
		}
		soFar := result{Run: &campaign.Run{Options: r.Options, Verdict: supervise.VerdictOf(r.World, c.s, h, true)}}
		soFar, lacks = c.needsWait(soFar)
		if lookErr = soFar.err; c.worker != nil && len(soFar.Broken) > 0 {
			c.worker.Fails()
		}
		return h, lacks, c.waitFor(soFar.Broken)
	}}
	if r.delivery.Rest == 0 {
		r.Owes = func(waited time.Duration) bool {
			_, lacks, length := wait.look()
			return lacks && waited < length
		}
		r.Next = func() (*supervise.Round, bool) { return nil, wait.goesOn(time.Now()) }
	}
	err := r.play(c.ctx, c.servers.Servers)
	if r.Late = lookErr == nil && wait.mendedAfter > 0; r.Late {
		c.known.addLateWrite(wait.mendedAfter)
	}
	if err == nil && mustWait && lookErr != nil { // without its wait, the run confirms nothing
		err = exit.Failed(fmt.Errorf("run %s, while it waited for late writes: %w", r.ID, lookErr))
	}
	return result{Run: r.Run, err: err, waited: wait.expired}
}

// needsWait reports whether the table would ask for the long wait, if a run ended as it is now.
func (c *confirming) needsWait(soFar result) (_ result, needed bool) {
	soFar, _ = confirm.Run(confirm.Mode[result]{Facts: c.findings, Do: map[confirm.Check]func(result) result{
		confirm.SameOrder: c.judgeInOrder, confirm.LongWait: func(r result) result { needed = true; return r },
	}}, soFar)
	return soFar, needed
}

// lateness returns the longest time that the program has needed for a late write without faults in a simulation, or in a run.
func (c *confirming) lateness() time.Duration { return max(c.about.stated().Pause, c.known.lateness()) }

// waitFor returns the length of the wait. It is short for a failure that an earlier run has confirmed, as in shrinking.
func (c *confirming) waitFor(broken []props.Broken) time.Duration {
	long := max(campaign.LongWait, 2*c.about.stated().Pause)
	if c.known.hasFailure(c.s, broken) {
		return min(2*c.lateness(), long)
	}
	return long
}

// judgeInOrder judges a run by simulated runs without faults that process its records in the same order.
func (c *confirming) judgeInOrder(r result) result {
	d, h := c.about.Delivery, confirm.Unjudged(r.History)
	d.Reference, r.err = sim.LearnInOrder(d, h, func(order []int) (_ *model.History, err error) {
		name := fmt.Sprint(order)
		if c.ordered[name] == nil {
			c.ordered[name], err = c.binary.simulateInOrder(c.ctx, c.about.Traffic.Inputs, order)
		}
		return c.ordered[name], err
	})
	if r.err == nil {
		h.Append(d.Note(h))
		r.Run, r.rejudged = new(*r.Run), true // the table may keep the old result
		r.Verdict = supervise.VerdictOf(r.World, c.s, h, true)
	}
	return r
}
