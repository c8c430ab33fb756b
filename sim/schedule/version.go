package schedule

import "fmt"

// Version is the newest format of schedule files that [Parse] understands. [Schedule.Save] writes it as the first line,
// "version N". A file without that line has version 1.
//
// verbs.go has the version of each fault, in the field since. Other words need these:
//
//   - 2: input
//   - 4: among, input mixed
//   - 6: input quiet, input gaps
//   - 7: record, (start), input lull
//   - 8: period, batch, midnight, input partial-batch
//   - 9: (restart), (takeover), and end, which each file has from that version on
//   - 10: input new-group, commits after a period, late-requests, and the inputs trickle, wide, narrow, hot-partition and near-limit
const Version = 10

// endLine ends a saved schedule. A file of endVersion or later that lacks it was cut off.
const (
	endLine    = "end"
	endVersion = 9
)

// version reads the number of a version line, and refuses a newer format.
func (w *reader) version() int {
	n := w.count("a format version")
	if w.err == nil && n > Version {
		w.fail(0, fmt.Sprintf("a newer Hopcheck wrote this schedule: it has format version %d, and this Hopcheck "+
			"reads up to version %d; upgrade Hopcheck", n, Version))
	}
	return n
}
