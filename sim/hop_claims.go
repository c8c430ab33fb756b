package sim

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/cover"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/input"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/protect"
)

// delivery is what a hop does in runs without faults.
type delivery struct {
	props.Delivery
	holdings []props.Holding
	ordered  bool             // its effects have an order
	runs     []*model.History // that have shown it
	tail     *model.History   // at [TailPace], or nil
	// unfed are topics that it reads, and that get no records. copied are those that get input which nobody has stated.
	unfed, copied []string
	doubt         string // in place of runs, if another process has made them: see lostAtOnePace
	future        future
	entityHint    *words // proposes to make entities of the samples, or nil
	protection    protect.Findings
	input         []engine.Input // of the first run
	later         *input.Later   // nil, unless records must close its windows
	inputProfile  policy.InputProfile
	timing        policy.Timing
	// timingOmissions say what the probes have not found out.
	timingOmissions []cover.Omission
	timingNote      *words // why the test does not follow the timing, or nil

	last *atomic.Pointer[reviewed] // may be nil: see review
}

// String names it: "orders -> topic invoices (group billing)".
func (d delivery) String() string {
	from := strings.Join(append([]string{cmp.Or(d.Request, d.Topic)}, d.Joins...), " + ")
	to := d.names(func(h props.Holding) bool { return judged(h) || !d.infers() })
	if d.Rest > 0 {
		return fmt.Sprintf("%s -> %s (judged at rest)", from, to)
	}
	return fmt.Sprintf("%s -> %s (group %s)", from, to, model.Printable(d.Group))
}

func (d delivery) claims(any ...Claim) bool {
	return slices.ContainsFunc(any, func(c Claim) bool { return slices.Contains(d.Claims, string(c)) })
}

func countInput(h *model.History, topic string) (n int) {
	for range model.Inputs(h, topic) {
		n++
	}
	return n
}

// future is what a verdict says about input that lies in the future of the simulation.
type future struct{ warning, doubt string }

// infers reports whether anything is judged by runs without faults. With rules and no claim, nothing is.
func (d delivery) infers() bool { return len(d.Rules) == 0 || len(d.Claims) > 0 }

// learn returns d with what some runs without faults show.
func (d delivery) learn(runs ...*model.History) delivery {
	d.Reference, d.runs = d.LearnWithTail(d.tail, runs...), runs
	account := d.Account(runs[0])
	d.holdings, d.ordered = account.Sinks, d.Ordered(runs[0])
	// The reference replaces these two, but callers of Find may read them.
	d.Always, d.Times = nil, make(map[string]int)
	fates, having := account.Records, make(map[string]int)
	for _, f := range fates {
		times := make(map[string]int)
		for _, e := range f.Effects {
			times[e.Sink]++
		}
		for sink, n := range times {
			d.Times[sink] = max(d.Times[sink], n)
			if having[sink]++; having[sink] == len(fates) {
				d.Always = append(d.Always, sink)
			}
		}
	}
	slices.Sort(d.Always)
	return d
}

func deliveryIn(h *model.History) (delivery, bool) {
	saved, ok := props.DeliveryIn(h)
	if !ok {
		return delivery{}, false
	}
	return delivery{Delivery: saved, holdings: saved.Account(h).Sinks, ordered: true}, true
}

// reviewed is a run with so many events, and its review.
type reviewed struct {
	h      *model.History
	events int
	props.Review
}

// review is [props.Delivery.Review]. It keeps the last result, because the referee, the table and the tally all need it.
func (d delivery) review(h *model.History) props.Review {
	if d.last == nil {
		return d.Review(h)
	}
	last := d.last.Load()
	if last == nil || last.h != h || last.events != h.Len() {
		last = &reviewed{h, h.Len(), d.Review(h)}
		d.last.Store(last)
	}
	return last.Review
}

// cacheReviews lets review keep its last result, also in later copies of d. Call it when d no longer changes.
func (d *delivery) cacheReviews() { d.last = new(atomic.Pointer[reviewed]) }
