package sim

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/internal/cause"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/internal/situation"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/story"
)

// A final error, such as "permission denied", is rare, and some users accept its risk. If a restart or a timeout loses the record
// too, that is what they must hear of.

// everydayForms returns a schedule with its final errors replaced, in several ways: the most everyday one first. h is its run.
func (r *hunt) everydayForms(s schedule.Schedule, h *model.History) (all []schedule.Schedule) {
	outage, silence := cmp.Or(r.w.hop.outage, engine.UsualOutage), min(cmp.Or(r.w.hop.outage, time.Hour), 70*time.Second)
	if r.runner.waits() {
		outage, silence = min(outage, engine.Quiet), min(silence, engine.Quiet)
	}
	ways := []func(at schedule.Point) schedule.Fault{
		func(at schedule.Point) schedule.Fault {
			return schedule.Fault{Verb: "error", At: at, Action: schedule.Action{Do: schedule.Answer, Code: schedule.Retriable(at)}}
		},
		func(at schedule.Point) schedule.Fault {
			return schedule.Fault{Verb: "timeout", At: at, Action: schedule.Action{Do: schedule.Timeout, For: silence}}
		},
		func(at schedule.Point) schedule.Fault {
			return schedule.Fault{Verb: "down", At: at, Action: schedule.Action{Do: schedule.Down, For: outage, Code: schedule.Unavailable}}
		},
	}
	if slices.ContainsFunc(h.Events(), func(e model.Event) bool { return e.Kind == model.Exit }) { // the error may only have caused a restart
		ways = slices.Insert(ways, 0, func(at schedule.Point) schedule.Fault {
			return schedule.Fault{Verb: "crash", At: at, Action: schedule.Action{Do: schedule.Kill}}
		})
	}
	for _, replace := range ways {
		form, allowed := s, true
		form.Faults, form.Digest = nil, ""
		for i, f := range s.Faults {
			if f.Rejects() {
				f = replace(f.At)
				// A fault that lasts also meets the retries, and none follow a kill.
				if f.Verb != "error" && slices.ContainsFunc(s.Faults[:i], schedule.Fault.Rejects) {
					continue
				}
				allowed = allowed && r.can(f.Verb) && !r.w.acceptsFault(f)
			}
			form.Faults = append(form.Faults, f)
		}
		if allowed {
			all = append(all, form)
		}
	}
	return all
}

// tryEveryday plays the everyday forms of a loss by final errors, until one loses a record too. It returns that run, or nil.
func (r *hunt) tryEveryday(s schedule.Schedule, h *model.History) (schedule.Schedule, *Result) {
	r.triedEveryday = true
	for _, form := range r.everydayForms(s, h) {
		res, err := r.play(form)
		if err != nil { // the failure stays as it is, without an offer
			r.atAnyError = true
			break
		}
		if slices.ContainsFunc(res.Broken, func(b props.Broken) bool { return b.Kind() == props.KindLost }) {
			r.atAnyError = true
			return form, res
		}
	}
	return s, nil
}

// preferEveryday replaces a loss by final errors with one by an everyday fault, if that has the same cause.
func (r *hunt) preferEveryday() {
	if !r.w.isHop() || props.KindOf(r.property) != props.KindLost || !slices.ContainsFunc(faultplan.Struck(r.shown.History), schedule.Fault.Rejects) {
		return
	}
	same := func(res *Result) string { // a client repeats only the errors that pass
		return strings.Replace(r.causeName(res), cause.GivesUp, cause.GoesOn, 1)
	}
	if form, res := r.tryEveryday(r.best, r.shown.History); res != nil && len(r.broken(res)) > 0 && same(res) == same(r.shown) {
		r.best, r.shown = form, res
	}
}

// checkOffer finds out whether to accept final errors would only lead to the next failure.
func (r *hunt) checkOffer(f *Failure) {
	// In a simulation, the lines of code can still change the cause, and so the risk.
	if risk, _ := f.Risk(); !r.triedEveryday && f.lostByRejection() && !f.NotShrunk && (risk == rejection || r.runner.Exact) {
		r.tryEveryday(f.Schedule, f.Result.History)
	}
	f.atAnyError = r.atAnyError
}

// survivesErrors reports whether the table shows that the program loses nothing at the errors of a schedule while it has no SIGTERM.
func survivesErrors(t *cover.Table, s schedule.Schedule) bool {
	column := "refused"
	if longest(s.Faults).Action.For > 0 {
		column = "down"
	}
	tried := false
	for i := 0; t != nil && i < len(t.Rows); i++ {
		_, label := situation.Cut(t.Rows[i].Name)
		switch c := t.Cell(t.Rows[i].Name, column); {
		case label != "" && label != situation.Retry, c.Unplanned, c.Verdict == cover.NoSuch:
		case c.Verdict == cover.Unknown, label == "" && c.Runs == 0, len(c.Broken) > 0 && (c.Schedule == nil || !faultplan.ShutsDown(*c.Schedule)):
			return false
		default:
			tried = tried || c.Runs > len(c.Broken)
		}
	}
	return tried
}

// agreeWithTable takes back that a program gives up or goes on after errors, if it does so only at a shutdown.
func (r *hunt) agreeWithTable(told *story.Story, s schedule.Schedule) *story.Story {
	if told != nil && told.Cause != nil && told.Cause.Or != nil && told.Cause.Or.Name == cause.Cancelled && r.plan != nil &&
		survivesErrors(r.plan.Table(), s) {
		or := told.Cause.Or
		told.Cause = &story.Cause{Name: or.Name, Why: or.Why, Cure: or.Cure, Page: or.Page}
	}
	return told
}
