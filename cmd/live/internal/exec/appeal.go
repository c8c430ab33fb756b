package exec

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/cmd/live/internal/campaign"
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
)

// appeals has what the checks of accusations and questions have shown, so that none is paid for twice. A run may have ended
// too soon (wait.go), or its result may depend on the order of its records (order.go).
type appeals struct {
	late    atomic.Int64  // the longest wait that has mended a run
	inVain  sync.Map      // schedules that were broken after the long wait, by their text
	failed  atomic.Bool   // the campaign has its failure, and only shrinks it or fills the table
	asked   sync.Map      // questions that have stood
	ordered sync.Map      // histories without faults, by the order of their records
	asking  chan struct{} // is full while a question is checked
	// listsAll says that the campaign reports each problem. problems are those that have stood: see [Program.problemsIn].
	listsAll bool
	problems sync.Map
}

// hasWaited reports whether the long wait would add nothing to the verdict.
func (a *attempt) hasWaited(ctx context.Context) bool {
	p := &a.of.appeals
	if _, known := p.inVain.Load(a.Schedule.String()); known || !p.failed.Load() {
		return known
	}
	if !p.listsAll {
		return true
	}
	h, err := a.soFar(ctx) // after an error, it fails again at the end
	return err != nil || !slices.ContainsFunc(a.of.problemsIn(h, a.Schedule), func(problem string) bool {
		_, known := p.problems.Load(problem)
		return !known
	})
}

// problemsIn returns each property that a run breaks, with its cause and its kinds of fault. A program that loses a refused
// write may be only slow after a kill.
func (t *Program) problemsIn(h *model.History, s schedule.Schedule) (all []string) {
	var verbs []string
	for _, f := range s.Faults {
		verbs = append(verbs, f.Verb)
	}
	verbs = slices.Compact(verbs)
	for _, b := range slices.CompactFunc(t.Found.World.Judge(h), func(a, b props.Broken) bool { return a.Property == b.Property }) {
		problem := fmt.Sprint(b.Property, verbs)
		if told := story.Tell(h, b, t.first.History); told != nil && told.Cause != nil {
			problem += ": " + told.Cause.Name
		}
		all = append(all, problem)
	}
	return all
}

// accept notes a run that counts. A loss at a change of the leader does not end a campaign.
func (t *Program) accept(r *campaign.Run) {
	p := &t.appeals
	if p.listsAll {
		for _, problem := range t.problemsIn(r.History, r.Schedule) {
			p.problems.Store(problem, true)
		}
	}
	if len(r.Broken) > 0 && !slices.ContainsFunc(r.Schedule.Faults, func(f schedule.Fault) bool { return f.Verb == "leader" }) {
		p.failed.Store(true)
	}
}

// charged reports whether a run that has come to rest breaks a property of some kinds, or else has a new question.
func (t *Program) charged(h *model.History, such func(props.Kind) bool) bool {
	if broken := t.Found.World.Judge(h); len(broken) > 0 {
		return !t.stuck(h) && slices.ContainsFunc(broken, func(b props.Broken) bool { return such(b.Kind()) })
	}
	return t.appeals.asksAnew(h)
}

func (p *appeals) asksAnew(h *model.History) bool {
	return slices.ContainsFunc(sim.QuestionsIn(h), func(q sim.Question) bool {
		_, known := p.asked.Load(q.Asks)
		return !known
	})
}

// hear returns a run as it is to be judged: the same one, or one that has waited longer.
func (t *Program) hear(ctx context.Context, a *attempt) (*attempt, error) {
	if a.Folder == "" { // a later round counts only if it is a plain success
		return a, nil
	}
	if len(a.Broken) == 0 && !a.end.lost && !t.appeals.asksAnew(a.History) {
		return a, nil
	}
	if err := t.keepOrder(ctx, a.Run); err != nil {
		return a, err
	}
	switch {
	case a.end.lost && !slices.ContainsFunc(a.Broken, isLoss): // the write came at last, or the order explains it
		a.Forget()
		whole, err := t.playAs(ctx, &attempt{end: settling{whole: true}}, t.Found.World, sim.UsualPace, a.Schedule)
		if err != nil {
			return whole, err
		}
		return t.hear(ctx, whole)
	case len(a.Broken) == 0:
		return t.checkQuestions(ctx, a)
	case a.inCompany(): // the campaign repeats it alone
		return a, nil
	}
	return t.waitLong(ctx, a)
}

// checkQuestions checks the new questions of a run, as [Program.confirm] and the long wait check an accusation. Many runs
// have the same question, so they take turns.
func (t *Program) checkQuestions(ctx context.Context, a *attempt) (_ *attempt, err error) {
	select {
	case t.appeals.asking <- struct{}{}:
		defer func() { <-t.appeals.asking }()
	case <-ctx.Done():
		return a, campaign.ErrInterrupted
	}
	for _, more := range [][]sim.Pace{nil, {sim.UsualPace}} { // another run may have added to the reference meanwhile
		if !t.appeals.asksAnew(a.History) {
			return a, nil
		}
		if err := t.compareAgain(ctx, a.Run, more...); err != nil {
			return a, err
		}
	}
	if a, err = t.waitLong(ctx, a); err == nil && len(a.Broken) == 0 {
		for _, q := range sim.QuestionsIn(a.History) {
			t.appeals.asked.Store(q.Asks, true)
		}
	}
	return a, err
}

// waitLong repeats a run that lacks something and has not waited. If the new one holds without any wait, it only had more
// luck, and the first one stays. So does a run that only has a question.
func (t *Program) waitLong(ctx context.Context, short *attempt) (*attempt, error) {
	if short.World.Rest.Long > 0 || short.wait.served || !t.charged(short.History, sim.WaitingMends) {
		return short, nil
	}
	long, err := t.play(ctx, t.Found.World, sim.UsualPace, short.Schedule)
	if err == nil {
		err = t.keepOrder(ctx, long.Run)
	}
	if err == nil && !long.Late && (len(long.Broken) == 0 || len(short.Broken) == 0) {
		long.Forget()
		return short, nil
	}
	short.Forget()
	return long, err
}
