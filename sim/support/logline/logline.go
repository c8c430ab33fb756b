// Package logline reads a line of a program's log.
//
// This package is not for users of Hopcheck.
package logline

import (
	"cmp"
	"encoding/json"
	"regexp"
	"strings"
)

var (
	colour = regexp.MustCompile(`(\x1b|\\x1b|\\u001b)\[[0-9;?]*[A-Za-z]`)
	// stamp is the date or time with which a line begins.
	stamp = regexp.MustCompile(`^(time=|ts=)?["\[]?(\d{4}[-/]\d\d[-/]\d\d[T ])?\d?\d:\d\d(:\d\d)?([.,]\d+)?(Z|[AP]M|[-+]\d\d:?\d\d)?["\]]?[\s|:-]*`)
	// thread is what Spring Boot puts between the level and the message.
	thread   = regexp.MustCompile(`\d+ --- (\[[^\]]*\] )+\S+\s*: `)
	numbered = regexp.MustCompile(`[\w-]*\d[\w.-]*`)
)

// Pattern is the same for lines that differ only in numbers and IDs.
func Pattern(text string) string { return numbered.ReplaceAllString(text, "0") }

// Message returns a line of a log without its colours and its time. Of JSON, it returns the level, the message and the error.
func Message(line string) string {
	line = stamp.ReplaceAllString(strings.TrimSpace(colour.ReplaceAllString(line, "")), "")
	var fields map[string]any
	if json.Unmarshal([]byte(line), &fields) != nil {
		return strings.Join(strings.Fields(thread.ReplaceAllString(line, "")), " ")
	}
	text, err := field(fields, "msg", "message", "event", "@m", "Message", "text"), field(fields, "error", "err", "exception", "error.message", "errors")
	if text != "" && !strings.Contains(text, err) {
		text += ": " + err
	}
	level := strings.ToUpper(field(fields, "level", "severity", "levelname", "log.level"))
	return strings.TrimSpace(level + " " + cmp.Or(text, err, line))
}

// field returns the first line of the first of some fields that has text. An object has its text in "message", and a list in its first item.
func field(fields map[string]any, names ...string) string {
	for _, name := range names {
		value := fields[name]
		if list, ok := value.([]any); ok && len(list) > 0 {
			value = list[0]
		}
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
