package story

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/hopcheck/hopcheck/model"
	"github.com/hopcheck/hopcheck/sim/internal/trace"
	"github.com/hopcheck/hopcheck/sim/support/secret"
)

// How much of the log a story has.
const (
	mostLogLines = 3
	longestLog   = 240 // letters
	// logWindow is how long after a step a line can still be about it.
	logWindow = 10 * time.Second
)

var (
	colour = regexp.MustCompile(`(\x1b|\\x1b|\\u001b)\[[0-9;?]*[A-Za-z]`)
	// stamp is the date or time with which a line begins.
	stamp = regexp.MustCompile(`^(time=|ts=)?["\[]?(\d{4}[-/]\d\d[-/]\d\d[T ])?\d?\d:\d\d(:\d\d)?([.,]\d+)?(Z|[AP]M|[-+]\d\d:?\d\d)?["\]]?[\s|:-]*`)
	// thread is what Spring Boot puts between the level and the message.
	thread = regexp.MustCompile(`\d+ --- (\[[^\]]*\] )+\S+\s*: `)
	// frame is a line of a stack in Python, Java, Node or Go.
	frame     = regexp.MustCompile(`^(File ".*", line \d|at \S.*[:(]|Traceback \(|raise |throw |\.\.\. \d+ |goroutine \d|\S+\.go:\d+( \+0x\w+)?$|[\W_]*$)`)
	exception = regexp.MustCompile(`^[\w.]+(: |$)`)
	place     = regexp.MustCompile(`^[\w./-]{1,200}:\d+$`)
	numbered  = regexp.MustCompile(`[\w-]*\d[\w.-]*`)
	alarming  = regexp.MustCompile(`(?i)err|exception|fatal|panic|crash|fail|warn|refus|denied|unable|cannot|could not|timed? ?out|skip|drop|giv\w+ up`)
	calming   = regexp.MustCompile(`\b(INFO|DEBUG|TRACE)\b`)
)

// log returns the lines that the program has printed near some steps, and that it does not print without faults.
func (t teller) log(steps trace.Steps) (lines []Line) {
	usual := make(map[string]bool)
	for _, run := range t.Calm {
		for _, e := range printed(run) {
			// A failure that needs no fault may also be in these runs, with other records.
			if t.Run.Faulty || !slices.ContainsFunc(run.Records, func(one *trace.Record) bool { return one != t.Usual && names(e, one) }) {
				usual[pattern(message(e.Note))] = true
			}
		}
	}
	type candidate struct {
		Line
		rank int
	}
	var all []candidate
	text := ""
	for _, e := range printed(t.Run) {
		code := strings.HasPrefix(text, `File "`) && !exception.MatchString(e.Note) // Python quotes the line of each frame
		if text = message(e.Note); code || usual[pattern(text)] || frame.MatchString(text) {
			continue
		}
		if rank := t.rank(e, text, steps); rank > 0 {
			usual[pattern(text)] = true // no echoes
			text = secret.Text(secret.Line(text))
			all = append(all, candidate{Line{Here: "log: " + cut(text, longestLog), Log: true, Seq: e.Seq, Source: cmp.Or(e.Source, caller(e.Note))}, rank})
		}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return b.rank - a.rank })
	for _, c := range all[:min(len(all), mostLogLines)] {
		lines = append(lines, c.Line)
	}
	return lines
}

func printed(run *trace.Run) (all []*model.Event) {
	for i := range run.History.Events() {
		if e := &run.History.Events()[i]; e.Kind == model.Note && e.Op == model.Print {
			all = append(all, e)
		}
	}
	return all
}

func names(line *model.Event, one *trace.Record) bool {
	return trace.Mention(line.Note, one.OwnID()) >= 0
}

// rank says how much a line tells about the record, 0 for nothing.
func (t teller) rank(e *model.Event, text string, steps trace.Steps) (rank int) {
	has := func(one *trace.Record) bool { return names(e, one) }
	near := steps.Where(func(s *trace.Step) bool {
		return s.Incarnation() == e.Incarnation() && (s.Seq < e.Seq && e.At-s.At < logWindow || s.Seq > e.Seq && s.At-e.At < time.Second && s.Role != trace.Delivery)
	})
	alarms := alarming.MatchString(text) && !calming.MatchString(text)
	decisive := slices.ContainsFunc(near, func(s *trace.Step) bool { return s.Failed() || s.Role == trace.Upset || slices.Contains(t.shows, s) })
	switch {
	case has(t.Record):
		rank = 3
	case len(near) == 0 && !t.Stuck(), slices.ContainsFunc(t.Run.Records, has), !alarms && (len(t.Calm) == 0 || !decisive):
		return 0
	}
	if alarms {
		rank += 2
	}
	if decisive {
		rank++
	}
	return rank
}

// pattern is the same for lines that differ only in numbers and IDs.
func pattern(text string) string { return numbered.ReplaceAllString(text, "0") }

// message returns a line of a log without its colours and its time. Of JSON, it returns the level, the message and the error.
func message(line string) string {
	line = stamp.ReplaceAllString(strings.TrimSpace(colour.ReplaceAllString(line, "")), "")
	var fields map[string]any
	if json.Unmarshal([]byte(line), &fields) != nil {
		return strings.Join(strings.Fields(thread.ReplaceAllString(line, "")), " ")
	}
	text, err := field(fields, "msg", "message", "event", "@m", "Message", "text"), field(fields, "error", "err", "exception", "error.message")
	if text != "" && !strings.Contains(text, err) {
		text += ": " + err
	}
	level := strings.ToUpper(field(fields, "level", "severity", "levelname", "log.level"))
	return strings.TrimSpace(level + " " + cmp.Or(text, err, line))
}

// caller returns the line of code that a JSON log has noted, as zap and zerolog do, or "".
func caller(line string) string {
	var entry struct{ Caller string }
	_ = json.Unmarshal([]byte(line), &entry) // other logs have none
	return place.FindString(entry.Caller)
}

// field returns the first line of the first of some fields that has text. An object has its text in "message".
func field(fields map[string]any, names ...string) string {
	for _, name := range names {
		value := fields[name]
		if inner, ok := value.(map[string]any); ok {
			value = inner["message"]
		}
		if text, ok := value.(string); ok && text != "" {
			first, _, _ := strings.Cut(text, "\n")
			return first
		}
	}
	return ""
}
