package claims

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
	"github.com/hopcheck/hopcheck/sim/internal/message"
	"github.com/hopcheck/hopcheck/sim/support/policy"
	"github.com/hopcheck/hopcheck/sim/support/protect"
)

// Behaviour is what a hop does in runs without faults.
type Behaviour struct {
	props.Delivery
	Holdings []props.Holding
	HasOrder bool             // its effects have an order
	Baseline []*model.History // that have shown it
	TailRun  *model.History   // at sim.TailPace, or nil
	// UnfedTopics are topics that it reads, and that get no records. CopiedTopics are those that get input which nobody has stated.
	UnfedTopics, CopiedTopics []string
	Doubt                     string // in place of runs, if another process has made them: see LostAtOnePace
	Future                    FutureInput
	EntityHint                *message.Words // proposes to make entities of the samples, or nil
	Protection                protect.Findings
	FirstInput                []engine.Input // of the first run
	LaterRecords              *input.Later   // nil, unless records must close its windows
	InputProfile              policy.InputProfile
	Timing                    policy.Timing
	// TimingOmissions say what the probes have not found out.
	TimingOmissions []cover.Omission
	TimingNote      *message.Words // why the test does not follow the timing, or nil

	lastReview *atomic.Pointer[reviewed] // may be nil: see review
}

// String names it: "orders -> topic invoices (group billing)".
func (b Behaviour) String() string {
	from := strings.Join(append([]string{cmp.Or(b.Request, b.Topic)}, b.Joins...), " + ")
	to := b.SinkNames(func(h props.Holding) bool { return IsJudged(h) || !b.UsesBaseline() })
	if b.Rest > 0 {
		return fmt.Sprintf("%s -> %s (judged at rest)", from, to)
	}
	return fmt.Sprintf("%s -> %s (group %s)", from, to, model.Printable(b.Group))
}

func (b Behaviour) ClaimsAny(any ...Claim) bool {
	return slices.ContainsFunc(any, func(c Claim) bool { return slices.Contains(b.Claims, string(c)) })
}

func CountInput(h *model.History, topic string) (n int) {
	for range model.Inputs(h, topic) {
		n++
	}
	return n
}

// FutureInput is what a verdict says about input that lies in the future of the simulation.
type FutureInput struct{ Warning, Doubt string }

// UsesBaseline reports whether anything is judged by runs without faults. With rules and no claim, nothing is.
func (b Behaviour) UsesBaseline() bool { return len(b.Rules) == 0 || len(b.Claims) > 0 }

// WithBaseline returns d with what some runs without faults show.
func (b Behaviour) WithBaseline(runs ...*model.History) Behaviour {
	b.Reference = b.LearnWithTail(b.TailRun, runs...)
	b.Baseline = runs
	account := b.Account(runs[0])
	b.Holdings = account.Sinks
	b.HasOrder = b.Ordered(runs[0])
	// The reference replaces these two, but callers of Find may read them.
	b.Always = nil
	b.Times = make(map[string]int)
	fates := account.Records
	having := make(map[string]int)
	for _, f := range fates {
		times := make(map[string]int)
		for _, e := range f.Effects {
			times[e.Sink]++
		}
		for sink, n := range times {
			b.Times[sink] = max(b.Times[sink], n)
			having[sink]++
			if having[sink] == len(fates) {
				b.Always = append(b.Always, sink)
			}
		}
	}
	slices.Sort(b.Always)
	return b
}

func BehaviourIn(h *model.History) (Behaviour, bool) {
	saved, ok := props.DeliveryIn(h)
	if !ok {
		return Behaviour{}, false
	}
	return Behaviour{Delivery: saved, Holdings: saved.Account(h).Sinks, HasOrder: true}, true
}

// reviewed is a run with so many events, and its review.
type reviewed struct {
	h      *model.History
	events int
	props.Review
}

// CachedReview is [props.Delivery.Review]. It keeps the last result, because the referee, the table and the tally all need it.
func (b Behaviour) CachedReview(h *model.History) props.Review {
	if b.lastReview == nil {
		return b.Review(h)
	}
	last := b.lastReview.Load()
	if last == nil || last.h != h || last.events != h.Len() {
		last = &reviewed{h, h.Len(), b.Review(h)}
		b.lastReview.Store(last)
	}
	return last.Review
}

// CacheReviews lets review keep its last result, also in later copies of d. Call it when d no longer changes.
func (b *Behaviour) CacheReviews() { b.lastReview = new(atomic.Pointer[reviewed]) }
