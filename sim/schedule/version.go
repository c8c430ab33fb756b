package schedule

import "fmt"

// Version is the newest format of schedule files that [Parse] understands. [Schedule.Save] writes the oldest one that
// can hold a schedule as the first line, "version N". A file without that line has version 1.
//
// Version 2 adds the line "input", the verbs deploy, down and leader, and the error "invalid".
// Version 3 adds the verb hang, and the words [ReadOnly], [ClosedPort] and [PartialBulk].
// Version 4 adds the errors that begin with [Partial].
const Version = 4

// codesSince has the first version of each Action.Code that is newer than its verb.
var codesSince = map[string]int{
	"invalid": 2, ReadOnly: 3, ClosedPort: 3, PartialBulk: 3,
	"partial-1": 4, "partial-2": 4, "partial-3": 4,
}

func (s Schedule) version() int {
	version := 1
	if s.Input != "" {
		version = 2
	}
	for _, f := range s.Faults {
		v, _ := verb(f.Verb)
		version = max(version, v.since, codesSince[f.Action.Code])
	}
	return version
}

// version reads the number of a version line, and refuses a newer format.
func (w *reader) version() {
	if n := w.count("a format version"); w.err == nil && n > Version {
		w.fail(0, fmt.Sprintf("a newer Hopcheck wrote this schedule: it has format version %d, and this Hopcheck "+
			"reads up to version %d; upgrade Hopcheck", n, Version))
	}
}
