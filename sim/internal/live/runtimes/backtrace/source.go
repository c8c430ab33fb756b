package backtrace

import (
	"slices"
	"strings"

	"github.com/hopcheck/hopcheck/model"
)

// frame is one call in a stack. It has either a function of a library, with its package, or a line of the user's code.
type frame struct {
	Library string `json:"library,omitempty"`
	Line    string `json:"line,omitempty"`
}

// thread is the stack of a thread or a task, with the innermost frame first.
type thread []frame

// lines returns the innermost lines of the user's code.
func (t thread) lines() string {
	const most = 3
	var all []string
	for _, f := range t {
		if f.Line != "" {
			all = append(all, model.Printable(f.Line))
		}
	}
	all = slices.Compact(all)
	return strings.Join(all[:min(len(all), most)], model.CalledFrom)
}

// called returns the frames inside the innermost line of the user. Those outside have called that line, and wait for it.
func (t thread) called() thread {
	if i := slices.IndexFunc(t, func(f frame) bool { return f.Line != "" }); i >= 0 {
		return t[:i]
	}
	return t
}

func (t thread) has(some functions) bool {
	return slices.ContainsFunc(t, func(f frame) bool { return some().MatchString(f.Library) })
}

// waits reports whether a thread is in a function that waits for a request.
func (t thread) waits(op string) bool {
	called := t.called()
	if op == "Produce" && len(called) > 0 && t.has(listener) && called[len(called)-1:].has(future) {
		return true
	}
	return called.has(waitsFor(op))
}

// sourceOf returns the source of a request that is held, from the stacks at one moment. It is "" if they leave a doubt, as
// they do if threads wait for such requests in different lines.
func sourceOf(op string, threads []thread) string {
	if op != "OffsetCommit" {
		threads = slices.DeleteFunc(slices.Clone(threads), func(t thread) bool { return t.has(hasReturned) })
	}
	waiting := slices.DeleteFunc(slices.Clone(threads), func(t thread) bool { return !t.waits(op) || t.has(transferPool) })
	if len(waiting) == 0 {
		if inBackground(op, threads) {
			return model.Background
		}
		return ""
	}
	lines := waiting[0].lines()
	switch {
	case slices.ContainsFunc(waiting, func(t thread) bool { return t.lines() != lines }):
		return ""
	case lines == "" && op == "OffsetCommit" && slices.ContainsFunc(waiting, func(t thread) bool { return t.has(containerCommits) }),
		op == "Produce" && waiting[0].has(notAwaited):
		return model.Background
	}
	return lines
}

// inBackground reports whether a program goes on without the response to a request that a thread of its client sends.
func inBackground(op string, threads []thread) bool {
	reads := func(t thread) bool { return t.called().has(polls) }
	switch op {
	case "Produce", model.HTTP: // a program can wait for a callback in many ways, so it must be seen to read on
		return slices.ContainsFunc(threads, reads) &&
			!slices.ContainsFunc(threads, func(t thread) bool { return t.lines() != "" && !reads(t) })
	case "OffsetCommit": // the other clients send even an automatic commit from the thread that polls
		return slices.ContainsFunc(threads, func(t thread) bool { return t.has(librdkafka) || t.has(commitTimer) }) &&
			!slices.ContainsFunc(threads, func(t thread) bool { return t.has(unknownCall) })
	}
	return false
}
