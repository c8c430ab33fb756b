// Package verdict decides whether a test has held, is broken, or has not tested enough. A Go test, both commands and the merge of
// shards collect [Facts], and print what [Facts.Decide] returns.
package verdict

import (
	"errors"
	"fmt"
	"strings"
)

// Status is how a test has ended.
type Status string

// The statuses. Some commands print NotTested as "undecided".
const (
	Held      Status = "held"
	Broken    Status = "broken"
	NotTested Status = "not tested"
)

// ErrNotTested is the cause of an error if a program runs, but what it claims cannot be judged.
var ErrNotTested = errors.New(string(NotTested))

// Facts are what a test has shown. The zero value has shown nothing, so it has not held.
type Facts struct {
	// Broken says that a run has broken a property.
	Broken bool
	// Untestable says why no campaign could begin.
	Untestable string
	// NoAudit says that a history does not have what the servers held at its end.
	NoAudit bool
	// Unjudged says why a claim could not be judged, such as for data that cannot be read.
	Unjudged string

	// Schedules were run. Wanted had to be, or it is 0.
	Schedules, Wanted int
	// Interrupted says that the user or an error has ended the test. Unfinished says that an exploration has more schedules.
	Interrupted, Unfinished bool
	// InterruptedBy may name the cause, such as "Ctrl-C".
	InterruptedBy string
	// Faults have struck. Missed did not, because their event did not come.
	Faults, Missed int
	// Idle says that no fault struck while a record was being processed.
	Idle bool
	// Replay says that the test has played one given schedule.
	Replay bool
	// Unseen names what some run must show, and none did. Says may have a sentence for each name.
	Unseen []string
	Says   map[string]string

	// Shard says that these are the facts of one shard. Another one may show what it has not.
	Shard bool
	// Merged says that they are the sum of shards. MissingShards then names those without a result.
	Merged        bool
	MissingShards string
}

// Decide returns the status. For [NotTested] it also says why.
func (f Facts) Decide() (_ Status, reason string) {
	if f.Broken {
		return Broken, ""
	}
	if reason = f.Gap(); reason == "" {
		reason = f.Unjudged
	}
	if reason != "" {
		return NotTested, reason
	}
	return Held, ""
}

// Gap says why the runs were too few or too weak to show anything, or returns "".
func (f Facts) Gap() string {
	switch {
	case f.Untestable != "":
		return f.Untestable
	case f.NoAudit:
		return "the history has no audit: what should be there and is not cannot be told"
	case f.MissingShards != "":
		return f.MissingShards
	case f.InterruptedBy != "":
		return "interrupted by " + f.InterruptedBy
	case f.Schedules < f.Wanted:
		return fmt.Sprintf("ended after %d of %d schedules", f.Schedules, f.Wanted)
	case f.Interrupted:
		return "interrupted after " + f.schedules()
	case f.Shard:
		return ""
	case f.Schedules == 0:
		return "no schedule was run"
	case f.Idle && f.Replay:
		return "no fault struck while a record was being processed. If you have changed the program, the moment of this schedule may be " +
			"gone: run the whole test"
	case f.Idle:
		return "no fault struck while a record was being processed"
	case len(f.Unseen) > 0:
		return f.unseen()
	case f.Faults == 0 && f.Missed > 0:
		return "no fault struck in " + f.schedules()
	case f.Unfinished:
		return "ended after " + f.schedules()
	}
	return ""
}

func (f Facts) unseen() string {
	if f.Merged {
		return "no shard has seen: " + strings.Join(f.Unseen, ", ")
	}
	never := "never seen in " + f.schedules() + ": "
	if f.Says == nil {
		return never + strings.Join(f.Unseen, ", ")
	}
	var lines []string
	for _, name := range f.Unseen {
		lines = append(lines, fmt.Sprintf("%s%s (%s): the properties may hold only because nothing happened", never, name, f.Says[name]))
	}
	return strings.Join(lines, "\n")
}

func (f Facts) schedules() string {
	if f.Schedules == 1 {
		return "1 schedule"
	}
	return fmt.Sprint(f.Schedules, " schedules")
}
