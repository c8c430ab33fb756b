package sim

import (
	"github.com/hopcheck/hopcheck/props"
	"github.com/hopcheck/hopcheck/sim/internal/decide/claims"
)

// Claim is a delivery guarantee.
type Claim = claims.Claim

// The claims.
const (
	AtLeastOnce Claim = claims.AtLeastOnce // "at least once": no record is lost
	AtMostOnce  Claim = claims.AtMostOnce  // "at most once": no record has an effect twice
	ExactlyOnce Claim = claims.ExactlyOnce // "exactly once": both
	InOrder     Claim = claims.InOrder     // "in order": effects of records with the same key have the order of the records
	LatestWins  Claim = claims.LatestWins  // "latest wins": the last effect of each key belongs to its last record
	// SameState claims that sums, counts and other values end as in a run without faults. For sinks without IDs it is
	// part of ExactlyOnce, and if no sink has IDs, of AtLeastOnce.
	SameState Claim = claims.SameState
)

// OncePerEvent claims [ExactlyOnce], and that an event that is sent twice has its effect once. It adds [Resent] to the
// input.
const OncePerEvent Claim = claims.OncePerEvent

// AllOrNothing claims that an HTTP request has all its rows and records or none, even if it failed or got no response.
// It is claimed by default if the program writes to a table and to a topic.
const AllOrNothing Claim = claims.AllOrNothing

// NoPoisonPill claims that the program gives up a record which a server refuses each time, as by a dead letter. One that exits
// there, or tries again for ever, loses nothing, but breaks this claim.
const NoPoisonPill Claim = claims.NoPoisonPill

// NoNeedlessDuplicates claims that no record has an effect twice, unless a crash or an unknown outcome leaves no choice. A program that
// does not commit its finished work at SIGTERM or in a rebalance breaks it.
const NoNeedlessDuplicates Claim = claims.NoNeedlessDuplicates

// Sink is a statement about a place where a program writes. Only Name is needed:
//
//	Name    string   // as a verdict prints it: "topic invoices", "table charges"
//	Role    Role     // what its rows mean, such as DeadLetters or Ignored
//	Rows    int      // how many rows each record must have there
//	Latest  bool     // it keeps only the latest row of each key, so overwriting is no loss
//	Varying []string // fields that may differ from a run without faults
//	Key     string   // the field or header with the idempotency key of a request
//	Link    string   // the field with an ID that the program has made up for the record
//	Expires bool     // the program or its database may delete rows there
//
// [props.Sink] has the details: go doc props.Sink
type Sink = props.Sink

// Role says what the rows of a sink mean for their records.
type Role = props.Role

// The roles of a [Sink].
const (
	Results     = props.Results     // a record must have its rows there
	DeadLetters = props.DeadLetters // a row there excuses missing results
	Ignored     = props.Ignored     // logs, metrics, markers
	Temporary   = props.Temporary   // it must be empty at the end, as an outbox
)

// NoLink says in [Sink].Link that no field links its rows to records.
const NoLink = props.NoLink
