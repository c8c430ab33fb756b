package sim

import (
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

// count adds a run to the report.
func (r *hunt) count(res *Result, s schedule.Schedule) {
	rep := r.report
	rep.Schedules++
	rep.Missed += len(res.Unfired)
	rep.NotServed.Add(engine.NotServedIn(res.History)...)
	r.settings.See(res.History)
	rep.Bounds.See(res.History)
	if r.tally != nil {
		r.seeExpiries(res.History)
		r.seeCopies(res.History)
	}
	if r.tally != nil && r.runner.Omits[s.Input] == "" { // otherwise the run cannot show a loss
		if rep.Bounds.QuietS = max(rep.Bounds.QuietS, s.Idle().Seconds()); s.Input == schedule.Flood {
			rep.Bounds.Backlog = max(rep.Bounds.Backlog, countInput(res.History, r.tally.d.Topic))
		}
	}
	rep.VirtualS += res.Virtual.Seconds()
	for where, n := range res.Kills {
		rep.Kills[where] += n
	}
	for i := range res.History.Events() {
		if res.History.Events()[i].Kind.Injected() {
			rep.Faults++
		}
	}
	for _, s := range r.w.Sometimes {
		if s.Seen(res.History) {
			rep.Seen[s.Name]++
		}
	}
	for _, e := range r.w.Evidence {
		rep.Evidence[e.Name] += e.Count(res.History)
	}
	if r.w.Walked != nil {
		add(&rep.Walked, r.w.Walked(res.History))
	}
	if r.countInHand(res.History); res.History != r.runner.Reference {
		r.measure(res.History, s)
	} else if r.tally != nil { // it cannot differ from itself, but it may lack a result
		r.tally.seen.add(sightings{Questions: r.tally.d.open(res.History)})
	}
	r.failing = r.failing || len(r.broken(res)) > 0
	r.tell()
}

// excuse takes back a failure whose run has met a limit of the test's servers, and the table that shows it.
func (r *Report) excuse() {
	if r.Failure == nil || r.Failure.Result == nil {
		return
	}
	if limits := engine.NotServedIn(r.Failure.Result.History); len(limits) > 0 {
		r.Excused = limits.Excuse() + r.Failure.brief()
		r.Failure, r.Problems, r.Table = nil, nil, nil
	}
}

// measure counts a run for the guarantees that are not claimed, and for those that may remain unknown.
func (r *hunt) measure(h *model.History, s schedule.Schedule) {
	for _, p := range r.w.Measured {
		if r.report.measured(p.Name, Counterexample{Schedule: s}) {
			if broken := props.Judge(h, []props.Property{p}); len(broken) > 0 {
				r.report.Measured[p.Name] = Counterexample{broken[0].Witness, s}
			}
		}
	}
	if r.tally != nil {
		r.report.Evidence["runs"]++
		r.tally.Add(h)
	}
}

// tell reports progress, and ends the campaign if that is wanted.
func (r *hunt) tell() {
	if r.Asked != nil && r.tally != nil && !r.failing {
		for _, q := range r.tally.questions() {
			if !r.asked[q.Asks] && !q.Blocks { // otherwise the campaign ends now
				r.asked[q.Asks] = true
				r.Asked(q)
			}
		}
	}
	late := r.For > 0 && time.Since(r.began) > r.For && r.report.Schedules > scouts // at least one run has a fault
	if r.Progress != nil && !r.Progress(r.report) || late {
		r.report.Stopped = true
	}
}
