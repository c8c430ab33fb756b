package logline

import (
	"regexp"
	"strings"
)

var (
	level = regexp.MustCompile(`\b(TRACE|DEBUG|DBG|INFO|INF|WARN|WARNING|WRN|ERROR|ERRO?|SEVERE|CRITICAL|FATAL)\b|` +
		`(?:^|level=|\[)(trace|debug|info|warn|warning|error|fatal)\b`)
	alarm = regexp.MustCompile(`(?i)(error|exception)\b|\b(fatal|panic|crash|crashed|fail|failed|failure|refused|denied|unable to|cannot|could not)\b`)
	// noError are counters that are zero, and errors that are nil.
	noError = regexp.MustCompile(`(?i)\b(0|no|without) (error|fail)\w*|(error|fail)\w*["']?[=:] ?(0\b|<nil>|nil|null|none|false|"")`)
	// frame is a line of a stack in Python, Java, Node or Go.
	frame = regexp.MustCompile(`^(File ".*", line \d|at \S.*[:(]|Traceback \(|During handling|The above exception|raise |throw |` +
		`\.\.\. \d+ |goroutine \d|\S+\.go:\d+( \+0x\w+)?$|[\W_]*$)`)
	// setup are the settings that Java's clients list, and the remarks of their logger.
	setup = regexp.MustCompile(`^([\w.]+ = |SLF4J)`)
	// ofOwnNetwork is what Netty warns of because the network of a run has only a loopback device. It takes random bytes instead.
	ofOwnNetwork = regexp.MustCompile(`Failed to find a usable hardware address`)
)

// Level returns the first letter of the level of a line, or "".
func Level(text string) string {
	found := level.FindStringSubmatch(text)
	if found == nil {
		return ""
	}
	return strings.ToUpper(found[1] + found[2])[:1]
}

// IsFrame reports whether a [Message] is a part of a stack.
func IsFrame(text string) bool { return frame.MatchString(text) }

// IsRoutine reports whether a [Message] has the level INFO or a lower one.
func IsRoutine(text string) bool { return strings.ContainsAny(Level(text), "TDI") }

// IsError reports whether a [Message] reports an error, by its level or else by its words.
func IsError(text string) bool {
	plain := noError.ReplaceAllString(text, "")
	if l := Level(plain); l != "" && l != "W" {
		return !IsRoutine(plain)
	}
	return alarm.MatchString(plain) && !IsFrame(text) && !setup.MatchString(text) && !ofOwnNetwork.MatchString(text)
}
