package claims

import "github.com/hopcheck/hopcheck/props"

// Claim is a delivery guarantee.
type Claim string

// The claims.
const (
	AtLeastOnce Claim = "at least once"       // no record is lost
	AtMostOnce  Claim = props.AtMostOnceClaim // no record has an effect twice
	ExactlyOnce Claim = "exactly once"        // both
	InOrder     Claim = "in order"            // effects of records with the same key have the order of the records
	LatestWins  Claim = "latest wins"         // the last effect of each key belongs to its last record

	// SameState claims that sums, counts and other values end as in a run without faults. For sinks without IDs it is
	// part of ExactlyOnce, and if no sink has IDs, of AtLeastOnce.
	SameState Claim = props.SameStateClaim
)

// OncePerEvent claims [ExactlyOnce], and that an event that is sent twice has its effect once. It adds [model.InputResent] to the
// input.
const OncePerEvent Claim = props.OncePerEventClaim

// AllOrNothing claims that an HTTP request has all its rows and records or none, even if it failed or got no response.
// It is claimed by default if the program writes to a table and to a topic.
const AllOrNothing Claim = "all or nothing"

// NoPoisonPill claims that the program gives up a record which a server refuses each time, as by a dead letter. One that exits
// there, or tries again for ever, loses nothing, but breaks this claim.
const NoPoisonPill Claim = "no poison pill"

// NoNeedlessDuplicates claims that no record has an effect twice, unless a crash or an unknown outcome leaves no choice.
const NoNeedlessDuplicates Claim = "no needless duplicates"

// Claims returns all claims about records. [SameState] is not among them, since not every program has values.
func Claims() []Claim { return []Claim{AtLeastOnce, AtMostOnce, ExactlyOnce, InOrder, LatestWins} }

// All returns each claim that a user can state.
func All() []Claim {
	return append(Claims(), SameState, OncePerEvent, AllOrNothing, NoPoisonPill, NoNeedlessDuplicates)
}

// IsAboutDelivery reports whether a claim says how often a record has its effect. Such a claim replaces the default ones, and any other
// adds to them.
func IsAboutDelivery(c Claim) bool {
	return c == AtLeastOnce || c == AtMostOnce || c == ExactlyOnce || c == OncePerEvent
}

// SameTotals is [SameState] for sinks without IDs. It is claimed by default if one of them is a table: that each ID is
// in an inbox says nothing about a balance.
const SameTotals Claim = "same state without IDs"

// eventsInOrder is part of [AtLeastOnce] for entities: an event is as good as lost if an earlier one overwrites its change.
const eventsInOrder Claim = "events in order"

// nothingLeft is what a hop must guarantee if it states that a sink is [props.Temporary].
const nothingLeft Claim = "nothing left"

// noAborted is what a hop with [model.InputAborted] must guarantee, whatever it claims.
const noAborted Claim = "skips aborted"

// tablesReadable is what a hop must guarantee if it writes to a table in the object store.
const tablesReadable Claim = "tables readable"

// claimOf returns the claim of one program of a pipeline, such as "billing: at least once".
func claimOf(hop string, c Claim) Claim { return Claim(hop+": ") + c }

// Names returns the claims as package props takes them.
func Names(claims []Claim) (names []string) {
	for _, c := range claims {
		names = append(names, string(c))
	}
	return names
}
