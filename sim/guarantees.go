package sim

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/props"
)

// guarantee is a claim and a property that checks it.
type guarantee struct {
	claim   Claim
	claimed bool
	props.Property
}

// guarantees returns all that can be judged.
func (d delivery) guarantees() (all []guarantee) {
	if all = append(d.ofLakes(), d.ofRules()...); !d.infers() {
		return slices.Concat(all, d.ofKinds(), d.ofTemporaries())
	}
	add := func(can bool, p func(props.Delivery) props.Property, claims ...Claim) {
		if can {
			all = append(all, guarantee{claims[0], d.claims(claims...), p(d.Delivery)})
		}
	}
	ids := d.any(withIDs) || d.Reference == nil
	add(ids, props.Lost, AtLeastOnce, ExactlyOnce)
	add(ids, props.Duplicate, AtMostOnce, ExactlyOnce)
	add(d.ordered, props.Reordered, InOrder)
	add(d.ordered, props.Stale, LatestWins)
	if ids {
		add(d.any(withTotals), props.SameTotals, SameState, ExactlyOnce, sameTotals)
	} else { // nothing else would notice a loss
		add(d.any(withTotals), props.SameTotals, SameState, ExactlyOnce, AtLeastOnce)
	}
	add(d.any(withValues), props.SameValues, SameState)
	return slices.Concat(all, d.ofRequests(), d.ofEntities(), d.ofKinds(), d.ofTemporaries(), d.ofHops())
}

// properties returns those for what the hop claims, and those that measure the other guarantees.
func (d delivery) properties() (claimed, measured []props.Property) {
	for _, g := range d.guarantees() {
		if g.claimed {
			claimed = append(claimed, g.Property)
		} else {
			measured = append(measured, g.Property)
		}
	}
	return append(claimed, props.Stuck(d.Delivery)), measured
}

// comparesValues reports whether the same state is claimed.
func (d delivery) comparesValues() bool {
	return slices.ContainsFunc(d.guarantees(), func(g guarantee) bool { return g.claimed && g.claim == SameState })
}

// ofRules returns a guarantee for each rule.
func (d delivery) ofRules() (all []guarantee) {
	for _, name := range d.Rules {
		all = append(all, guarantee{Claim(name), true, props.Rule(name)})
	}
	return all
}

func (d delivery) ofEntities() []guarantee {
	if !d.any(func(h props.Holding) bool { return h.Changes }) {
		return nil
	}
	return []guarantee{{eventsInOrder, d.claims(AtLeastOnce, ExactlyOnce, InOrder), props.EventsInOrder(d.Delivery)}}
}

func (d delivery) ofTemporaries() []guarantee {
	if !slices.ContainsFunc(d.Sinks, func(s Sink) bool { return s.Role == Temporary }) {
		return nil
	}
	return []guarantee{{nothingLeft, true, props.Left(d.Delivery)}}
}

func (d delivery) ofLakes() []guarantee {
	if !slices.ContainsFunc(d.holdings, func(h props.Holding) bool { return inLake(h) && h.Role != Ignored }) {
		return nil
	}
	return []guarantee{{tablesReadable, true, props.BrokenTable(d.Delivery)}}
}

// ofRequests returns the guarantees that only a program with requests has.
func (d delivery) ofRequests() []guarantee {
	if d.Request == "" || !strings.Contains(d.names(func(h props.Holding) bool { return h.IDs && h.Atomic }), ", ") {
		return nil
	}
	return []guarantee{{AllOrNothing, d.claims(AllOrNothing), props.Partial(d.Delivery)}}
}

// ofKinds returns the guarantees about requested kinds of input.
func (d delivery) ofKinds() (all []guarantee) {
	if slices.Contains(d.With, Aborted) {
		all = append(all, guarantee{noAborted, true, props.AbortedInput(d.Delivery)})
	}
	if d.claims(OncePerEvent) {
		all = append(all, guarantee{OncePerEvent, true, props.OncePerEvent(d.Delivery)})
	}
	return all
}

// ofHops returns the guarantees of each program. Their claims are such as "billing: at least once".
func (d delivery) ofHops() (all []guarantee) {
	if d.Pipeline == nil {
		return nil
	}
	for _, hop := range d.Pipeline.Hops {
		add := func(can bool, kind props.Kind, claims ...Claim) {
			i := slices.IndexFunc(claims, func(c Claim) bool { return slices.Contains(hop.Claims, string(c)) })
			if can {
				all = append(all, guarantee{claimOf(hop.Name, claims[max(i, 0)]), i >= 0, props.OfHop(d.Delivery, hop.Name, kind)})
			}
		}
		ids, totals := d.writes(hop.Name, withIDs), d.writes(hop.Name, withTotals)
		add(ids, props.KindLost, AtLeastOnce, ExactlyOnce)
		add(ids, props.KindDuplicate, ExactlyOnce, AtMostOnce)
		add(ids && totals, props.KindTotals, ExactlyOnce)
		add(!ids && totals, props.KindTotals, ExactlyOnce, AtLeastOnce, AtMostOnce)
	}
	return all
}
