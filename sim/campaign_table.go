package sim

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/faultplan"
	"github.com/hopcheck/hopcheck/sim/schedule"
	"github.com/hopcheck/hopcheck/sim/support/confirm"
)

// newPlan returns an empty plan with all that the world allows and the runner can do.
func (r *hunt) newPlan() *faultplan.Plan {
	o := faultplan.Options{
		Verbs: r.tableVerbs(), Changes: r.w.Changes, Inputs: r.inputs(), RealTime: !r.runner.Exact,
		Accepted: r.w.acceptsFault, Shard: r.Shard, Jumps: r.runner.Jumps, Long: r.wantsLong(), Outage: r.outage(), Disk: r.runner.Disk,
	}
	o.Records = func(s schedule.Schedule) faultplan.Records { return r.records.in(r.w, s, r.runner.Exact) }
	knowsShapes := slices.Contains(r.runner.Inputs, schedule.Bursts)
	o.Lull = knowsShapes && !slices.Contains(r.w.Without, schedule.Lull)
	o.WithoutFaults = slices.DeleteFunc(r.inputs(), func(input string) bool { return r.runner.Omits[input] == "" })
	if r.w.MaxFaults < usualFaults {
		o.MaxFaults = r.w.MaxFaults
	}
	for _, name := range r.w.Procs() {
		if p, _, _ := r.w.Process(name); !p.Spared {
			o.Procs = append(o.Procs, name)
		}
	}
	return faultplan.New(o)
}

// tableVerbs returns the verbs of random schedules, and those that only the table has.
func (r *hunt) tableVerbs() []string {
	verbs, drawn, onRequest := r.options().Verbs, schedule.DefaultVerbs(), faultplan.OnRequest()
	for _, verb := range schedule.VerbNames() {
		wanted := len(r.w.Verbs) == 0 && !slices.Contains(drawn, verb)
		if slices.Contains(onRequest, verb) {
			wanted = slices.Contains(r.w.hop.requested, verb) || wanted && verb == Downtime && r.w.isHop() && !r.runner.waits()
		}
		if wanted && r.can(verb) {
			verbs = including(verbs, verb)
		}
	}
	return verbs
}

// options returns what random schedules may have.
func (r *hunt) options() schedule.Options {
	o := r.w.options(r.crashes || slices.Contains(r.runner.Verbs, "database"))
	o.Verbs = slices.DeleteFunc(o.Verbs, func(verb string) bool { return !r.can(verb) })
	return o
}

func (r *hunt) can(verb string) bool {
	verbs := r.runner.Verbs
	if verbs == nil {
		verbs = schedule.VerbNames()
	}
	return slices.Contains(verbs, verb) && !slices.Contains(r.w.Without, verb)
}

func (r *hunt) inputs() []string {
	return slices.DeleteFunc(slices.Clone(r.runner.Inputs), func(input string) bool { return slices.Contains(r.w.Without, input) })
}

// fillTable runs the schedules of the plan.
func (r *hunt) fillTable() {
	var pending []*faultplan.Trial
	for r.plan.Left() > 0 && r.room() > r.keptForDraws() && (r.found == nil || r.KeepGoing) {
		r.beginLong()
		pending = r.playSome(r.plan.Next(pending, min(r.room(), max(r.runner.AtOnce, 1))), r.enter)
	}
}

// keptForDraws returns how many schedules the table must leave. If a simulation has too few for its table, a fifth of
// them is random: the table has only a few inputs, and some mistakes show only with others.
func (r *hunt) keptForDraws() int {
	if !r.runner.Exact || r.plan.Left() <= r.room() || r.draws() == 0 {
		return 0
	}
	return r.Shard.Share(r.Schedules) / 5
}

// enter puts a run into the table and the report.
func (r *hunt) enter(t *faultplan.Trial, res *Result) {
	h, s := res.History, t.Schedule
	cells := r.plan.Done(t, r.outcome(res))
	if len(res.Broken) > 0 {
		r.report.FailedCells = append(r.report.FailedCells, t.Way())
	} else if len(s.Faults) == 0 && s.Input == schedule.Backlog {
		r.backlogHeld = true
	}
	r.report.Planned = r.report.Schedules + 1 + r.plan.Left()
	if !r.runner.Exact { // for Progress. A simulation would spend too much of its time here
		r.report.Table, r.report.Queued = r.plan.Table(), r.plan.Queued()
	}
	switch {
	case r.found != nil:
		r.count(res, s)
	case len(r.broken(res)) > 0 && weakAcks(h) != "":
		r.count(res, s)
		r.postpone(res, s)
	default:
		r.leaderHeld = r.leaderHeld || weakAcks(h) != ""
		r.judge(res, s)
	}
	r.diagnose(res, s, cells)
}

func (r *hunt) outcome(res *Result) faultplan.Outcome {
	h := res.History
	o := faultplan.Outcome{
		History: h, Broken: Verdict(res.Broken), Unclaimed: Verdict(props.Judge(h, r.w.Measured)),
		Unknown: r.w.doubtful(h) || r.w.uncompared(h),
	}
	if r.tally != nil {
		o.Records = r.tally.d.review(h).Records
	} else if d := r.w.hop.referee; d != nil {
		o.Records = d.review(h).Records
	}
	return o
}

// uncompared reports whether a hop claims values, and those of a run could not be compared, as after a dead letter.
func (w World) uncompared(h *model.History) bool {
	claimed := slices.ContainsFunc(w.Properties, func(p props.Property) bool { return confirm.OfState(p.Kind()) })
	return claimed && w.hop.referee != nil && !w.hop.referee.review(h).Compared
}

// doubtful reports whether it is unknown what became of some record of a hop, or a run leaves a question open.
func (w World) doubtful(h *model.History) bool {
	if d := w.hop.referee; d != nil && d.infers() {
		review := d.review(h)
		return len(d.ofClaims(review.Questions)) > 0 || slices.ContainsFunc(review.Records, func(f props.Fate) bool { return f.Unread })
	}
	return false
}
