package schedule

// How the input of a hop can come: see [Schedule].Input.
const (
	Steady  = "steady"  // one record after the other
	Bursts  = "bursts"  // several at once, with pauses between them
	Backlog = "backlog" // all at once
	Flood   = "flood"   // all at once, and more than one poll returns
)

// Inputs returns the ways in which input can come, mildest first.
func Inputs() []string { return []string{Steady, Bursts, Backlog, Flood} }
