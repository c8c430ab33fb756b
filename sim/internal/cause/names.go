// Package cause recognizes the usual mistakes of Kafka programs in the steps of one record, and knows their cures.
package cause

// The names of the causes. docs/causes.md has a section for each.
const (
	CommitsFirst  = "commits first"
	NoWait        = "does not wait for the response"
	GoesOn        = "goes on after an error"
	GivesUp       = "gives up after some tries"
	WeakAcks      = "weak acks"
	NoFlush       = "no flush at shutdown"
	DualWrite     = "dual write"
	MarkerFirst   = "marker before the work"
	NotIdempotent = "a write that is not idempotent"
	KeyCollides   = "an idempotency key that collides"
	StaleWrite    = "a stale write after a rebalance"
	Poison        = "a poison record"
	Stops         = "a consumer that stops while its process lives"
	WipesAtStart  = "removes its data at each start"
)
