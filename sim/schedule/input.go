package schedule

// How the input of a hop can come: see [Schedule].Input.
const (
	Steady  = "steady"  // one record after the other
	Bursts  = "bursts"  // several at once, with pauses between them
	Backlog = "backlog" // all at once
	Flood   = "flood"   // all at once, and more than one poll returns
	Mixed   = "mixed"   // as Steady, but records without a key go to all partitions, also those with the same {n}
)

// Inputs returns the ways in which input can come.
func Inputs() []string { return []string{Steady, Bursts, Backlog, Flood, Mixed} }
