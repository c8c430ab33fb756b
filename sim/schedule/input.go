package schedule

import "time"

// How the input of a hop can come: see [Schedule].Input.
const (
	Steady  = "steady"  // one record after the other
	Bursts  = "bursts"  // several at once, with pauses between them
	Backlog = "backlog" // all at once
	Flood   = "flood"   // all at once, and more than one poll returns
	Mixed   = "mixed"   // as Steady, but records without a key go to all partitions, also those with the same {n}
	Quiet   = "quiet"   // half of the records at once, and the others after [QuietTime]
	Gaps    = "gaps"    // as Bursts, but each is a committed transaction, whose marker takes an offset
	Lull    = "lull"    // half of the records at once, and the others after 20 s and one Schedule.Period

	PartialBatch = "partial-batch" // one record, which fills no batch
	NewGroup     = "new-group"     // the groups have no offsets, and the last records come after a restart. Only real servers need it
)

// QuietTime outlasts logins, tokens and pooled connections that are valid for an hour.
const QuietTime = 65 * time.Minute

// Inputs returns the ways in which input can come.
func Inputs() []string {
	return []string{Steady, Bursts, Backlog, Flood, Mixed, Quiet, Gaps, Lull, PartialBatch, NewGroup}
}

// Idle returns for how long the input of the schedule pauses on purpose.
func (s Schedule) Idle() time.Duration {
	if s.Input == Quiet {
		return QuietTime
	}
	return 0
}

// Situations returns the inputs that stand for what a service meets now and then. A run with one costs as much as many others, so
// random schedules do not have them.
func Situations() []string { return []string{Flood, Quiet, Gaps} }
