package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/sim/internal/util/fit"
)

// LogEvery is the time between two lines of progress where no line can be drawn again.
const LogEvery = 30 * time.Second

// Progress says how far a test is.
type Progress struct {
	Phase string
	// Took is the time so far. Left is 0 if it is not known, and negative if the test takes longer than expected.
	Took, Left time.Duration
}

// String returns such as "[#####---------------] 40s, about 2m left: testing faults".
func (p Progress) String() string {
	const width = 20
	took := fit.Duration(p.Took.Round(time.Second))
	switch {
	case p.Left == 0:
		return fmt.Sprintf("[%s] %s: %s", strings.Repeat("-", width), took, p.Phase)
	case p.Left < 0:
		return fmt.Sprintf("[%s-] %s, longer than expected: %s", strings.Repeat("#", width-1), took, p.Phase)
	}
	done := int(width * p.Took / (p.Took + p.Left))
	step := 5 * time.Second // an estimate does not have more digits
	switch {
	case p.Left > 5*time.Minute:
		step = time.Minute
	case p.Left > time.Minute:
		step = 10 * time.Second
	case p.Left < 15*time.Second:
		step = time.Second
	}
	left := fit.Duration(max(p.Left, time.Second).Round(step))
	return fmt.Sprintf("[%s%s] %s, about %s left: %s", strings.Repeat("#", done), strings.Repeat("-", width-done), took, left, p.Phase)
}
