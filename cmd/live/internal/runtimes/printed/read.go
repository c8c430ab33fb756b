package printed

import (
	"cmp"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/engine"
	"github.com/hopcheck/hopcheck/sim/support/logline"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// mostBytes is how much of a line a history keeps. A line of a JSON log must stay whole to be parsed.
const mostBytes = 2000

// Line is one line of a log.
type Line struct {
	At   time.Duration
	Proc string
	Life int
	Text string
}

// ByTime compares the times of two lines.
func ByTime(a, b Line) int { return cmp.Compare(a.At, b.At) }

// Read returns the lines of a log that a [Counter] has counted. A run of an earlier release has none.
func Read(log, proc string, life int) (lines []Line) {
	times, _ := os.ReadFile(timesOf(log))
	if len(times) == 0 {
		return nil
	}
	whole, _ := os.ReadFile(log) // it was removed if it could not be cleaned
	rest, done := secret.Log(string(whole)), 0
	for note := range strings.Lines(string(times)) {
		first, second, _ := strings.Cut(strings.TrimSpace(note), " ")
		at, _ := strconv.ParseInt(first, 10, 64)
		count, _ := strconv.Atoi(second) // a note that was cut off counts too few lines, or none
		for ; done < count && rest != ""; done++ {
			var text string
			if text, rest, _ = strings.Cut(rest, "\n"); strings.TrimSpace(text) != "" && !ours(text) {
				lines = append(lines, Line{time.Duration(at), proc, life, text})
			}
		}
	}
	return lines
}

// ours reports whether the test has caused a line, and not the program.
func ours(text string) bool {
	return strings.HasPrefix(text, "live: ") || strings.HasPrefix(text, "Picked up JAVA_TOOL_OPTIONS: ")
}

// Event returns the line as a history has it.
func (l Line) Event() model.Event {
	const searched = 4 * mostBytes // a credential must be whole to be found
	text := l.Text
	if len(text) > mostBytes {
		text = logline.WithoutStack(text)
	}
	text = secret.Line(engine.OneLine(cut(text, searched)))
	return model.Event{At: l.At, Proc: l.Proc, Life: l.Life, Kind: model.Note, Op: model.Print, Note: cut(text, mostBytes)}
}

func cut(text string, most int) string {
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most], "") + "..."
}

// Clean takes credentials out of the log of a process that has ended. A log that cannot be cleaned is removed.
func Clean(log string) {
	text, err := os.ReadFile(log)
	if clean := secret.Log(string(text)); clean != string(text) {
		err = os.WriteFile(log, []byte(clean), 0o600)
	}
	if err != nil {
		_ = os.Remove(log)
	}
}
