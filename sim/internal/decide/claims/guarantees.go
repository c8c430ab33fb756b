package claims

import (
	"slices"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/props"
)

// This file says which property checks which claim. A hop has each guarantee that its sinks allow to judge, claimed or not. If the
// property of a claimed one breaks, the test fails. The others are only measured, for the answers of the verdict.

// Guarantee is a claim and a property that checks it.
type Guarantee struct {
	Claim   Claim
	Claimed bool
	props.Property
}

// Guarantees returns all guarantees that can be judged for the hop.
func (b Behaviour) Guarantees() (all []Guarantee) {
	all = append(b.lakeGuarantees(), b.ruleGuarantees()...)
	if !b.UsesBaseline() {
		return slices.Concat(all, b.inputKindGuarantees(), b.temporaryGuarantees())
	}
	// add adds the guarantee of a claim, if it can be judged. It counts as claimed if the hop has that claim, or one that includes it.
	add := func(canJudge bool, property func(props.Delivery) props.Property, claim Claim, includedIn ...Claim) {
		if canJudge {
			all = append(all, Guarantee{claim, b.ClaimsAny(claim) || b.ClaimsAny(includedIn...), property(b.Delivery)})
		}
	}
	sinksAreUnknown := b.Reference == nil // the baseline has not been played yet
	hasIDs := b.HasSink(HasIDs) || sinksAreUnknown
	add(hasIDs, props.Lost, AtLeastOnce, ExactlyOnce)
	add(hasIDs, props.Duplicate, AtMostOnce, ExactlyOnce)
	add(hasIDs && b.Request == "", props.NeedlessDuplicate, NoNeedlessDuplicates)
	add(b.HasOrder, props.Reordered, InOrder)
	add(b.HasOrder, props.Stale, LatestWins)
	claimsWithRightTotals := []Claim{ExactlyOnce, SameTotals}
	if !hasIDs { // nothing else would notice a loss
		claimsWithRightTotals = []Claim{ExactlyOnce, AtLeastOnce}
	}
	add(b.HasSink(HasTotals), props.SameTotals, SameState, claimsWithRightTotals...)
	add(b.HasSink(HasValues), props.SameValues, SameState)
	return slices.Concat(all, b.RequestGuarantees(), b.entityGuarantees(), b.inputKindGuarantees(), b.temporaryGuarantees(),
		b.programGuarantees(), b.poisonGuarantees())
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

// entityGuarantees returns the guarantee of a program in which several events change the row of one entity, such as an order.
func (b Behaviour) entityGuarantees() []Guarantee {
	if !b.HasSink(func(h props.Holding) bool { return h.Changes }) {
		return nil
	}
	return []Guarantee{{eventsInOrder, b.ClaimsAny(AtLeastOnce, ExactlyOnce, InOrder), props.EventsInOrder(b.Delivery)}}
}

// temporaryGuarantees returns the guarantee that temporary sinks, such as an outbox, are empty at the end, if the user has stated
// any.
func (b Behaviour) temporaryGuarantees() []Guarantee {
	if !slices.ContainsFunc(b.Sinks, func(s props.Sink) bool { return s.Role == props.Temporary }) {
		return nil
	}
	return []Guarantee{{nothingLeft, true, props.Left(b.Delivery)}}
}

// lakeGuarantees returns the guarantee of a program that writes to a table in the object store, such as one of Iceberg.
func (b Behaviour) lakeGuarantees() []Guarantee {
	if !slices.ContainsFunc(b.Holdings, func(h props.Holding) bool { return InLake(h) && h.Role != props.Ignored }) {
		return nil
	}
	return []Guarantee{{tablesReadable, true, props.BrokenTable(b.Delivery)}}
}

// RequestGuarantees returns the guarantee [AllOrNothing], if the input is HTTP requests, and they write to several topics or
// tables.
func (b Behaviour) RequestGuarantees() []Guarantee {
	if b.Request == "" || !b.hasSeveralSinks(func(h props.Holding) bool { return h.IDs && h.Atomic }) {
		return nil
	}
	return []Guarantee{{AllOrNothing, b.ClaimsAny(AllOrNothing), props.Partial(b.Delivery)}}
}

// inputKindGuarantees returns the guarantees about unusual records in Hop.With: aborted ones, and those that are sent twice.
func (b Behaviour) inputKindGuarantees() (all []Guarantee) {
	if slices.Contains(b.With, model.InputAborted) {
		all = append(all, Guarantee{noAborted, true, props.AbortedInput(b.Delivery)})
	}
	if b.ClaimsAny(OncePerEvent) {
		all = append(all, Guarantee{OncePerEvent, true, props.OncePerEvent(b.Delivery)})
	}
	return all
}

// programGuarantees returns the guarantees of each program of a pipeline. Their claims are such as "billing: at least once".
func (b Behaviour) programGuarantees() (all []Guarantee) {
	if b.Pipeline == nil {
		return nil
	}
	for _, hop := range b.Pipeline.Hops {
		// addForProgram adds a guarantee under the first of some claims that the program has. If it has none, that is measured as claims[0].
		addForProgram := func(canJudge bool, kind props.Kind, claims ...Claim) {
			if !canJudge {
				return
			}
			claim := claims[0]
			i := slices.IndexFunc(claims, func(c Claim) bool { return slices.Contains(hop.Claims, string(c)) })
			isClaimed := i >= 0
			if isClaimed {
				claim = claims[i]
			}
			all = append(all, Guarantee{claimOf(hop.Name, claim), isClaimed, props.OfHop(b.Delivery, hop.Name, kind)})
		}
		hasIDs := b.ProgramWrites(hop.Name, HasIDs)
		hasTotals := b.ProgramWrites(hop.Name, HasTotals)
		addForProgram(hasIDs, props.KindLost, AtLeastOnce, ExactlyOnce)
		addForProgram(hasIDs, props.KindDuplicate, ExactlyOnce, AtMostOnce)
		addForProgram(hasIDs && hasTotals, props.KindTotals, ExactlyOnce)
		addForProgram(!hasIDs && hasTotals, props.KindTotals, ExactlyOnce, AtLeastOnce, AtMostOnce)
	}
	return all
}
