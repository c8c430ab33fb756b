package claims

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// Guarantee is a claim and a property that checks it.
type Guarantee struct {
	Claim   Claim
	Claimed bool
	props.Property
}

// Guarantees returns all that can be judged.
func (b Behaviour) Guarantees() (all []Guarantee) {
	all = append(b.lakeGuarantees(), b.ruleGuarantees()...)
	if !b.UsesBaseline() {
		return slices.Concat(all, b.inputKindGuarantees(), b.temporaryGuarantees())
	}
	add := func(can bool, p func(props.Delivery) props.Property, claims ...Claim) {
		if can {
			all = append(all, Guarantee{claims[0], b.ClaimsAny(claims...), p(b.Delivery)})
		}
	}
	ids := b.HasSink(HasIDs) || b.Reference == nil
	add(ids, props.Lost, AtLeastOnce, ExactlyOnce)
	add(ids, props.Duplicate, AtMostOnce, ExactlyOnce)
	add(b.HasOrder, props.Reordered, InOrder)
	add(b.HasOrder, props.Stale, LatestWins)
	if ids {
		add(b.HasSink(HasTotals), props.SameTotals, SameState, ExactlyOnce, SameTotals)
	} else { // nothing else would notice a loss
		add(b.HasSink(HasTotals), props.SameTotals, SameState, ExactlyOnce, AtLeastOnce)
	}
	add(b.HasSink(HasValues), props.SameValues, SameState)
	return slices.Concat(all, b.RequestGuarantees(), b.entityGuarantees(), b.inputKindGuarantees(), b.temporaryGuarantees(), b.programGuarantees())
}

// Properties returns those for what the hop claims, and those that measure the other guarantees.
func (b Behaviour) Properties() (claimed, measured []props.Property) {
	for _, g := range b.Guarantees() {
		if g.Claimed {
			claimed = append(claimed, g.Property)
		} else {
			measured = append(measured, g.Property)
		}
	}
	return append(claimed, props.Stuck(b.Delivery)), measured
}

// ComparesValues reports whether the same state is claimed.
func (b Behaviour) ComparesValues() bool {
	return slices.ContainsFunc(b.Guarantees(), func(g Guarantee) bool { return g.Claimed && g.Claim == SameState })
}

// ruleGuarantees returns a guarantee for each rule.
func (b Behaviour) ruleGuarantees() (all []Guarantee) {
	for _, name := range b.Rules {
		all = append(all, Guarantee{Claim(name), true, props.Rule(name)})
	}
	return all
}

func (b Behaviour) entityGuarantees() []Guarantee {
	if !b.HasSink(func(h props.Holding) bool { return h.Changes }) {
		return nil
	}
	return []Guarantee{{eventsInOrder, b.ClaimsAny(AtLeastOnce, ExactlyOnce, InOrder), props.EventsInOrder(b.Delivery)}}
}

func (b Behaviour) temporaryGuarantees() []Guarantee {
	if !slices.ContainsFunc(b.Sinks, func(s props.Sink) bool { return s.Role == props.Temporary }) {
		return nil
	}
	return []Guarantee{{nothingLeft, true, props.Left(b.Delivery)}}
}

func (b Behaviour) lakeGuarantees() []Guarantee {
	if !slices.ContainsFunc(b.Holdings, func(h props.Holding) bool { return InLake(h) && h.Role != props.Ignored }) {
		return nil
	}
	return []Guarantee{{tablesReadable, true, props.BrokenTable(b.Delivery)}}
}

// RequestGuarantees returns the guarantees that only a program with requests has.
func (b Behaviour) RequestGuarantees() []Guarantee {
	if b.Request == "" || !strings.Contains(b.SinkNames(func(h props.Holding) bool { return h.IDs && h.Atomic }), ", ") {
		return nil
	}
	return []Guarantee{{AllOrNothing, b.ClaimsAny(AllOrNothing), props.Partial(b.Delivery)}}
}

// inputKindGuarantees returns the guarantees about requested kinds of input.
func (b Behaviour) inputKindGuarantees() (all []Guarantee) {
	if slices.Contains(b.With, model.InputAborted) {
		all = append(all, Guarantee{noAborted, true, props.AbortedInput(b.Delivery)})
	}
	if b.ClaimsAny(OncePerEvent) {
		all = append(all, Guarantee{OncePerEvent, true, props.OncePerEvent(b.Delivery)})
	}
	return all
}

// programGuarantees returns the guarantees of each program. Their claims are such as "billing: at least once".
func (b Behaviour) programGuarantees() (all []Guarantee) {
	if b.Pipeline == nil {
		return nil
	}
	for _, hop := range b.Pipeline.Hops {
		add := func(can bool, kind props.Kind, claims ...Claim) {
			i := slices.IndexFunc(claims, func(c Claim) bool { return slices.Contains(hop.Claims, string(c)) })
			if can {
				all = append(all, Guarantee{claimOf(hop.Name, claims[max(i, 0)]), i >= 0, props.OfHop(b.Delivery, hop.Name, kind)})
			}
		}
		ids := b.ProgramWrites(hop.Name, HasIDs)
		totals := b.ProgramWrites(hop.Name, HasTotals)
		add(ids, props.KindLost, AtLeastOnce, ExactlyOnce)
		add(ids, props.KindDuplicate, ExactlyOnce, AtMostOnce)
		add(ids && totals, props.KindTotals, ExactlyOnce)
		add(!ids && totals, props.KindTotals, ExactlyOnce, AtLeastOnce, AtMostOnce)
	}
	return all
}
