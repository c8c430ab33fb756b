package schedule

import (
	"fmt"
	"os"
	"strings"

	"github.com/hopcheck/hopcheck/sim/internal/util/whole"
)

// The endings of the two files of a saved run, which have the same name: the schedule, and the history as JSON
// Lines.
const (
	Ending        = ".schedule"
	HistoryEnding = ".history.jsonl"
)

// Load reads the schedule in a file. Errors of the text are a [*ParseError] with
// the file's name in it.
func Load(path string) (Schedule, error) {
	f, err := os.Open(path)
	if err != nil {
		return Schedule{}, fmt.Errorf("reading a schedule: %w", err)
	}
	defer f.Close()
	s, err := Parse(f)
	return s, inFile(path, err)
}

// FileText returns what [Schedule.Save] writes: [Schedule.String] between the lines "version N" and "end".
// The last line shows that the file is whole. A count of its lines would not do, because users edit it.
func (s Schedule) FileText() string { return fmt.Sprintf("version %d\n%s%s\n", Version, s, endLine) }

// Save writes the schedule to a file: see [WriteFile]. If [Parse] could not read it, Save returns an error and
// writes nothing.
func (s Schedule) Save(path string) error {
	text := s.FileText()
	if _, err := Parse(strings.NewReader(text)); err != nil {
		return fmt.Errorf("saving schedule %s: %w", path, err)
	}
	return whole.File(path, whole.Shared, []byte(text))
}
