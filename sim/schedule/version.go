package schedule

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hopcheck/hopcheck/sim/internal/situation"
)

// Version is the newest format of schedule files that [Parse] understands. [Schedule.Save] writes the oldest one that
// can hold a schedule as the first line, "version N". A file without that line has version 1.
//
// docs/reference/faults.md has the version of each fault. Other words need these:
//
//   - 2: input
//   - 4: among, input mixed
//   - 6: input quiet, input gaps
//   - 7: record, (start), input lull
//   - 8: period, batch, midnight, input partial-batch
const Version = 8

func (s Schedule) version() int {
	if s.Period > 0 || s.Batch > 0 || s.Midnight > 0 || s.Input == PartialBatch {
		return 8
	}
	if len(s.Records) > 0 || slices.ContainsFunc(s.Faults, func(f Fault) bool { return f.At.ForRecord || f.At.AtStart() }) {
		return 7
	}
	version := cmp.Or(map[string]int{"": 1, Mixed: 4, Quiet: 6, Gaps: 6, Lull: 7}[s.Input], 2)
	for _, f := range s.Faults {
		v, _ := verb(f.Verb)
		version = max(version, v.since, f.word().since)
		if _, label := situation.Cut(f.At.Among); slices.Contains(situation.OfProgress, label) {
			version = max(version, 6)
		} else if f.At.Among != "" {
			version = max(version, 4)
		}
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
