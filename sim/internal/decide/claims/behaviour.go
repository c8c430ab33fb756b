package claims

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/policy"
	"github.com/hopcheck/hopcheck/sim/internal/decide/protect"
	"github.com/hopcheck/hopcheck/sim/internal/explain/cover"
	"github.com/hopcheck/hopcheck/sim/internal/play/engine"
	"github.com/hopcheck/hopcheck/sim/internal/play/input"
	"github.com/hopcheck/hopcheck/sim/internal/util/message"
)

// Behaviour is what a hop does in its baseline runs, which have no faults. All other runs are judged by it.
type Behaviour struct {
	// Delivery has the input, the claims, and which rows each record must have.
	props.Delivery

	// Baseline has the runs that have shown the behaviour, that at the usual pace first. It is nil if another process has made them.
	Baseline []*model.History
	// TailRun is a further baseline run with only the last records, or nil.
	TailRun *model.History
	// Holdings are the sinks, with what they hold after Baseline[0].
	Holdings []props.Holding
	// HasOrder says that the effects of records have an order, which can be claimed.
	HasOrder bool
	// Doubt is [Behaviour.LostAtOnePace] as another process has found it, if Baseline is nil.
	Doubt string
	// StatesOnlyRules says that the user has stated rules and no claim. Claims then has the default ones, unless the rules replace them.
	StatesOnlyRules bool
	// Protection has the kinds of write that no claim and no rule protects.
	Protection protect.Findings
	// FirstQuestions are those that discovery has raised. They are open whatever is claimed.
	FirstQuestions []props.Question

	// FirstInput has the records of the first baseline run.
	FirstInput []engine.Input
	// InputProfile says which shapes of input fit the program, such as a flood.
	InputProfile policy.InputProfile
	// LaterRecords is nil, unless further records must close the program's windows.
	LaterRecords *input.Later
	// UnfedTopics are topics that the program reads, and that get no records. CopiedTopics get a copy of each record although the user
	// has not asked for that, because the program seems to join them. For the same reason, PairedTopics get the IDs of the first topic.
	UnfedTopics, CopiedTopics, PairedTopics []string
	// EntityHint is a note that some samples look like events of one entity, such as one order, or is nil.
	EntityHint *message.Words
	// FutureWarning is set if the input has dates that the simulation has not reached.
	FutureWarning string

	// Timing says when the program flushes. TimingOmissions say what the runs that measure it have not found out.
	Timing          policy.Timing
	TimingOmissions []cover.Omission
	// TimingNote says why the test does not follow the timing, or is nil.
	TimingNote *message.Words

	lastReview *atomic.Pointer[reviewed] // may be nil: see [Behaviour.CachedReview]
}

// String names it: "orders -> topic invoices (group billing)".
func (b Behaviour) String() string {
	from := strings.Join(append([]string{cmp.Or(b.Request, strings.Join(b.Topics(), ", "))}, b.Joins...), " + ")
	to := b.SinkNames(func(h props.Holding) bool { return IsJudged(h) || !b.UsesBaseline() })
	if b.Rest > 0 {
		return fmt.Sprintf("%s -> %s (judged at rest)", from, to)
	}
	return fmt.Sprintf("%s -> %s (group %s)", from, to, b.GroupNames())
}

// GroupNames names the groups of all streams.
func (b Behaviour) GroupNames() string { return model.Printable(strings.Join(b.Groups(), ", ")) }

// ClaimsAny reports whether the hop claims one of some guarantees.
func (b Behaviour) ClaimsAny(some ...Claim) bool {
	return slices.ContainsFunc(some, func(c Claim) bool { return slices.Contains(b.Claims, string(c)) })
}

// UsesBaseline reports whether anything is judged by runs without faults. Nothing is if rules replace the default claims.
func (b Behaviour) UsesBaseline() bool { return len(b.Rules) == 0 || len(b.Claims) > 0 }

// WithBaseline returns b with what some baseline runs show. The first one has the usual pace.
func (b Behaviour) WithBaseline(runs ...*model.History) Behaviour {
	b.Reference = b.LearnWithTail(b.TailRun, runs...)
	b.Baseline = runs
	account := b.Account(runs[0])
	b.Holdings = account.Sinks
	b.HasOrder = b.Ordered(runs[0])
	b.Always, b.Times = effectsBySink(account.Records) // for a run that is judged without a Reference
	return b
}

// effectsBySink returns the sinks in which each record has an effect, and for each sink the most effects of one record.
func effectsBySink(records []props.Fate) (always []string, most map[string]int) {
	most = make(map[string]int)
	recordsIn := make(map[string]int)
	for _, r := range records {
		effects := make(map[string]int)
		for _, e := range r.Effects {
			effects[e.Sink]++
		}
		for sink, n := range effects {
			most[sink] = max(most[sink], n)
			recordsIn[sink]++
			if recordsIn[sink] == len(records) {
				always = append(always, sink)
			}
		}
	}
	slices.Sort(always)
	return always, most
}

// BehaviourIn returns as much of a behaviour as the history of a judged run has. It returns false if that is not the run of a hop.
func BehaviourIn(h *model.History) (Behaviour, bool) {
	saved, ok := props.DeliveryIn(h)
	if !ok {
		return Behaviour{}, false
	}
	return Behaviour{Delivery: saved, Holdings: saved.Account(h).Sinks, HasOrder: true}, true
}
