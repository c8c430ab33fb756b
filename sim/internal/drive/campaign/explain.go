package campaign

import (
	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/bound"
	"github.com/hopcheck/hopcheck/sim/internal/decide/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/decide/scenario"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/facts/situation"
	"github.com/hopcheck/hopcheck/sim/internal/simulation/simulate"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
)

// This file gives the failure of a hop its story: what happened to one record, the likely cause in the program, and the cure.
// Package story writes that from histories. This file gets them, and plays further runs where they are needed.

// failureExplainer tells the story of a failure, by comparing its run with runs without faults.
type failureExplainer struct {
	player   *schedulePlayer
	baseline []*model.History // of the campaign, if it has any
	plan     *faultplan.Plan  // nil: there is no table
}

// explain gives a failure its story. A run that cannot be finished leaves the story shorter, and the verdict as it is.
func (e failureExplainer) explain(f *Failure) {
	if f == nil || len(f.Broken) == 0 {
		return
	}
	h := f.Result.History
	runner := e.player.runner
	if _, isHop := props.DeliveryIn(h); !isHop {
		return
	}
	baseline := e.baselineFor(f.Schedule)
	f.Broken = cause.StuckFirst(h, f.Broken)
	f.Story = e.explainViolation(f.Schedule, h, f.Broken[0], baseline)
	e.checkIfAcceptingRiskHelps(f)
	// Each of the next steps adds evidence, so the story is told again.
	for _, x := range e.experiments() {
		if played := e.tellCausesApart(x, f, baseline); played != nil {
			baseline = append(baseline, played)
			f.Story = e.explainViolation(f.Schedule, h, f.Broken[0], baseline)
		}
	}
	if runner.Locate != nil && (f.Story != nil || runner.Exact) { // a simulation always ends with the run that failed
		runner.Locate(f, baseline)
		located := f.Story
		f.Story = e.explainViolation(f.Schedule, f.Result.History, f.Broken[0], baseline)
		sayWhyNoLine(f.Story, located)
	}
	recordFailure(f.Result.History, f.Broken[0], baseline)
}

// sayWhyNoLine completes a story that was told again. The search for lines may have left its reason in the earlier one.
func sayWhyNoLine(s, earlier *story.Story) {
	switch {
	case s == nil || s.Line() != "":
	case s.Decisive == 0:
		s.WhyNoLine = "The mistake is in no single request, but in a setting or in a step that is missing."
	case earlier != nil && earlier.WhyNoLine != "":
		s.WhyNoLine = earlier.WhyNoLine
	default:
		s.WhyNoLine = "The test has not seen one line of the program wait for the marked steps."
	}
}

// baselineFor returns runs without faults to compare a run of s with. In a simulation, the first one has the same input.
func (e failureExplainer) baselineFor(s schedule.Schedule) (all []*model.History) {
	p := e.player
	if withoutFaults, differs := simulate.BaselineOf(s); differs && p.runner.Exact {
		res, err := p.play(withoutFaults)
		if err == nil {
			all = append(all, res.History)
		}
	}
	all = append(all, e.baseline...)
	if p.runner.Reference != nil {
		all = append(all, p.runner.Reference)
	}
	if judge := p.world.Hop.Judge; judge != nil {
		all = append(all, judge.Baseline...)
	}
	return all
}

// checkIfAcceptingRiskHelps finds out whether a loss by final errors also happens with transient ones, and notes that in f.
// If so, the user is not offered to accept the risk of final errors: that would only lead to the next failure.
func (e failureExplainer) checkIfAcceptingRiskHelps(f *Failure) {
	if f.triedTransientErrors || f.NotShrunk || !f.lostByRejection() {
		return
	}
	// In a simulation, the lines of code can still change the cause, and so the risk.
	if risk, _ := f.Risk(); risk == scenario.RejectionRisk || e.player.runner.Exact {
		f.triedTransientErrors = true
		_, _, f.losesOnTransientErrors = tryTransientErrors(e.player, f.Schedule, f.Result.History)
	}
}

// explainViolation is [story.Tell] for a run of s, corrected by the table. One run may not show whether a program mishandles all
// errors, or only the cancelled context of a shutdown. If it survives errors in the table, the cause is the shutdown.
func (e failureExplainer) explainViolation(s schedule.Schedule, h *model.History, b props.Broken, baseline []*model.History) *story.Story {
	explained := story.Tell(h, b, baseline...)
	if explained == nil || explained.Cause == nil || e.plan == nil {
		return explained
	}
	if other := explained.Cause.Or; other != nil && other.Name == cause.Cancelled && survivesErrors(e.plan.Table(), s) {
		explained.Cause = &story.Cause{Name: other.Name, Why: other.Why, Cure: cause.AtRisk(other.Name) + " " + other.Cure, Page: other.Page}
	}
	return explained
}

// survivesErrors reports whether the table shows that the program loses nothing at the errors of a schedule while it has no SIGTERM.
func survivesErrors(t *cover.Table, s schedule.Schedule) bool {
	column := "refused"
	if bound.LongestFault(s.Faults).Action.For > 0 {
		column = "down"
	}
	someRunHeld := false
	for _, row := range t.Rows {
		_, label := situation.Cut(row.Name) // "" for the usual request of this kind
		c := t.Cell(row.Name, column)
		isSpecialCase := label != "" && label != situation.Retry
		if isSpecialCase || c.Unplanned || c.Verdict == cover.NoSuch {
			continue
		}
		isUntested := c.Verdict == cover.Unknown || label == "" && c.Runs == 0
		failsWithoutShutdown := len(c.Broken) > 0 && (c.Schedule == nil || !faultplan.ShutsDown(*c.Schedule))
		if isUntested || failsWithoutShutdown {
			return false
		}
		someRunHeld = someRunHeld || c.Runs > len(c.Broken)
	}
	return someRunHeld
}
