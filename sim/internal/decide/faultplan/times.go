package faultplan

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/schedule"
)

const (
	// usualDowntime outlasts usual transaction timeouts, leases and short memories of duplicates.
	usualDowntime = 10 * time.Minute
	// shortOutage is the longest fault that is not kept for the end on the real clock.
	shortOutage = 10 * time.Second
)

// waits reports whether the user has to wait for as long as a fault lasts.
func (o Options) waits() bool { return o.RealTime && !o.Jumps }

// atMost shortens the time of a fault to Outage.
func (o Options) atMost(d time.Duration) time.Duration { return min(d, cmp.Or(o.Outage, d)) }

// timeOf returns for how long the fault of a recipe lasts. On the real clock, only a long trial has the full time.
func (o Options) timeOf(r *recipe, long bool) time.Duration {
	switch {
	case r.faults == poisoned && o.ForbidsPoison: // a program may count its tries across restarts
		return schedule.QuietTime
	case r.faults == poisoned: // it is no outage
		return r.lasts
	case o.waits() && !long && r.short > 0:
		return o.atMost(r.short)
	case r.settable && r.of != starts && !r.atMidnight:
		return cmp.Or(o.Outage, o.Timing.Outage(r.lasts))
	case r.settable:
		return cmp.Or(o.Outage, r.lasts)
	}
	return o.atMost(r.lasts)
}

// text returns the lines of a recipe. All placeholders but $time, $half and $after are still in them.
func (o Options) text(r *recipe, long bool) string {
	text, lasts := r.faults, o.timeOf(r, long)
	if o.waits() && !long || lasts < r.lasts {
		text = cmp.Or(r.quick, text)
	}
	return strings.NewReplacer("$time", lasts.String(), "$half", (lasts / 2).String(), "$after", (lasts + commitMargin).String()).Replace(text)
}

// hasLong reports whether a recipe needs a long trial.
func (o Options) hasLong(r *recipe) bool { return o.waits() && o.timeOf(r, true) > shortOutage }

// lengthsOf returns for each trial of a recipe whether it is a long one.
func (o Options) lengthsOf(r *recipe) []bool {
	if o.hasLong(r) && r.short > 0 {
		return []bool{false, true}
	}
	return []bool{o.hasLong(r)}
}

// serverOf names the server that gets a request.
func serverOf(e *model.Event) string {
	if e.Kind == model.Request {
		return "Kafka"
	}
	return engine.ServerOf(e, model.DatabaseOf(e.Op))
}

// BeginLong lets the long trials begin if no others are left. It returns how many begin, and for how long their faults keep
// so many workers busy. Each server gets one outage, and all that was requested runs. Further trials run
// only if they add no time to that.
func (p *Plan) BeginLong(workers int) (trials int, takes time.Duration) {
	if len(p.queue) > 0 || len(p.long) == 0 {
		return 0, 0
	}
	lasts := func(t *Trial) time.Duration { return p.timeOf(t.goals[0].recipe, true) }
	busy := make([]time.Duration, max(workers, 1)) // sorted
	begin := func(t *Trial) {
		t.rank[0], p.queue = lastRound+len(p.queue), append(p.queue, t)
		busy[0] += lasts(t)
		slices.Sort(busy)
	}
	slices.SortStableFunc(p.long, func(a, b *Trial) int {
		return cmp.Or(cmp.Compare(a.goals[0].row.class, b.goals[0].row.class), cmp.Compare(lasts(b), lasts(a)))
	})
	var others []*Trial
	served := make(map[string]bool)
	for _, t := range p.long {
		switch g := t.goals[0]; {
		case g.recipe.onRequest != "" || g.core:
			begin(t)
		case g.recipe.settable && !served[g.row.server]:
			served[g.row.server] = true
			begin(t)
		default:
			others = append(others, t)
		}
	}
	limit := max(slices.Max(busy), cmp.Or(p.Outage, engine.UsualOutage))
	for _, t := range others {
		if busy[0]+lasts(t) <= limit {
			begin(t)
		} else {
			p.shortened++
		}
	}
	p.long = nil
	return len(p.queue), slices.Max(busy)
}
