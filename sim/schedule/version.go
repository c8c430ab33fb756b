package schedule

import "fmt"

// Version is the newest format of schedule files that [Parse] understands. [Schedule.Save] writes it as the first
// line, "version N". A file without that line has version 1.
const Version = 1

// version reads the number of a version line, and refuses a newer format.
func (w *reader) version() {
	if n := w.count("a format version"); w.err == nil && n > Version {
		w.fail(0, fmt.Sprintf("a newer Hopcheck wrote this schedule: it has format version %d, and this Hopcheck "+
			"reads up to version %d; upgrade Hopcheck", n, Version))
	}
}
