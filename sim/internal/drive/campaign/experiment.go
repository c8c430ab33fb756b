package campaign

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cause"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// This file has experiments. Each is one more run, whose fault makes two possible causes of a failure behave differently.
// For example, a late response to Produce shows whether the program waits for it before it commits.

// experiment returns its schedule, if the present story of a failure needs it.
type experiment func(f *Failure, baseline []*model.History) (_ schedule.Schedule, needed bool)

// experiments are played in this order. A program that turns out to make no retry may not even wait.
func (e failureExplainer) experiments() []experiment {
	return []experiment{scheduleWithNonRetriableError, e.scheduleWithLateResponse}
}

// tellCausesApart returns the history of an experiment, or nil if the failure does not need it or it cannot be played.
func (e failureExplainer) tellCausesApart(x experiment, f *Failure, baseline []*model.History) *model.History {
	if f.Story == nil || f.Story.Cause == nil {
		return nil
	}
	s, needed := x(f, baseline)
	if !needed || !e.player.allowedFaults().allows(s.Faults[0]) {
		return nil
	}
	res, err := e.player.play(s)
	if err != nil {
		return nil
	}
	return res.History
}

// scheduleWithLateResponse shows whether the program waits for its Produce.
func (e failureExplainer) scheduleWithLateResponse(f *Failure, baseline []*model.History) (_ schedule.Schedule, needed bool) {
	if hasSecondCause := f.Story.Cause.Or != nil; !hasSecondCause {
		return schedule.Schedule{}, false
	}
	proc, kind := cause.ProduceToDelay(f.Result.History, f.Broken[0], baseline)
	if proc == "" {
		return schedule.Schedule{}, false
	}
	at := schedule.Point{Proc: proc, Life: 1, Kind: model.Reply, Op: "Produce", Nth: 1, Among: kind}
	delay := schedule.Fault{Verb: "delay", At: at, Action: schedule.Action{Do: schedule.Delay, For: cause.ResponseDelay}}
	s := e.player.newSchedule(f.Schedule.Seed, delay)
	if slices.Contains(e.player.runner.Inputs, schedule.Steady) { // new records must come during the fault
		s.Input = schedule.Steady
	}
	return s, true
}

// scheduleWithNonRetriableError shows whether the program retries a write, or only its client does.
func scheduleWithNonRetriableError(f *Failure, baseline []*model.History) (_ schedule.Schedule, needed bool) {
	if f.Story.Cause.Name != cause.GivesUp || len(f.Schedule.Faults) != 1 {
		return schedule.Schedule{}, false
	}
	at := f.Schedule.Faults[0].At
	op := cause.OpToRefuse(f.Result.History, f.Broken[0], baseline)
	if op == "" || op != at.Op {
		return schedule.Schedule{}, false
	}
	s := f.Schedule
	s.Digest = ""
	s.Faults = []schedule.Fault{{Verb: "error", At: at, Action: schedule.Action{Do: schedule.Answer, Code: schedule.Finals(at)[0]}}}
	return s, true
}
